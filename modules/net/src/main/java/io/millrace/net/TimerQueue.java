package io.millrace.net;

import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// The timers of a loop, the earliest first. A binary heap in which each timer knows its index, so that cancelling
/// removes it in O(log n).
///
/// Timers due at the same nanosecond run in the order in which they were added. Belongs to one loop.
final class TimerQueue {

    /// One timer. Its `heapIndex` is -1 when it is not in the heap: it has run, or was cancelled.
    private final class Entry implements Loop.Timer {
        private final long dueNs;
        private final long sequence;
        private final Runnable task;
        private int heapIndex;

        Entry(long dueNs, long sequence, Runnable task) {
            this.dueNs = dueNs;
            this.sequence = sequence;
            this.task = task;
        }

        @Override
        public void cancel() {
            if (heapIndex >= 0) remove(this);
        }

        boolean isBefore(Entry other) {
            long earlier = dueNs - other.dueNs;
            return earlier < 0 || (earlier == 0 && sequence < other.sequence);
        }
    }

    private final ArrayList<Entry> heap = new ArrayList<>();
    private long nextSequence;

    Loop.Timer add(long dueNs, Runnable task) {
        var entry = new Entry(dueNs, nextSequence++, task);
        heap.add(entry);
        siftUp(entry, heap.size() - 1);
        return entry;
    }

    /// Removes and returns the first timer if it is due at `nowNs` and was added before `mark` (see [#mark]);
    /// otherwise null.
    @Nullable
    Runnable pollDue(long nowNs, long mark) {
        if (heap.isEmpty()) return null;
        var first = heap.getFirst();
        if (first.dueNs - nowNs > 0 || first.sequence >= mark) return null;
        remove(first);
        return first.task;
    }

    /// Separates the timers added so far from those added after this call, see [#pollDue].
    long mark() {
        return nextSequence;
    }

    boolean isEmpty() {
        return heap.isEmpty();
    }

    int size() {
        return heap.size();
    }

    /// When the first timer is due. The queue must not be empty.
    long firstDueNs() {
        return heap.getFirst().dueNs;
    }

    private void remove(Entry entry) {
        int index = entry.heapIndex;
        entry.heapIndex = -1;
        var last = heap.removeLast();
        if (index == heap.size()) return; // it was the last
        if (index > 0 && last.isBefore(heap.get((index - 1) / 2))) {
            siftUp(last, index);
        } else {
            siftDown(last, index);
        }
    }

    private void siftUp(Entry entry, int start) {
        int index = start;
        while (index > 0) {
            int parent = (index - 1) / 2;
            if (!entry.isBefore(heap.get(parent))) break;
            put(heap.get(parent), index);
            index = parent;
        }
        put(entry, index);
    }

    private void siftDown(Entry entry, int start) {
        int index = start;
        while (2 * index + 1 < heap.size()) {
            int child = 2 * index + 1;
            if (child + 1 < heap.size() && heap.get(child + 1).isBefore(heap.get(child))) child++;
            if (!heap.get(child).isBefore(entry)) break;
            put(heap.get(child), index);
            index = child;
        }
        put(entry, index);
    }

    private void put(Entry entry, int index) {
        heap.set(index, entry);
        entry.heapIndex = index;
    }
}
