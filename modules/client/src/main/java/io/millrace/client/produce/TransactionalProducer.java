package io.millrace.client.produce;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Writes batches and committed offsets in short transactions. A batch that is refused does not end its
/// transaction. Only one thread may use it.
///
/// It adds partitions to a transaction itself, so it can do with every broker that has transactions. Delayed
/// records need [#useVersion2].
public final class TransactionalProducer {

    /// A partition of any topic.
    public record Target(String topic, int partition) {

        @Override
        public String toString() {
            return "partition %d of %s".formatted(partition, topic);
        }
    }

    /// The last versions before coordinators add partitions by themselves (KIP-890).
    private static final int PRODUCE = 9;

    /// Of TxnOffsetCommit and EndTxn in transaction version 2.
    private static final int WITH_EPOCH_BUMP = 5;

    /// Readers wait for an open transaction. If the producer has died, they wait for this long.
    private static final int TRANSACTION_TIMEOUT_MS = 15_000;

    /// After this time it is time to end a transaction, and a batch that is refused for now is given up.
    private static final Duration WORKING_TIME = Duration.ofSeconds(5);

    private static final int TIMEOUT_MS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMillis(2 * TIMEOUT_MS);
    private static final Duration RETRY = Duration.ofMillis(50);

    private final RequestSender kafka;
    private final String id;
    private final CoordinatorRequests coordinator;
    private final Map<Target, Integer> sequences = new HashMap<>();
    private final Map<Target, Integer> leaders = new HashMap<>();

    /// The partitions of the current transaction.
    private final Set<Target> added = new HashSet<>();

    private long producerId = -1;
    private short epoch = -1;

    /// The coordinator of the group whose offsets the current transaction commits; null between transactions.
    private @Nullable CoordinatorRequests group;

    private long beginNs;
    private boolean isVersion2;

    private TransactionalProducer(RequestSender kafka, String id) {
        this.kafka = kafka;
        this.id = id;
        this.coordinator = CoordinatorRequests.ofTransactionalId(id);
    }

    /// Ends the transactions of earlier producers with this transactional id. They cannot write any more.
    public static TransactionalProducer start(RequestSender kafka, String id) throws IOException, InterruptedException {
        var producer = new TransactionalProducer(kafka, id);
        producer.nextEpoch();
        return producer;
    }

    /// Before the first transaction.
    ///
    /// @throws ClientException if a later producer has taken the transactional id
    void nextEpoch() throws IOException, InterruptedException {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(TRANSACTION_TIMEOUT_MS)
                .setProducerId(producerId)
                .setProducerEpoch(epoch);
        var response = coordinator.send(kafka, Call.of(request), each -> Errors.forCode(each.errorCode()));
        check(Errors.forCode(response.errorCode()));
        producerId = response.producerId();
        epoch = response.producerEpoch();
    }

    /// Lets the brokers add partitions, and gives each transaction its own epoch. Called before the first
    /// transaction.
    public void useVersion2() {
        isVersion2 = true;
    }

    private <R extends ApiMessage> Call<R> inVersion(Call<R> call) {
        return isVersion2 ? call.withVersion(WITH_EPOCH_BUMP) : call;
    }

    /// Begins a transaction that commits offsets of a group. If the user may not do that, nothing is written yet.
    public void begin(CoordinatorRequests offsetsGroup) throws IOException, InterruptedException {
        if (!isVersion2) add(offsetsGroup);
        group = offsetsGroup;
        beginNs = System.nanoTime();
    }

    private void add(CoordinatorRequests offsetsGroup) throws IOException, InterruptedException {
        var request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setGroupId(offsetsGroup.group());
        var response = coordinator.send(kafka, Call.of(request), each -> Errors.forCode(each.errorCode()));
        var code = Errors.forCode(response.errorCode());
        if (code == Errors.GROUP_AUTHORIZATION_FAILED) throw offsetsGroup.refusal(code, Optional.empty());
        check(code);
    }

    /// Whether the current transaction should get no more batches.
    public boolean isDue() {
        return System.nanoTime() - beginNs >= WORKING_TIME.toNanos();
    }

    /// For the next batch of a partition.
    public BatchBuilder newBatch(Target target) {
        return new BatchBuilder()
                .producer(producerId, epoch, sequences.getOrDefault(target, 0))
                .transactional();
    }

