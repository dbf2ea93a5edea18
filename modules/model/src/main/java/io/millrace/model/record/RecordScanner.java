package io.millrace.model.record;

import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Checks the structure of every record in a batch, and shows a visitor their timestamps and whether they have
/// keys. Skips everything else: it creates no objects for records and copies nothing. For one thread at a time.
///
/// A batch that passes can be read by every client: the lengths fit together, the header counts the records
/// rightly, and their offsets are consecutive.
public final class RecordScanner {

    /// Gets what the leader has to know of each record.
    @FunctionalInterface
    public interface Visitor {

        /// @param index       the record's position in the batch, from 0
        /// @param timestampMs as the producer has set it; -1 for none
        void visit(int index, long timestampMs, boolean hasKey);
    }

    /// Gets the keys of a batch.
    @FunctionalInterface
    public interface KeyVisitor {
        /// Returns whether the scan goes on.
        boolean visit(int index, byte[] key);
    }

    private static final int MAX_VISITED_KEY_BYTES = 64 << 10;

    @FunctionalInterface
    private interface Pass {
        void run() throws MalformedRecords, RecordsTooLarge;
    }

    /// A buffer for a larger record is not kept for the next batch.
    private static final int MAX_KEPT_BYTES = 1 << 20;

    private static final RecordSelector[] NO_SELECTORS = {};
    private static final int MAX_INT_BYTES = 5;
    private static final int MAX_LONG_BYTES = 10;

    private final BatchDecompressor decompressor;

    /// The bytes from `position` to `limit` are next, and after them those of the decompressor's next piece.
    private ByteBuffer piece = ByteBuffer.allocateDirect(0);

    private int position;
    private int limit;
    private boolean isLastPiece;

    /// The difference between positions in the decompressed records and in `piece`.
    private long pieceStart;

    private int index;

    /// Whether records may be missing, because compaction has removed them.
    private boolean isCompacted;

    private RecordSelector[] selectors = NO_SELECTORS;

    /// Where the current record begins in `piece`, or its rest. Only kept for selectors, like the following.
    private int recordStart;

    /// The bytes of the current record from earlier pieces.
    private byte[] earlier = new byte[0];

    private int earlierBytes;

    /// The name and the value of a header that are in two pieces. In direct memory, like most pieces.
    private ByteBuffer headerName = ByteBuffer.allocateDirect(0);

    private ByteBuffer headerValue = ByteBuffer.allocateDirect(0);

    public RecordScanner(BatchDecompressor decompressor) {
        this.decompressor = decompressor;
    }

    /// Shows every record of `batch` to `visitor`, in order.
    ///
    /// @param maxBytes the maximum decompressed size; ignored if the batch is not compressed
    /// @return false if the records could not be looked at, because the codec cannot be loaded on this machine
    /// @throws MalformedRecords when clients could not read the records
    public boolean scan(RecordBatch batch, int maxBytes, Visitor visitor) throws MalformedRecords, RecordsTooLarge {
        return scan(batch, maxBytes, visitor, List.of());
    }

    /// The same, and lets each of `selectors` select records.
    public boolean scan(RecordBatch batch, int maxBytes, Visitor visitor, List<RecordSelector> selectors)
            throws MalformedRecords, RecordsTooLarge {
        isCompacted = false;
        return scanSelecting(batch, maxBytes, visitor, selectors);
    }

    /// Shows `visitor` a copy of each key, unless that is empty or longer than 64 KiB. Checks nothing.
    public void scanKeys(RecordBatch batch, int maxBytes, KeyVisitor visitor) throws MalformedRecords, RecordsTooLarge {
        scanAll(batch, maxBytes, () -> readKeys(batch.recordCount(), visitor));
    }

    private void readKeys(int count, KeyVisitor visitor) throws MalformedRecords, RecordsTooLarge {
        for (index = 0; index < count; index++) {
            int length = readInt();
            long end = pieceStart + position + length;
            skip(1); // attributes
            readLong(); // timestamp
            readInt(); // offset
            int keyLength = readInt();
            if (keyLength > 0 && keyLength <= MAX_VISITED_KEY_BYTES) {
                var key = new byte[keyLength];
                read(ByteBuffer.wrap(key), keyLength);
                if (!visitor.visit(index, key)) return;
            }
            skip((int) (end - pieceStart - position));
        }
    }

    /// Lets `selector` select records of a batch in a log, which compaction may have changed.
    public boolean scanStored(RecordBatch batch, int maxBytes, RecordSelector selector)
            throws MalformedRecords, RecordsTooLarge {
        isCompacted = true;
        return scanSelecting(batch, maxBytes, (_, _, _) -> {}, List.of(selector));
    }

