package io.millrace.coordinator.sharestate;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The stored state of a share group in one partition.
///
/// @param epoch         increases when the group's offsets are reset; writes with another epoch are refused
/// @param leaderEpoch   that of the last partition leader that read or wrote the state; earlier leaders are
///                      refused
/// @param startOffset   every record before it is in a final state; [#UNKNOWN_OFFSET] before the first delivery
/// @param completeCount the records from `startOffset` on that are in a final state
/// @param batches       from `startOffset` on, in order, without overlap; records in between and after them were
///                      never delivered, or are finished
public record ShareState(
        int epoch, int leaderEpoch, long startOffset, int completeCount, List<StateBatch> batches, Progress progress) {
    /// About the heap of a [StateBatch].
    static final int BATCH_BYTES = 100;

    /// The start offset is chosen by `share.auto.offset.reset` at the first delivery.
    public static final long UNKNOWN_OFFSET = -1;

    /// Stands for a number of complete records that a writer does not know.
    public static final int UNKNOWN_COUNT = -1;

    /// With Kafka's fields only.
    public ShareState(int epoch, int leaderEpoch, long startOffset, int completeCount, List<StateBatch> batches) {
        this(epoch, leaderEpoch, startOffset, completeCount, batches, Progress.NONE);
    }

    /// The state before the first delivery.
    public static ShareState initial(int epoch, int leaderEpoch, long startOffset) {
        return new ShareState(epoch, leaderEpoch, startOffset, 0, List.of());
    }

    /// The state after a change by a partition leader.
    ///
    /// The start offset never decreases, and final states remain. So a write that arrives again, or late, takes
    /// back nothing that was acknowledged after it.
    ///
    /// @param newStart [#UNKNOWN_OFFSET] keeps the start offset
    /// @param newCount [#UNKNOWN_COUNT] keeps the number of complete records
    /// @param changes  in any order; later ones replace earlier ones
    public ShareState after(int newLeaderEpoch, long newStart, int newCount, List<StateBatch> changes, Progress added) {
        long start = Math.max(startOffset, newStart);
        int count = newCount == UNKNOWN_COUNT ? completeCount : newCount;
        var finished = progress.finished().with(added.finished()).from(start);
        var merged = StateBatches.without(finished, StateBatches.from(start, StateBatches.merge(batches, changes)));
        var newProgress =
                new Progress(finished, added.skippedEnd(), progress.deleted().max(added.deleted()));
        return new ShareState(epoch, Math.max(leaderEpoch, newLeaderEpoch), start, count, merged, newProgress);
    }

    /// With what the group has done in another cluster. Nothing is taken back: a record is finished if it is in
    /// either state, and has the higher number of deliveries.
    public ShareState union(ShareState other) {
        var all = Stream.concat(batches.stream(), other.batches.stream())
                .sorted(Comparator.comparingInt(StateBatch::deliveryCount))
                .toList();
        long skippedEnd = (other.startOffset > startOffset ? other : this).progress.skippedEnd();
        var newProgress = new Progress(other.progress.finished(), skippedEnd, other.progress.deleted());
        return after(leaderEpoch, other.startOffset, UNKNOWN_COUNT, all, newProgress)
                .counted();
    }

    /// Without what it says about the offsets from `end` on.
    public ShareState before(long end) {
        if (endOffset() <= end) return this;
        var kept = batches.stream()
                .filter(batch -> batch.offsets().first() < end)
                .map(batch -> batch.at(
                        batch.offsets().first(), Math.min(end, batch.offsets().end())))
                .toList();
        var rest =
                new Progress(progress.finished().before(end), Math.min(end, progress.skippedEnd()), progress.deleted());
        return new ShareState(epoch, leaderEpoch, Math.min(end, startOffset), UNKNOWN_COUNT, kept, rest).counted();
    }

    /// With the number of complete records that follows from the other fields.
    public ShareState counted() {
        var finished = progress.finished();
        long count = finished.count(0, Long.MAX_VALUE);
        for (var batch : batches) {
            var offsets = batch.offsets();
            if (batch.state().isFinal()) count += offsets.count() - finished.count(offsets.first(), offsets.end());
        }
        return new ShareState(
                epoch, leaderEpoch, startOffset, (int) Math.min(Integer.MAX_VALUE, count), batches, progress);
    }

    /// For another cluster, at which the workers of this cluster cannot acknowledge.
    public ShareState withoutLocks() {
        var unlocked = batches.stream()
                .filter(batch -> batch.deliveryCount() > 0 || batch.lock().equals(RecordLock.NONE))
                .map(batch -> new StateBatch(batch.offsets(), batch.state(), batch.deliveryCount(), batch.pause()))
                .toList();
        return new ShareState(epoch, leaderEpoch, startOffset, completeCount, unlocked, progress);
    }

    /// The lock that ends last; [RecordLock#NONE] if there is none.
    public RecordLock lastLock() {
        return batches.stream()
                .map(StateBatch::lock)
                .max(Comparator.comparingLong(RecordLock::untilMs))
                .orElse(RecordLock.NONE);
    }

    /// One past the last offset of which something is stored.
    public long endOffset() {
        long batchesEnd =
                batches.isEmpty() ? startOffset : batches.getLast().offsets().end();
        return progress.finished().isEmpty()
                ? batchesEnd
                : Math.max(batchesEnd, progress.finished().end());
    }

    /// The memory of the state, in batches.
    int size() {
        return size(batches, progress);
    }

    static int size(List<StateBatch> batches, Progress progress) {
        return batches.size() + progress.finished().maxBytes() / BATCH_BYTES;
    }
}
