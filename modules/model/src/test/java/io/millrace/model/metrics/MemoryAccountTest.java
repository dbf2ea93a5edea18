package io.millrace.model.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.metrics.MemoryAccount.Purpose;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MemoryAccountTest {

    private static final long MB = 1_000_000;

    private final MemoryAccount account = new MemoryAccount(320 * MB);
    private final AtomicLong state = new AtomicLong();

    MemoryAccountTest() {
        account.track(state::get);
    }

    private Reservation request() {
        return account.newReservation(Purpose.REQUEST);
    }

    /// Takes reservations of one size until they are refused, and returns their sum.
    private long fill(Purpose purpose, long bytes) {
        long sum = 0;
        while (account.newReservation(purpose).tryGrow(bytes)) sum += bytes;
        return sum;
    }

    @Test
    void workGetsWhatTheStateLeaves() {
        assertEquals(160 * MB, account.availableBytes());
        state.set(200 * MB);
        assertEquals(54 * MB, fill(Purpose.REQUEST, MB));
    }

    @Test
    void workGoesOnWhenTheStateIsAboveItsLimit() {
        state.set(300 * MB);
        assertEquals(16 * MB, fill(Purpose.REQUEST, MB));
    }

    @Test
    void smallWorkKeepsItsReserveWhenTheStateGrowsBesideLargeWork() {
        assertTrue(request().tryGrow(100 * MB));
        assertTrue(account.isFullBesideWorkWith(200 * MB));
        state.set(250 * MB);
        assertEquals(0, fill(Purpose.REQUEST, MB));
        assertEquals(10.0 * MB, (double) fill(Purpose.REQUEST, 1_000), 0.1 * MB);
    }

    @Test
    void workDoesNotKeepStateOut() {
        state.set(100 * MB);
        fill(Purpose.REQUEST, MB);
        assertTrue(account.admits(100 * MB, 150 * MB));
        assertFalse(account.admits(100 * MB, 160 * MB));
    }

    @Test
    void eachSizeLeavesMemoryToSmallerSizesAndAllLeaveMemoryToNodes() {
        for (long bytes : List.of(MB, 100_000L, 10_000L, 1_000L, 100L))
            assertTrue(fill(Purpose.REQUEST, bytes) >= 50 * bytes, "of " + bytes);
        assertEquals(10 * MB, fill(Purpose.NODE, MB));
    }

    @Test
    void whatIsHeldForLongLeavesRoomForTheLargestReservation() {
        assertEquals(40 * MB, fill(Purpose.OPTIONAL, MB));
        var fetch = request();
        assertTrue(fetch.tryGrow(MB));
        assertFalse(fetch.tryKeep());
        fetch.close();
        assertTrue(request().tryGrow(account.maxReservationBytes()));
    }

    @Test
    void keptMemoryIsFreeAgainAfterItsRelease() {
        var fetch = request();
        assertTrue(fetch.tryGrow(40 * MB) && fetch.tryKeep());
        assertEquals(0, fill(Purpose.OPTIONAL, MB));
        fetch.shrink(10 * MB);
        assertEquals(10 * MB, fill(Purpose.OPTIONAL, MB));
    }

    @Test
    void largeReservationsAreServedInTheirOrderAndSmallReservationsPass() {
        var running = request();
        assertTrue(running.tryGrow(100 * MB));
        var granted = new ArrayList<String>();
        var first = request();
        first.startWaiting(100 * MB, () -> granted.add("first"));
        assertFalse(request().tryGrow(20 * MB));
        request().startWaiting(20 * MB, () -> granted.add("second"));
        assertTrue(request().tryGrow(5 * MB));
        assertEquals(List.of(), granted);

        running.close();
        assertEquals(List.of("first", "second"), granted);
        assertTrue(first.stopWaiting());
        assertEquals(100 * MB, first.bytes());
    }

    @Test
    void aWaiterThatGivesUpLetsTheNextOneIn() {
        assertTrue(request().tryGrow(100 * MB));
        var first = request();
        first.startWaiting(100 * MB, () -> {});
        var second = request();
        second.startWaiting(20 * MB, () -> {});
        assertFalse(first.stopWaiting());
        assertTrue(second.stopWaiting());
    }

    @Test
    void onlyOneFileThreadWaitsAtATime() throws Exception {
        var running = request();
        assertTrue(running.tryGrow(100 * MB));
        try (var threads = Executors.newSingleThreadExecutor()) {
            var first = threads.submit(() -> request().growOrThrow(100 * MB, "a record"));
            while (!account.hasWaiters() && !first.isDone()) Thread.onSpinWait();
            assertFalse(assertThrows(NoMemoryException.class, () -> request().growOrThrow(100 * MB, "a record"))
                    .isLasting());
            running.close();
            first.get();
        }
    }

    @Test
    void whatCanNeverFitIsRefusedWithoutWaiting() throws InterruptedException {
        assertFalse(request().growWithin(200 * MB, Duration.ofDays(1)));
    }

    @Test
    void threadsNeverExceedTheAccountAndNoneIsForgotten() throws Exception {
        var tasks = new ArrayList<Callable<Long>>();
        for (int seed = 0; seed < 8; seed++) {
            var random = new Random(seed);
            tasks.add(() -> {
                long most = 0;
                for (int i = 0; i < 2_000; i++) {
                    try (var reservation = request()) {
                        assertTrue(reservation.growWithin(1L << random.nextInt(10, 27), Duration.ofMinutes(1)));
                        most = Math.max(most, account.workBytes());
                    }
                }
                return most;
            });
        }
        try (var threads = Executors.newFixedThreadPool(tasks.size())) {
            for (var most : threads.invokeAll(tasks)) assertTrue(most.get() <= 170 * MB, "took " + most.get());
        }
        assertEquals(0, account.workBytes());
    }
}
