package io.millrace.log.producer;

import java.util.Collections;
import java.util.SortedMap;

/// Where the transactions of a partition stand at one moment.
///
/// @param end          the high watermark
/// @param stableEnd    the last stable offset
/// @param markerEnd    no marker is at this offset or later
/// @param committedEnd no record of a committed transaction is at this offset or later
/// @param open         the first offsets of the open transactions, by producer id
public record TransactionPosition(
        long end, long stableEnd, long markerEnd, long committedEnd, SortedMap<Long, Long> open) {

    /// Of a partition that has had no transactions.
    public static TransactionPosition plain(long end) {
        return new TransactionPosition(end, end, 0, 0, Collections.emptySortedMap());
    }

    public boolean hasTransactions() {
        return markerEnd > 0 || stableEnd < end || !open.isEmpty();
    }

    /// Whether a transaction may have ended since `earlier`.
    public boolean hasMarkersSince(TransactionPosition earlier) {
        return markerEnd > earlier.end;
    }

    /// A log that was opened from a snapshot only knows upper bounds, which `earlier` may improve.
    public TransactionPosition following(TransactionPosition earlier) {
        return hasMarkersSince(earlier) || end < earlier.end
                ? this
                : new TransactionPosition(end, stableEnd, earlier.markerEnd, earlier.committedEnd, open);
    }
}
