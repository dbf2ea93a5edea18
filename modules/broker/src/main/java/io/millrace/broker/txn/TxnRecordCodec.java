package io.millrace.broker.txn;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.ProducerIdentity;
import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TransactionMetadata.Times;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnRecord;
import io.millrace.coordinator.txn.TxnRecord.TransactionChanged;
import io.millrace.coordinator.txn.TxnRecord.TransactionalIdExpired;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the records of `__transaction_state`, byte for byte as Kafka writes them.
///
/// A key starts with its type, 0 for a transactional id. A value starts with its version: this codec writes
/// version 1, as Kafka 4.4 does, and reads versions 0 and 1. A record without value is a tombstone. Records of
/// other types are skipped.
///
/// A producer whose InitProducerId response was lost may repeat the request with its previous id and epoch. Kafka
/// forgets that epoch when the coordinator moves; Millrace stores it in an additional tagged field, which Kafka
/// ignores.
final class TxnRecordCodec {

    private static final int ID_KEY = 0;
    private static final int VALUE_VERSION = 1;
    private static final int NONE = -1;

    private static final int PREVIOUS_ID_TAG = 0;
    private static final int NEXT_ID_TAG = 1;
    private static final int VERSION_TAG = 2;

    /// The epoch that belongs to the previous producer id, for a repeated InitProducerId.
    private static final int PREVIOUS_EPOCH_TAG = 9_000;

    private TxnRecordCodec() {}

    /// @param record      not an [Ephemeral] one, which is never written
    /// @param timestampMs the record's timestamp in the log
    static LogRecord encode(TxnRecord record, long timestampMs) {
        var key = new KafkaFieldWriter().int16(ID_KEY).string(record.id()).toBuffer();
        return switch (record) {
            case TransactionChanged(var transaction) -> LogRecord.of(timestampMs, key, value(transaction));
            case TransactionalIdExpired _ -> LogRecord.of(timestampMs, key, null);
            case Ephemeral _ ->
                throw new IllegalArgumentException("this record is never written to the log: " + record);
        };
    }

