package io.millrace.request;

import io.millrace.disk.FileSlice;
import io.millrace.log.read.LogSlice;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads records of a partition that this node leads. Belongs to the partition's loop, but a file thread parses
/// the records if they are compressed, or more than a few.
public final class RecordRangeReader {

    private static final Logger LOG = LoggerFactory.getLogger(RecordRangeReader.class);

    private static final int READ_BYTES = 256 << 10;
    private static final int MAX_COPIED_BYTES = 2 << 20;

    /// The event loop itself parses batches up to this size, if they are not compressed.
    private static final int MAX_BYTES_ON_LOOP = 16 << 10;

    private static final int RECORD_OVERHEAD_BYTES = 200;
    private static final long RETRY_DELAY_NS = 20_000_000;

    /// The result of [#read].
    public sealed interface Chunk {

        /// @param records    copies, in order; offsets without a record are missing
        /// @param nextOffset where to go on
        record Records(List<LogRecord> records, long nextOffset) implements Chunk {}

        /// @param code `CORRUPT_MESSAGE` if the first batch can never be read, see [#endOfBatch];
        ///             `MESSAGE_TOO_LARGE` only from a reader that is [#refusingAbove] a size
        record Failed(Errors code) implements Chunk {}

        /// The most that the records take, together with a batch that is made of them.
        default long heapBytes() {
            long bytes = 0;
            if (this instanceof Records(var records, var _))
                for (var record : records) bytes += 2 * record.sizeBytes() + RECORD_OVERHEAD_BYTES;
            return bytes;
        }
    }

    /// Decides what a read returns for the wanted records. May be called on a file thread.
    @FunctionalInterface
    public interface Mapping {

        /// Leaves out control records.
        Mapping DATA = (batch, record) -> batch.isControl() ? null : record;

        /// A record with the same offset; null to leave it out.
        @Nullable
        LogRecord map(RecordBatch batch, LogRecord record);
    }

    /// What to read, see [#read].
    private record Request(
            Shard owner,
            Partition partition,
            OffsetRange offsets,
            LongPredicate isWanted,
            long maxBytes,
            Mapping mapping) {}

    private final RecordReader reader;
    private final ColdReads coldReads;
    private final long limitBytes;

    public RecordRangeReader(RecordReader reader, ColdReads coldReads) {
        this(reader, coldReads, Long.MAX_VALUE);
    }

    private RecordRangeReader(RecordReader reader, ColdReads coldReads, long limitBytes) {
        this.reader = reader;
        this.coldReads = coldReads;
        this.limitBytes = limitBytes;
    }

    /// A reader that fails instead of loading a larger batch, or returning larger records.
    ///
    /// @param bytes at least 256 KiB
    public RecordRangeReader refusingAbove(long bytes) {
        return new RecordRangeReader(reader, coldReads, bytes);
    }

    /// Reads the first records of a range, up to `maxBytes`, but at least one.
    ///
    /// @param offsets  not empty
    /// @param isWanted which offsets of them are wanted; may be called on a file thread
    public Promise<Chunk> read(
            Shard owner, Partition partition, OffsetRange offsets, LongPredicate isWanted, long maxBytes) {
        return read(owner, partition, offsets, isWanted, maxBytes, Mapping.DATA);
    }

    /// The same with other records in place of those in the log. Also the records for single share groups are
    /// mapped.
    public Promise<Chunk> read(
            Shard owner,
            Partition partition,
            OffsetRange offsets,
            LongPredicate isWanted,
            long maxBytes,
            Mapping mapping) {
        return read(new Request(owner, partition, offsets, isWanted, maxBytes, mapping));
    }

    private Promise<Chunk> read(Request request) {
        var offsets = request.offsets();
        return switch (request.partition().read(new ReadContext.Local(), offsets.first(), READ_BYTES, true)) {
            case ReadResult.Refused refused -> {
                long start = refused.logStartOffset();
                boolean isDeleted = refused.code() == Errors.OFFSET_OUT_OF_RANGE && start > offsets.first();
                yield Promise.completed(
                        isDeleted
                                ? new Chunk.Records(List.of(), Math.min(start, offsets.end()))
                                : new Chunk.Failed(refused.code()));
            }
            case ReadResult.Diverged _ -> Promise.completed(new Chunk.Failed(Errors.NOT_LEADER_OR_FOLLOWER));
            case ReadResult.Load load -> load(request, load);
            case ReadResult.Records records -> {
                var slice = records.slice();
                yield slice == null
                        ? Promise.completed(new Chunk.Records(List.of(), offsets.end()))
                        : parse(request, slice);
            }
        };
    }

    /// Loads records that are not in memory, then reads again.
    private Promise<Chunk> load(Request request, ReadResult.Load load) {
        return coldReads.load(request.owner(), request.partition(), load).flatMap(outcome -> switch (outcome) {
            case LoadOutcome.Loaded() -> read(request);
            case LoadOutcome.Later() -> readLater(request);
            case LoadOutcome.Failed(var refusal) -> Promise.<Chunk>completed(new Chunk.Failed(refusal.code()));
        });
    }

