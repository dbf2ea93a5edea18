package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/// Runs single iterations of a loop, with a manual clock and an I/O driver that only records its calls.
class EventLoopTest {

    private final TestClock clock = new TestClock();
    private final List<String> happened = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private int wakes;
    private boolean busy;
    private Runnable atPoll = () -> {};
    private Runnable whileAsleep = () -> {};

    private final EventLoop loop = new EventLoop(
            3,
            clock::monotonicNs,
            new EventLoop.IoDriver() {
                @Override
                public int poll(long nowNs, int budget) {
                    happened.add("sockets");
                    atPoll.run();
                    return 0;
                }

                @Override
                public void flush() {
                    happened.add("flush");
                }

                @Override
                public boolean hasPendingWork() {
                    return busy;
                }

                @Override
                public void await(long maxNs) {
                    happened.add("await " + maxNs);
                    whileAsleep.run();
                }

                @Override
                public void wakeup() {
                    wakes++;
                }
            },
            failures::add);

    @Test
    void anIterationHasAFixedOrder() {
        loop.atIterationEnd(() -> happened.add("end"));
        loop.execute(() -> happened.add("mail"));
        loop.schedule(0, () -> happened.add("timer"));
        atPoll = () -> loop.atIterationEnd(() -> happened.add("end of request"));

        assertEquals(4, loop.runOnce());

        assertEquals(List.of("timer", "mail", "sockets", "end", "end of request", "flush"), happened);
    }

    @Test
    void tasksForTheEndOfTheIterationMayAddMore() {
        loop.atIterationEnd(() -> loop.atIterationEnd(() -> happened.add("more")));
        loop.runOnce();
        assertEquals(List.of("sockets", "more", "flush"), happened);
    }

    @Test
    void noKindOfWorkStarvesTheOthers() {
        var again = new Runnable[1];
        again[0] = () -> {
            loop.execute(again[0]);
            loop.schedule(0, again[0]);
            loop.atIterationEnd(again[0]);
        };
        loop.execute(again[0]);
        for (int i = 0; i < 3; i++) loop.runOnce();
        assertEquals(List.of("sockets", "flush", "sockets", "flush", "sockets", "flush"), happened);
    }

    @Test
    void anExceptionEndsItsTaskOnly() {
        Runnable fails = () -> {
            throw new IllegalStateException("planned");
        };
        loop.execute(fails);
        loop.execute(() -> happened.add("mail"));
        loop.schedule(0, fails);
        loop.atIterationEnd(fails);
        atPoll = fails;

        loop.runOnce();

        assertEquals(4, failures.size());
        assertEquals(List.of("mail", "sockets", "flush"), happened);
        assertFalse(loop.inEventLoop());
    }

    @Test
    void timersRunWhenDue() {
        loop.schedule(1_000, () -> happened.add("late"));
        var cancelled = loop.schedule(500, () -> happened.add("never"));
        loop.runOnce();
        cancelled.cancel();
        assertEquals(1_000, loop.nsUntilNextWork());
        clock.advanceNs(999);
        loop.runOnce();
        assertFalse(happened.contains("late"));
        clock.advanceNs(1);
        assertEquals(0, loop.nsUntilNextWork());
        loop.runOnce();
        assertTrue(happened.contains("late"));
        assertFalse(happened.contains("never"));
    }

    @Test
    void blocksOnlyWithoutWork() {
        busy = true;
        loop.awaitWork();
        busy = false;
        loop.execute(() -> {});
        loop.awaitWork();
        loop.runOnce();
        assertEquals(List.of("sockets", "flush"), happened);
        loop.schedule(70, () -> {});
        loop.awaitWork();
        assertEquals("await 70", happened.getLast());
    }

    @Test
    void manyTasksWakeItOnce() {
        loop.execute(() -> {});
        assertEquals(0, wakes);
        loop.runOnce();
        whileAsleep = () -> {
            for (int i = 0; i < 10; i++) loop.execute(() -> {});
        };
        loop.awaitWork();
        assertEquals(1, wakes);
    }

    @Test
    void knowsTheThreadOfTheIteration() {
        assertFalse(loop.inEventLoop());
        loop.execute(() -> happened.add("here " + loop.inEventLoop()));
        loop.runOnce();
        assertEquals("here true", happened.getFirst());
        assertEquals(3, loop.index());
    }

    @Test
    void runsQueuedTasksBeforeItEndsAndRejectsLaterOnes() {
        loop.execute(() -> {
            happened.add("last");
            assertThrows(RejectedExecutionException.class, () -> loop.execute(() -> {}));
            loop.atIterationEnd(() -> happened.add("end"));
        });
        loop.shutdown();
        assertEquals(List.of("last", "end"), happened);
        assertEquals(List.of(), failures);
        assertThrows(RejectedExecutionException.class, () -> loop.execute(() -> {}));
    }
}
