package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Confirmed;
import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelayLogEntry.Discarded;
import io.millrace.coordinator.delay.DelayLogEntry.Purged;
import io.millrace.coordinator.delay.DelayLogEntry.ReplacedRecord;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogEntry.Stored;
import io.millrace.coordinator.delay.DelayLogEntry.Swept;
import io.millrace.coordinator.delay.DelayLogEntry.TransactionEnded;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.record.LogRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The format of [DelayLogEntry]: the first record of a batch in `__delayed_records`. Its key is the version of
/// the format and the type of the entry, one byte each; its value has the fields in their order, in network byte
/// order.
public final class DelayLogCodec {

    private static final byte VERSION = 0;
    private static final byte STORED = 0;
    private static final byte TRANSACTION_ENDED = 1;
    private static final byte DELIVERED = 2;
    private static final byte CONFIRMED = 3;
    private static final byte DISCARDED = 4;
    private static final byte PURGED = 5;

    // the flags of an ended transaction
    private static final int IS_COMMIT = 1;
    private static final int KEEPS_EPOCH = 2;

    private static final int TARGET_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private DelayLogCodec() {}

    /// @param timestampMs of the record
    public static LogRecord encode(DelayLogEntry entry, long timestampMs) {
        return switch (entry) {
            case Stored stored -> record(STORED, encode(stored), timestampMs);
            case TransactionEnded ended -> record(TRANSACTION_ENDED, encode(ended), timestampMs);
            case Discarded(var target, var records) ->
                record(
                        DISCARDED,
                        withTarget(target, Long.BYTES + Integer.BYTES)
                                .putLong(records.first())
                                .putInt(Math.toIntExact(records.count())),
                        timestampMs);
            case Delivered(var target, long producerId, int baseSequence, var offsets) -> {
                var value = withTarget(target, Long.BYTES + 2 * Integer.BYTES + offsets.size() * Long.BYTES)
                        .putLong(producerId)
                        .putInt(baseSequence);
                yield record(DELIVERED, putOffsets(value, offsets), timestampMs);
            }
            case Purged(var topic) ->
                record(
                        PURGED,
                        ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(topic.getMostSignificantBits())
                                .putLong(topic.getLeastSignificantBits()),
                        timestampMs);
            // a release that does not know this entry reads an empty confirmation, and keeps the cancellations
            case Swept(long end) ->
                record(
                        CONFIRMED,
                        ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                                .putInt(0)
                                .putLong(end),
                        timestampMs);
            case Confirmed(var offsets) ->
                record(
                        CONFIRMED,
                        putOffsets(ByteBuffer.allocate(Integer.BYTES + offsets.size() * Long.BYTES), offsets),
                        timestampMs);
        };
    }

    private static LogRecord record(byte type, ByteBuffer value, long timestampMs) {
        return LogRecord.of(timestampMs, ByteBuffer.wrap(new byte[] {VERSION, type}), value.flip());
    }

    private static ByteBuffer encode(Stored stored) {
        var source = stored.source();
        int sourceBytes = Long.BYTES + Short.BYTES + Integer.BYTES + 2;
        int replacedBytes = stored.replaced().size() * 2 * Long.BYTES;
        var value = withTarget(stored.target(), Long.BYTES + sourceBytes + 2 * Integer.BYTES + replacedBytes)
                .putLong(stored.metadataIndex())
                .putLong(source.producerId())
                .putShort(source.epoch())
                .putInt(source.baseSequence())
                .put(toByte(source.isTransactional()))
                .put((byte) source.codec())
                .putInt(stored.count())
                .putInt(stored.replaced().size());
        for (var record : stored.replaced()) value.putLong(record.offset()).putLong(record.arrival());
        return value;
    }

    private static ByteBuffer encode(TransactionEnded ended) {
        return withTarget(ended.target(), Long.BYTES + Integer.BYTES + 1)
                .putLong(ended.producerId())
                .putInt(ended.firstLaterEpoch())
                .put((byte) ((ended.isCommit() ? IS_COMMIT : 0) | (ended.keepsEpoch() ? KEEPS_EPOCH : 0)));
    }

    private static TransactionEnded decodeTransactionEnded(ByteBuffer in) {
        var target = target(in);
        long producerId = in.getLong();
        int firstLaterEpoch = in.getInt();
        int flags = in.get();
        return new TransactionEnded(
                target, producerId, firstLaterEpoch, (flags & IS_COMMIT) != 0, (flags & KEEPS_EPOCH) != 0);
    }

    private static ByteBuffer withTarget(PartitionId target, int otherBytes) {
        var topic = target.topicId();
        return ByteBuffer.allocate(TARGET_BYTES + otherBytes)
                .putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .putInt(target.index());
    }

    private static ByteBuffer putOffsets(ByteBuffer value, List<Long> offsets) {
        value.putInt(offsets.size());
        for (long offset : offsets) value.putLong(offset);
        return value;
    }

    private static byte toByte(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    /// @throws IllegalArgumentException if the record is not an entry that this release knows
    public static DelayLogEntry decode(LogRecord record) {
        var key = record.key();
        var value = record.value();
        if (key == null || value == null || key.remaining() != 2 || key.get(key.position()) != VERSION)
            throw new IllegalArgumentException("no entry at offset " + record.offset());
        byte type = key.get(key.position() + 1);
        var in = value.duplicate();
        try {
            return switch (type) {
                case STORED -> decodeStored(in);
                case TRANSACTION_ENDED -> decodeTransactionEnded(in);
                case DELIVERED -> new Delivered(target(in), in.getLong(), in.getInt(), offsets(in));
                case CONFIRMED -> decodeConfirmed(in);
                case DISCARDED -> new Discarded(target(in), range(in));
                case PURGED -> new Purged(new Uuid(in.getLong(), in.getLong()));
                default -> throw new IllegalArgumentException("unknown entry type " + type);
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the entry at offset " + record.offset() + " is too short", e);
        }
    }

    private static DelayLogEntry decodeConfirmed(ByteBuffer in) {
        var offsets = offsets(in);
        return offsets.isEmpty() && in.remaining() >= Long.BYTES ? new Swept(in.getLong()) : new Confirmed(offsets);
    }

    private static Stored decodeStored(ByteBuffer in) {
        var target = target(in);
        long metadataIndex = in.getLong();
        var source = new SourceBatch(in.getLong(), in.getShort(), in.getInt(), in.get() == 1, in.get());
        int count = in.getInt();
        var replaced = new ArrayList<ReplacedRecord>();
        for (int remaining = in.getInt(); remaining > 0; remaining--)
            replaced.add(new ReplacedRecord(in.getLong(), in.getLong()));
        return new Stored(target, metadataIndex, source, count, replaced);
    }

    private static OffsetRange range(ByteBuffer in) {
        long first = in.getLong();
        return new OffsetRange(first, first + in.getInt());
    }

    private static PartitionId target(ByteBuffer in) {
        return new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
    }

    private static List<Long> offsets(ByteBuffer in) {
        var offsets = new ArrayList<Long>();
        for (int remaining = in.getInt(); remaining > 0; remaining--) offsets.add(in.getLong());
        return offsets;
    }
}
