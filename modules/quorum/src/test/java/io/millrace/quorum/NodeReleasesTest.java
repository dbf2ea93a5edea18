package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.controller.VoterSelection.Releases;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class NodeReleasesTest {

    private final NodeReleases releases = new NodeReleases();

    @Test
    void onlyAReadyNodeWithItsStoreTellsItsRelease() {
        assertEquals(Releases.UNKNOWN, afterHeartbeat(false, false, false), "it starts");
        assertEquals(Releases.SOME_OLDER, afterHeartbeat(true, false, true));
        assertEquals(Releases.SOME_OLDER, afterHeartbeat(true, true, false), "its store fails");
        assertEquals(Releases.SOME_OLDER, afterHeartbeat(false, false, false), "it stops");
        assertEquals(Releases.ALL_UPGRADED, afterHeartbeat(true, false, false));
        assertEquals(Releases.UNKNOWN, releases.of(List.of(1, 2)));
    }

    private Releases afterHeartbeat(boolean isReady, boolean hasStoreFailed, boolean isOlder) {
        releases.onHeartbeat(new HeartbeatRequest(1, Uuid.ONE_UUID, isReady, 0, null, hasStoreFailed, isOlder));
        return releases.of(List.of(1));
    }
}
