package io.millrace.sim.workload;

import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// An idempotent producer that writes to all partitions of a topic, and expects no lasting error. Runs on the
/// client's event loop.
public final class IdempotentWriter implements PartitionProducer.Callback {
    private static final int INIT_PRODUCER_ID = 4;
    private static final int RESPONSE_TIMEOUT_MS = 1_500;
    private static final int RETRY_DELAY_MS = 50;
    private static final int MAX_UNACKNOWLEDGED = 10;
    private static final RetriableErrors INIT_ERRORS =
            RetriableErrors.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);

    private final SimKafkaClient client;
    private final RecordWriter writer;
    private final ObjLongConsumer<List<Long>> onAcknowledged;
    private final List<PartitionProducer> producers = new ArrayList<>();

    /// @param onAcknowledged gets the ids of a batch's records, and its base offset
    public IdempotentWriter(SimKafkaClient client, RecordWriter writer, ObjLongConsumer<List<Long>> onAcknowledged) {
        this.client = client;
        this.writer = writer;
        this.onAcknowledged = onAcknowledged;
    }

    /// Gets a producer id, and then runs `onReady`.
    public void start(Runnable onReady) {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(null)
                .setTransactionTimeoutMs(60_000)
                .setProducerId(RecordBatch.NO_PRODUCER_ID)
                .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
        client.<InitProducerIdResponseData>send(client.randomNode(), request, INIT_PRODUCER_ID, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (result.isEmpty()
                            || INIT_ERRORS.mustRetry(Errors.forCode(result.get().errorCode()), writer)) {
                        client.schedule(RETRY_DELAY_MS, () -> start(onReady));
                        return;
                    }
                    var identity = new SimProducerId(
                            result.get().producerId(), result.get().producerEpoch());
                    for (int partition = 0; partition < writer.history().partitions(); partition++)
                        producers.add(new PartitionProducer(client, writer, partition, identity, 0, this));
                    onReady.run();
                });
    }

    /// Sends a batch to a random partition, unless that has many unacknowledged batches.
    public void sendBatch() {
        var producer = producers.get(client.random().nextInt(producers.size()));
        if (producer.unacknowledged() < MAX_UNACKNOWLEDGED) producer.send(writer.randomBatchSize());
    }

    /// After the start.
    PartitionProducer producerOf(int partition) {
        return producers.get(partition);
    }

    /// Whether it has started, and all batches are acknowledged.
    public boolean isDone() {
        return !producers.isEmpty() && producers.stream().allMatch(producer -> producer.unacknowledged() == 0);
    }

    @Override
    public void onAcknowledged(int partition, List<Long> recordIds, long baseOffset) {
        onAcknowledged.accept(recordIds, baseOffset);
    }

    @Override
    public boolean onError(Errors code, String what) {
        throw new InvariantViolation("P3", "an idempotent producer got the error %s: %s".formatted(code, what));
    }

    @Override
    public String toString() {
        return producers.toString();
    }
}
