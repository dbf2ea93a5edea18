package io.millrace.sim.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class EventQueueTest {

    private static final int MAX_EVENTS = 5_000;

    /// An expected event: its time, and the number of events scheduled before it.
    private record Expected(long timeNs, int sequence) {}

    private final EventQueue eventQueue = new EventQueue();
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Expected> scheduledEvents = new ArrayList<>();
    private final List<Expected> completedEvents = new ArrayList<>();

    /// Schedules an event: now, at the same time as others, soon or much later.
    private void schedule() {
        long delayNs = random.nextInt(4) * random.nextLong(1L << random.nextInt(34));
        var expected = new Expected(eventQueue.nowNs() + delayNs, scheduledEvents.size());
        scheduledEvents.add(expected);
        eventQueue.schedule(delayNs, () -> {
            assertEquals(expected.timeNs(), eventQueue.nowNs());
            completedEvents.add(expected);
            for (int i = random.nextInt(4); i > 0 && scheduledEvents.size() < MAX_EVENTS; i--) schedule();
        });
    }

    @Test
    void eventsRunInTheOrderOfTheirTime() {
        for (int i = 0; i < 100; i++) schedule();
        while (eventQueue.step()) {}
        scheduledEvents.sort(Comparator.comparingLong(Expected::timeNs).thenComparingInt(Expected::sequence));
        assertEquals(scheduledEvents, completedEvents);
    }

    @Test
    void cancelledEventsDoNotRun() {
        eventQueue
                .schedule(10_000_000, () -> completedEvents.add(new Expected(0, 0)))
                .cancel();
        assertFalse(eventQueue.step());
        assertEquals(List.of(), completedEvents);
    }
}
