package io.millrace.model.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SetupQueueTest {

    private final ArrayDeque<Runnable> thread = new ArrayDeque<>();
    private final List<String> events = new ArrayList<>();
    private long nowMs;
    private int served;
    private SetupQueue queue = newQueue(100_000);

    private record Attempt(long atMs) {}

    /// A step takes 10 ms, so 3,000 clients need 30 s. Each waits for 3 s, and tries again a second later.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStormOfImpatientClientsEnds(boolean isLeavingVisible) {
        var attempts = new PriorityQueue<>(Comparator.comparingLong(Attempt::atMs));
        for (int i = 0; i < 3_000; i++) attempts.add(new Attempt(i * 4L / 3));
        while (served < 3_000 && nowMs < 100_000) {
            connectDue(attempts, isLeavingVisible);
            runThread();
            nowMs++;
        }
        assertEquals(3_000, served);
        if (isLeavingVisible) assertTrue(nowMs < 36_000, "it took " + nowMs + " ms");
    }

    private void connectDue(PriorityQueue<Attempt> attempts, boolean isLeavingVisible) {
        while (nowMs < 100_000 && !attempts.isEmpty() && attempts.element().atMs() <= nowMs) {
            long leavesMs = attempts.remove().atMs() + 3_000;
            var retry = new Attempt(leavesMs + 1_000);
            attempts.add(retry);
            Runnable work = () -> {
                nowMs += 10;
                if (nowMs < leavesMs && attempts.remove(retry)) served++;
                connectDue(attempts, isLeavingVisible);
            };
            queue.execute(new SetupQueue.FirstStep(work, () -> isLeavingVisible && nowMs >= leavesMs, () -> {}));
        }
    }

    @Test
    void aSetUpIsFinishedBeforeOthersBeginInTheirOrder() {
        add("a", false);
        add("b", false);
        queue.execute(() -> events.add("later step"));
        runThread();
        assertEquals(List.of("later step", "a", "b"), events);
    }

    @Test
    void underOverloadThoseThatHaveGoneAreDroppedAndTheNewestIsFirst() {
        add("a", false);
        add("b", true);
        add("c", false);
        nowMs += SetupQueue.MAX_ORDERED_WAIT.toMillis();
        runThread();
        assertEquals(List.of("b dropped", "c", "a"), events);
    }

    @Test
    void aFullQueueDropsItsOldest() {
        queue = newQueue(2);
        for (var name : List.of("a", "b", "c")) add(name, false);
        runThread();
        assertEquals(List.of("a dropped", "b", "c"), events);
    }

    @Test
    void aStepThatThrowsDoesNotStopTheOthers() {
        queue.execute(() -> {
            throw new IllegalStateException();
        });
        add("a", false);
        assertThrows(IllegalStateException.class, this::runThread);
        runThread();
        assertEquals(List.of("a"), events);
    }

    private SetupQueue newQueue(int maxWaiting) {
        return new SetupQueue(thread::add, 1, maxWaiting, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    }

    private void add(String name, boolean hasGone) {
        queue.execute(
                new SetupQueue.FirstStep(() -> events.add(name), () -> hasGone, () -> events.add(name + " dropped")));
    }

    private void runThread() {
        while (!thread.isEmpty()) thread.remove().run();
    }
}
