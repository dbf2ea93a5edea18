package io.millrace.tiering.restore;

import io.millrace.wire.Partitioner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Which records go from a partition of one topic to a partition of a topic with another number of partitions.
///
/// Invariant: of the routes from one partition that [#isPossible], exactly one takes each record.
///
/// @param partitioner null if it is unknown
record KeyRoute(
        int source,
        int sourceCount,
        int target,
        int targetCount,
        @Nullable Partitioner partitioner) {

    /// Whether any record can take this route.
    boolean isPossible() {
        return takesAll() ? target == source % targetCount : mayShareKeys(target);
    }

    /// Whether the partition has one route.
    boolean takesAll() {
        return partitioner == null || sourceCount % targetCount == 0;
    }

    boolean takes(@Nullable ByteBuffer key) {
        int byKey = key == null || partitioner == null ? -1 : partitioner.partitionOf(key, targetCount);
        return target == (byKey >= 0 && mayShareKeys(byKey) ? byKey : source % targetCount);
    }

    /// The remainders of one hash agree modulo every common divisor.
    private boolean mayShareKeys(int partition) {
        return (partition - source) % greatestCommonDivisor(sourceCount, targetCount) == 0;
    }

    private static int greatestCommonDivisor(int a, int b) {
        return b == 0 ? a : greatestCommonDivisor(b, a % b);
    }
}
