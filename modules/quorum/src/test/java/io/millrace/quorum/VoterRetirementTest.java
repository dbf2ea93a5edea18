package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoterRetirementTest {

    private long nowNs = 1;
    private int deletions;

    /// The pending requests to the controller.
    private final List<Promise<Boolean>> requests = new ArrayList<>();

    private final Clock clock = new Clock() {
        @Override
        public long monotonicNs() {
            return nowNs;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    };

    private final VoterRetirement retirement = new VoterRetirement(clock, this::ask, () -> deletions++);

    private Promise<Boolean> ask() {
        var answer = new Promise<Boolean>();
        requests.add(answer);
        return answer;
    }

    /// The voter set has lacked this node for longer than the grace period.
    private void passGracePeriod() {
        retirement.onVotersChanged(false);
        nowNs += VoterRetirement.GRACE_PERIOD_NS + 1;
        retirement.onVotersChanged(false);
    }

    @Test
    void theLogIsDeletedWhenTheControllerConfirms() {
        passGracePeriod();
        assertEquals(0, deletions);
        requests.removeFirst().complete(false);
        assertEquals(0, deletions, "the node is about to become a voter");
        passGracePeriod();
        requests.removeFirst().complete(true);
        assertEquals(1, deletions);

        assertFalse(retirement.onStartRequested(), "the old log is not deleted yet");
        retirement.onRetired();
        assertTrue(retirement.onStartRequested());
    }

    /// The process pauses right after it was asked to vote. The controller, which may pause as well, will add it
    /// to the voters.
    @Test
    void aNodeThatWasAskedToVoteKeepsItsLog() {
        assertTrue(retirement.onStartRequested());
        passGracePeriod();
        assertTrue(retirement.onStartRequested(), "asked again, since the first answer came too late");
        requests.removeFirst().complete(true);
        assertEquals(0, deletions, "the confirmation is outdated");
        passGracePeriod();
        retirement.onVotersChanged(true);
        assertEquals(0, deletions);
    }

    @Test
    void theGracePeriodRestartsWhenTheNodeIsAVoterInBetween() {
        retirement.onVotersChanged(false);
        nowNs += VoterRetirement.GRACE_PERIOD_NS;
        retirement.onVotersChanged(true);
        nowNs += VoterRetirement.GRACE_PERIOD_NS;
        retirement.onVotersChanged(false);
        assertEquals(List.of(), requests);
    }
}
