package io.millrace.model.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// A record batch in format v2, as a view over the bytes it was received in; nothing is copied.
///
/// The checksum covers everything from the attributes on. So the leader can write the base offset and its epoch in
/// place without recomputing it. Changing the timestamp type needs a new checksum.
///
/// ```
///  0 baseOffset i64 | 8 batchLength i32 | 12 partitionLeaderEpoch i32 | 16 magic i8 | 17 crc u32
/// 21 attributes i16 | 23 lastOffsetDelta i32 | 27 baseTimestamp i64 | 35 maxTimestamp i64
/// 43 producerId i64 | 51 producerEpoch i16 | 53 baseSequence i32 | 57 recordCount i32 | 61 records
/// ```
public final class RecordBatch {

    /// Size of base offset and length, which `batchLength` does not count.
    public static final int PREFIX_BYTES = 12;

    /// Size of the header; a batch without records is exactly this long.
    public static final int HEADER_BYTES = 61;

    public static final byte MAGIC = 2;

    public static final long NO_PRODUCER_ID = -1;
    public static final short NO_PRODUCER_EPOCH = -1;
    public static final int NO_SEQUENCE = -1;

    static final int LENGTH_OFFSET = 8;
    static final int PARTITION_LEADER_EPOCH_OFFSET = 12;
    static final int MAGIC_OFFSET = 16;
    static final int CRC_OFFSET = 17;
    static final int ATTRIBUTES_OFFSET = 21;
    static final int LAST_OFFSET_DELTA_OFFSET = 23;
    static final int BASE_TIMESTAMP_OFFSET = 27;
    static final int MAX_TIMESTAMP_OFFSET = 35;
    static final int PRODUCER_ID_OFFSET = 43;
    static final int PRODUCER_EPOCH_OFFSET = 51;
    static final int BASE_SEQUENCE_OFFSET = 53;
    static final int RECORD_COUNT_OFFSET = 57;

    static final int CODEC_MASK = 0x07;
    private static final int LOG_APPEND_TIME_MASK = 0x08;
    static final int TRANSACTIONAL_MASK = 0x10;
    static final int CONTROL_MASK = 0x20;
    private static final int DELETE_HORIZON_MASK = 0x40;

    /// A bit that Kafka does not use, and that its clients ignore.
    static final int REDRIVEN_MASK = 0x4000;

    private static final long NO_TIMESTAMP = -1;

    private final ByteBuffer buffer;
    private final int start;
    private BatchSelections selections = BatchSelections.NONE;

    /// A view of the batch that begins at index `start` of `buffer` (big-endian). The buffer must contain the
    /// header; readers of headers only do not need the records.
    public RecordBatch(ByteBuffer buffer, int start) {
        this.buffer = buffer;
        this.start = start;
    }

    public long baseOffset() {
        return buffer.getLong(start);
    }

    public long lastOffset() {
        return baseOffset() + lastOffsetDelta();
    }

    /// One past the last offset.
    public long endOffset() {
        return lastOffset() + 1;
    }

    /// Size of the whole batch, prefix included.
    public int sizeBytes() {
        return PREFIX_BYTES + buffer.getInt(start + LENGTH_OFFSET);
    }

    public int partitionLeaderEpoch() {
        return buffer.getInt(start + PARTITION_LEADER_EPOCH_OFFSET);
    }

    public byte magic() {
        return buffer.get(start + MAGIC_OFFSET);
    }

    public int crc() {
        return buffer.getInt(start + CRC_OFFSET);
    }

    public short attributes() {
        return buffer.getShort(start + ATTRIBUTES_OFFSET);
    }

    public int lastOffsetDelta() {
        return buffer.getInt(start + LAST_OFFSET_DELTA_OFFSET);
    }

    public long baseTimestampMs() {
        return buffer.getLong(start + BASE_TIMESTAMP_OFFSET);
    }

    public long maxTimestampMs() {
        return buffer.getLong(start + MAX_TIMESTAMP_OFFSET);
    }

    public long producerId() {
        return buffer.getLong(start + PRODUCER_ID_OFFSET);
    }

    public short producerEpoch() {
        return buffer.getShort(start + PRODUCER_EPOCH_OFFSET);
    }

    public int baseSequence() {
        return buffer.getInt(start + BASE_SEQUENCE_OFFSET);
    }

    /// The sequence of the last record; sequences wrap from `Integer.MAX_VALUE` to 0.
    public int lastSequence() {
        return (int) ((baseSequence() + (long) lastOffsetDelta()) & Integer.MAX_VALUE);
    }

    public int recordCount() {
        return buffer.getInt(start + RECORD_COUNT_OFFSET);
    }

    /// 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.
    public int codec() {
        return attributes() & CODEC_MASK;
    }

    public boolean isCompressed() {
        return codec() != 0;
    }

    public boolean isLogAppendTime() {
        return (attributes() & LOG_APPEND_TIME_MASK) != 0;
    }

    public boolean isTransactional() {
        return (attributes() & TRANSACTIONAL_MASK) != 0;
    }

    /// Whether the batch holds control records, such as transaction markers, which consumers do not return.
    public boolean isControl() {
        return (attributes() & CONTROL_MASK) != 0;
    }

    /// Whether a redrive has written the batch. Share groups get its records only when its transaction is
    /// committed, whatever their isolation level. If it is a control batch too, it has [AddressedRecords].
    public boolean isRedriven() {
        return (attributes() & REDRIVEN_MASK) != 0 && isTransactional();
    }

