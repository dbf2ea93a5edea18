package io.millrace.log.producer;

import java.util.ArrayDeque;
import java.util.TreeSet;

/// The transactions that hold back the last stable offset: those that are open, and those whose marker is not
/// committed yet, since a new leader may not have it.
///
/// What holds after every method: the completed transactions are in the order of their markers, and each began
/// after the previous one. A transaction that began later than another one that ended later is dropped, since
/// it cannot determine the result. So the first has the smallest first offset.
final class UnstableTransactions {

    /// The first offset when there is no transaction.
    static final long NONE = Long.MAX_VALUE;

    private record CompletedTransaction(long firstOffset, long markerOffset) {}

    private final TreeSet<Long> openOffsets = new TreeSet<>();
    private final ArrayDeque<CompletedTransaction> completed = new ArrayDeque<>(0);

    void onBegin(long firstOffset) {
        openOffsets.add(firstOffset);
    }

    void onEnd(long firstOffset, long markerOffset) {
        openOffsets.remove(firstOffset);
        while (!completed.isEmpty() && completed.getLast().firstOffset() > firstOffset) completed.removeLast();
        completed.addLast(new CompletedTransaction(firstOffset, markerOffset));
    }

    /// The first offset of the first open transaction, or [#NONE].
    long firstOpen() {
        return openOffsets.isEmpty() ? NONE : openOffsets.first();
    }

    /// The first offset of the first transaction that is open, or whose marker is not before `committedEnd`; or
    /// [#NONE].
    ///
    /// @param committedEnd the high watermark; decreases only after [#resetTo]
    long firstUnstable(long committedEnd) {
        while (!completed.isEmpty() && completed.getFirst().markerOffset() < committedEnd) completed.removeFirst();
        return completed.isEmpty()
                ? firstOpen()
                : Math.min(firstOpen(), completed.getFirst().firstOffset());
    }

    void copyCompleted(UnstableTransactions other) {
        completed.clear();
        completed.addAll(other.completed);
    }

    /// Resets the state to `offset`, from where on batches will be replayed. `newOpenOffsets` are the first
    /// offsets of the transactions that are open there.
    void resetTo(long offset, Iterable<Long> newOpenOffsets) {
        completed.removeIf(transaction -> transaction.markerOffset() >= offset);
        openOffsets.clear();
        newOpenOffsets.forEach(openOffsets::add);
    }
}
