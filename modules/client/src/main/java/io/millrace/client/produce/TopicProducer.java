package io.millrace.client.produce;

import io.millrace.client.Call;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.client.produce.IdempotentProducers.Partition;
import io.millrace.client.produce.IdempotentProducers.Producer;
import io.millrace.client.topic.KeyWriters;
import io.millrace.client.topic.TopicKeys;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Split;
import io.millrace.model.access.Operation;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.RefusedAfterAppendField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Writes messages to one topic, for one request of a user. Keys are placed by the topic's partitioner.
///
/// With acks=all, the batches are those of idempotent producers. If the leader of a partition changes, they are
/// sent to the next one, which recognizes what it has.
public final class TopicProducer {

    public static final short ACKS_ALL = -1;

    private static final int TIMEOUT_MS = 30_000;
    private static final Duration RETRY = Duration.ofMillis(50);

    /// What became of one message.
    public sealed interface Outcome {

        /// @param offset    -1 with acks=0
        /// @param timestamp as the topic has it
        record Written(int partition, long offset, long timestamp) implements Outcome {}

        record Failed(Failure failure) implements Outcome {}
    }

    private final KafkaSession kafka;
    private final String topic;
    private final short acks;
    private final @Nullable IdempotencyKey idempotencyKey;
    private final IdempotentProducers producers;
    private final long deadlineNs =
            System.nanoTime() + Duration.ofMillis(TIMEOUT_MS).toNanos();

    /// By partition, until their messages have outcomes.
    private final Map<Integer, MessageBatch> batches = new TreeMap<>();

    /// One for each message of the request; null while there is none.
    private final List<@Nullable Outcome> outcomes = new ArrayList<>();

    /// @param idempotencyKey null if the client has sent none
    /// @param producers      for requests without a key
    public TopicProducer(
            KafkaSession kafka,
            String topic,
            short acks,
            @Nullable IdempotencyKey idempotencyKey,
            IdempotentProducers producers) {
        this.kafka = kafka;
        this.topic = topic;
        this.acks = acks;
        this.idempotencyKey = idempotencyKey;
        this.producers = producers;
    }

    /// Writes the messages, and returns their outcomes in the same order. Those of one partition are one batch.
    /// Call it once.
    ///
    /// @param limit counts the batches with an idempotency key
    public List<Outcome> write(List<NewMessage> messages, RecognizedBatches limit)
            throws IOException, InterruptedException {
        return write(messages, limit, null);
    }

    /// Like [#write], for a message that was read at `offset` of its partition. It stays there, unless a split has
    /// moved its key.
    public List<Outcome> writeAgain(NewMessage message, long offset, RecognizedBatches limit)
            throws IOException, InterruptedException {
        var writers = KeyWriters.of(kafka, TopicMetadata.require(kafka, topic), _ -> true);
        int partition = Objects.requireNonNull(message.partition());
        var key = message.key();
        if (key != null) partition = writers.keys().descendantOf(key, partition, offset, writers.likeliestFirst());
        var placed = new NewMessage(key, message.value(), message.headers(), partition, message.timestamp());
        return write(List.of(placed), limit, PrivateTag.WRITTEN_AGAIN);
    }

    /// @param tag for the requests that append
    private List<Outcome> write(List<NewMessage> messages, RecognizedBatches limit, @Nullable PrivateTag tag)
            throws IOException, InterruptedException {
        var target = requireTopic();
        var keys = announcedKeys(target);
        for (var message : messages) {
            boolean exists = Objects.requireNonNullElse(message.partition(), 0) < keys.partitions();
            outcomes.add(exists ? null : new Outcome.Failed(new Failure.NoSuchPartition(topic, keys.partitions())));
        }
        if (idempotencyKey != null) findEarlierAttempts(messages, target, keys);
        addBatches(messages, target, keys);
        if (idempotencyKey != null)
            limit.add(batches.size(), kafka.image().nodes().size(), System.nanoTime());
        writeBatches(tag);
        var all = new ArrayList<Outcome>(outcomes.size());
        for (var outcome : outcomes) all.add(Objects.requireNonNull(outcome));
        return all;
    }

    /// A node tells a new number of partitions only when all nodes have it. Otherwise the client's next request
    /// could get the old number at another node. A split is sealed only after that.
    private TopicKeys announcedKeys(Topic target) throws IOException, InterruptedException {
        return target.splits().all().stream().anyMatch(Split::isOpen)
                ? TopicKeys.of(TopicMetadata.require(kafka, topic))
                : TopicKeys.of(kafka.image(), target);
    }

