package io.millrace.sim.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.TopicSettings;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An idempotent producer writes to a topic with delays. Its batches mix delayed records, plain records, and
/// cancellations of the key that it uses next. A consumer must get each record at most once, and those that were
/// acknowledged for certain: only a cancellation that is applied twice would find a record.
public final class DelayedRecordsWorkload implements Workload {

    private static final int MAX_DELAY_MS = 4_000;
    private static final int MAX_PARTITIONS = 3;

    /// A second copy of a record would arrive within this time after the last record.
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(12);

    private final WorkloadContext context;
    private final SimKafkaClient client;
    private final int thinkMs;

    /// The offsets of the records that were read, by id.
    private final Map<Long, Long> offsets = new HashMap<>();

    private final Set<Long> acknowledged = new HashSet<>();
    private final Set<Long> cancellations = new HashSet<>();

    /// By partition, the key of the next records.
    private final long[] keys = new long[MAX_PARTITIONS];

    private @Nullable IdempotentWriter producer;
    private long lastReadNs;
    private boolean isFinishing;

    public DelayedRecordsWorkload(WorkloadContext context) {
        this.context = context;
        this.client = context.newClient();
        this.thinkMs = 5 + client.random().nextInt(200);
    }

    @Override
    public void start() {
        var random = client.random();
        var settings = new TreeMap<String, String>();
        settings.put(TopicSettings.DELIVERY_DELAY.name(), "on");
        settings.put(TopicSettings.DELIVERY_DELAY_MS.name(), Integer.toString(1 + random.nextInt(MAX_DELAY_MS)));
        var spec =
                new TopicSpec("reminders", 1 + random.nextInt(MAX_PARTITIONS), context.isGrowing() ? -1 : 3, settings);
        client.loop().execute(() -> new TopicAdmin(client).create(spec).thenAccept(id -> onCreated(spec, id)));
    }

    private void onCreated(TopicSpec spec, Uuid id) {
        var created = new TopicHistory(context.simulation(), spec, id);
        var writer = new RecordWriter(client, created, "producer of delayed records");
        writer.setDecorator(this::withRandomKind);
        writer.start(true);
        var started = new IdempotentWriter(client, writer, (recordIds, _) -> onAcknowledged(recordIds));
        started.start(() -> produce(started));
        for (int partition = 0; partition < spec.partitions(); partition++)
            read(partition, new PartitionCursor(client, created, partition, 0, true));
        producer = started;
    }

    private LogRecord withRandomKind(long recordId, int partition, LogRecord record) {
        List<Header> headers = switch (client.random().nextInt(8)) {
            case 0 -> cancelNextKey(recordId, partition, DueTime.OWN_PARTITION);
            case 1 -> cancelNextKey(recordId, partition, DueTime.WHOLE_TOPIC);
            case 2 -> List.of(new Header(DueTime.AFTER, UTF_8.encode("0s")));
            default -> List.of();
        };
        var key = UTF_8.encode(Long.toString(keys[partition]));
        return new LogRecord(record.offset(), record.timestampMs(), key, record.value(), headers);
    }

    private List<Header> cancelNextKey(long recordId, int partition, String scope) {
        cancellations.add(recordId);
        keys[partition] = recordId;
        return List.of(new Header(DueTime.CANCEL, null), new Header(DueTime.CANCEL_SCOPE, UTF_8.encode(scope)));
    }

    private void onAcknowledged(List<Long> recordIds) {
        for (long recordId : recordIds) if (!cancellations.contains(recordId)) acknowledged.add(recordId);
    }

    private void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void produce(IdempotentWriter writer) {
        if (isFinishing) return;
        writer.sendBatch();
        schedule(1 + client.random().nextInt(thinkMs), () -> produce(writer));
    }

    private void read(int partition, PartitionCursor cursor) {
        cursor.poll().thenAccept(fetched -> {
            fetched.ifPresent(records -> records.entries().forEach(entry -> onRead(partition, entry)));
            schedule(fetched.isPresent() ? 1 : 50, () -> read(partition, cursor));
        });
    }

    private void onRead(int partition, PartitionCursor.Entry entry) {
        lastReadNs = client.nowNs();
        var before = offsets.put(entry.recordId(), entry.offset());
        if (before != null)
            throw new InvariantViolation(
                    "D1",
                    "partition %d has a delayed record at offsets %d and %d"
                            .formatted(partition, before, entry.offset()));
    }

    @Override
    public void finish() {
        isFinishing = true;
        lastReadNs = client.nowNs();
    }

    @Override
    public boolean isFinished() {
        return producer != null
                && client.nowNs() - lastReadNs > QUIET_NS // first, because this is called after every event
                && producer.isDone()
                && offsets.keySet().containsAll(acknowledged);
    }

    @Override
    public String toString() {
        var missing = new HashSet<>(acknowledged);
        missing.removeAll(offsets.keySet());
        return "delayed records: %d acknowledged, %d read, %d missing; %s"
                .formatted(acknowledged.size(), offsets.size(), missing.size(), producer);
    }
}
