package io.millrace.tiering.restore;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.tiering.format.ChunkContent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// What one log of a [TopicPart] contributes to a partition of the restored topic.
///
/// @param shift   is added to its offsets
/// @param dataEnd one past its last record that consumers get, before the shift; see [TopicLayout]
/// @param keys    the records that belong into the partition; null for all
record Piece(
        TopicPart part,
        RestoredLog log,
        long shift,
        long dataEnd,
        @Nullable KeyRoute keys) {

    int index() {
        return log.stored().partition().index();
    }

    long start() {
        return log.remote().startOffset();
    }

    long end() {
        return log.remote().endOffset();
    }

    /// A chunk of the log as it is in the restored partition. On a file thread.
    ///
    /// Its last batch stays even without records, as after a compaction, so that readers get past it.
    ChunkContent rewrite(ChunkContent content, int epoch, BatchCodecs codecs) throws RecordReader.MalformedRecords {
        var kept = new ArrayList<ByteBuffer>();
        var batches = content.batches();
        for (var batch : batches) {
            var selected = select(batch, codecs.reader());
            if (selected.cardinality() == batch.recordCount()) kept.add(batch.bytes());
            else if (!selected.isEmpty())
                kept.add(codecs.filter()
                        .filter(
                                batch,
                                selected,
                                batch.hasDeleteHorizon() ? batch.deleteHorizonMs() : BatchFilter.NO_DELETE_HORIZON));
            else if (batch.endOffset() == batches.getLast().endOffset()) kept.add(batch.withoutRecords());
        }

        var records = ByteBuffer.allocate(
                kept.stream().mapToInt(ByteBuffer::remaining).sum());
        kept.forEach(records::put);
        var aborted = content.aborted().stream()
                .map(entry -> new AbortedTransaction(
                        entry.producerId(),
                        entry.firstOffset() + shift,
                        entry.lastOffset() + shift,
                        entry.lastStableOffset() + shift));
        var rewritten = new ChunkContent(records.flip(), aborted.toList());
        rewritten.batches().forEach(batch -> batch.setBaseOffsetAndEpoch(batch.baseOffset() + shift, epoch));
        return rewritten;
    }

    /// Every partition needs the markers of transactions.
    private BitSet select(RecordBatch batch, RecordReader reader) throws RecordReader.MalformedRecords {
        var selected = new BitSet();
        if (batch.isControl())
            selected.set(0, batch.recordCount(), batch.isMarker() || (batch.endOffset() > start() && takes(null)));
        else if (keys == null && batch.baseOffset() >= start()) selected.set(0, batch.recordCount());
        else {
            var choices = new ArrayList<Boolean>();
            reader.read(batch, record -> choices.add(record.offset() >= start() && takes(record.key())));
            for (int i = 0; i < choices.size(); i++) selected.set(i, choices.get(i));
        }
        return selected;
    }

    private boolean takes(@Nullable ByteBuffer key) {
        return keys == null || keys.takes(key);
    }
}