    /// Writes a batch that was made with [#newBatch]. One that is sent again has the same sequence number, so it
    /// is written once.
    ///
    /// @return empty if it is written; otherwise why it certainly is not, and the transaction can go on
    /// @throws ClientException if the transaction has to be aborted, as when the batch may have been written
    public Optional<Failure.Refused> write(Target target, ByteBuffer batch) throws IOException, InterruptedException {
        boolean mayBeWritten = false;
        while (true) {
            var result = send(target, batch);
            var code = result.code();
            if (code == Errors.NONE) {
                sequences.merge(target, new RecordBatch(batch, batch.position()).recordCount(), Integer::sum);
                return Optional.empty();
            }
            if (isFenced(code)) throw new ClientException(new Failure.Fenced());
            mayBeWritten |= !isRefusal(code);
            long ageMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNs);
            if (!isTemporary(code) || (mayBeWritten ? ageMs >= TRANSACTION_TIMEOUT_MS : isDue())) {
                if (mayBeWritten) throw new ClientException(result);
                return Optional.of(result);
            }
            leaders.remove(target);
            Thread.sleep(RETRY);
        }
    }

    /// A partition without a leader is not added, because the transaction could not end there.
    private Failure.Refused send(Target target, ByteBuffer batch) throws IOException, InterruptedException {
        var code = leaders.containsKey(target) ? Errors.NONE : findLeaders(target);
        if (code == Errors.NONE && !isVersion2 && !added.contains(target)) code = add(target);
        if (code != Errors.NONE) return Failure.Refused.of(code, Optional.empty(), Subject.of(target.toString()));
        var data = new PartitionProduceData()
                .setIndex(target.partition())
                .setRecords(MemoryRecords.readableRecords(batch.duplicate()));
        var topic = new TopicProduceData().setName(target.topic()).setPartitionData(List.of(data));
        var request = new ProduceRequestData()
                .setTransactionalId(id)
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator()));
        try {
            var call = isVersion2 ? Call.of(request) : Call.of(request).withVersion(PRODUCE);
            var response = kafka.send(Objects.requireNonNull(leaders.get(target)), call, TIMEOUT);
            var result =
                    response.responses().iterator().next().partitionResponses().getFirst();
            return Failure.Refused.of(
                    Errors.forCode(result.errorCode()),
                    Optional.ofNullable(result.errorMessage()),
                    Subject.of(target.toString()));
        } catch (UnansweredException e) {
            return Failure.Refused.of(
                    Errors.REQUEST_TIMED_OUT, Optional.ofNullable(e.getMessage()), Subject.of(target.toString()));
        }
    }

    private Errors findLeaders(Target target) throws IOException, InterruptedException {
        var topic = TopicMetadata.find(kafka, target.topic(), false);
        if (topic.errorCode() != Errors.NONE.code()) return Errors.forCode(topic.errorCode());
        for (var partition : topic.partitions())
            if (partition.leaderId() >= 0)
                leaders.put(new Target(target.topic(), partition.partitionIndex()), partition.leaderId());
        return leaders.containsKey(target) ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE;
    }

    private Errors add(Target target) throws IOException, InterruptedException {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producerId)
                .setV3AndBelowProducerEpoch(epoch);
        request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(target.topic()).setPartitions(List.of(target.partition())));
        var code = codeOf(coordinator.send(kafka, Call.of(request), TransactionalProducer::codeOf));
        if (code == Errors.NONE) added.add(target);
        return code;
    }

    private static Errors codeOf(AddPartitionsToTxnResponseData response) {
        var topic = response.resultsByTopicV3AndBelow().iterator().next();
        return Errors.forCode(topic.resultsByPartition().iterator().next().partitionErrorCode());
    }

    /// Whether the error says that a batch was not appended, and concerns nothing else.
    private static boolean isRefusal(Errors code) {
        return switch (code) {
            case MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    INVALID_RECORD,
                    INVALID_TIMESTAMP,
                    UNSUPPORTED_COMPRESSION_TYPE,
                    POLICY_VIOLATION,
                    TOPIC_AUTHORIZATION_FAILED,
                    INVALID_TOPIC_EXCEPTION,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    LEADER_NOT_AVAILABLE,
                    NOT_ENOUGH_REPLICAS,
                    CONCURRENT_TRANSACTIONS -> true;
            default -> false;
        };
    }

    private static boolean isTemporary(Errors code) {
        return switch (code) {
            case NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    KAFKA_STORAGE_ERROR,
                    CONCURRENT_TRANSACTIONS,
                    REQUEST_TIMED_OUT -> true;
            default -> false;
        };
    }

    /// Commits offsets in the current transaction.
    public void commitOffsets(String topic, Map<Integer, Committed> offsets) throws IOException, InterruptedException {
        var groupCoordinator = Objects.requireNonNull(group, "no transaction has begun");
        var committed = new TxnOffsetCommitRequestTopic().setName(topic);
        offsets.forEach((partition, offset) -> committed
                .partitions()
                .add(new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset.offset())
                        .setCommittedMetadata(offset.metadata())));

        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId(id)
                .setGroupId(groupCoordinator.group())
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setTopics(List.of(committed));
        var response = groupCoordinator.send(kafka, inVersion(Call.of(request)), TransactionalProducer::codeOf);
        var code = codeOf(response);
        if (isFenced(code)) throw new ClientException(new Failure.Fenced());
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
        if (group == null) return;
        var request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producerId)
                .setProducerEpoch(epoch)
                .setCommitted(isCommitted);
        var response = coordinator.send(kafka, inVersion(Call.of(request)), each -> Errors.forCode(each.errorCode()));
        check(Errors.forCode(response.errorCode()));
        group = null;
        added.clear();
        if (!isVersion2) return;
        producerId = response.producerId();
        epoch = response.producerEpoch();
        sequences.clear();
    }

    private void check(Errors code) throws ClientException {
        if (code == Errors.NONE) return;
        if (isFenced(code)) throw new ClientException(new Failure.Fenced());
        throw coordinator.refusal(code, Optional.empty());
    }

    private static boolean isFenced(Errors code) {
        return code == Errors.PRODUCER_FENCED || code == Errors.INVALID_PRODUCER_EPOCH;
    }
}
