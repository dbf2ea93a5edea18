package io.millrace.client.read;

import static io.millrace.client.read.WorkMemory.Result.BUSY;
import static io.millrace.client.read.WorkMemory.Result.RESERVED;
import static io.millrace.client.read.WorkMemory.Result.TOO_LARGE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.MemoryAccount.Purpose;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WorkMemoryTest {

    private static final long MB = 1_000_000;

    private final MemoryAccount account = new MemoryAccount(1_000 * MB);

    private WorkMemory newWork() {
        return new WorkMemory(account, Duration.ZERO);
    }

    @Test
    void newWorkLeavesMemoryForTheRequestsThatItSends() {
        int admitted = 0;
        while (newWork().reserve(10 * MB) == RESERVED) admitted++;

        assertTrue(admitted > 10, "admitted: " + admitted);
        assertFalse(account.hasWaiters());
        assertTrue(account.newReservation(Purpose.REQUEST).tryGrow(10 * MB));
    }

    @Test
    void workThatHasBegunGoesBeforeThoseThatWaitForIt() {
        var work = newWork();
        assertEquals(RESERVED, work.reserve(200 * MB));
        account.newReservation(Purpose.REQUEST).startWaiting(account.maxReservationBytes(), () -> {});

        assertEquals(BUSY, newWork().reserve(60 * MB));
        assertEquals(RESERVED, work.reserve(220 * MB));
    }

    @Test
    void onlyOneWorkUsesWhatTheStateLeaves() {
        long beyond = account.maxReservationBytes() + account.spareBytes();
        var first = newWork();

        assertEquals(TOO_LARGE, first.reserve(beyond + 1));
        assertEquals(RESERVED, first.reserve(beyond));
        assertEquals(BUSY, newWork().reserve(beyond));
        assertEquals(RESERVED, newWork().reserve(1_000));
        account.track(() -> 100 * MB);
        assertEquals(TOO_LARGE, first.reserve(beyond));
    }

    @Test
    void workWaitsUntilOtherWorkHasEnded() throws Exception {
        long most = account.maxReservationBytes();
        var first = newWork();
        assertEquals(RESERVED, first.reserve(most));
        var second = new WorkMemory(account, Duration.ofMinutes(1));
        var waiting = new FutureTask<>(() -> second.reserve(most));
        var thread = Thread.ofPlatform().start(waiting);
        while (thread.getState() != Thread.State.TIMED_WAITING && !waiting.isDone()) Thread.onSpinWait();

        assertFalse(waiting.isDone());
        first.close();
        assertEquals(RESERVED, waiting.get());
        second.close();
        assertEquals(0, account.workBytes());
    }
}