    /// Returns the record, or empty if its type is skipped.
    ///
    /// @throws IllegalArgumentException if the bytes are malformed
    static Optional<TxnRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        if (key == null) throw new IllegalArgumentException("a record of __transaction_state has no key");
        var in = new KafkaFieldReader(key);
        if (in.int16() != ID_KEY) return Optional.empty();
        var id = in.string(false);
        return Optional.of(
                value == null
                        ? new TransactionalIdExpired(id)
                        : new TransactionChanged(transaction(id, new KafkaFieldReader(value))));
    }

    private static ByteBuffer value(TransactionMetadata transaction) {
        var identity = transaction.identity();
        var times = transaction.times();
        var out = new KafkaFieldWriter()
                .int16(VALUE_VERSION)
                .int64(identity.current().id())
                .int16(identity.current().epoch())
                .int32(times.timeoutMs())
                .int8(transaction.state().number());
        partitions(out, transaction);
        out.int64(times.updatedMs()).int64(times.startedMs());
        tags(out, transaction);
        return out.toBuffer();
    }

    private static void partitions(KafkaFieldWriter out, TransactionMetadata transaction) {
        if (transaction.state() == TxnState.EMPTY) {
            out.varint(0);
            return;
        }
        var topics = new TreeMap<String, List<Integer>>();
        for (var partition : transaction.partitions()) {
            topics.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(partition.partition());
        }
        out.varint(topics.size() + 1);
        topics.forEach((topic, numbers) -> {
            out.compactString(topic).varint(numbers.size() + 1);
            numbers.forEach(out::int32);
            out.varint(0);
        });
    }

    private static void tags(KafkaFieldWriter out, TransactionMetadata transaction) {
        var identity = transaction.identity();
        var previous = identity.previous();
        boolean hasPrevious = !previous.equals(ProducerIdAndEpoch.NONE);
        boolean hasNext = identity.nextId() != NONE;
        boolean hasVersion = transaction.version() != 0;
        boolean writesPreviousEpoch = hasPrevious && transaction.state() == TxnState.EMPTY;
        out.varint(1 + (hasNext ? 1 : 0) + (hasVersion ? 1 : 0) + (writesPreviousEpoch ? 1 : 0));
        out.varint(PREVIOUS_ID_TAG).varint(Long.BYTES).int64((hasPrevious ? previous : identity.current()).id());
        if (hasNext) out.varint(NEXT_ID_TAG).varint(Long.BYTES).int64(identity.nextId());
        if (hasVersion) out.varint(VERSION_TAG).varint(Short.BYTES).int16(transaction.version());
        if (writesPreviousEpoch)
            out.varint(PREVIOUS_EPOCH_TAG).varint(Short.BYTES).int16(previous.epoch());
    }

    private static TransactionMetadata transaction(String id, KafkaFieldReader in) {
        int valueVersion = in.int16();
        if (valueVersion < 0 || valueVersion > VALUE_VERSION) {
            throw new IllegalArgumentException("unsupported version of a record's value: " + valueVersion);
        }
        boolean compact = valueVersion >= 1;
        var current = new ProducerIdAndEpoch(in.int64(), (short) in.int16());
        int timeoutMs = in.int32();
        int number = in.int8();
        var state = TxnState.of(number)
                .orElseThrow(() -> new IllegalArgumentException("unknown transaction state " + number));
        var partitions = partitions(in, compact);
        long updatedMs = in.int64();
        var times = new Times(timeoutMs, in.int64(), updatedMs);
        var tags = compact ? Tags.read(in) : Tags.ABSENT;
        return new TransactionMetadata(id, tags.identity(current, state), state, partitions, times, tags.version());
    }

    private static SortedSet<TxnPartition> partitions(KafkaFieldReader in, boolean compact) {
        var partitions = new TreeSet<TxnPartition>();
        int topics = in.arrayLengthOrZero(compact);
        for (; topics > 0; topics--) {
            var topic = in.string(compact);
            for (int count = in.arrayLength(compact); count > 0; count--)
                partitions.add(new TxnPartition(topic, in.int32()));
            if (compact) in.skipTags();
        }
        return partitions;
    }

    /// The tagged fields, which only values of version 1 have.
    private record Tags(long previousId, long nextId, int version, short previousEpoch) {

        static final Tags ABSENT = new Tags(NONE, NONE, 0, (short) NONE);

        static Tags read(KafkaFieldReader in) {
            long previousId = NONE;
            long nextId = NONE;
            int version = 0;
            short previousEpoch = NONE;
            for (int tags = in.varint(); tags > 0; tags--) {
                int tag = in.varint();
                int size = in.varint();
                switch (tag) {
                    case PREVIOUS_ID_TAG -> previousId = in.int64();
                    case NEXT_ID_TAG -> nextId = in.int64();
                    case VERSION_TAG -> version = in.int16();
                    case PREVIOUS_EPOCH_TAG -> previousEpoch = (short) in.int16();
                    default -> in.skip(size);
                }
            }
            return new Tags(previousId, nextId, version, previousEpoch);
        }

        ProducerIdentity identity(ProducerIdAndEpoch current, TxnState state) {
            return switch (state) {
                case EMPTY ->
                    previousEpoch == NONE
                            ? ProducerIdentity.of(current)
                            : new ProducerIdentity(current, new ProducerIdAndEpoch(previousId, previousEpoch), NONE);
                case ONGOING -> ProducerIdentity.of(current);
                case PREPARE_COMMIT, PREPARE_ABORT, COMPLETE_COMMIT, COMPLETE_ABORT ->
                    version < TransactionMetadata.TV_2
                            ? ProducerIdentity.of(current)
                            : ProducerIdentity.afterEnd(current, previousId, nextId);
            };
        }
    }
}
