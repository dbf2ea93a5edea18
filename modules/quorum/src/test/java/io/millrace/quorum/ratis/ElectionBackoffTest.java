package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {

    private final List<Long> timeoutsInSeconds = new ArrayList<>();
    private final ElectionBackoff backoff =
            new ElectionBackoff(Duration.ofSeconds(1), timeout -> timeoutsInSeconds.add(timeout.toSeconds()));
    private long nowNs;

    @Test
    void lateMessagesRaiseTheTimeoutUpToItsLimitAndPunctualMessagesLowerIt() {
        hear(10, 5_000, 1);
        hear(1_000, 250, 1);
        assertEquals(List.of(2L, 4L, 8L, 4L, 2L, 1L), timeoutsInSeconds);
    }

    @Test
    void theTimeoutStaysWhileItIsNeeded() {
        hear(1_000, 700, 1);
        assertEquals(List.of(2L), timeoutsInSeconds);
    }

    @Test
    void theEndOfTheLeaderEndsTheBackoff() {
        hear(10, 5_000, 1);
        backoff.reset();
        assertEquals(List.of(2L, 4L, 8L, 1L), timeoutsInSeconds);
    }

    @Test
    void aLeaderIsOverdueAfterTheConfiguredTimeoutWhateverTheBackoffIs() {
        hear(10, 5_000, 1);
        assertFalse(backoff.isOverdue(2, nowNs + 900_000_000));
        assertTrue(backoff.isOverdue(2, nowNs + 1_100_000_000));
    }

    @Test
    void onePauseCountsOnce() {
        hear(2, 5_000, 1);
        assertEquals(List.of(2L), timeoutsInSeconds);
    }

    @Test
    void restartsAndOutagesAreNoDelays() {
        hear(2, 60_000, 1);
        hear(1, 3_000, 2);
        backoff.onFailure(2);
        backoff.onFailure(3);
        hear(1, 3_000, 2);
        assertEquals(List.of(), timeoutsInSeconds);
    }

    private void hear(int times, long intervalMs, long term) {
        for (int i = 0; i < times; i++) {
            nowNs += intervalMs * 1_000_000;
            backoff.onContact(2, term, nowNs);
            backoff.onContact(3, term, nowNs);
        }
    }
}
