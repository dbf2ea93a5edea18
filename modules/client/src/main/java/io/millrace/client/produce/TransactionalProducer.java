package io.millrace.client.produce;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.group.CoordinatorRequests;
import io.millrace.client.group.CoordinatorRequests.Committed;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Writes messages and committed offsets in transactions. Only one thread may use it.
///
/// It relies on coordinators that add partitions to a transaction by themselves (KIP-890), and give the producer a
/// new epoch after each one.
public final class TransactionalProducer {

    /// A partition of any topic.
    public record Target(String topic, int partition) {}

    private static final int INIT_PRODUCER_ID = 5;

    /// The last version with names of topics.
    private static final int PRODUCE = 12;

    /// The last version with names of topics.
    private static final int TXN_OFFSET_COMMIT = 5;

    private static final int END_TXN = 5;

    /// A batch is sent when its messages have this size. Topics may refuse batches above a megabyte.
    private static final long MAX_BATCH_BYTES = 256 << 10;

    private static final int TRANSACTION_TIMEOUT_MS = 60_000;
    private static final int TIMEOUT_MS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMillis(2 * TIMEOUT_MS);
    private static final Duration RETRY = Duration.ofMillis(50);

    private final KafkaSession kafka;
    private final String id;
    private final CoordinatorRequests coordinator;
    private final Map<Target, Integer> sequences = new HashMap<>();
    private long producerId;
    private short epoch;
    private boolean isOpen;

    private TransactionalProducer(KafkaSession kafka, String id) {
        this.kafka = kafka;
        this.id = id;
        this.coordinator = CoordinatorRequests.ofTransactionalId(id);
    }

    /// Ends the transactions of earlier producers with this transactional id. They cannot write any more.
    public static TransactionalProducer start(KafkaSession kafka, String id) throws IOException, InterruptedException {
        var producer = new TransactionalProducer(kafka, id);
        var response = producer.coordinator.send(
                kafka,
                ApiKeys.INIT_PRODUCER_ID,
                INIT_PRODUCER_ID,
                new InitProducerIdRequestData()
                        .setTransactionalId(id)
                        .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS)
                        .setProducerId(-1)
                        .setProducerEpoch((short) -1),
                InitProducerIdResponseData.class,
                each -> Errors.forCode(each.errorCode()));
        producer.check(Errors.forCode(response.errorCode()));
        producer.producerId = response.producerId();
        producer.epoch = response.producerEpoch();
        return producer;
    }

    /// Writes messages to one partition, in the current transaction.
    public void write(Target target, List<LogRecord> messages) throws IOException, InterruptedException {
        int first = 0;
        long sizeBytes = 0;
        for (int i = 0; i < messages.size(); i++) {
            var value = messages.get(i).value();
            sizeBytes += value == null ? 0 : value.remaining();
            if (sizeBytes < MAX_BATCH_BYTES && i + 1 < messages.size()) continue;
            writeBatch(target, messages.subList(first, i + 1));
            first = i + 1;
            sizeBytes = 0;
        }
    }

    private void writeBatch(Target target, List<LogRecord> messages) throws IOException, InterruptedException {
        isOpen = true;
        int sequence = sequences.merge(target, messages.size(), Integer::sum) - messages.size();
        var batch = new BatchBuilder().producer(producerId, epoch, sequence).transactional();
        messages.forEach(batch::add);
        var data = new PartitionProduceData()
                .setIndex(target.partition())
                .setRecords(MemoryRecords.readableRecords(batch.build()));
        var topic = new TopicProduceData().setName(target.topic()).setPartitionData(List.of(data));
        var request = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator()));
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var result = send(target, request);
            var code = Errors.forCode(result.errorCode());
            if (code == Errors.NONE) return;
            if (!isTemporary(code) || System.nanoTime() - deadlineNs >= 0)
                throw ClientException.refused(
                        code,
                        Optional.ofNullable(result.errorMessage()),
                        "partition %d of %s".formatted(target.partition(), target.topic()));
            Thread.sleep(RETRY);
        }
    }

    /// A batch that is sent again has the same sequence number, so it is written once.
    private PartitionProduceResponse send(Target target, ProduceRequestData request) throws InterruptedException {
        var leaders = PartitionLeaders.group(kafka, target.topic(), List.of(target.partition()));
        if (leaders.isEmpty()) return new PartitionProduceResponse().setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        try {
            var response = kafka.send(
                    leaders.keySet().iterator().next(),
                    ApiKeys.PRODUCE,
                    PRODUCE,
                    request,
                    ProduceResponseData.class,
                    TIMEOUT);
            return response.responses().iterator().next().partitionResponses().getFirst();
        } catch (UnansweredException _) {
            return new PartitionProduceResponse().setErrorCode(Errors.REQUEST_TIMED_OUT.code());
        }
    }

    private static boolean isTemporary(Errors code) {
        return switch (code) {
            case NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    CONCURRENT_TRANSACTIONS,
                    REQUEST_TIMED_OUT -> true;
            default -> false;
        };
    }

    /// Commits offsets of a group in the current transaction.
    public void commitOffsets(String group, String topic, Map<Integer, Committed> offsets)
            throws IOException, InterruptedException {
        isOpen = true;
        var committed = new TxnOffsetCommitRequestTopic().setName(topic);
        offsets.forEach((partition, offset) -> committed
                .partitions()
                .add(new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset.offset())
                        .setCommittedMetadata(offset.metadata())));
        var groupCoordinator = new CoordinatorRequests(group);
        var response = groupCoordinator.send(
                kafka,
                ApiKeys.TXN_OFFSET_COMMIT,
                TXN_OFFSET_COMMIT,
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(id)
                        .setGroupId(group)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setTopics(List.of(committed)),
                TxnOffsetCommitResponseData.class,
                TransactionalProducer::codeOf);
        var code = codeOf(response);
        if (code != Errors.NONE) throw groupCoordinator.refusal(code, Optional.empty());
    }

    private static Errors codeOf(TxnOffsetCommitResponseData response) {
        for (var topic : response.topics())
            for (var partition : topic.partitions())
                if (partition.errorCode() != Errors.NONE.code()) return Errors.forCode(partition.errorCode());
        return Errors.NONE;
    }

    /// Ends the current transaction, if there is one.
    public void end(boolean isCommitted) throws IOException, InterruptedException {
        if (!isOpen) return;
        var response = coordinator.send(
                kafka,
                ApiKeys.END_TXN,
                END_TXN,
                new EndTxnRequestData()
                        .setTransactionalId(id)
                        .setProducerId(producerId)
                        .setProducerEpoch(epoch)
                        .setCommitted(isCommitted),
                EndTxnResponseData.class,
                each -> Errors.forCode(each.errorCode()));
        check(Errors.forCode(response.errorCode()));
        isOpen = false;
        sequences.clear();
        producerId = response.producerId();
        epoch = response.producerEpoch();
    }

    private void check(Errors code) throws ClientException {
        if (code == Errors.NONE) return;
        if (code == Errors.PRODUCER_FENCED || code == Errors.INVALID_PRODUCER_EPOCH)
            throw new ClientException(new Failure.Fenced());
        throw coordinator.refusal(code, Optional.empty());
    }
}
