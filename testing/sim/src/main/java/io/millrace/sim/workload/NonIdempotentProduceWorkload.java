package io.millrace.sim.workload;

import io.millrace.model.record.BatchBuilder;
import io.millrace.sim.InvariantViolation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// A producer without idempotence and with limited retries. A batch that it resends may be stored twice, but
/// one that was refused each time must not be stored at all. It also sends invalid batches now and then, which
/// must be refused.
public final class NonIdempotentProduceWorkload implements Workload {

    private static final int PRODUCE = 13;
    private static final int MAX_IN_FLIGHT = 10;
    private static final int MAX_RETRIES = 4;
    private static final int RESPONSE_TIMEOUT_MS = 1_500;
    private static final int FAULT_ONE_IN = 40;
    private static final long FUTURE_OFFSET_MS = TimeUnit.HOURS.toMillis(5);

    /// The batch was not appended.
    private static final Set<Errors> NOT_APPENDED = Set.of(
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.CORRUPT_MESSAGE,
            Errors.INVALID_TIMESTAMP);

    /// The batch may have been appended.
    private static final Set<Errors> UNKNOWN_OUTCOME = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR);

    private enum Fault {
        NONE,
        DAMAGED,
        FROM_THE_FUTURE
    }

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final RecordWriter writer;
    private final int thinkMs;
    private final int retries;
    private final boolean hasAcksAll;
    private int inFlight;
    private boolean isFinishing;

    public NonIdempotentProduceWorkload(WorkloadContext context, TopicHistory history) {
        this.client = context.newClient();
        this.history = history;
        this.writer = new RecordWriter(client, history, "plain producer");
        this.thinkMs = 20 + client.random().nextInt(400);
        this.retries = client.random().nextInt(MAX_RETRIES + 1);
        this.hasAcksAll = client.random().nextInt(3) > 0;
    }

    @Override
    public void start() {
        writer.start(false);
        client.loop().execute(this::produce);
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return inFlight == 0;
    }

    @Override
    public String toString() {
        return "non-idempotent producer %d with %d batches in flight".formatted(writer.producerNumber(), inFlight);
    }

    private void produce() {
        if (isFinishing || history.isClosed()) return;
        if (inFlight < MAX_IN_FLIGHT) new Batch(client.random().nextInt(history.partitions()), drawFault()).send();
        schedule(1 + client.random().nextInt(thinkMs), this::produce);
    }

    private Fault drawFault() {
        if (client.random().nextInt(FAULT_ONE_IN) > 0) return Fault.NONE;
        return client.random().nextBoolean() ? Fault.DAMAGED : Fault.FROM_THE_FUTURE;
    }

    private void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private final class Batch {
        private final int partition;
        private final Fault fault;
        private final List<Long> recordIds;
        private final byte[] bytes;
        private int retriesLeft = retries;
        private boolean mayBeAppended;

        Batch(int partition, Fault fault) {
            this.partition = partition;
            this.fault = fault;
            inFlight++;
            var builder = new BatchBuilder();
            long timeMs = client.wallMs() + (fault == Fault.FROM_THE_FUTURE ? FUTURE_OFFSET_MS : 0);
            recordIds = writer.addRecords(writer.randomBatchSize(), builder, partition, timeMs);
            var built = builder.build();
            bytes = new byte[built.remaining()];
            built.get(bytes);
            if (fault == Fault.DAMAGED) bytes[bytes.length - 1 - client.random().nextInt(20)] ^= 1;
        }

        void send() {
            if (history.isClosed()) return;
            client.metadata().topic(history.topic()).thenAccept(topic -> {
                var leader = topic.leaderAddress(partition);
                if (leader == null) {
                    retry(Errors.LEADER_NOT_AVAILABLE);
                    return;
                }
                client.<ProduceResponseData>send(leader, request(), PRODUCE, RESPONSE_TIMEOUT_MS)
                        .thenAccept(result -> onResponse(result.map(response ->
                                        response.responses().iterator().next())
                                .map(response -> response.partitionResponses().getFirst())
                                .orElse(null)));
            });
        }

        private ProduceRequestData request() {
            var data = new TopicProduceData().setTopicId(history.id());
            data.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(bytes.clone()))));
            var request = new ProduceRequestData()
                    .setAcks((short) (hasAcksAll ? -1 : 1))
                    .setTimeoutMs(RESPONSE_TIMEOUT_MS);
            request.topicData().add(data);
            return request;
        }

        private void onResponse(@Nullable PartitionProduceResponse response) {
            var code = response == null ? Errors.REQUEST_TIMED_OUT : Errors.forCode(response.errorCode());
            if (response != null && code == Errors.NONE) {
                onAppended(response.baseOffset());
            } else if (NOT_APPENDED.contains(code)) {
                retry(code);
            } else if (UNKNOWN_OUTCOME.contains(code)) {
                mayBeAppended = true;
                retry(code);
            } else {
                throw new InvariantViolation(
                        "P3", "%s-%d refused %s with %s".formatted(history.topic(), partition, this, code));
            }
        }

        /// With acks=1 the batch may still be lost, so it is not recorded as acknowledged.
        private void onAppended(long baseOffset) {
            inFlight--;
            if (fault != Fault.NONE)
                throw new InvariantViolation("R14", "%s-%d accepted %s".formatted(history.topic(), partition, this));
            if (!hasAcksAll) return;
            writer.onAcknowledged(partition, recordIds, baseOffset);
        }

        private void retry(Errors code) {
            boolean isFinal = code == Errors.INVALID_TIMESTAMP;
            if (retriesLeft-- > 0 && !isFinal) {
                client.metadata().invalidate(history.topic());
                schedule(10 + client.random().nextInt(100), this::send);
                return;
            }
            inFlight--;
            if (!mayBeAppended) writer.onRefused(partition, recordIds);
        }

        @Override
        public String toString() {
            return "a batch of producer %d (%s)".formatted(writer.producerNumber(), fault);
        }
    }
}