    private boolean scanSelecting(RecordBatch batch, int maxBytes, Visitor visitor, List<RecordSelector> selectors)
            throws MalformedRecords, RecordsTooLarge {
        this.selectors = selectors.toArray(NO_SELECTORS);
        for (var selector : selectors) startSelector(selector, batch);
        try {
            return scanAll(batch, maxBytes, () -> scanRecords(batch.recordCount(), batch.baseTimestampMs(), visitor));
        } finally {
            this.selectors = NO_SELECTORS;
            if (earlier.length > MAX_KEPT_BYTES) earlier = new byte[0];
        }
    }

    private void startSelector(RecordSelector selector, RecordBatch batch) {
        selector.start(batch);
        var headers = selector.headers();
        if (headers.maxNameBytes() > headerName.capacity())
            headerName = ByteBuffer.allocateDirect(headers.maxNameBytes());
        if (headers.maxValueBytes() > headerValue.capacity())
            headerValue = ByteBuffer.allocateDirect(headers.maxValueBytes());
    }

    private boolean scanAll(RecordBatch batch, int maxBytes, Pass pass) throws MalformedRecords, RecordsTooLarge {
        index = -1;
        pieceStart = 0;
        isLastPiece = !batch.isCompressed();
        if (isLastPiece) {
            piece = batch.buffer();
            position = batch.start() + RecordBatch.HEADER_BYTES;
            limit = batch.start() + batch.sizeBytes();
            pass.run();
            return true;
        }
        position = 0;
        limit = 0;
        recordStart = 0;
        try {
            if (!decompressor.start(batch, maxBytes)) return false;
            pass.run();
            return true;
        } finally {
            decompressor.end();
        }
    }

    private void scanRecords(int count, long baseTimestampMs, Visitor visitor)
            throws MalformedRecords, RecordsTooLarge {
        boolean isSelecting = selectors.length > 0;
        for (index = 0; index < count; index++) {
            if (isSelecting) startRecord();
            int length = readInt();
            long end = pieceStart + position + length;
            skip(1); // attributes, which have no meaning yet
            long timestampMs = baseTimestampMs + readLong();
            int offsetDelta = readInt();
            if (offsetDelta != index && !isCompacted) throw malformed("has offset " + offsetDelta + " in the batch");
            int keyLength = readInt();
            skip(keyLength);
            skip(readInt()); // value
            if (isSelecting) readHeaders(readInt());
            else skipHeaders(readInt());
            if (pieceStart + position != end) throw malformed("does not have the length of its fields");
            visitor.visit(index, timestampMs, keyLength >= 0);
            if (isSelecting) endRecord(offsetDelta);
        }
        if (position < limit || hasNextPiece()) throw malformed("does not exist, but there are bytes for it");
    }

    private void skipHeaders(int count) throws MalformedRecords, RecordsTooLarge {
        if (count < 0) throw malformed("has " + count + " headers");
        for (int header = 0; header < count; header++) {
            int keyLength = readInt();
            if (keyLength < 0) throw malformed("has a header without a key");
            skip(keyLength);
            skip(readInt());
        }
    }

    private void startRecord() throws MalformedRecords, RecordsTooLarge {
        recordStart = position;
        if (position == limit) nextPiece();
        earlierBytes = 0;
        for (var selector : selectors) selector.headers().clear();
    }

    private void endRecord(int offsetDelta) {
        for (var selector : selectors) selector.add(offsetDelta, earlier, earlierBytes, piece, recordStart, position);
        recordStart = position;
    }

    /// Shows the selectors the headers that their filters refer to.
    private void readHeaders(int count) throws MalformedRecords, RecordsTooLarge {
        if (count < 0) throw malformed("has " + count + " headers");
        for (int header = readShortHeaders(count); header < count; header++) {
            int nameBytes = readInt();
            if (nameBytes < 0) throw malformed("has a header without a key");
            if (isNameNeeded(nameBytes)) {
                readHeader(nameBytes);
            } else {
                skip(nameBytes);
                skip(readInt());
            }
        }
    }

    /// The same for the first headers, as long as they are in the current piece, and their lengths have one byte
    /// each. Most headers are like that, and are read faster in this way.
    ///
    /// @return how many these are
    private int readShortHeaders(int count) {
        var bytes = piece;
        int at = position;
        int header = 0;
        while (header < count && at < limit) {
            int nameBytes = shortLength(bytes.get(at));
            int valueAt = at + 1 + nameBytes;
            if (nameBytes < 0 || valueAt >= limit) break;
            int valueBytes = shortLength(bytes.get(valueAt));
            int end = valueAt + 1 + valueBytes;
            if (valueBytes < 0 || end > limit) break;
            for (var selector : selectors) {
                var headers = selector.headers();
                if (headers.mayHaveName(nameBytes) && headers.find(bytes, at + 1, nameBytes))
                    headers.setValue(bytes, valueAt + 1, valueBytes);
            }
            at = end;
            header++;
        }
        position = at;
        return header;
    }

