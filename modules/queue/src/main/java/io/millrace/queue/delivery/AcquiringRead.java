package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.Acquisition;
import io.millrace.coordinator.delivery.BatchSelection;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.delivery.OrderedRecords;
import io.millrace.log.read.LogSlice;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordOffsets;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a member available records of a partition. Belongs to the loop of the partition.
///
/// Only the headers of batches are read, unless the order of deliveries depends on the records. The bytes are sent
/// from the file, as for other consumers.
final class AcquiringRead {

    private static final Logger LOG = LoggerFactory.getLogger(AcquiringRead.class);

    /// How many times the log is read while it has nothing for the member, before other tasks of the loop get
    /// their turn.
    private static final int MAX_READS = 4;

    /// Records that the member does not get are sent between others up to this size, because another request costs
    /// more.
    private static final int MAX_UNUSED_BYTES = 64 << 10;

    /// The partition and what the group has of it.
    ///
    /// @param ordered knows what the order of deliveries depends on; null if that is only the offset
    record Source(
            Shard shard,
            Partition partition,
            InFlightRecords records,
            @Nullable OrderedRecords ordered,
            VisibleRecords visible,
            DeliverySettings settings) {}

    private final Source source;
    private final AcquireRequest request;
    private final DeliveryContext context;
    private final Supplier<Errors> refusal;
    private int reads;

    /// @param refusal why nothing must be given to the member any more; NONE if it can get records
    AcquiringRead(Source source, AcquireRequest request, DeliveryContext context, Supplier<Errors> refusal) {
        this.source = source;
        this.request = request;
        this.context = context;
        this.refusal = refusal;
    }

    Promise<AcquireResult> run() {
        var code = refusal.get();
        if (code != Errors.NONE) return Promise.completed(new AcquireResult.Refused(code));
        if (++reads > MAX_READS) return Promise.completed(new AcquireResult.Nothing(0));
        source.records().advanceStart(source.partition().logStartOffset());
        var ordered = source.ordered();
        return ordered == null ? deliver(nextRecords()) : runOrdered(ordered);
    }

    private Promise<AcquireResult> runOrdered(OrderedRecords ordered) {
        long knownEnd = ordered.end();
        return new TraitsReader(source, ordered, context).readMissing().flatMap(missing -> {
            if (missing instanceof AcquireResult.Refused) return Promise.completed(missing);
            var lost = refusal.get();
            if (lost != Errors.NONE) return Promise.completed(new AcquireResult.Refused(lost));
            var selection = selectedRecords(ordered);
            if (selection.firstOffset() != InFlightRecords.NONE) return deliver(selection);
            // what was found has expired or has to wait, but perhaps not what follows
            return ordered.end() > knownEnd ? run() : Promise.completed(missing);
        });
    }

    /// In the order of the offsets.
    private BatchSelection nextRecords() {
        var records = source.records();
        var limits = source.settings().limits();
        long nowMs = context.nowMs();
        long offset = records.nextOffset(limits, nowMs);
        return new Acquisition(records, request.member(), request.options(), limits, offset, nowMs);
    }

    private BatchSelection selectedRecords(OrderedRecords ordered) {
        return ordered.select(
                request.member(),
                request.options().maxRecords(),
                source.settings().order(),
                source.settings().limits(),
                context.nowMs(),
                context.clock().wallMs());
    }

    private Promise<AcquireResult> deliver(BatchSelection selection) {
        long offset = selection.firstOffset();
        if (offset == InFlightRecords.NONE) return Promise.completed(AcquireResult.NOTHING);
        int maxRecords = Math.min(
                request.options().maxRecords(), source.settings().limits().maxRecordLocks());
        var visible = source.visible();
        int maxBytes = Math.min(request.maxBytes(), visible.recordSize().estimateBytes(maxRecords));
        return visible.read(offset, maxBytes).flatMap(read -> switch (read) {
            case VisibleRecords.Missing(var result) -> Promise.completed(result);
            case VisibleRecords.Batches batches -> {
                var lost = refusal.get();
                if (lost != Errors.NONE) {
                    batches.release();
                    yield Promise.completed(new AcquireResult.Refused(lost));
                }
                var result = deliver(batches, selection);
                if (result == null) yield run();
                visible.readAhead(source.records().endOffset(), maxBytes);
                yield Promise.completed(result);
            }
        });
    }

