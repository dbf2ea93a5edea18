package io.millrace.client.queue;

import io.millrace.model.DeliveryCounts;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The records of a queue by their state. A figure is null if any part of it is unknown.
///
/// @param ready    wait for a worker, or for an earlier record of their key
/// @param inFlight are held by workers
/// @param retrying wait for the end of their backoff
/// @param delayed  are not due
/// @param dead     dead letters that were not sent back, and records that wait to become dead letters
/// @param oldestMs the timestamp of the oldest unfinished record that is due; also null if there is none
/// @param deletedUnread were deleted before they were finished
public record QueueCounts(
        @Nullable Long ready,
        @Nullable Long inFlight,
        @Nullable Long retrying,
        @Nullable Long delayed,
        @Nullable Long dead,
        @Nullable Long oldestMs,
        @Nullable Long deletedUnread) {

    /// @param partitions  empty if the topics of the queue are unknown
    /// @param deadLetters those in the dead-letter topic
    public static QueueCounts of(List<QueuePartition> partitions, @Nullable Long delayed, @Nullable Long deadLetters) {
        var failed = sum(partitions, DeliveryCounts::failed);
        return new QueueCounts(
                sum(partitions, DeliveryCounts::ready),
                sum(partitions, DeliveryCounts::inFlight),
                sum(partitions, DeliveryCounts::retrying),
                delayed,
                failed == null || deadLetters == null ? null : failed + deadLetters,
                oldestMs(partitions),
                sum(
                        partitions,
                        counts -> counts.deleted() == null
                                ? null
                                : counts.deleted().passed()));
    }

    /// How old the oldest record is. A producer's clock may be ahead.
    public @Nullable Long oldestAgeMs(long nowMs) {
        return oldestMs == null ? null : Math.max(0, nowMs - oldestMs);
    }

    /// The records that are due and not finished.
    public static @Nullable Long unfinished(List<QueuePartition> partitions) {
        return sum(partitions, counts -> counts.ready() + counts.inFlight() + counts.retrying() + counts.failed());
    }

    private static @Nullable Long sum(
            List<QueuePartition> partitions, Function<DeliveryCounts, @Nullable Long> figure) {
        long sum = 0;
        for (var partition : partitions) {
            var part = partition.counts() == null ? null : figure.apply(partition.counts());
            if (part == null) return null;
            sum += part;
        }
        return partitions.isEmpty() ? null : sum;
    }

    private static @Nullable Long oldestMs(List<QueuePartition> partitions) {
        long oldestMs = Long.MAX_VALUE;
        for (var partition : partitions) {
            var counts = partition.counts();
            if (counts == null) return null;
            if (counts.oldestMs() != DeliveryCounts.NO_TIME) oldestMs = Math.min(oldestMs, counts.oldestMs());
        }
        return oldestMs == Long.MAX_VALUE ? null : oldestMs;
    }
}
