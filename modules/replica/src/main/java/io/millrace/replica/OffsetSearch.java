package io.millrace.replica;

import io.millrace.log.EpochEnd;
import io.millrace.log.EpochHistory;
import io.millrace.log.Log;
import io.millrace.log.read.BatchTimeLookup;
import io.millrace.log.read.TimeLookup;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordReader;

/// Finds offsets of a partition by time and by leader epoch. Look-ups by time block: run them on a file thread.
public final class OffsetSearch {

    private final Partition partition;
    private final Log log;

    OffsetSearch(Partition partition, Log log) {
        this.partition = partition;
        this.log = log;
    }

    /// The first record at or after a time, or with the greatest timestamp for [TimeLookup#MAX_TIMESTAMP].
    ///
    /// @param endOffset only records before it count; they are committed
    public TimeLookup byTime(long timestampMs, long fromOffset, long endOffset, RecordReader reader) {
        return log.reader().byTime(timestampMs, fromOffset, endOffset, reader);
    }

    /// The timestamp of the batch that holds `offset`, which must lie between the log start offset and the high
    /// watermark.
    public BatchTimeLookup batchTime(long offset) {
        return log.reader().batchTime(offset);
    }

    public EpochHistory epochs() {
        return log.epochs();
    }

    /// Where the records of a leader epoch end, committed or not. A later leader may have committed more of them
    /// than this node knows, and a consumer that has read those must not see a truncation. For the same reason, the
    /// latest epoch has no end at a follower, which serves readers when the quorum is lost.
    public EpochEnd endOfEpoch(int epoch) {
        boolean mayContinue = partition.role().followerState() != null && epoch >= epochs().latest();
        if (mayContinue) return new EpochEnd(epoch, Long.MAX_VALUE);
        // the history of a mirror lacks the epoch that clients see in the metadata
        if (epoch > epochs().latest() && partition.mirror().hasEpochsOfSource())
            return new EpochEnd(epoch, log.endOffset());
        return epochs().endOffsetFor(epoch, log.endOffset());
    }

    /// The same, also for an epoch that ends before the local log. If the store does not respond, such an epoch
    /// ends where the local log begins: that may hide a truncation, but does not hold up a reader of the disk.
    public Promise<EpochEnd> findEndOfEpoch(int epoch) {
        var local = endOfEpoch(epoch);
        var store = partition.tiers().remoteReader();
        return store == null || epoch < 0 || !epochs().isBeforeFirstEpoch(epoch)
                ? Promise.completed(local)
                : store.findEndOfEpoch(partition, epoch).map(remote -> remote.orElse(local));
    }
}
