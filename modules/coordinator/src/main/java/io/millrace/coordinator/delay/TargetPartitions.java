package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The partitions to which the records of a log are delivered.
final class TargetPartitions {

    /// See [RecentProducers]. Each takes about 100 bytes.
    private static final int MAX_FORWARDING_PRODUCERS = 10_000;

    /// One cancellation can reach all partitions of its topic, so these producers have a limit of their own.
    private final RecentProducers forwarding = new RecentProducers(MAX_FORWARDING_PRODUCERS);

    private final Map<PartitionId, TargetPartition> targets = new LinkedHashMap<>();
    private long nextNumber;

    TargetPartition get(PartitionId id) {
        return targets.computeIfAbsent(id, missing -> new TargetPartition(missing, nextNumber++));
    }

    /// The earlier batches of the producer of these records; null if its retries cannot be recognized.
    @Nullable
    SourceBatches earlierBatches(Stored stored, long nowMs) {
        var source = stored.source();
        if (source.isForwarded()) return forwarding.use(source.producerId(), nowMs);
        if (source.producerId() < 0 || !stored.replaced().isEmpty()) return null;
        return get(stored.target()).producers.use(source.producerId(), nowMs);
    }

    /// How many keys are cancelled.
    int cancellations() {
        int count = 0;
        for (var target : targets.values()) count += target.cancellations();
        return count;
    }

    /// The [bits][TargetPartition#bit] of the partitions in which keys are cancelled.
    long bitsWithCancellations() {
        long bits = 0;
        for (var target : targets.values()) if (target.cancellations() > 0) bits |= target.bit();
        return bits;
    }

    /// The sorted [fingerprints][KeyHash#fingerprint] of the cancelled keys.
    int[] cancelledFingerprints() {
        return targets.values().stream()
                .flatMapToInt(TargetPartition::cancelledFingerprints)
                .sorted()
                .toArray();
    }

    void forgetCancellationsBefore(long end) {
        for (var target : targets.values()) target.forgetCancellationsBefore(end);
    }

    /// Gives back the memory for what cannot matter any more.
    ///
    /// @param firstWaiting no record before this offset waits
    void forgetOld(long firstWaiting, long nowMs) {
        forwarding.forgetIdle(nowMs);
        targets.values().removeIf(target -> {
            target.forgetOld(firstWaiting, nowMs);
            return target.isEmpty();
        });
    }

    /// See [DelaySchedule#endDeleted].
    List<TransactionEnded> endDeleted(BiPredicate<PartitionId, Long> isDeleted) {
        var ended = new ArrayList<TransactionEnded>();
        for (var target : targets.values())
            if (!target.transactions.isEmpty() && isDeleted.test(target.id, target.metadataIndex))
                ended.addAll(target.transactions.abortAll(target.id));
        return ended;
    }

    /// Cancels the records of topics that were deleted, and returns their partitions.
    List<TargetPartition> cancelDeleted(BiPredicate<PartitionId, Long> isDeleted) {
        var cancelled = new ArrayList<TargetPartition>();
        for (var target : targets.values()) {
            if (target.isDeleted || target.waiting == 0) continue;
            target.isDeleted = isDeleted.test(target.id, target.metadataIndex);
            if (target.isDeleted) cancelled.add(target);
        }
        return cancelled;
    }

    /// Lets the failed batches for a topic be tried again at once: a purge may mean that they are not needed any
    /// more.
    void endPauses(Uuid topicId) {
        for (var target : targets.values()) if (target.id.topicId().equals(topicId)) target.batches.endPause();
    }

    /// The partitions of a topic for which records wait.
    List<TargetPartition> ofTopic(Uuid topicId) {
        return targets.values().stream()
                .filter(target -> target.waiting > 0 && target.id.topicId().equals(topicId))
                .toList();
    }

    /// See [DelaySchedule#waitingBytes].
    Map<Uuid, Long> waitingBytes() {
        var byTopic = new LinkedHashMap<Uuid, Long>();
        for (var target : targets.values())
            if (target.waiting > 0) byTopic.merge(target.id.topicId(), target.waitingBytes, Long::sum);
        return byTopic;
    }
}
