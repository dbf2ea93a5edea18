package io.millrace.logdir;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowCommitsTest {

    private final SlowCommits slow = new SlowCommits();

    @Test
    void onlyTheSpikesOfAFastDiskAreSlow() {
        for (int i = 0; i < 100; i++) commit(1, 1, 5, 1, 15);
        assertEquals(100, slow.count());
    }

    @Test
    void theUsualCommitsOfAHardDiskAreNotSlow() {
        for (int i = 0; i < 100; i++) commit(12, 30, 20);
        commit(100);
        assertEquals(1, slow.count());
    }

    private void commit(long... durationsMs) {
        for (long ms : durationsMs) slow.onCommit(TimeUnit.MILLISECONDS.toNanos(ms));
    }
}
