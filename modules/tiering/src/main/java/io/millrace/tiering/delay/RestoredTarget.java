package io.millrace.tiering.delay;

import io.millrace.log.producer.LastDelivery;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What a restored partition has of its delayed records.
///
/// @param delivery   the last that it has; null if none is known
/// @param completeMs it has all that was delivered by then
/// @param undoneFrom by partition of `__delayed_records`, the offset from which on its commits are given up, or 0 if
///                   there is no entry; null if it keeps all commits
public record RestoredTarget(
        @Nullable LastDelivery delivery,
        long completeMs,
        @Nullable SortedMap<Integer, Long> undoneFrom) {}
