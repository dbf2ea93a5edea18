package io.millrace.log.recovery;

import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.segment.CorruptSegmentException;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentReindex;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the files of the segments before the recovery point with the [SegmentCheckpoint], and rebuilds from the
/// batches what differs: indexes, aborted transactions and leader epochs.
final class SegmentVerification {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentVerification.class);

    private final Map<Long, SegmentCheckpoint.Entry> entries = new HashMap<>();
    private final TransactionRecovery transactions;
    private final EpochRecovery epochs;

    SegmentVerification(SegmentCheckpoint checkpoint, TransactionRecovery transactions, EpochRecovery epochs) {
        checkpoint.entries().forEach(entry -> entries.put(entry.baseOffset(), entry));
        this.transactions = transactions;
        this.epochs = epochs;
    }

    /// Verifies a segment that ends at or before the recovery point. Segments must be passed in order.
    ///
    /// @return one past its last record, which is less than its end offset if records are missing
    long verifyClosed(Segment segment) throws IOException {
        long end = segment.endOffset();
        var entry = entryCovering(segment, end);
        var times = segment.timeIndex();
        if (entry == null) times.loadLastEntry();
        // Earlier releases wrote no checkpoint, and reading all their batches would make an upgrade take hours.
        boolean isAdopted = entries.isEmpty() && times.count() > 0 && segment.sizeBytes() > 0;
        boolean isIntact = entry != null && entry.endOffset() == end && entry.describes(segment);
        long recordsEnd = isAdopted || isIntact ? end : reindex(segment);
        if (isIntact && times.readLastOffset() == end - 1 && times.lastTimestampMs() > 0)
            segment.finalMaxTimestamp().set(times.lastTimestampMs());
        if (!isAdopted || transactions.mayExist()) {
            transactions.loadAborted(segment, end, entry);
            segment.transactionIndex().removeLaterEntries();
        }
        if (isAdopted) epochs.adopt(segment, end);
        else epochs.restore(segment, end, entry);
        segment.files().close();
        return recordsEnd;
    }

    /// Verifies the part of a segment before the recovery point. Empties its indexes if they are wrong, so that the
    /// scan of the rest begins at its first batch.
    ///
    /// @return whether the indexes are kept
    boolean verifyUpTo(Segment segment, long recoveryPoint) throws IOException {
        var entry = entryCovering(segment, recoveryPoint);
        var times = segment.timeIndex();
        boolean isIntact = entry != null
                && entry.timeEntries() <= times.count()
                && entry.timeChecksum() == times.readChecksum((int) entry.timeEntries());
        if (!isIntact) segment.reset();
        transactions.loadAborted(segment, recoveryPoint, entry);
        if (entries.isEmpty() && segment.baseOffset() == recoveryPoint) epochs.adopt(segment, recoveryPoint);
        else epochs.restore(segment, recoveryPoint, entry);
        return isIntact;
    }

    /// Null if the checkpoint does not have the segment up to `end`.
    private SegmentCheckpoint.@Nullable Entry entryCovering(Segment segment, long end) {
        var entry = entries.get(segment.baseOffset());
        return entry != null && entry.endOffset() >= end ? entry : null;
    }

    private static long reindex(Segment segment) throws IOException {
        LOG.info("rebuilding the indexes of {}: its files have changed since the last flush", segment);
        long end = segment.endOffset();
        segment.reset();
        var problem = SegmentReindex.run(segment, Long.MAX_VALUE, Long.MAX_VALUE, _ -> {});
        if (!problem.isEmpty())
            throw new CorruptSegmentException(
                    segment.baseOffset(),
                    "%s is corrupt at position %d: %s".formatted(segment, segment.sizeBytes(), problem));
        long recordsEnd = segment.endOffset();
        segment.closeRecovered();
        segment.extendTo(end);
        return recordsEnd;
    }
}
