package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.quorum.log.MetadataLog.State;
import io.millrace.quorum.log.MetadataLog.VoterStatus;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// The leader counts itself towards the majority that it is in contact with.
class StateTest {

    @Test
    void aMajorityIsHalfTheOthersAndTheLeader() {
        assertEquals(0, contactAgeMs(0));
        assertEquals(200, contactAgeMs(0, 200, 60_000));
        assertEquals(60_000, contactAgeMs(0, 60_000, 70_000));
        assertEquals(300, contactAgeMs(0, 200, 300, 9_000, 9_000));
        assertEquals(Long.MAX_VALUE, State.UNKNOWN.contactAgeMs());
    }

    private static long contactAgeMs(long... agesMs) {
        var voters = new ArrayList<VoterStatus>();
        for (long ageMs : agesMs) voters.add(new VoterStatus(voters.size() + 1, 0, ageMs));
        return new State(1, 1, 1, voters).contactAgeMs();
    }
}
