package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.logdir.Durability;
import io.millrace.model.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The expected state of one partition's log: all batches appended to it, and which of them must survive a
/// crash.
final class ExpectedLog {

    final String topic;
    final int partition;
    final Uuid topicId;
    final Durability durability;
    private final Map<Long, List<BatchNode>> batchesByOffset = new HashMap<>();

    /// The log; null while it is not open.
    @Nullable
    Log log;

    /// The last batch of the log; null when there is none.
    @Nullable
    BatchNode head;

    /// The log end offset, including records that are only in memory.
    long endOffset;

    long startOffset;

    /// Bounds of the log start offset after a crash.
    long minStart;

    long maxStart;

    /// Records below this offset, on the path that ends with `head`, must survive a process crash.
    long writtenEnd;

    /// Records below this offset must survive a power failure.
    long durableEnd;

    /// The highest durable end offset that the log has reported. It must not go back, not even after a restart.
    long reportedDurableEnd;

    /// The highest leader epoch that ever started in this log.
    int leaderEpoch;

    /// Whether it was opened successfully; from then on it must not disappear.
    boolean wasOpened;

    /// Whether an operation failed for good; from then on the log reports no progress.
    boolean hasFailed;

    /// The durable end offset that the log reported when it or its log directory failed.
    long durableEndAtFailure = Long.MAX_VALUE;

    /// Batches whose buffers the log may still read.
    final List<RecordBatch> unwritten = new ArrayList<>();

    /// Identifies the checkpoint file that existed when the partition was created. That file may describe an
    /// older partition of the same name.
    @Nullable
    Object checkpointAtCreation;

    ExpectedLog(String topic, int partition, Uuid topicId, Durability durability) {
        this.topic = topic;
        this.partition = partition;
        this.topicId = topicId;
        this.durability = durability;
    }

    String name() {
        return topic + "-" + partition;
    }

    /// A new process has started, which has not opened the log yet.
    void onProcessStarted() {
        log = null;
        unwritten.clear();
        hasFailed = false;
        durableEndAtFailure = Long.MAX_VALUE;
    }

    /// After closing without an error, everything is durable.
    void onClosed() {
        writtenEnd = endOffset;
        durableEnd = endOffset;
    }

    /// Adds a batch before it is appended, because a crash during the append may leave it in the log.
    BatchNode append(RecordBatch batch, int epoch) {
        var next = BatchNode.append(head, endOffset, epoch, batch);
        batchesByOffset
                .computeIfAbsent(next.baseOffset, _ -> new ArrayList<>(1))
                .add(next);
        leaderEpoch = Math.max(leaderEpoch, epoch);
        head = next;
        endOffset = next.endOffset;
        return next;
    }

    /// Removes the last batch, whose append was refused.
    void removeLast() {
        var last = head;
        if (last == null) return;
        endOffset = last.baseOffset;
        head = last.previous;
    }

    /// Called before the log is truncated to `newEnd` or a little below. Records beyond may be lost from here
    /// on.
    void beforeTruncate(long newEnd) {
        var last = head;
        while (last != null && last.endOffset > newEnd) last = last.previous;
        long safe = last == null ? 0 : Math.min(last.endOffset, newEnd);
        writtenEnd = Math.min(writtenEnd, safe);
        durableEnd = Math.min(durableEnd, safe);
        reportedDurableEnd = Math.min(reportedDurableEnd, safe);
        minStart = Math.min(minStart, safe);
    }

    /// The log was truncated to `newEnd`.
    void onTruncated(long newEnd) {
        while (head != null && head.endOffset > newEnd) head = head.previous;
        endOffset = newEnd;
        startOffset = Math.min(startOffset, newEnd);
        maxStart = startOffset;
    }

    /// The appended batch whose bytes are at `position`; null when no such batch was ever appended.
    @Nullable
    BatchNode appendedAt(long baseOffset, byte[] bytes, int position) {
        for (var candidate : batchesByOffset.getOrDefault(baseOffset, List.of())) {
            if (candidate.matches(bytes, position)) return candidate;
        }
        return null;
    }

    /// The last batch of a producer; null when there is none.
    @Nullable
    BatchNode lastBatchOf(long producerId) {
        var newest = head;
        while (newest != null && newest.producerId != producerId) newest = newest.previous;
        return newest;
    }

    /// Up to five batches of each producer, newest first, all of its latest epoch.
    Map<Long, List<BatchNode>> producers() {
        var producers = new HashMap<Long, List<BatchNode>>();
        for (var batch = head; batch != null; batch = batch.previous) {
            if (batch.producerId < 0) continue;
            var known = producers.computeIfAbsent(batch.producerId, _ -> new ArrayList<>(5));
            boolean isOfNewestEpoch = known.isEmpty() || known.getFirst().producerEpoch() == batch.producerEpoch();
            if (isOfNewestEpoch && known.size() < 5) known.add(batch);
        }
        return producers;
    }

    @Override
    public String toString() {
        return "%s (%s) offsets %d..%d, written to %d, durable to %d"
                .formatted(name(), topicId, startOffset, endOffset, writtenEnd, durableEnd);
    }
}
