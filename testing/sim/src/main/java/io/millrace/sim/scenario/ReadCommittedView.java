package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TransactionMarker;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;

/// The offsets that a `read_committed` consumer gets from a log. Like Kafka's clients, it filters each fetch
/// response by itself: it skips a producer's batches from the first offset of an aborted transaction to its
/// marker.
final class ReadCommittedView {

    private final RecordReader reader;
    private final Set<Long> offsets = new TreeSet<>();

    private ReadCommittedView(RecordReader reader) {
        this.reader = reader;
    }

    /// The offsets of the records that such a consumer gets between `from` and `end`.
    static Set<Long> of(Log log, long from, long end, int maxBytes, RecordReader reader) throws IOException {
        var view = new ReadCommittedView(reader);
        long at = from;
        while (at < end) {
            var slice = log.reader().readStableBlocking(at, end, maxBytes);
            if (slice.isEmpty()) break; // compaction has left nothing before the end
            var aborted = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
            aborted.addAll(slice.get().abortedTransactions());
            try {
                at = view.addResponse(at, slice.get().fileSlice().readFully(), aborted);
            } finally {
                slice.get().fileSlice().release();
            }
        }
        return view.offsets;
    }

    private long addResponse(long from, ByteBuffer bytes, PriorityQueue<AbortedTransaction> aborted) {
        var abortedProducers = new HashSet<Long>();
        long next = from;
        int position = 0;
        while (bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            if (batch.sizeBytes() > bytes.limit() - position) break;
            position += batch.sizeBytes();
            next = batch.endOffset();
            while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(aborted.remove().producerId());
            }
            if (batch.isControl()) {
                var marker = TransactionMarker.parse(batch);
                if (marker != null && !marker.isCommit()) abortedProducers.remove(batch.producerId());
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                addRecords(batch, from);
            }
        }
        return next;
    }

    private void addRecords(RecordBatch batch, long from) {
        try {
            reader.read(batch, record -> {
                if (record.offset() >= from) offsets.add(record.offset());
            });
        } catch (MalformedRecords e) {
            throw new InvariantViolation("R18", "malformed: " + batch, e);
        }
    }
}