    /// An attempt before a recent growth has made other batches. Those that their partitions have give their
    /// messages an outcome.
    private void findEarlierAttempts(List<NewMessage> messages, Topic target, TopicKeys keys)
            throws InterruptedException {
        for (var growth : keys.splits().growths()) {
            if (System.currentTimeMillis() - growth.timeMs() > OneTimeProducers.EXPIRATION.toMillis() + TIMEOUT_MS)
                continue;
            addBatches(messages, target, keys.withPartitions(growth.from()));
            writeBatches(PrivateTag.ONLY_DUPLICATES);
        }
    }

    private void writeBatches(@Nullable PrivateTag tag) throws InterruptedException {
        // With acks=0 and acks=1, a leader can lose what it has confirmed: the next batch would be out of order.
        if (acks == ACKS_ALL) for (var batch : batches.values()) batch.setProducer(producerOf(batch));
        while (!batches.isEmpty()) {
            writeOnce(tag);
            if (!batches.isEmpty()) Thread.sleep(RETRY);
        }
    }

    /// Of the messages without an outcome.
    private void addBatches(List<NewMessage> messages, Topic target, TopicKeys layout) {
        int partitions = layout.partitions();
        int withoutKey = idempotencyKey == null
                ? ThreadLocalRandom.current().nextInt(partitions)
                : idempotencyKey.partition(partitions);
        for (int i = 0; i < messages.size(); i++) {
            int partition = partitionOf(messages.get(i), layout, withoutKey);
            if (outcomes.get(i) == null && partition < partitions)
                batches.computeIfAbsent(partition, _ -> new MessageBatch(new Partition(target.id(), partition)))
                        .add(i, messages.get(i));
        }
    }

    static int partitionOf(NewMessage message, TopicKeys layout, int withoutKey) {
        if (message.partition() != null) return message.partition();
        var key = message.key();
        return key == null ? withoutKey : layout.partitioner().partitionOf(key, layout.partitions());
    }

    private Producer producerOf(MessageBatch batch) {
        return idempotencyKey == null
                ? producers.take(batch.partition())
                : new Producer(idempotencyKey.producerId(), idempotencyKey.firstSequence(batch.messages()));
    }

    /// Sends what has no outcome yet to the leaders. What has to be sent again stays in `batches`.
    private void writeOnce(@Nullable PrivateTag tag) throws InterruptedException {
        var byLeader = new TreeMap<Integer, List<MessageBatch>>();
        for (var batch : batches.values())
            byLeader.computeIfAbsent(leaderOf(batch), _ -> new ArrayList<>()).add(batch);
        for (var entry : byLeader.entrySet()) {
            try {
                var results = send(entry.getKey(), entry.getValue(), tag);
                for (var batch : entry.getValue()) {
                    var result = results.get(batch.partition().index());
                    boolean isNew = tag == PrivateTag.ONLY_DUPLICATES
                            && result != null
                            && result.errorCode() == Errors.UNKNOWN_PRODUCER_ID.code();
                    if (isNew) batches.remove(batch.partition().index());
                    else onResult(batch, result);
                }
            } catch (UnansweredException e) {
                for (var batch : entry.getValue()) onUnanswered(batch, e);
            }
        }
    }

    private void onUnanswered(MessageBatch batch, UnansweredException failure) throws InterruptedException {
        batch.setMayBeWritten();
        if (batch.producer() != null && hasTime() && kafka.isOpen()) return;
        var outcome = unanswered("the cluster did not answer: " + failure.getMessage());
        for (int index : batch.indexes()) outcomes.set(index, outcome);
        batches.remove(batch.partition().index());
    }

    /// @param result null with acks=0
    private void onResult(MessageBatch batch, @Nullable PartitionProduceResponse result) {
        if (result != null && mustRepeat(batch, result)) return;
        var outcomeOf = outcomesOf(batch, result);
        for (int i = 0; i < batch.indexes().size(); i++)
            outcomes.set(batch.indexes().get(i), outcomeOf.apply(i));
        batches.remove(batch.partition().index());
        boolean isCommitted = result != null && result.errorCode() == Errors.NONE.code() && !batch.mayBeWritten();
        var producer = batch.producer();
        if (isCommitted && producer != null && idempotencyKey == null)
            producers.release(batch.partition(), producer, batch.messages().size());
    }

    /// This node, if there is none.
    private int leaderOf(MessageBatch batch) {
        int leader = kafka.image()
                .readableTopic(topic)
                .flatMap(found -> found.partition(batch.partition().index()))
                .map(PartitionState::leader)
                .orElse(PartitionState.NO_LEADER);
        return leader == PartitionState.NO_LEADER ? kafka.nodeId() : leader;
    }

    private boolean hasTime() {
        return System.nanoTime() - deadlineNs < 0;
    }

