package io.millrace.logdir.commit;

import io.millrace.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The unit in which the write-ahead log is written: several entries under one checksum. Recovery ignores
/// incomplete frames.
///
/// ```
/// salt 16 | length 4 | crc 4 | entries 4 | number 8 | synced 8 | oldest 8 | entries ... | padding
/// ```
///
/// - **salt** distinguishes a frame from record data that looks like one ([WalSalt]).
/// - **length** is the size of the frame without padding.
/// - **crc** is the CRC-32C of everything after it, without padding.
/// - **number** increases by one from frame to frame, across all files.
/// - **synced** is the last frame that was on the disk when this one was written.
/// - **oldest** is the first frame that was still needed.
/// - The padding is zeros up to the next multiple of [#BLOCK_BYTES].
///
/// Each entry is
///
/// ```
/// kind 1 | length of partition 2 | partition | base 8 | position 4 | end 8 | length of bytes 4 | bytes
/// ```
public final class WalFrame {

    static final int HEADER_BYTES = 52;

    /// Frames are aligned to this size, so that the system need not read a page of the file before it is
    /// overwritten.
    static final int BLOCK_BYTES = 4096;

    /// The maximum size of a frame; a header with a greater length is invalid.
    static final int MAX_BYTES = 16 << 20;

    private static final byte[] ZEROS = new byte[BLOCK_BYTES];
    private static final int LENGTH_POSITION = 16;
    private static final int CRC_POSITION = 20;
    private static final int ENTRIES_POSITION = 24;
    private static final int NUMBER_POSITION = 28;
    private static final int SYNCED_POSITION = 36;
    private static final int OLDEST_POSITION = 44;
    private static final int ENTRY_HEADER_BYTES = 1 + 2 + 8 + 4 + 8 + 4;
    private static final byte DATA = 1;
    private static final byte SYNCED = 2;
    private static final byte TRUNCATED = 3;
    private static final byte DELETED = 4;

    /// @param lengthBytes without padding
    record Header(int lengthBytes, long number, long syncedNumber, long oldestNumber) {

        long blockBytes() {
            return roundUp(lengthBytes);
        }
    }

    private final Uuid salt;
    private final ByteBuffer bytes;
    private int entryCount;
    private boolean hasRecords;

    /// @param capacityBytes a multiple of [#BLOCK_BYTES]
    WalFrame(Uuid salt, int capacityBytes) {
        this.salt = salt;
        this.bytes = ByteBuffer.allocateDirect(capacityBytes);
        clear();
    }

    void clear() {
        bytes.clear().position(HEADER_BYTES);
        entryCount = 0;
        hasRecords = false;
    }

    boolean hasRecords() {
        return hasRecords;
    }

    boolean isEmpty() {
        return entryCount == 0;
    }

    /// Whether an entry with `dataBytes` bytes still fits.
    boolean fits(byte[] partition, int dataBytes) {
        return bytes.remaining() >= entryBytes(partition, dataBytes);
    }

    static int entryBytes(byte[] partition, int dataBytes) {
        return ENTRY_HEADER_BYTES + partition.length + dataBytes;
    }

    /// Adds [WalEntry.Data], reading `lengthBytes` from a segment.
    void addData(
            byte[] partition, DiskFile segment, long baseOffset, int positionBytes, int lengthBytes, long endOffset)
            throws IOException {
        addEntry(DATA, partition, baseOffset, positionBytes, endOffset, lengthBytes);
        int limit = bytes.position() + lengthBytes;
        int read = segment.readFully(bytes.limit(limit), positionBytes);
        bytes.limit(bytes.capacity());
        if (read < lengthBytes) {
            throw new IOException(
                    "segment %d ends before position %d".formatted(baseOffset, positionBytes + lengthBytes));
        }
    }

    /// Adds an entry that was read from another frame.
    void add(WalEntry entry) {
        var partition = entry.partition().encode();
        switch (entry) {
            case WalEntry.Data data -> {
                int length = data.bytes().remaining();
                addEntry(DATA, partition, data.baseOffset(), data.positionBytes(), data.endOffset(), length);
                bytes.put(data.bytes().duplicate());
            }
            case WalEntry.Synced synced -> addSynced(partition, synced.endOffset());
            case WalEntry.Truncated truncated ->
                addTruncated(partition, truncated.baseOffset(), truncated.positionBytes(), truncated.endOffset());
            case WalEntry.Deleted _ -> addDeleted(partition);
        }
    }

