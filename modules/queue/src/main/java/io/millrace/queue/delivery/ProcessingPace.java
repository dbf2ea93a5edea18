package io.millrace.queue.delivery;

import java.util.concurrent.TimeUnit;

/// How quickly a member of a share group processes records.
///
/// A client fetches again only when it has returned all records to the application, and it waits then for its
/// acknowledgements to be stored. So a quick member gets more records at once than it asks for: as many as it
/// processes in [#TARGET_NS], which is much shorter than the duration of the locks.
final class ProcessingPace {

    private static final long TARGET_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The client keeps them in memory.
    private static final int MAX_FACTOR = 16;

    private int delivered;
    private long deliveredNs;

    /// The member gets records now.
    void onDelivered(int count, long nowNs) {
        delivered = count;
        deliveredNs = nowNs;
    }

    /// The member asks for more, because it has processed the former ones. Returns how many it may get.
    int nextCount(int wanted, long nowNs) {
        long inTime = delivered * TARGET_NS / Math.max(1, nowNs - deliveredNs);
        delivered = 0;
        return (int) Math.min(Integer.MAX_VALUE, Math.clamp(inTime, wanted, (long) MAX_FACTOR * wanted));
    }
}
