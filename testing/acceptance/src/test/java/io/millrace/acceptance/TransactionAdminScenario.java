package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests listing, describing, fencing and aborting transactions with the admin client.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("protocol")
class TransactionAdminScenario {

    @Test
    void transactionsAreListedByPatternStateAndDuration(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "listed", 1);
        var idle = TestTopics.uniqueName("lists-idle");
        var done = TestTopics.uniqueName("lists-done");
        var open = TestTopics.uniqueName("lists-open");
        try (var admin = TestTopics.admin(broker);
                var first = producer(broker, idle);
                var second = producer(broker, done);
                var third = producer(broker, open)) {
            first.initTransactions();
            writeOpenTransaction(second, topic);
            second.commitTransaction();
            writeOpenTransaction(third, topic);

            var pattern = new ListTransactionsOptions().filterOnTransactionalIdPattern("lists-.*");
            Await.until("a transaction that is over", () -> state(admin, done) == TransactionState.COMPLETE_COMMIT);
            assertEquals(Set.of(idle, done, open), listTransactions(admin, pattern));
            assertEquals(
                    Set.of(open), listTransactions(admin, pattern.filterStates(List.of(TransactionState.ONGOING))));
            assertEquals(Set.of(idle), listTransactions(admin, pattern.filterStates(List.of(TransactionState.EMPTY))));
            long number = describe(admin, done).producerId();
            assertEquals(
                    Set.of(done),
                    listTransactions(admin, new ListTransactionsOptions().filterProducerIds(List.of(number))));
            assertTrue(listTransactions(admin, longerThan(Duration.ZERO)).contains(open));
            assertFalse(listTransactions(admin, longerThan(Duration.ofHours(1))).contains(open));
            assertInstanceOf(
                    InvalidRegularExpression.class,
                    AdminScenario.failureOf(
                            admin.listTransactions(new ListTransactionsOptions().filterOnTransactionalIdPattern("("))
                                    .all()));
        }
    }

    /// An open transaction is visible in its coordinator, in its partitions, and in the offsets of its consumer
    /// group.
    @Test
    void anOpenTransactionIsDescribed(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "open", 1);
        var zero = new TopicPartition(topic, 0);
        var group = TestTopics.uniqueName("open");
        var id = TestTopics.uniqueName("open");
        try (var admin = TestTopics.admin(broker);
                var producer = producer(broker, id);
                var reader = consumerOf(broker, group)) {
            TestTopics.get(admin.alterConsumerGroupOffsets(group, Map.of(zero, GroupAdminScenario.committedOffset(0)))
                    .all());
            writeOpenTransaction(producer, topic);
            producer.sendOffsetsToTransaction(
                    Map.of(zero, GroupAdminScenario.committedOffset(1)), reader.groupMetadata());

            var described = describe(admin, id);
            assertEquals(TransactionState.ONGOING, described.state());
            assertTrue(described.topicPartitions().contains(zero));
            assertEquals(2, described.topicPartitions().size());
            assertTrue(described.transactionStartTimeMs().isPresent());
            var state = producerOf(admin, zero, described.producerId());
            assertEquals(0, state.currentTransactionStartOffset().orElse(-1));
            assertEquals(described.producerEpoch(), state.producerEpoch());
            var options = new DescribeProducersOptions().brokerId(described.coordinatorId());
            assertEquals(
                    List.of(state),
                    TestTopics.get(admin.describeProducers(List.of(zero), options)
                                    .partitionResult(zero))
                            .activeProducers());

            assertEquals(1, endOffset(admin, zero, IsolationLevel.READ_UNCOMMITTED));
            assertEquals(0, endOffset(admin, zero, IsolationLevel.READ_COMMITTED));
            assertEquals(
                    Map.of(zero, GroupAdminScenario.committedOffset(0)),
                    TestTopics.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
            // With requireStable, offsets that the open transaction may change are left out.
            assertEquals(Map.of(), stableOffsets(admin, group));
            producer.commitTransaction();
            Await.until(
                    "the committed offset",
                    () -> stableOffsets(admin, group).equals(Map.of(zero, GroupAdminScenario.committedOffset(1))));
        }
    }

    /// `fenceProducers` and `forceTerminateTransaction` both abort the open transaction and fence the producer.
    @Test
    void producersAreFenced(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "shut-out", 2);
        var fenced = TestTopics.uniqueName("fenced");
        var ended = TestTopics.uniqueName("ended");
        try (var admin = TestTopics.admin(broker);
                var first = producer(broker, fenced);
                var second = producer(broker, ended)) {
            writeOpenTransaction(first, topic);
            writeOpenTransaction(second, topic);
            int before = describe(admin, fenced).producerEpoch();
            var result = admin.fenceProducers(List.of(fenced));
            TestTopics.get(result.all());
            assertTrue(TestTopics.get(result.epochId(fenced)) > before);
            assertEquals(describe(admin, fenced).producerId(), TestTopics.get(result.producerId(fenced)));
            TestTopics.get(admin.forceTerminateTransaction(ended).result());
            for (var id : List.of(fenced, ended)) assertEquals(TransactionState.EMPTY, state(admin, id));
            assertThrows(KafkaException.class, first::commitTransaction);
            assertThrows(KafkaException.class, second::commitTransaction);
            assertEquals(List.of(), TestTopics.readCommitted(broker, topic));
            assertInstanceOf(
                    TransactionalIdNotFoundException.class,
                    AdminScenario.failureOf(admin.describeTransactions(List.of(TestTopics.uniqueName("nobody")))
                            .all()));
        }
    }

    /// When `__transaction_state` is deleted, an open transaction blocks `read_committed` consumers until an
    /// administrator aborts it in the partition.
    @Test
    void aHangingTransactionIsAborted() {
        try (var broker = BrokerProcess.start(Map.of());
                var admin = TestTopics.admin(broker);
                var producer = producer(broker, "lost")) {
            var topic = TestTopics.create(broker, "hanging", 1);
            var zero = new TopicPartition(topic, 0);
            writeOpenTransaction(producer, topic);
            long number = describe(admin, "lost").producerId();
            TestTopics.get(admin.deleteTopics(List.of("__transaction_state")).all());
            try (var other = producer(broker, "other")) {
                writeOpenTransaction(other, topic);
                other.commitTransaction();
            }
            assertInstanceOf(
                    TransactionalIdNotFoundException.class,
                    AdminScenario.failureOf(
                            admin.describeTransactions(List.of("lost")).all()));
            assertEquals(0, endOffset(admin, zero, IsolationLevel.READ_COMMITTED));

            var hanging = producerOf(admin, zero, number);
            var abort = new AbortTransactionSpec(
                    zero,
                    number,
                    (short) hanging.producerEpoch(),
                    hanging.coordinatorEpoch().orElse(0));
            TestTopics.get(admin.abortTransaction(abort).all());
            assertTrue(producerOf(admin, zero, number)
                    .currentTransactionStartOffset()
                    .isEmpty());
            assertEquals(1, TestTopics.readCommitted(broker, topic).size());
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(BrokerProcess broker, String id) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "transactional.id", id);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// A consumer without a subscription, which provides the group metadata for `sendOffsetsToTransaction`.
    private static KafkaConsumer<byte[], byte[]> consumerOf(BrokerProcess broker, String group) {
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.bootstrap(), "group.id", group);
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static Map<TopicPartition, OffsetAndMetadata> stableOffsets(Admin admin, String group) {
        var all = Map.of(group, new ListConsumerGroupOffsetsSpec());
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        return TestTopics.get(admin.listConsumerGroupOffsets(all, stable).partitionsToOffsetAndMetadata(group));
    }

    /// Writes one record in a transaction that stays open.
    private static void writeOpenTransaction(KafkaProducer<byte[], byte[]> producer, String topic) {
        producer.initTransactions();
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(topic, 0, null, "a".getBytes(StandardCharsets.UTF_8)));
        producer.flush();
    }

    private static ListTransactionsOptions longerThan(Duration span) {
        return new ListTransactionsOptions().filterOnDuration(span.toMillis());
    }

    private static Set<String> listTransactions(Admin admin, ListTransactionsOptions options) {
        return TestTopics.get(admin.listTransactions(options).all()).stream()
                .map(TransactionListing::transactionalId)
                .collect(Collectors.toSet());
    }

    private static TransactionDescription describe(Admin admin, String id) {
        return TestTopics.get(admin.describeTransactions(List.of(id)).description(id));
    }

    private static TransactionState state(Admin admin, String id) {
        return describe(admin, id).state();
    }

    private static ProducerState producerOf(Admin admin, TopicPartition partition, long number) {
        return TestTopics.get(admin.describeProducers(List.of(partition)).partitionResult(partition))
                .activeProducers()
                .stream()
                .filter(one -> one.producerId() == number)
                .findFirst()
                .orElseThrow();
    }

    private static long endOffset(Admin admin, TopicPartition partition, IsolationLevel isolation) {
        var latest = Map.of(partition, OffsetSpec.latest());
        return TestTopics.get(admin.listOffsets(latest, new ListOffsetsOptions(isolation))
                        .partitionResult(partition))
                .offset();
    }
}
