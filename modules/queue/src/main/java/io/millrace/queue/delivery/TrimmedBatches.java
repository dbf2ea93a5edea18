package io.millrace.queue.delivery;

import io.millrace.disk.FileSlice;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.delivery.AcquireResult.Acquired;
import io.millrace.queue.delivery.SelectedBatches.UsedBatch;
import io.millrace.wire.ZeroCopyRecords;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Replaces the batches for a member by new batches that have only its records. That pays if the member gets a
/// small part of what the producer has sent together. Belongs to the loop of the partition.
final class TrimmedBatches {

    /// Sending so many bytes from the file for each record costs no more than parsing them.
    private static final long MAX_UNTRIMMED_BYTES_PER_RECORD = 3 << 10;

    /// Encoding a record costs more than sending it from the file. So batches are trimmed only if they shrink to
    /// this part of their size.
    static final int MIN_SHRINK_FACTOR = 4;

    /// The event loop encodes no more for one request.
    static final int MAX_TRIMMED_BYTES = 256 << 10;

    private static final Comparator<LogRecord> BY_OFFSET = Comparator.comparingLong(LogRecord::offset);

    private final DeliverySource source;
    private final Acquired whole;
    private final List<UsedBatch> batches;
    private final List<ByteBuffer> trimmed = new ArrayList<>();
    private final Promise<AcquireResult> result = new Promise<>();
    private int trimmedBytes;

    private TrimmedBatches(DeliverySource source, Acquired whole, List<UsedBatch> batches) {
        this.source = source;
        this.whole = whole;
        this.batches = batches;
    }

    /// The same records in fewer bytes, or else `whole`.
    ///
    /// @param batches  those of `whole` from which the member gets records
    /// @param maxBytes what the member has asked for, or its quota allows
    static Promise<AcquireResult> of(DeliverySource source, Acquired whole, List<UsedBatch> batches, int maxBytes) {
        if (whole.sizeBytes() <= Math.min(maxBytes, whole.count() * MAX_UNTRIMMED_BYTES_PER_RECORD))
            return Promise.completed(whole);
        long neededBytes = 0;
        for (var batch : batches) neededBytes += batch.neededBytes();
        if (neededBytes > Math.min(MAX_TRIMMED_BYTES, whole.sizeBytes() / MIN_SHRINK_FACTOR))
            return Promise.completed(whole);
        var trimming = new TrimmedBatches(source, whole, batches);
        trimming.continueAt(0);
        return trimming.result;
    }

    private void continueAt(int first) {
        for (int index = first; index < batches.size(); index++) {
            var batch = batches.get(index);
            var records = source.parsedBatches()
                    .recordsOf(keyOf(batch), batch.sizeBytes(), batch.isCompressed(), () -> read(batch));
            if (!records.isDone()) {
                int next = index + 1;
                records.thenAccept(parsed -> {
                    if (addOrGiveUp(batch, parsed)) continueAt(next);
                });
                return;
            }
            if (!addOrGiveUp(batch, records.value())) return;
        }
        finish();
    }

    private ParsedBatches.Key keyOf(UsedBatch batch) {
        var partition = source.key();
        return new ParsedBatches.Key(
                partition.topicId(), partition.partition(), batch.offsets().first(), batch.crc());
    }

    private ByteBuffer read(UsedBatch batch) throws IOException {
        var bytes = ByteBuffer.allocate(batch.sizeBytes());
        switch (whole.batches()) {
            case ZeroCopyRecords(int _, FileSlice slice) -> {
                if (slice.file().readFully(bytes, slice.positionBytes() + batch.positionBytes()) < batch.sizeBytes())
                    throw new EOFException("the segment ends within the batch");
            }
            case MemoryRecords memory -> bytes.put(memory.buffer().slice(batch.positionBytes(), batch.sizeBytes()));
            default -> throw new IllegalStateException("unknown kind of records: " + whole.batches());
        }
        return bytes.flip();
    }

    private boolean addOrGiveUp(UsedBatch batch, List<LogRecord> records) {
        boolean isAdded = !records.isEmpty() && add(batch, records);
        if (!isAdded) result.complete(whole);
        return isAdded;
    }

    /// False if the records are too large, as those of a compressed batch may be.
    private boolean add(UsedBatch batch, List<LogRecord> records) {
        for (var acquired : whole.records()) {
            var offsets = acquired.offsets();
            if (offsets.end() <= batch.offsets().first()) continue;
            if (offsets.first() >= batch.offsets().end()) break;
            if (!addRuns(batch, within(offsets, records))) return false;
            if (offsets.end() >= batch.offsets().end()) source.parsedBatches().onExhausted(keyOf(batch));
        }
        return true;
    }

    private static List<LogRecord> within(OffsetRange offsets, List<LogRecord> records) {
        return records.subList(indexOf(offsets.first(), records), indexOf(offsets.end(), records));
    }

    /// The index of the first record from `offset` on.
    private static int indexOf(long offset, List<LogRecord> records) {
        int index = Collections.binarySearch(records, new LogRecord(offset, 0, null, null, List.of()), BY_OFFSET);
        return index >= 0 ? index : -index - 1;
    }

    /// Adds one batch for each run of consecutive offsets.
    private boolean addRuns(UsedBatch batch, List<LogRecord> records) {
        for (int first = 0, end = 1; first < records.size(); end++) {
            if (end < records.size()
                    && records.get(end).offset() == records.get(end - 1).offset() + 1) continue;
            var run = records.subList(first, end);
            var builder = new BatchBuilder().startingAt(run.getFirst().offset(), batch.leaderEpoch());
            run.forEach(builder::add);
            if (trimmedBytes + builder.maxSizeBytes() > Math.min(whole.sizeBytes(), 2L * MAX_TRIMMED_BYTES))
                return false;
            var bytes = builder.build();
            if (batch.isLogAppendTime())
                new RecordBatch(bytes, 0).setLogAppendTime(run.getFirst().timestampMs());
            trimmed.add(bytes);
            trimmedBytes += bytes.remaining();
            first = end;
        }
        return true;
    }

    /// If compaction has removed all of the member's records, the client learns that from the original batches.
    private void finish() {
        if (trimmed.isEmpty()) {
            result.complete(whole);
            return;
        }
        var bytes = ByteBuffer.allocate(trimmedBytes);
        trimmed.forEach(bytes::put);
        whole.release();
        result.complete(new Acquired(MemoryRecords.readableRecords(bytes.flip()), whole.records(), whole.count()));
    }
}
