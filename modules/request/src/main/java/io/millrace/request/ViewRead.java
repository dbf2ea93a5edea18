package io.millrace.request;

import io.millrace.log.read.LogSlice;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.view.FilteredRead;
import io.millrace.replica.view.PartitionViews;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the records of a view for a `PartitionFetch` or a share group, which decide what to read and what to return.
///
/// Belongs to the loop of the partition, except for the records when the fetch ends.
public final class ViewRead {

    private static final Logger LOG = LoggerFactory.getLogger(ViewRead.class);

    /// One read looks at most at this many slices of the log, while it has found fewer bytes than [#ENOUGH_BYTES].
    private static final int MAX_STEPS = 4;

    private static final int ENOUGH_BYTES = 64 << 10;

    private final FilteredRead records;
    private int steps;

    /// The end of the records that were looked at, or need not be.
    private long unselectedEnd;

    public ViewRead(FilteredRead records) {
        this.records = records;
    }

    /// What was found so far.
    public FilteredRead records() {
        return records;
    }

    /// Begins another read, which continues where the last one has ended.
    public void start() {
        steps = 0;
    }

    /// Adds the matching records of a slice, and then keeps or releases it. If the records have to be looked at, a
    /// file thread does it.
    ///
    /// @param beforeScan runs before that
    /// @return completes with NONE or an error; empty if the file threads are busy, then the slice was released
    public Optional<Promise<Errors>> add(
            Shard owner,
            Partition partition,
            LogSlice slice,
            FilteredRead.Limit limit,
            ColdReads coldReads,
            Runnable beforeScan) {
        steps++;
        try {
            if (PartitionViews.of(partition).addKnown(records, slice, limit)) {
                records.finishStep(slice);
                return Optional.of(Promise.completed(Errors.NONE));
            }
        } catch (IOException e) {
            LOG.warn("cannot read partition {} at offset {} for a view", partition, records.nextOffset(), e);
            records.finishStep(slice);
            return Optional.of(Promise.completed(Errors.KAFKA_STORAGE_ERROR));
        }
        beforeScan.run();
        var scan = PartitionViews.of(partition).scan(records, slice, limit);
        var scanning = coldReads.run(owner, scan, Errors.UNKNOWN_SERVER_ERROR);
        if (scanning.isEmpty()) slice.fileSlice().release();
        return scanning.map(done -> done.map(code -> {
            records.finishStep(slice);
            return code;
        }));
    }

    /// Whether this read should look at more of the log, because it has found little.
    public boolean mustContinue() {
        return records.canContinue() && steps < MAX_STEPS && records.sizeBytes() < ENOUGH_BYTES;
    }

    /// The fetch begins to wait for more records.
    public void onWait() {
        unselectedEnd = records.nextOffset();
    }

    /// Whether the view shows none of the new records. Then the fetch waits on; its last read finds out how far the
    /// consumer is.
    public boolean hasNothingNew(Partition partition) {
        unselectedEnd = PartitionViews.of(partition).endOfUnselected(records.filter(), unselectedEnd);
        return unselectedEnd >= partition.highWatermark() && partition.isLeader();
    }
}
