package io.millrace.log.recovery;

import io.millrace.log.index.TransactionIndexWriter;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.segment.BatchHeaderReplay;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.List;

/// Restores what a log knows of the transactions before its recovery point: those that may not be committed yet, and
/// the aborted ones.
final class TransactionRecovery {

    private final PartitionDir partitionDir;
    private final List<Segment> segments;
    private final ProducerSnapshots snapshots;
    private final long recoveryPoint;

    TransactionRecovery(
            PartitionDir partitionDir, List<Segment> segments, ProducerSnapshots snapshots, long recoveryPoint) {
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
        if (committed >= recoveryPoint) return;
        if (!producers.hasTransactions() || !hasMarkerSince(committed)) return;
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

    /// Loads the aborted transactions before the recovery point.
    void loadAborted(List<String> files) throws IOException {
        for (var name : files) {
            var base = LogFileNames.parseOffset(name, LogFileNames.TRANSACTION_INDEX_SUFFIX);
            if (base.isEmpty()) continue;
            int index = 0;
            while (index < segments.size() && segments.get(index).baseOffset() != base.getAsLong()) index++;
            if (index == segments.size()) {
                partitionDir.disk().delete(partitionDir.file(name));
                continue;
            }
            long next = index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : Long.MAX_VALUE;
            long end = Math.min(next, recoveryPoint);
            var segment = segments.get(index);
            if (!segment.transactionIndex().load(segment.baseOffset(), end)) rebuildIndex(segment, end);
            segment.transactionIndex().close();
        }
    }

    /// Rebuilds the transaction index of a segment from its batches, starting at the last producer snapshot.
    private void rebuildIndex(Segment segment, long end) throws IOException {
        var rebuilt = new TransactionIndexWriter(
                partitionDir.disk(), segment.transactionIndex().path());
        var earlier = new ProducerStateTable(partitionDir.clock());
        long from = snapshots.restore(earlier, segments, segment.baseOffset());
        BatchHeaderReplay.replay(segments, from, end, (in, batch) -> {
            var aborted = earlier.onAppended(batch, in.lastAppendNs());
            if (aborted != null && in == segment) rebuilt.add(aborted);
        });
        rebuilt.finish();
        segment.transactionIndex().replaceWith(rebuilt);
        segment.transactionIndex().publishReplacement();
    }
}
