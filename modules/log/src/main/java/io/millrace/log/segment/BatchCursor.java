package io.millrace.log.segment;

import io.millrace.disk.DiskFile;
import io.millrace.log.index.BatchPosition;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Iterates over the batches in a range of a segment file and validates each header: the magic number, a
/// possible length, and offsets that do not go back. Memory use is one buffer, whatever the file contains.
///
/// All cursors of a thread share its buffer, so only one may be in use at a time; see [#discardBuffer].
public final class BatchCursor {

    private static final int ATTRIBUTES_POSITION = 21;

    /// Bytes read for a single header.
    private static final int HEADER_READ_BYTES = 512;

    /// Batches up to this size are read several at a time, even if only their headers are needed.
    private static final int SMALL_BATCH_BYTES = 2 << 10;

    private static final ThreadLocal<ByteBuffer> HEADER_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(8 << 10));
    private static final ThreadLocal<ByteBuffer> CONTENT_BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(256 << 10));

    private final DiskFile file;
    private final long limitBytes;
    private final ByteBuffer window;
    private final boolean readsContents;

    /// Headers that need not be read from the file.
    private @Nullable BatchHeaders knownHeaders;

    /// Whether to expect small batches before the first one has been read.
    private final boolean expectsSmallBatches;

    private final ByteBuffer headerBytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
    private final RecordBatch header = new RecordBatch(headerBytes, 0);
    private long windowPositionBytes;
    private long positionBytes;
    private long nextPositionBytes;
    private long nextOffset;
    private String problem = "";

    private BatchCursor(
            DiskFile file,
            long fromBytes,
            long limitBytes,
            long minOffset,
            ByteBuffer window,
            boolean readsContents,
            boolean expectsSmallBatches) {
        this.file = file;
        this.limitBytes = limitBytes;
        this.readsContents = readsContents;
        this.expectsSmallBatches = expectsSmallBatches;
        this.window = window.clear().limit(0);
        this.windowPositionBytes = fromBytes;
        this.positionBytes = fromBytes;
        this.nextPositionBytes = fromBytes;
        this.nextOffset = minOffset;
    }

    /// A cursor from `fromBytes` to `limitBytes` that reads headers only. The first batch must not begin before
    /// `minOffset`.
    public static BatchCursor headers(DiskFile file, long fromBytes, long limitBytes, long minOffset) {
        return new BatchCursor(file, fromBytes, limitBytes, minOffset, HEADER_BUFFER.get(), false, false);
    }

    /// The same with headers that are in memory already; null if there are none.
    public static BatchCursor headers(
            DiskFile file, long fromBytes, long limitBytes, long minOffset, @Nullable BatchHeaders known) {
        var cursor = headers(file, fromBytes, limitBytes, minOffset);
        cursor.knownHeaders = known;
        return cursor;
    }

    /// Like [#headers], for callers that also use [#crcMatches].
    public static BatchCursor contents(DiskFile file, long fromBytes, long limitBytes, long minOffset) {
        return new BatchCursor(file, fromBytes, limitBytes, minOffset, CONTENT_BUFFER.get(), true, false);
    }

    /// A cursor over the same file and limit that begins at `fromBytes`.
    BatchCursor restartAt(long fromBytes, long minOffset) {
        return new BatchCursor(file, fromBytes, limitBytes, minOffset, window, readsContents, areBatchesSmall());
    }

    /// Moves to the next batch. Returns false at the limit, and before bytes that are not a valid batch
    /// ([#problem] says why).
    public boolean next() throws IOException {
        if (!problem.isEmpty() || nextPositionBytes >= limitBytes) return false;
        positionBytes = nextPositionBytes;
        problem = readHeader();
        if (!problem.isEmpty()) return false;
        nextPositionBytes = positionBytes + header.sizeBytes();
        nextOffset = header.endOffset();
        return true;
    }

    /// Continues after another cursor of this thread has used the shared buffer: discards what was read ahead.
    void discardBuffer() {
        windowPositionBytes = limitBytes;
    }

    /// The header of the current batch; valid until the next [#next].
    public RecordBatch header() {
        return header;
    }

    /// Appends the header of the current batch to `target`.
    void copyHeader(ByteBuffer target) {
        target.put(headerBytes.duplicate().clear());
    }

    /// Where the current batch, or the invalid data, begins.
    public long positionBytes() {
        return positionBytes;
    }

    /// Where the last valid batch ends.
    public long endPositionBytes() {
        return problem.isEmpty() ? nextPositionBytes : positionBytes;
    }

    /// One past the last offset of the batches read so far.
    public long nextOffset() {
        return nextOffset;
    }

    /// Why the cursor stopped before its limit; empty when it did not.
    public String problem() {
        return problem;
    }

    private String readHeader() throws IOException {
        long left = limitBytes - positionBytes;
        if (left < RecordBatch.HEADER_BYTES) return left + " bytes are too few for a batch";
        if (knownHeaders == null || !knownHeaders.copy(positionBytes, headerBytes)) {
            if (!isBuffered(RecordBatch.HEADER_BYTES)) fill(positionBytes);
            if (!isBuffered(RecordBatch.HEADER_BYTES)) return "the file ends inside a batch header";
            headerBytes.put(0, window, (int) (positionBytes - windowPositionBytes), RecordBatch.HEADER_BYTES);
        }

        int length = header.sizeBytes() - RecordBatch.PREFIX_BYTES;
        if (header.magic() != RecordBatch.MAGIC) return "magic is " + header.magic();
        if (length < RecordBatch.HEADER_BYTES - RecordBatch.PREFIX_BYTES || length > left - RecordBatch.PREFIX_BYTES) {
            return "batch length is %d, with %d bytes left".formatted(length, left - RecordBatch.PREFIX_BYTES);
        }
        if (header.baseOffset() < nextOffset || header.lastOffsetDelta() < 0 || header.endOffset() < 0) {
            return "offsets %d..%d after %d".formatted(header.baseOffset(), header.lastOffset(), nextOffset);
        }
        return "";
    }

    /// Whether the checksum of the current batch is correct. Reads the whole batch.
    public boolean crcMatches() throws IOException {
        int size = header.sizeBytes();
        if (isBuffered(size))
            return new RecordBatch(window, (int) (positionBytes - windowPositionBytes)).computeCrc() == header.crc();

        var crc = new CRC32C();
        long at = positionBytes + ATTRIBUTES_POSITION;
        long end = positionBytes + size;
        while (at < end) {
            if (at < windowPositionBytes || at >= windowPositionBytes + window.limit()) fill(at);
            if (!window.hasRemaining()) return false;
            int from = (int) (at - windowPositionBytes);
            int length = (int) Math.min(window.limit() - from, end - at);
            crc.update(window.slice(from, length));
            at += length;
        }
        return (int) crc.getValue() == header.crc();
    }

    /// The current batch with its records: a view that is valid until the next [#next], or a copy if the batch
    /// is larger than the buffer.
    public RecordBatch readBatch() throws IOException {
        int size = header.sizeBytes();
        if (!isBuffered(size)) fill(positionBytes);
        if (isBuffered(size)) return new RecordBatch(window, (int) (positionBytes - windowPositionBytes));
        var copy = ByteBuffer.allocate(size);
        file.readFully(copy, positionBytes);
        return new RecordBatch(copy.flip(), 0);
    }

    private boolean isBuffered(int bytes) {
        return positionBytes >= windowPositionBytes && positionBytes + bytes <= windowPositionBytes + window.limit();
    }

    /// Whether the previous batch was small.
    private boolean areBatchesSmall() {
        boolean isFirst = header.sizeBytes() == RecordBatch.PREFIX_BYTES;
        return isFirst ? expectsSmallBatches : header.sizeBytes() <= SMALL_BATCH_BYTES;
    }

    private void fill(long fromBytes) throws IOException {
        int maxBytes = readsContents || areBatchesSmall() ? window.capacity() : HEADER_READ_BYTES;
        window.clear().limit((int) Math.min(maxBytes, limitBytes - fromBytes));
        file.readFully(window, fromBytes);
        window.flip();
        windowPositionBytes = fromBytes;
    }

    /// The offsets, position and size of the current batch.
    public BatchPosition batchPosition() {
        var batch = header();
        return new BatchPosition(batch.baseOffset(), batch.endOffset(), (int) positionBytes(), batch.sizeBytes());
    }
}
