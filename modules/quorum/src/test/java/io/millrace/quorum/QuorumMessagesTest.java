package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.LogDirStatus;
import io.millrace.quorum.QuorumMessages.CommandResponse;
import io.millrace.quorum.QuorumMessages.FetchMetadataRequest;
import io.millrace.quorum.QuorumMessages.FetchMetadataResponse;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import io.millrace.quorum.QuorumMessages.HeartbeatResponse;
import io.millrace.quorum.QuorumMessages.HeartbeatResult;
import io.millrace.quorum.QuorumMessages.UpdateKind;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class QuorumMessagesTest {

    private static final ByteBuffer BYTES = ByteBuffer.wrap(new byte[] {1, 2, 3});

    @Test
    void messagesSurviveEncodingAndDecoding() {
        var fetch = new FetchMetadataRequest(77, 2000, 5);
        assertEquals(fetch, FetchMetadataRequest.decode(fetch.encode()));
        for (var news : UpdateKind.values()) {
            var response = new FetchMetadataResponse(3, news, 78, BYTES);
            assertEquals(response, FetchMetadataResponse.decode(response.encode()));
        }
        var command = new CommandResponse(-1, true, 9, BYTES);
        assertEquals(command, CommandResponse.decode(command.encode()));
        for (var state : LogDirStatus.State.values()) {
            var heartbeat = new HeartbeatRequest(
                    2, Uuid.randomUuid(), true, 7, new LogDirStatus(state, "/größe is full"), true, false);
            assertEquals(heartbeat, HeartbeatRequest.decode(heartbeat.encode()));
        }
        for (var result : HeartbeatResult.values()) {
            var response = new HeartbeatResponse(1, result, 250, 77);
            assertEquals(response, HeartbeatResponse.decode(response.encode()));
        }
        var member = new QuorumView.Member(1, 5, 20);
        var view = new QuorumView(1, 2, 3, List.of(member), List.of(member, member));
        assertEquals(view, QuorumView.decode(view.encode()));
    }

    @Test
    void aHeartbeatOfAnEarlierReleaseHasNoLogDirStatus() {
        var heartbeat = new HeartbeatRequest(2, Uuid.randomUuid(), true, 7, null, false, true);
        assertEquals(29, heartbeat.encode().remaining());
        assertEquals(heartbeat, HeartbeatRequest.decode(heartbeat.encode()));
    }

    @Test
    void theReadinessInAHeartbeatTellsAnOlderRelease() {
        var bytes = new HeartbeatRequest(2, Uuid.randomUuid(), true, 7, LogDirStatus.WRITABLE, false, false).encode();

        assertFalse(HeartbeatRequest.decode(bytes.duplicate()).isOlderRelease());
        assertTrue(HeartbeatRequest.decode(bytes.put(20, (byte) 1)).isOlderRelease());
    }

    @Test
    void anEnumValueOfANewerReleaseIsRejected() {
        var bytes = new HeartbeatResponse(1, HeartbeatResult.ALIVE, 0, 0).encode();
        bytes.put(4, (byte) 99);
        assertThrows(IllegalArgumentException.class, () -> HeartbeatResponse.decode(bytes));
    }
}
