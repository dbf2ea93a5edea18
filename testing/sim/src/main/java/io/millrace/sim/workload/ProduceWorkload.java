package io.millrace.sim.workload;

import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// An idempotent producer, with one [PartitionProducer] for each partition.
public final class ProduceWorkload implements Workload, PartitionProducer.Callback {

    private static final int INIT_PRODUCER_ID = 4;
    private static final int MAX_UNACKNOWLEDGED = 20;
    private static final int RESPONSE_TIMEOUT_MS = 1_500;

    private static final RetriableErrors INIT_ERRORS =
            RetriableErrors.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final RecordWriter writer;
    private final int thinkMs;
    private final List<PartitionProducer> partitionProducers = new ArrayList<>();
    private SimProducerId identity = new SimProducerId(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
    private boolean isFinishing;

    public ProduceWorkload(WorkloadContext context, TopicHistory history) {
        this.client = context.newClient();
        this.history = history;
        this.writer = new RecordWriter(client, history, "producer");
        this.thinkMs = 20 + client.random().nextInt(300);
    }

    @Override
    public void start() {
        writer.start(true);
        client.loop().execute(this::initProducerId);
    }

    private void initProducerId() {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(null)
                .setTransactionTimeoutMs(60_000)
                .setProducerId(-1)
                .setProducerEpoch((short) -1);
        client.<InitProducerIdResponseData>send(client.randomNode(), request, INIT_PRODUCER_ID, RESPONSE_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (result.isEmpty()
                            || INIT_ERRORS.mustRetry(Errors.forCode(result.get().errorCode()), writer)) {
                        schedule(50, this::initProducerId);
                        return;
                    }
                    identity = new SimProducerId(
                            result.get().producerId(), result.get().producerEpoch());
                    client.simulation()
                            .trace(() ->
                                    "producer %d has id %d".formatted(writer.producerNumber(), identity.producerId()));
                    produce();
                });
    }

    private void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void produce() {
        if (isFinishing || history.isClosed()) return;
        while (partitionProducers.size() < history.partitions())
            partitionProducers.add(new PartitionProducer(client, writer, partitionProducers.size(), identity, 0, this));
        var partitionProducer = partitionProducers.get(client.random().nextInt(partitionProducers.size()));
        if (partitionProducer.unacknowledged() < MAX_UNACKNOWLEDGED) partitionProducer.send(writer.randomBatchSize());
        schedule(1 + client.random().nextInt(thinkMs), this::produce);
    }

    @Override
    public void onAcknowledged(int partition, List<Long> recordIds, long baseOffset) {
        writer.onAcknowledged(partition, recordIds, baseOffset);
    }

    @Override
    public boolean onError(Errors code, String what) {
        throw new InvariantViolation(
                "P3", "producer %d got the error %s: %s".formatted(writer.producerNumber(), code, what));
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return hasId()
                && partitionProducers.stream().allMatch(partitionProducer -> partitionProducer.unacknowledged() == 0);
    }

    private boolean hasId() {
        return identity.producerId() != RecordBatch.NO_PRODUCER_ID;
    }

    @Override
    public String toString() {
        return "producer %d %s with %s"
                .formatted(writer.producerNumber(), hasId() ? "that has an id" : "without an id", partitionProducers);
    }
}
