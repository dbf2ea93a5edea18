package io.millrace.broker.txn;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.coordinator.txn.ProducerIdentity;
import io.millrace.coordinator.txn.TransactionMetadata;
import io.millrace.coordinator.txn.TransactionMetadata.Times;
import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnRecord;
import io.millrace.coordinator.txn.TxnRecord.TransactionChanged;
import io.millrace.coordinator.txn.TxnRecord.TransactionalIdExpired;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.coordinator.txn.TxnStateMachine;
import io.millrace.coordinator.txn.WriteMarkersTask;
import io.millrace.model.Seeds;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TxnRecordCodecTest {

    private static final Times TIMES = new Times(60_000, 123, 456);

    private static ProducerIdAndEpoch producer(long id, int epoch) {
        return new ProducerIdAndEpoch(id, (short) epoch);
    }

    private static TransactionMetadata transaction(
            ProducerIdentity identity, TxnState state, int version, TxnPartition... partitions) {
        return new TransactionMetadata(
                "zahlung \u00e4", identity, state, new TreeSet<>(List.of(partitions)), TIMES, version);
    }

    @Test
    void transactionsAreWrittenAsKafkaWritesThem() {
        var orders = new TxnPartition("orders", 3);
        var ended = ProducerIdentity.afterEnd(producer(7, 5), 7, -1);
        var lastEpoch = ProducerIdentity.afterEnd(producer(7, 32_767), 7, 8);
        for (int version : new int[] {0, 2}) {
            var identity = version == 0 ? ProducerIdentity.of(producer(7, 5)) : ended;
            assertSame(transaction(ProducerIdentity.of(producer(7, 5)), TxnState.EMPTY, version));
            assertSame(transaction(ProducerIdentity.of(producer(7, 5)), TxnState.ONGOING, version, orders));
            assertSame(transaction(identity, TxnState.PREPARE_COMMIT, version, orders, new TxnPartition("orders", 4)));
            assertSame(transaction(identity, TxnState.PREPARE_ABORT, version, orders));
            assertSame(transaction(identity, TxnState.COMPLETE_COMMIT, version));
            assertSame(transaction(identity, TxnState.COMPLETE_ABORT, version));
        }
        assertSame(transaction(lastEpoch, TxnState.PREPARE_COMMIT, 2, orders));
        assertSame(transaction(ProducerIdentity.afterEnd(producer(8, 0), 7, -1), TxnState.COMPLETE_COMMIT, 2));
    }

    private static void assertSame(TransactionMetadata ours) {
        var identity = ours.identity();
        var partitions = new HashSet<TopicPartition>();
        ours.partitions().forEach(one -> partitions.add(new TopicPartition(one.topic(), one.partition())));
        var theirs = new TxnTransitMetadata(
                identity.current().id(),
                identity.previous().equals(ProducerIdAndEpoch.NONE)
                        ? identity.current().id()
                        : identity.previous().id(),
                identity.nextId(),
                identity.current().epoch(),
                identity.previous().epoch(),
                ours.times().timeoutMs(),
                TransactionState.fromName(ours.state().kafkaName()).orElseThrow(),
                partitions,
                ours.times().startedMs(),
                ours.times().updatedMs(),
                TransactionVersion.fromFeatureLevel((short) ours.version()));
        var written = TxnRecordCodec.encode(new TransactionChanged(ours), 99);
        assertEquals(99, written.timestampMs());
        assertArrayEquals(TransactionLog.keyToBytes(ours.id()), bytes(written.key()));
        assertArrayEquals(
                TransactionLog.valueToBytes(theirs, TransactionVersion.TV_2),
                bytes(written.value()),
                () -> ours.toString());
        assertEquals(Optional.of(new TransactionChanged(ours)), TxnRecordCodec.decode(written.key(), written.value()));
    }

    @Test
    void deletionsAreTombstones() {
        var written = TxnRecordCodec.encode(new TransactionalIdExpired("a"), 1);
        assertArrayEquals(TransactionLog.keyToBytes("a"), bytes(written.key()));
        assertNull(written.value());
        assertEquals(Optional.of(new TransactionalIdExpired("a")), TxnRecordCodec.decode(written.key(), null));
        assertEquals(
                Optional.empty(),
                TxnRecordCodec.decode(
                        new KafkaFieldWriter().int16(1).string("a").toBuffer(), null));
    }

    @Test
    void thePreviousEpochIsInATaggedFieldThatKafkaIgnores() {
        var ours = transaction(new ProducerIdentity(producer(8, 0), producer(7, 32_766), -1), TxnState.EMPTY, 0);
        var written = TxnRecordCodec.encode(new TransactionChanged(ours), 1);
        assertEquals(Optional.of(new TransactionChanged(ours)), TxnRecordCodec.decode(written.key(), written.value()));
        var bytes = ByteBuffer.wrap(bytes(written.value()));
        assertEquals(1, bytes.getShort());
        var theirs = new TransactionLogValue(new ByteBufferAccessor(bytes), (short) 1);
        assertEquals(8, theirs.producerId());
        assertEquals(7, theirs.previousProducerId());
        assertEquals(456, theirs.transactionLastUpdateTimestampMs());
        assertEquals(0, bytes.remaining());
    }

    @Test
    void oldRecordsAreRead() {
        var value = new TransactionLogValue()
                .setProducerId(7)
                .setProducerEpoch((short) 5)
                .setTransactionTimeoutMs(60_000)
                .setTransactionStatus((byte) 1)
                .setTransactionStartTimestampMs(123)
                .setTransactionLastUpdateTimestampMs(456)
                .setTransactionPartitions(
                        List.of(new PartitionsSchema().setTopic("orders").setPartitionIds(List.of(3))));
        var key = ByteBuffer.wrap(TransactionLog.keyToBytes("zahlung \u00e4"));
        assertEquals(
                Optional.of(new TransactionChanged(transaction(
                        ProducerIdentity.of(producer(7, 5)), TxnState.ONGOING, 0, new TxnPartition("orders", 3)))),
                TxnRecordCodec.decode(key, MessageUtil.toVersionPrefixedByteBuffer((short) 0, value)));
        value.setTransactionStatus((byte) 0).setTransactionPartitions(null);
        assertEquals(
                Optional.of(
                        new TransactionChanged(transaction(ProducerIdentity.of(producer(7, 5)), TxnState.EMPTY, 0))),
                TxnRecordCodec.decode(key, MessageUtil.toVersionPrefixedByteBuffer((short) 0, value)));
    }

    /// Decoding returns the encoded record, for all records of a random run of the state machine.
    @Test
    void everyRecordSurvivesEncodingAndDecoding() {
        long seed = Seeds.any();
        var random = new Random(seed);
        var machine = new TxnStateMachine(TxnCoordinatorConfig.defaults());
        var known = new ArrayList<ProducerIdAndEpoch>(List.of(ProducerIdAndEpoch.NONE));
        long freshId = 100;
        var start = new TransactionMetadata(
                "a", ProducerIdentity.of(producer(9, 32_755)), TxnState.EMPTY, new TreeSet<>(), TIMES, 0);
        machine.apply(new TransactionChanged(start));
        int written = 0;
        for (int i = 0; i < 20_000; i++) {
            var producer = known.get(Math.max(0, known.size() - 1 - random.nextInt(3)));
            var partitions = new TreeSet<>(List.of(new TxnPartition("t", random.nextInt(3))));
            long id = freshId++;
            int version = random.nextInt(4) == 0 ? 0 : 2;
            TxnCommand command = switch (random.nextInt(8)) {
                case 0 -> new TxnCommand.InitProducerId(i, "a", 1_000, ProducerIdAndEpoch.NONE, id);
                case 1 -> new TxnCommand.InitProducerId(i, "a", 1_000, producer, id);
                case 2 -> new TxnCommand.TransactionTimeout("a", producer);
                case 3, 4 -> new TxnCommand.EndTxn(i, "a", producer, random.nextBoolean(), version, id);
                default -> new TxnCommand.AddPartitions(i, "a", producer, partitions, version);
            };
            for (var next = new ArrayList<>(List.of(command)); !next.isEmpty(); ) {
                var decision = machine.decide(next.removeFirst(), i);
                for (var record : decision.records()) {
                    machine.apply(record);
                    if (record instanceof Ephemeral) continue;
                    var encoded = TxnRecordCodec.encode(record, i);
                    var read = TxnRecordCodec.decode(encoded.key(), encoded.value());
                    assertEquals(Optional.<TxnRecord>of(record), read, "seed " + seed + ", round " + i);
                    written++;
                }
                for (var effect : decision.effects()) {
                    if (effect instanceof Effect.Reply<TxnCommand, TxnResponse> reply
                            && reply.response() instanceof TxnResponse.ProducerReady(var ready)) {
                        known.add(ready);
                    }
                    if (effect instanceof Effect.SetTimer<TxnCommand, TxnResponse> timer && timer.delayMs() == 0) {
                        next.add(timer.command());
                    }
                    if (effect instanceof Effect.RunTask<TxnCommand, TxnResponse>(var task)) {
                        next.add(assertInstanceOf(WriteMarkersTask.class, task).completionCommand());
                    }
                }
            }
        }
        if (written < 5_000) throw new AssertionError("only " + written + " records, seed " + seed);
    }

    @Test
    void anyBytesAreDecodedOrRejected() {
        long seed = Seeds.any();
        var random = new Random(seed);
        var good = TxnRecordCodec.encode(
                new TransactionChanged(transaction(
                        ProducerIdentity.afterEnd(producer(7, 32_767), 7, 8),
                        TxnState.PREPARE_COMMIT,
                        2,
                        new TxnPartition("orders", 3))),
                0);
        for (int i = 0; i < 50_000; i++) {
            try {
                TxnRecordCodec.decode(corrupt(random, good.key()), corrupt(random, good.value()));
            } catch (IllegalArgumentException e) {
                assertEquals(IllegalArgumentException.class, e.getClass(), "seed " + seed);
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ", round " + i, e);
            }
        }
    }

    private static ByteBuffer corrupt(Random random, @Nullable ByteBuffer good) {
        var bytes = bytes(good);
        for (int i = random.nextInt(4); i > 0; i--) bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        return ByteBuffer.wrap(bytes, 0, random.nextInt(5) == 0 ? random.nextInt(bytes.length) : bytes.length);
    }

    private static byte[] bytes(@Nullable ByteBuffer buffer) {
        if (buffer == null) throw new AssertionError("null");
        var bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
