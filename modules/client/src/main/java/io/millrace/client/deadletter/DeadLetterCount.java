package io.millrace.client.deadletter;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How many records a dead-letter topic has. They are counted by their offsets, so the markers of transactions count
/// too.
///
/// @param waiting those that were not sent back, with duplicates; null if the user may not know it
public record DeadLetterCount(long records, @Nullable Long waiting) {

    /// @param firsts   the first offset of each partition. Partitions without a first offset or an end do not count
    /// @param ends     the offset after the last record of each partition
    /// @param progress what was sent back, by partition; null if the user may not know it
    public static DeadLetterCount of(
            Map<Integer, Long> firsts, Map<Integer, Long> ends, @Nullable Map<Integer, RedriveProgress> progress) {
        long records = 0;
        long done = 0;
        for (var partition : firsts.entrySet()) {
            long first = partition.getValue();
            long end = ends.getOrDefault(partition.getKey(), 0L);
            records += Math.max(0, end - first);
            if (progress != null)
                done += progress.getOrDefault(partition.getKey(), RedriveProgress.none())
                        .countDone(first, end);
        }
        return new DeadLetterCount(records, progress == null ? null : records - done);
    }
}
