package io.millrace.log;

import io.millrace.disk.AtomicTextFile;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.segment.BatchHeaderReplay;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentReindex;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Truncates the segments, indexes and producer state of a log. Nothing may be buffered, and the recovery point
/// must already be at or before the new end.
final class SegmentTruncation {

    private final PartitionDir partitionDir;
    private final ProducerStateTable producerStates;

    SegmentTruncation(PartitionDir partitionDir, ProducerStateTable producerStates) {
        this.partitionDir = partitionDir;
        this.producerStates = producerStates;
    }

    /// Truncates `segments` to `newEndOffset`; returns files that can be deleted.
    List<Path> truncateTo(List<Segment> segments, long newEndOffset) throws IOException {
        var removed = new ArrayList<Path>();
        while (segments.size() > 1 && segments.getLast().baseOffset() > newEndOffset) {
            removed.addAll(segments.removeLast().files().renameForDeletion());
        }
        var last = segments.getLast();
        last.openForAppends();
        last.rewindTo(newEndOffset);
        var problem = SegmentReindex.run(last, Long.MAX_VALUE, newEndOffset, _ -> {});
        // what is corrupt from there on is removed
        boolean isEndReached = last.endOffset() >= newEndOffset;
        if (!problem.isEmpty() && !isEndReached)
            throw new IOException("corrupt segment %s: %s".formatted(last, problem));
        last.files().truncateTo(last.sizeBytes());
        last.files().openFile().file().sync();
        partitionDir.disk().syncDirectory(partitionDir.path());
        last.forgetRecentBatches(); // their checksums were not verified
        last.finishIndexes();
        last.transactionIndex().truncateTo(last.endOffset());
        reloadProducers(segments, last.endOffset());
        return removed;
    }

    /// Removes all `segments`, but not the producer snapshot at `newStartOffset`; returns files that can be
    /// deleted.
    List<Path> removeAll(List<Segment> segments, long newStartOffset) throws IOException {
        var removed = new ArrayList<Path>();
        while (!segments.isEmpty()) {
            var segment = segments.removeLast();
            if (segment.baseOffset() == newStartOffset) {
                removed.addAll(segment.files().renameReplacedForDeletion());
                partitionDir.disk().delete(segment.transactionIndex().path());
            } else {
                removed.addAll(segment.files().renameForDeletion());
            }
        }
        return removed;
    }

    /// Writes and syncs the state of the producers at `offset`, where the log is about to continue. If it is
    /// unknown, nothing is written.
    void writeProducers(List<ProducerSnapshot.Entry> entries, long offset) throws IOException {
        if (entries.isEmpty()) return;
        var path = ProducerSnapshots.file(partitionDir, offset);
        AtomicTextFile.overwrite(partitionDir.disk(), path, ProducerSnapshot.encode(entries));
        try (var file = partitionDir.disk().openToRead(path)) {
            file.sync();
        }
        partitionDir.disk().syncDirectory(partitionDir.path());
    }

    /// Replaces the state of the producers by that of [#writeProducers], and deletes all other snapshots.
    void replaceProducers(List<ProducerSnapshot.Entry> entries, long offset) throws IOException {
        var snapshots = new ProducerSnapshots(partitionDir);
        snapshots.deleteUnneeded(List.of(), entries.isEmpty() ? -1 : offset);
        producerStates.restore(entries, offset, partitionDir.clock().monotonicNs());
        // also without producers: in a copy of the directory, it has to replace an earlier snapshot
        snapshots.writeIfMissing(producerStates, offset);
    }

    /// Creates the segment with which the log continues, and syncs its directory.
    Segment createSegment(long baseOffset, LogConfig config) throws IOException {
        long nowNs = partitionDir.clock().monotonicNs();
        var segment = Segment.create(
                partitionDir.disk(), partitionDir.path(), baseOffset, config.indexIntervalBytes(), nowNs);
        partitionDir.disk().syncDirectory(partitionDir.path());
        return segment;
    }

    private void reloadProducers(List<Segment> segments, long end) throws IOException {
        var snapshots = new ProducerSnapshots(partitionDir);
        snapshots.deleteAfter(end);
        long from = snapshots.restore(producerStates, segments, end);
        BatchHeaderReplay.replay(
                segments, from, end, (segment, batch) -> producerStates.onAppended(batch, segment.lastAppendNs()));
    }
}