    /// Whether a batch has to be sent again, because the leader has changed, or is not known yet.
    private boolean mustRepeat(MessageBatch batch, PartitionProduceResponse result) {
        boolean isAppended = RefusedAfterAppendField.isIn(result);
        if (isAppended) batch.setMayBeWritten();
        if (!hasTime() || kafka.image().readableTopic(topic).isEmpty()) return false;
        boolean isRecognized = batch.producer() != null;
        return switch (Errors.forCode(result.errorCode())) {
            case NOT_LEADER_OR_FOLLOWER, LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS ->
                isRecognized || !isAppended;
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT -> isRecognized;
            // the disk has failed after the append: another replica becomes the leader, if there is one
            case KAFKA_STORAGE_ERROR -> isRecognized && isAppended;
            // the partition has lost earlier batches of this producer, perhaps of others too, and lacks this one
            case OUT_OF_ORDER_SEQUENCE_NUMBER -> {
                if (isRecognized && idempotencyKey == null) batch.setProducer(producers.replaceAll(batch.partition()));
                yield isRecognized && idempotencyKey == null;
            }
            default -> false;
        };
    }

    /// The results by partition; empty with acks=0.
    private Map<Integer, PartitionProduceResponse> send(
            int leader, List<MessageBatch> toWrite, @Nullable PrivateTag tag)
            throws UnansweredException, InterruptedException {
        var data = new TopicProduceData().setName(topic);
        for (var batch : toWrite)
            data.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(batch.partition().index())
                            .setRecords(batch.records()));
        long remainingMs = Duration.ofNanos(deadlineNs - System.nanoTime()).toMillis();
        var request = new ProduceRequestData()
                .setAcks(acks)
                .setTimeoutMs((int) Math.max(1, remainingMs))
                .setTopicData(new TopicProduceDataCollection(List.of(data).iterator()));
        PrivateTag.RELAYED.add(request);
        if (tag != null) tag.add(request);
        // a client that exceeds its quota has to wait longer
        var timeout = Duration.ofMillis(TIMEOUT_MS * 2L);
        var response = kafka.send(leader, Call.of(request), timeout);
        var results = new HashMap<Integer, PartitionProduceResponse>();
        if (acks != 0)
            for (var each : response.responses())
                for (var result : each.partitionResponses()) results.put(result.index(), result);
        return results;
    }

    private Outcome.Failed unanswered(String detail) {
        return new Outcome.Failed(new Failure.Unconfirmed(detail, idempotencyKey != null));
    }

    /// The outcomes by position in the batch.
    ///
    /// @param result null with acks=0
    private IntFunction<Outcome> outcomesOf(MessageBatch batch, @Nullable PartitionProduceResponse result) {
        int partition = batch.partition().index();
        if (result == null || result.errorCode() == Errors.NONE.code())
            return position -> new Outcome.Written(
                    partition,
                    result == null ? -1 : result.baseOffset() + position,
                    batch.timestamp(position, result, idempotencyKey != null));
        var code = Errors.forCode(result.errorCode());
        if (code == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && idempotencyKey != null)
            return _ -> new Outcome.Failed(new Failure.KeyReused());
        var reason = Objects.requireNonNullElse(result.errorMessage(), code.message());
        if (batch.mayBeWritten())
            return _ -> unanswered(
                    "partition %d of %s did not confirm the message: %s".formatted(partition, topic, reason));
        var refusal = new BatchRefusal(topic, batch, result);
        return position -> new Outcome.Failed(refusal.failureOf(position));
    }

    /// The topic; it is created if the cluster does that at the first use.
    private Topic requireTopic() throws IOException, InterruptedException {
        var known = kafka.image().readableTopic(topic);
        while (known.isEmpty()) {
            var code = Errors.forCode(TopicMetadata.find(kafka, topic, true).errorCode());
            boolean isCreating = code == Errors.NONE || code == Errors.LEADER_NOT_AVAILABLE;
            if (!isCreating || !hasTime())
                throw TopicMetadata.refusal(
                        kafka,
                        isCreating ? Errors.LEADER_NOT_AVAILABLE : code,
                        topic,
                        Subject.topic(topic),
                        Operation.WRITE);
            known = kafka.image().readableTopic(topic);
            if (known.isEmpty()) Thread.sleep(RETRY);
        }
        // a hidden topic must look like a missing topic, and with acks=0 the leader reports no refusal
        if (!kafka.allows(acks == 0 ? Operation.WRITE : Operation.DESCRIBE, topic))
            throw TopicMetadata.refusal(
                    kafka, Errors.TOPIC_AUTHORIZATION_FAILED, topic, Subject.topic(topic), Operation.WRITE);
        return known.get();
    }
}
