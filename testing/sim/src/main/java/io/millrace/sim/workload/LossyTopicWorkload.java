package io.millrace.sim.workload;

import io.millrace.config.TopicSettings;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Writes to a topic with two replicas whose leaders are elected uncleanly. It may lose acknowledged records, so
/// this client checks nothing; the observer of the cluster checks that what is in the store stays.
public final class LossyTopicWorkload implements Workload {

    public static final String TOPIC = "lossy";

    private static final int PRODUCERS = 2;
    private static final int MAX_PAUSE_MS = 200;
    private static final SimProducerId NO_ID =
            new SimProducerId(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);

    private final SimKafkaClient client;
    private int finishedCount;
    private boolean isFinishing;

    public LossyTopicWorkload(WorkloadContext context) {
        this.client = context.newClient();
    }

    @Override
    public void start() {
        var spec = new TopicSpec(TOPIC, 1, 2, new TreeMap<>(Map.of(TopicSettings.MIN_INSYNC_REPLICAS.name(), "1")));
        client.loop()
                .execute(() -> new TopicAdmin(client).create(spec).thenAccept(id -> {
                    for (int i = 0; i < PRODUCERS; i++) produce(new TableWriter(client, spec, id));
                }));
    }

    private void produce(TableWriter writer) {
        if (isFinishing) {
            finishedCount++;
            return;
        }
        writer.send(writer.newBatch(NO_ID, 0, RecordBatch.NO_SEQUENCE)).thenAccept(result -> {
            if (result.code() != Errors.NONE)
                throw new InvariantViolation("P3", "%s got the error %s".formatted(this, result.code()));
            client.schedule(1 + client.random().nextInt(MAX_PAUSE_MS), () -> produce(writer));
        });
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return finishedCount == PRODUCERS;
    }

    @Override
    public String toString() {
        return "the producers of " + TOPIC;
    }
}
