package io.millrace.log.recovery;

import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.RunningChecksum;
import io.millrace.log.index.TransactionIndexWriter;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.segment.BatchHeaderReplay;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores what a log knows of the transactions before its recovery point: those that may not be committed yet, and
/// the aborted ones.
final class TransactionRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionRecovery.class);

    private final PartitionDir partitionDir;
    private final List<Segment> segments;
    private final ProducerSnapshots snapshots;
    private final Quarantine quarantine;
    private final long recoveryPoint;
    private boolean mayExist;

    TransactionRecovery(
            PartitionDir partitionDir,
            List<Segment> segments,
            ProducerSnapshots snapshots,
            Quarantine quarantine,
            long recoveryPoint) {
        this.quarantine = quarantine;
        this.partitionDir = partitionDir;
        this.segments = segments;
        this.snapshots = snapshots;
        this.recoveryPoint = recoveryPoint;
    }

    /// Restores the transactions whose markers are not known to be committed. The last stable offset needs
    /// their first offsets, which the producer state at the recovery point does not have any more. Logs without
    /// replicas have everything committed, and no high watermark.
    void restoreUncommitted(ProducerStateTable producers) throws IOException {
        if (!partitionDir.checkpoints().hasHighWatermark(partitionDir.name())) return;
        long known = partitionDir.checkpoints().highWatermark(partitionDir.name());
        long committed = Math.max(known, segments.getFirst().baseOffset());
        // `producers` is no sign of markers: their producers may have expired
        if (committed >= recoveryPoint || !hasMarkerSince(committed)) return;
        var earlier = new ProducerStateTable(partitionDir.clock());
        long from = snapshots.restore(earlier, segments, committed);
        BatchHeaderReplay.replay(
                segments, from, recoveryPoint, (segment, batch) -> earlier.onAppended(batch, segment.lastAppendNs()));
        producers.copyCompletedTransactions(earlier);
    }

    private boolean hasMarkerSince(long committed) throws IOException {
        boolean[] hasMarker = {false};
        BatchHeaderReplay.replay(segments, committed, recoveryPoint, (_, batch) -> hasMarker[0] |= batch.isMarker());
        return hasMarker[0];
    }

    /// Looks for signs of transactions, and deletes the indexes that have no segment.
    ///
    /// @param producers their state at the recovery point
    void findIndexes(List<String> files, ProducerStateTable producers) throws IOException {
        mayExist = producers.hasTransactions();
        var bases = segments.stream().map(Segment::baseOffset).collect(Collectors.toSet());
        for (var name : files) {
            var base = LogFileNames.parseOffset(name, LogFileNames.TRANSACTION_INDEX_SUFFIX);
            if (base.isEmpty()) continue;
            mayExist = true;
            if (!bases.contains(base.getAsLong())) partitionDir.disk().delete(partitionDir.file(name));
        }
    }

    /// Whether an index or a producer shows that the log has transactions.
    boolean mayExist() {
        return mayExist;
    }

    /// Loads the aborted transactions of a segment whose markers are before `end`. Compares them with the batches
    /// unless the checkpoint confirms them.
    void loadAborted(Segment segment, long end, SegmentCheckpoint.@Nullable Entry checkpointed) throws IOException {
        var index = segment.transactionIndex();
        boolean isConfirmed =
                checkpointed != null && index.readChecksum(checkpointed.endOffset()) == checkpointed.abortedChecksum();
        // the index is the only trace of markers that are in quarantine
        boolean isIrreplaceable = checkpointed == null && quarantine.nextRangeAfter(segment.baseOffset() - 1) < end;
        boolean isRight = index.load(segment.baseOffset(), end)
                && (isConfirmed
                        || (isIrreplaceable && !index.isEmpty())
                        || index.checksum() == checksumOfMarkers(segment, end));
        if (!isRight) rebuildIndex(segment, end);
        index.close();
    }

    private long checksumOfMarkers(Segment segment, long end) throws IOException {
        long[] checksum = {RunningChecksum.EMPTY};
        replayAborted(segment, end, aborted -> checksum[0] = aborted.addTo(checksum[0]));
        return checksum[0];
    }

    private void rebuildIndex(Segment segment, long end) throws IOException {
        var index = segment.transactionIndex();
        LOG.warn("{} is missing or does not match its segment: it is rebuilt", index.path());
        var rebuilt = new TransactionIndexWriter(partitionDir.disk(), index.path());
        replayAborted(segment, end, rebuilt::add);
        rebuilt.finish();
        index.replaceWith(rebuilt);
        index.publishReplacement();
    }

    private interface Visitor {
        void visit(AbortedTransaction aborted) throws IOException;
    }

    /// Finds the aborted transactions of a segment in its batches, starting at the last producer snapshot.
    private void replayAborted(Segment segment, long end, Visitor visitor) throws IOException {
        if (end == segment.baseOffset()) return;
        var earlier = new ProducerStateTable(partitionDir.clock());
        long from = snapshots.restore(earlier, segments, segment.baseOffset());
        BatchHeaderReplay.replay(segments, from, end, (in, batch) -> {
            var aborted = earlier.onAppended(batch, in.lastAppendNs());
            if (aborted != null && in == segment) visitor.visit(aborted);
        });
    }
}
