package io.millrace.sim.host;

import io.millrace.net.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The event queue and clock of a simulation. Simulated time does not pass during an event; it jumps to the next
/// one.
///
/// Events of the same time run in the order in which they were scheduled.
public final class EventQueue {

    private static final long START_NS = TimeUnit.HOURS.toNanos(1);

    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// Events are grouped in slices of 2^20 ns, about a millisecond.
    private static final int SLICE_BITS = 20;

    /// A scheduled event.
    private static final class Event implements Loop.Timer, Comparable<Event> {
        private final long timeNs;
        private final long sequence;
        private final Runnable task;
        private boolean isCancelled;

        Event(long timeNs, long sequence, Runnable task) {
            this.timeNs = timeNs;
            this.sequence = sequence;
            this.task = task;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(timeNs, other.timeNs);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /// The events of the current slice. Only these are sorted, so that the many timeouts that never expire do not
    /// slow down every step.
    private final PriorityQueue<Event> currentEvents = new PriorityQueue<>();

    /// The events of each later slice.
    private final Map<Long, List<Event>> laterEvents = new HashMap<>();

    private long currentSlice = START_NS >> SLICE_BITS;
    private long nowNs = START_NS;
    private long scheduledCount;
    private long hash;

    public long nowNs() {
        return nowNs;
    }

    /// Simulated milliseconds since the start.
    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs - START_NS);
    }

    /// A hash of all events so far, in order. Runs of the same seed must have the same hash.
    public long hash() {
        return hash;
    }

    /// Adds a detail of the current event to the hash, to detect runs that differ only there.
    void addToHash(long detail) {
        hash = (hash ^ detail) * HASH_MULTIPLIER;
    }

    /// Runs `work` after `delayNs`; if that is not positive, as a new event at the current time.
    public Loop.Timer schedule(long delayNs, Runnable work) {
        var event = new Event(nowNs + Math.max(0, delayNs), scheduledCount++, work);
        long slice = event.timeNs >> SLICE_BITS;
        if (slice <= currentSlice) currentEvents.add(event);
        else laterEvents.computeIfAbsent(slice, _ -> new ArrayList<>()).add(event);
        return event;
    }

    /// Runs the next event. Returns false if there is none.
    public boolean step() {
        for (var next = pollNext(); next != null; next = pollNext()) {
            if (next.isCancelled) continue;
            nowNs = next.timeNs;
            hash = (hash * HASH_MULTIPLIER + nowNs) * HASH_MULTIPLIER + next.sequence;
            next.task.run();
            return true;
        }
        return false;
    }

    private @Nullable Event pollNext() {
        while (currentEvents.isEmpty() && !laterEvents.isEmpty()) {
            var events = laterEvents.remove(++currentSlice);
            if (events != null) currentEvents.addAll(events);
        }
        return currentEvents.poll();
    }
}
