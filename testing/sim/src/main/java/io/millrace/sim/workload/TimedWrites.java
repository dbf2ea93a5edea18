package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Writes one record after the other to a partition with `acks=all`, and checks the [WriteDeadlines]. Like a
/// client with default settings, it waits long for a node that holds its request.
public final class TimedWrites implements Workload {

    private static final int REQUEST_TIMEOUT_MS = 30_000;
    private static final int INTERVAL_MS = 250;

    /// Of the last eight writes.
    private static final int MAX_SLOW_WRITES = 4;

    private final SimKafkaClient client;
    private final RecordWriter records;
    private final IdempotentWriter writer;
    private final int partition;
    private final WriteDeadlines deadlines;
    private long sentMs;

    /// One bit for each of the last eight writes.
    private int slowWrites;

    private boolean isFinishing;

    private TimedWrites(SimKafkaClient client, TopicHistory history, int partition, WriteDeadlines deadlines) {
        this.client = client;
        this.partition = partition;
        this.deadlines = deadlines;
        this.records = new RecordWriter(client, history, "timed producer");
        this.writer = new IdempotentWriter(client, records, this::onAcknowledged);
    }

    /// Starts a workload only at the end, which makes a run much cheaper.
    private record AfterFaults(Workload workload) implements Workload {
        @Override
        public void start() {}

        @Override
        public void finish() {
            workload.start();
            workload.finish();
        }

        @Override
        public boolean isFinished() {
            return workload.isFinished();
        }
    }

    /// A topic with up to three replicas, and one or three partitions.
    public static Workload ofNewTopic(WorkloadContext context, WriteDeadlines deadlines) {
        int replicas = context.isGrowing() ? TopicSpec.DEFAULT_REPLICAS : 3;
        var spec = new TopicSpec("timed", context.random().nextInt(3) == 0 ? 1 : 3, replicas, new TreeMap<>());
        var factories = new ArrayList<TopicWorkload.WorkloadFactory>();
        for (int i = 0; i < spec.partitions(); i++) {
            int partition = i;
            factories.add((_, history) -> new TimedWrites(context.newClient(), history, partition, deadlines));
        }
        factories.add((_, history) -> new AfterFaults(new ConsumeWorkload(context, history)));
        return new TopicWorkload(context, new TopicAdmin(context.newClient()), spec, factories);
    }

    @Override
    public void start() {
        records.start(true);
        client.schedule(
                client.random().nextInt(INTERVAL_MS),
                () -> writer.start(() -> {
                    writer.producerOf(partition).setTimeoutMs(REQUEST_TIMEOUT_MS);
                    tick();
                }));
    }

    private void tick() {
        var producer = writer.producerOf(partition);
        if (producer.unacknowledged() > 0) {
            deadlines.checkWaiting(producer, sentMs);
        } else if (!isFinishing) {
            sentMs = deadlines.nowMs();
            producer.send(1);
        }
        client.schedule(INTERVAL_MS, this::tick);
    }

    private void onAcknowledged(List<Long> recordIds, long baseOffset) {
        records.onAcknowledged(partition, recordIds, baseOffset);
        long waitedMs = deadlines.nowMs() - sentMs;
        if (waitedMs > 2 * INTERVAL_MS)
            client.simulation().trace(() -> "one of the %s took %d ms".formatted(this, waitedMs));
        slowWrites = ((slowWrites << 1) | (deadlines.isSlow(sentMs) ? 1 : 0)) & 0xff;
        if (Integer.bitCount(slowWrites) > MAX_SLOW_WRITES)
            throw new InvariantViolation("A2", "most %s are still slow after %s".formatted(this, deadlines));
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return writer.isDone();
    }

    @Override
    public String toString() {
        return "timed writes to partition " + partition;
    }
}