    /// Whether the batch has [AddressedRecords]. Clients take it for a control batch. For the log it is data of a
    /// transaction, with sequence numbers.
    public boolean isAddressed() {
        return isControl() && isRedriven();
    }

    /// Whether the batch is a [TransactionMarker], or was one before compaction removed its record.
    public boolean isMarker() {
        return isControl() && !isRedriven();
    }

    /// Makes the batch redriven or addressed if `original` is, and updates the checksum. For a batch that Kafka's
    /// classes have built from the records of `original`: they know neither.
    public void copyRedriveFlags(RecordBatch original) {
        if (!original.isRedriven()) return;
        int flags = original.attributes() & (REDRIVEN_MASK | CONTROL_MASK);
        buffer.putShort(start + ATTRIBUTES_OFFSET, (short) (attributes() | flags));
        buffer.putInt(start + CRC_OFFSET, computeCrc());
    }

    /// Whether compaction has set a delete horizon: the base timestamp is then the time until which the tombstones
    /// or the transaction marker in the batch are kept (KIP-534).
    public boolean hasDeleteHorizon() {
        return (attributes() & DELETE_HORIZON_MASK) != 0;
    }

    /// Until when tombstones in the batch are kept, in milliseconds by the clock of the broker that compacted it.
    /// Valid only with [#hasDeleteHorizon].
    public long deleteHorizonMs() {
        return baseTimestampMs();
    }

    public boolean hasProducerId() {
        return producerId() != NO_PRODUCER_ID;
    }

    /// Computes the checksum of the bytes; equal to [#crc] in an intact batch. The buffer must contain the
    /// records.
    public int computeCrc() {
        var crc = new CRC32C();
        crc.update(buffer.slice(start + ATTRIBUTES_OFFSET, sizeBytes() - ATTRIBUTES_OFFSET));
        return (int) crc.getValue();
    }

    /// The buffer that contains the batch, from [#start] on.
    ByteBuffer buffer() {
        return buffer;
    }

    /// The index in the buffer at which the batch begins.
    int start() {
        return start;
    }

    /// What was selected of the records when they were checked.
    public BatchSelections selections() {
        return selections;
    }

    /// See [#selections].
    public void setSelections(BatchSelections selections) {
        this.selections = selections;
    }

    /// The bytes of the whole batch, as a slice of the buffer.
    public ByteBuffer bytes() {
        return buffer.slice(start, sizeBytes());
    }

    /// Sets the base offset and the partition leader epoch. The checksum does not cover them.
    public void setBaseOffsetAndEpoch(long baseOffset, int leaderEpoch) {
        buffer.putLong(start, baseOffset);
        buffer.putInt(start + PARTITION_LEADER_EPOCH_OFFSET, leaderEpoch);
    }

    /// Sets the timestamp of all records to the log append time `timeMs`, and updates the checksum.
    public void setLogAppendTime(long timeMs) {
        setTimestamp(attributes() | LOG_APPEND_TIME_MASK, timeMs);
    }

    /// Makes the header say that the records have the timestamps of their producer, and which is the largest.
    /// Updates the checksum if that changes anything.
    public void setCreateTime(long maxTimestampMs) {
        if (maxTimestampMs() == maxTimestampMs && !isLogAppendTime() && !hasDeleteHorizon()) return;
        setTimestamp(attributes() & ~LOG_APPEND_TIME_MASK, maxTimestampMs);
    }

    /// What is appended has no delete horizon yet: only compaction sets one.
    private void setTimestamp(int attributes, long maxTimestampMs) {
        buffer.putShort(start + ATTRIBUTES_OFFSET, (short) (attributes & ~DELETE_HORIZON_MASK));
        buffer.putLong(start + MAX_TIMESTAMP_OFFSET, maxTimestampMs);
        buffer.putInt(start + CRC_OFFSET, computeCrc());
    }

    /// A copy of the batch header without records, in a new buffer. Offsets, producer and sequences stay, because
    /// they say what was written; the timestamps are cleared.
    public ByteBuffer withoutRecords() {
        var empty = ByteBuffer.allocate(HEADER_BYTES).put(buffer.slice(start, HEADER_BYTES));
        int kept = attributes() & (LOG_APPEND_TIME_MASK | TRANSACTIONAL_MASK | CONTROL_MASK | REDRIVEN_MASK);
        empty.putInt(LENGTH_OFFSET, HEADER_BYTES - PREFIX_BYTES).putShort(ATTRIBUTES_OFFSET, (short) kept);
        empty.putLong(BASE_TIMESTAMP_OFFSET, NO_TIMESTAMP).putLong(MAX_TIMESTAMP_OFFSET, NO_TIMESTAMP);
        empty.putInt(RECORD_COUNT_OFFSET, 0);
        empty.putInt(CRC_OFFSET, new RecordBatch(empty, 0).computeCrc());
        return empty.flip();
    }

    @Override
    public String toString() {
        return "RecordBatch[%d..%d, %d bytes, epoch %d, producer %d/%d seq %d]"
                .formatted(
                        baseOffset(),
                        lastOffset(),
                        sizeBytes(),
                        partitionLeaderEpoch(),
                        producerId(),
                        producerEpoch(),
                        baseSequence());
    }
}
