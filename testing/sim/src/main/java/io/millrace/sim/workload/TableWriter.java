package io.millrace.sim.workload;

import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Writes and deletes keys of a compacted topic for one client, one batch at a time. The keys drift, so the last
/// record of a key stays the last, and what a replica has missed is not overwritten.
public final class TableWriter {

    private static final int RESPONSE_TIMEOUT_MS = 1_500;
    private static final int MAX_RECORDS = 3;
    private static final int KEYS_IN_USE = 12;
    private static final long NEW_KEY_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.CONCURRENT_TRANSACTIONS);

    /// A batch that can be sent any number of times.
    public record Batch(SimProducerId producer, int partition, int recordCount, ByteBuffer bytes) {}

    /// The first response that is not a reason to retry.
    ///
    /// @param offset of the batch; -1 if the response does not say
    public record Result(Errors code, long offset) {}

    private final SimKafkaClient client;
    private final TopicSpec topic;
    private final Uuid topicId;

    public TableWriter(SimKafkaClient client, TopicSpec topic, Uuid topicId) {
        this.client = client;
        this.topic = topic;
        this.topicId = topicId;
    }

    public int randomPartition() {
        return client.random().nextInt(topic.partitions());
    }

    /// A batch of values and tombstones.
    public Batch newBatch(SimProducerId producer, int partition, int sequence) {
        var random = client.random();
        var builder = producer.newBatch(sequence);
        int count = 1 + random.nextInt(MAX_RECORDS);
        for (int i = 0; i < count; i++) {
            var key = text("key " + (client.nowNs() / NEW_KEY_EVERY_NS + random.nextInt(KEYS_IN_USE)));
            var value = random.nextInt(3) == 0 ? null : text("value " + random.nextInt(1_000_000));
            builder.add(LogRecord.of(client.wallMs(), key, value));
        }
        return new Batch(producer, partition, count, builder.build());
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Sends a batch until it is acknowledged or refused for good.
    public Promise<Result> send(Batch batch) {
        var result = new Promise<Result>();
        send(batch, result);
        return result;
    }

    private void send(Batch batch, Promise<Result> result) {
        client.metadata().topic(topic.name()).thenAccept(metadata -> {
            var leader = metadata.leaderAddress(batch.partition());
            if (leader == null) {
                retry(batch, result);
                return;
            }
            client.<ProduceResponseData>send(
                            leader, request(batch), batch.producer().produceVersion(), RESPONSE_TIMEOUT_MS)
                    .thenAccept(response -> {
                        var found = response.map(TableWriter::result).orElse(new Result(Errors.REQUEST_TIMED_OUT, -1));
                        if (RETRIABLE.contains(found.code())) retry(batch, result);
                        else result.complete(found);
                    });
        });
    }

    private static Result result(ProduceResponseData response) {
        var partition =
                response.responses().iterator().next().partitionResponses().getFirst();
        return new Result(Errors.forCode(partition.errorCode()), partition.baseOffset());
    }

    private void retry(Batch batch, Promise<Result> result) {
        client.metadata().invalidate(topic.name());
        client.schedule(20 + client.random().nextInt(150), () -> send(batch, result));
    }

    private ProduceRequestData request(Batch batch) {
        var copy = ByteBuffer.allocate(batch.bytes().remaining())
                .put(batch.bytes().duplicate())
                .flip();
        var data = new TopicProduceData().setName(topic.name()).setTopicId(topicId);
        data.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(batch.partition())
                        .setRecords(MemoryRecords.readableRecords(copy)));
        var request = new ProduceRequestData()
                .setTransactionalId(batch.producer().transactionalId())
                .setAcks((short) -1)
                .setTimeoutMs(RESPONSE_TIMEOUT_MS);
        request.topicData().add(data);
        return request;
    }
}