    /// Null if the batches have nothing for the member. They are not read again then.
    private @Nullable AcquireResult deliver(VisibleRecords.Batches batches, BatchSelection selection) {
        try {
            var bytes = switch (batches) {
                case VisibleRecords.InFile(var slice) -> cut(slice, selection);
                case VisibleRecords.InMemory(var selected) -> cut(selected, selection);
            };
            if (bytes == null) {
                batches.release();
                return null;
            }
            source.visible().recordSize().add(selection.count(), bytes.sizeInBytes());
            return new AcquireResult.Acquired(bytes, selection.acquired(), selection.count());
        } catch (IOException | MalformedRecords e) {
            LOG.warn("partition {} cannot be read at offset {}", source.partition(), selection.firstOffset(), e);
            batches.release();
            return new AcquireResult.Refused(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    /// Gives the member records of the slice, and cuts off the batches before the first and after the last of
    /// them.
    private static @Nullable BaseRecords cut(LogSlice slice, BatchSelection selection) throws IOException {
        var used = new UsedBytes();
        var batches = slice.batches();
        while (!selection.isFull() && batches.next()) {
            var batch = batches.header();
            var offsets = new OffsetRange(batch.baseOffset(), batch.endOffset());
            if (batch.isControl() || slice.isAborted(batch)) selection.skip(offsets);
            else if (!used.add(selection.add(offsets), batches.positionBytes(), batches.endPositionBytes())) break;
        }
        if (used.isEmpty()) return null;
        var bytes = slice.fileSlice();
        bytes.skip(used.first);
        bytes.limit(used.end - used.first);
        return new ZeroCopyRecords(bytes.remainingBytes(), bytes);
    }

    /// The same for records that were selected for a view. The selection skips the offsets between them, so they are
    /// final.
    private static @Nullable BaseRecords cut(ByteBuffer selected, BatchSelection selection) throws MalformedRecords {
        var used = new UsedBytes();
        int position = 0;
        while (!selection.isFull() && position < selected.limit()) {
            var batch = new RecordBatch(selected, position);
            int end = position + batch.sizeBytes();
            if (batch.isControl()) selection.skip(new OffsetRange(batch.baseOffset(), batch.endOffset()));
            else if (!used.add(addRecords(batch, selection), position, end)) break;
            position = end;
        }
        return used.isEmpty() ? null : MemoryRecords.readableRecords(selected.slice(used.first, used.end - used.first));
    }

    /// Gives the member records of a batch in which others may be missing. Returns whether that is any record.
    private static boolean addRecords(RecordBatch batch, BatchSelection selection) throws MalformedRecords {
        // it was copied as a whole, because all its records match
        if (batch.isCompressed()) return selection.add(new OffsetRange(batch.baseOffset(), batch.endOffset()));
        var parts = new ArrayList<OffsetRange>();
        long end = Math.max(batch.baseOffset(), selection.firstOffset());
        for (var run : RecordOffsets.of(batch)) {
            // the batch may begin before what the member can get
            if (run.end() <= end) continue;
            parts.add(new OffsetRange(Math.max(run.first(), end), run.end()));
            end = run.end();
        }
        boolean isAny = !parts.isEmpty() && selection.addParts(parts);
        // compaction may have removed the last records; the next read must not begin there
        if (end < batch.endOffset() && !selection.isFull()) selection.skip(new OffsetRange(end, batch.endOffset()));
        return isAny;
    }

    /// The bytes from the first to the last batch of which the member gets records.
    private static final class UsedBytes {

        private int first = -1;
        private int end;

        /// Adds the next batch. Returns false if so many others would be sent that further ones are not worth it.
        boolean add(boolean isUsed, int batchFirst, int batchEnd) {
            if (!isUsed) return isEmpty() || batchEnd - end <= MAX_UNUSED_BYTES;
            if (isEmpty()) first = batchFirst;
            end = batchEnd;
            return true;
        }

        boolean isEmpty() {
            return first < 0;
        }
    }
}