    /// The file threads are busy, or a download takes long.
    private Promise<Chunk> readLater(Request request) {
        var later = new Promise<Chunk>();
        request.owner().loop().schedule(RETRY_DELAY_NS, () -> read(request).thenAccept(later::complete));
        return later;
    }

    private Promise<Chunk> parse(Request request, LogSlice slice) {
        var bytes = slice.fileSlice();
        if (bytes.remainingBytes() > limitBytes) {
            bytes.release();
            return Promise.completed(new Chunk.Failed(Errors.MESSAGE_TOO_LARGE));
        }
        if (bytes.remainingBytes() <= MAX_BYTES_ON_LOOP && !hasCompressedBatches(slice)) {
            var chunk = parseNow(request, bytes);
            bytes.release();
            return Promise.completed(chunk);
        }
        var parsing = coldReads.<Chunk>run(
                request.owner(), () -> parseNow(request, bytes), new Chunk.Failed(Errors.KAFKA_STORAGE_ERROR));
        if (parsing.isEmpty()) {
            bytes.release();
            return readLater(request);
        }
        return parsing.get().map(chunk -> {
            bytes.release();
            return chunk;
        });
    }

    private static boolean hasCompressedBatches(LogSlice slice) {
        try {
            var batches = slice.batches();
            while (batches.next()) if (batches.header().isCompressed()) return true;
            return false;
        } catch (IOException e) {
            return true; // reading it again says why
        }
    }

    /// If a batch cannot be read, the result is what was found before.
    private Chunk parseNow(Request request, FileSlice bytes) {
        var collected = new Collected(request, limitBytes);
        try {
            parse(bytes.readFully(), collected);
        } catch (IOException | MalformedRecords e) {
            if (!collected.hasAdvanced()) {
                LOG.warn(
                        "cannot read the records of partition {} from offset {}",
                        request.partition(),
                        request.offsets().first(),
                        e);
                return new Chunk.Failed(
                        e instanceof MalformedRecords ? Errors.CORRUPT_MESSAGE : Errors.KAFKA_STORAGE_ERROR);
            }
        }
        if (collected.isFull && collected.records.isEmpty()) return new Chunk.Failed(Errors.MESSAGE_TOO_LARGE);
        return new Chunk.Records(
                List.copyOf(collected.records),
                Math.min(collected.nextOffset, request.offsets().end()));
    }

    private void parse(ByteBuffer bytes, Collected collected) throws IOException, MalformedRecords {
        int position = bytes.position();
        while (!collected.isDone() && bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            if (bytes.limit() - position < batch.sizeBytes()) break;
            var flaw = BatchParser.validateStored(batch);
            if (!flaw.isEmpty()) throw new IOException("corrupt batch: " + flaw);
            if (!batch.isMarker() && !reader.readUpTo(batch, limitBytes, record -> collected.add(batch, record)))
                collected.isFull = true;
            collected.onBatchEnd(batch.endOffset());
            position += batch.sizeBytes();
        }
        if (!collected.hasAdvanced() && !collected.isFull) throw new IOException("no complete batch");
    }

    /// Where the batch with `offset` ends, also if its records cannot be read. If not even that is known, the next
    /// offset.
    public long endOfBatch(Partition partition, long offset) {
        var read = partition.read(new ReadContext.Local(), offset, 1, true);
        if (!(read instanceof ReadResult.Records records) || records.slice() == null) {
            if (read instanceof ReadResult.Load load) load.release();
            return offset + 1;
        }
        var slice = records.slice();
        try {
            var batches = slice.batches();
            return batches.next() ? Math.max(offset + 1, batches.header().endOffset()) : offset + 1;
        } catch (IOException e) {
            LOG.warn("cannot read the batch of partition {} at offset {}", partition, offset, e);
            return offset + 1;
        } finally {
            slice.fileSlice().release();
        }
    }

    /// The records so far.
    private static final class Collected {

        private final Request request;
        private final long limitBytes;
        private final List<LogRecord> records = new ArrayList<>();
        private long sizeBytes;
        private long nextOffset;
        private boolean isFull;

        private Collected(Request request, long limitBytes) {
            this.limitBytes = limitBytes;
            this.request = request;
            this.nextOffset = request.offsets().first();
        }

        private void add(RecordBatch batch, LogRecord record) {
            long offset = record.offset();
            if (isFull
                    || !request.offsets().contains(offset)
                    || !request.isWanted().test(offset)) return;
            var mapped = request.mapping().map(batch, record);
            if (mapped == null) return;
            long size = mapped.sizeBytes();
            isFull = sizeBytes + size > (records.isEmpty() ? limitBytes : request.maxBytes());
            if (isFull) return;
            // the bytes of the batch were read for this request alone, and a copy would double them
            boolean fillsBatch = size > Math.max(MAX_COPIED_BYTES, batch.sizeBytes() / 2);
            records.add(fillsBatch ? mapped : mapped.detachedFrom(batch));
            sizeBytes += size;
            nextOffset = offset + 1;
        }

        private void onBatchEnd(long endOffset) {
            if (!isFull) nextOffset = Math.max(nextOffset, endOffset);
        }

        private boolean hasAdvanced() {
            return nextOffset > request.offsets().first();
        }

        private boolean isDone() {
            return isFull || nextOffset >= request.offsets().end();
        }
    }
}