    /// The length of a field, if it has one byte and is not negative; otherwise -1.
    private static int shortLength(byte first) {
        return (first & 0x81) == 0 ? first >> 1 : -1;
    }

    private void readHeader(int nameBytes) throws MalformedRecords, RecordsTooLarge {
        boolean isNeeded = false;
        if (nameBytes <= limit - position) {
            for (var selector : selectors) isNeeded |= selector.headers().find(piece, position, nameBytes);
            position += nameBytes;
        } else {
            read(headerName, nameBytes);
            for (var selector : selectors) isNeeded |= selector.headers().find(headerName, 0, nameBytes);
        }
        int valueBytes = readInt();
        if (!isNeeded) {
            skip(valueBytes);
        } else if (valueBytes <= limit - position) {
            for (var selector : selectors) selector.headers().setValue(piece, position, valueBytes);
            position += Math.max(0, valueBytes);
        } else {
            int neededBytes = Math.min(valueBytes, headerValue.capacity());
            read(headerValue, neededBytes);
            skip(valueBytes - neededBytes);
            for (var selector : selectors) selector.headers().setValue(headerValue, 0, valueBytes);
        }
    }

    private boolean isNameNeeded(int bytes) {
        for (var selector : selectors) if (selector.headers().mayHaveName(bytes)) return true;
        return false;
    }

    /// Copies the first bytes of a field, which continues in the next piece.
    private void read(ByteBuffer target, int length) throws MalformedRecords, RecordsTooLarge {
        int done = 0;
        while (done < length) {
            if (position == limit) nextPiece();
            int part = Math.min(length - done, limit - position);
            target.put(done, piece, position, part);
            position += part;
            done += part;
        }
    }

    /// Skips a field. One with a negative length is null, and has no bytes.
    private void skip(int length) throws MalformedRecords, RecordsTooLarge {
        int remaining = length;
        while (remaining > limit - position) {
            remaining -= limit - position;
            nextPiece();
        }
        if (remaining > 0) position += remaining;
    }

    private int readInt() throws MalformedRecords, RecordsTooLarge {
        if (position == limit) nextPiece();
        byte first = piece.get(position++);
        if (first >= 0) return (first >>> 1) ^ -(first & 1);
        int zigzag = (int) readZigzag(first, MAX_INT_BYTES);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long readLong() throws MalformedRecords, RecordsTooLarge {
        if (position == limit) nextPiece();
        long first = piece.get(position++);
        if (first >= 0) return (first >>> 1) ^ -(first & 1);
        long zigzag = readZigzag((byte) first, MAX_LONG_BYTES);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /// The rest of a varint that has more than one byte.
    private long readZigzag(byte first, int maxBytes) throws MalformedRecords, RecordsTooLarge {
        long zigzag = first & 0x7f;
        for (int shift = 7; shift < 7 * maxBytes; shift += 7) {
            if (position == limit) nextPiece();
            byte next = piece.get(position++);
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) return zigzag;
        }
        throw malformed("has a number of more than " + maxBytes + " bytes");
    }

    private void nextPiece() throws MalformedRecords, RecordsTooLarge {
        if (!hasNextPiece()) throw malformed("is incomplete");
    }

    private boolean hasNextPiece() throws MalformedRecords, RecordsTooLarge {
        if (isLastPiece) return false;
        if (selectors.length > 0) keepRecord();
        pieceStart += limit;
        piece = decompressor.next();
        position = piece.position();
        limit = piece.limit();
        pieceStart -= position;
        isLastPiece = position == limit;
        recordStart = position;
        return !isLastPiece;
    }

    /// Copies what selectors need of the current piece, because the next one may take its place in memory.
    private void keepRecord() {
        for (var selector : selectors) selector.copyRuns();
        int length = limit - recordStart;
        int needed = Math.addExact(earlierBytes, length);
        if (needed <= RecordSelector.MAX_COPIED_BYTES) {
            if (needed > earlier.length) earlier = Arrays.copyOf(earlier, Math.max(needed, 2 * earlier.length));
            piece.get(recordStart, earlier, earlierBytes, length);
        }
        earlierBytes = needed;
    }

    private MalformedRecords malformed(String problem) {
        return new MalformedRecords("record " + index + " " + problem);
    }
}