    void addSynced(byte[] partition, long endOffset) {
        addEntry(SYNCED, partition, 0, 0, endOffset, 0);
    }

    void addTruncated(byte[] partition, long baseOffset, int positionBytes, long endOffset) {
        addEntry(TRUNCATED, partition, baseOffset, positionBytes, endOffset, 0);
    }

    void addDeleted(byte[] partition) {
        addEntry(DELETED, partition, 0, 0, 0, 0);
    }

    private void addEntry(
            byte kind, byte[] partition, long baseOffset, int positionBytes, long endOffset, int lengthBytes) {
        bytes.put(kind)
                .putShort((short) partition.length)
                .put(partition)
                .putLong(baseOffset)
                .putInt(positionBytes)
                .putLong(endOffset)
                .putInt(lengthBytes);
        entryCount++;
        hasRecords |= kind == DATA;
    }

    /// Completes the frame, and returns its bytes with padding. They are valid until [#clear].
    ByteBuffer complete(long number, long syncedNumber, long oldestNumber) {
        int length = bytes.position();
        bytes.put(ZEROS, 0, Math.floorMod(-length, BLOCK_BYTES));
        bytes.putLong(0, salt.getMostSignificantBits())
                .putLong(Long.BYTES, salt.getLeastSignificantBits())
                .putInt(LENGTH_POSITION, length)
                .putInt(ENTRIES_POSITION, entryCount)
                .putLong(NUMBER_POSITION, number)
                .putLong(SYNCED_POSITION, syncedNumber)
                .putLong(OLDEST_POSITION, oldestNumber);
        bytes.putInt(CRC_POSITION, crc(bytes.slice(ENTRIES_POSITION, length - ENTRIES_POSITION)));
        return bytes.flip();
    }

    /// The header at the start of `block`, or null if there is no frame. Does not verify the checksum.
    static @Nullable Header parseHeader(ByteBuffer block, Uuid salt) {
        if (block.remaining() < HEADER_BYTES) return null;
        if (!salt.equals(new Uuid(block.getLong(0), block.getLong(Long.BYTES)))) return null;
        int length = block.getInt(LENGTH_POSITION);
        if (length < HEADER_BYTES || length > MAX_BYTES) return null;
        return new Header(
                length, block.getLong(NUMBER_POSITION), block.getLong(SYNCED_POSITION), block.getLong(OLDEST_POSITION));
    }

    /// Whether the checksum of `frame`, which has no padding, is right.
    static boolean isValid(ByteBuffer frame) {
        return frame.getInt(CRC_POSITION) == crc(frame.slice(ENTRIES_POSITION, frame.remaining() - ENTRIES_POSITION));
    }

    /// The entries of a valid frame. Their byte buffers are views of it.
    ///
    /// @throws IOException when the checksum is right but the entries are malformed
    static List<WalEntry> parseEntries(ByteBuffer frame) throws IOException {
        var in = frame.slice();
        int count = in.getInt(ENTRIES_POSITION);
        in.position(HEADER_BYTES);
        var entries = new ArrayList<WalEntry>();
        try {
            for (int i = 0; i < count; i++) entries.add(parseEntry(in));
        } catch (RuntimeException e) {
            throw new IOException("a frame of the write-ahead log has a valid checksum but malformed entries", e);
        }
        return entries;
    }

    private static WalEntry parseEntry(ByteBuffer in) {
        byte kind = in.get();
        int partitionBytes = Short.toUnsignedInt(in.getShort());
        var partition = WalPartition.decode(in.slice(in.position(), partitionBytes));
        in.position(in.position() + partitionBytes);
        long baseOffset = in.getLong();
        int positionBytes = in.getInt();
        long endOffset = in.getLong();
        int lengthBytes = in.getInt();
        var bytes = in.slice(in.position(), lengthBytes);
        in.position(in.position() + lengthBytes);
        return switch (kind) {
            case DATA -> new WalEntry.Data(partition, baseOffset, positionBytes, endOffset, bytes);
            case SYNCED -> new WalEntry.Synced(partition, endOffset);
            case TRUNCATED -> new WalEntry.Truncated(partition, baseOffset, positionBytes, endOffset);
            case DELETED -> new WalEntry.Deleted(partition);
            default -> throw new IllegalArgumentException("unknown kind of write-ahead log entry: " + kind);
        };
    }

    static long roundUp(long bytes) {
        return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    private static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
