import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Measures how a share group gets through a difficult backlog in one partition: `QueueBacklog BOOTSTRAP RECORDS`.
///
/// For each kind of backlog it prints a line of JSON: the time to the first record, the longest wait after that, and
/// the rate. Records that fail wait for an hour. It fails if a record is missing, or comes before a more urgent record.
class QueueBacklog {
    private static final String VALUE = "x".repeat(100);
    private static final long MAX_WAIT_MS = 60_000;

    /// @param key      of the record at an offset; null for none
    /// @param priority of the record at an offset
    /// @param failing  1 if the record at an offset fails, 2 if it waits behind such a record, else 0
    private record Backlog(String name, IntFunction<String> key, IntUnaryOperator priority, IntUnaryOperator failing) {}

    private static final List<Backlog> BACKLOGS = List.of(
            new Backlog("each-its-own-key", i -> "key " + i, _ -> 0, _ -> 0),
            new Backlog(
                    "half-behind-one-key",
                    i -> i % 2 == 0 ? "hot" : "key " + i,
                    _ -> 0,
                    i -> i == 0 ? 1 : i % 2 == 0 ? 2 : 0),
            new Backlog("ten-priorities", _ -> null, i -> i * 7 % 10, _ -> 0),
            new Backlog("keys-and-priorities", i -> "key " + i, i -> i * 7 % 10, _ -> 0),
            new Backlog("every-third-fails", _ -> null, _ -> 0, i -> i % 3 == 0 ? 1 : 0));

    public static void main(String[] args) throws Exception {
        int records = Integer.parseInt(args[1]);
        for (var backlog : BACKLOGS) {
            create(args[0], backlog);
            produce(args[0], backlog, records);
            work(args[0], backlog, records);
        }
    }

    private static void create(String bootstrap, Backlog backlog) throws Exception {
        var settings = Map.of(
                "share.auto.offset.reset", "earliest",
                "share.retry.backoff.ms", "3600000",
                "share.retry.backoff.max.ms", "3600000",
                "share.order", backlog.key().apply(1) == null ? "none" : "key",
                "share.priority", String.valueOf(backlog.priority().applyAsInt(1) != 0));
        var changes = new ArrayList<AlterConfigOp>();
        settings.forEach((name, value) ->
                changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic(backlog.name(), 1, (short) 1)))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, backlog.name()), changes))
                    .all()
                    .get();
        }
    }

    private static void produce(String bootstrap, Backlog backlog, int records) {
        var strings = new StringSerializer();
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap), strings, strings)) {
            for (int i = 0; i < records; i++) {
                var record = new ProducerRecord<>(backlog.name(), backlog.key().apply(i), VALUE);
                record.headers().add("priority", new byte[] {
                    (byte) ('0' + backlog.priority().applyAsInt(i))
                });
                producer.send(record);
            }
        }
    }

    private static void work(String bootstrap, Backlog backlog, int records) {
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", bootstrap, "group.id", backlog.name(), "share.acknowledgement.mode", "explicit"));
        int expected = 0;
        for (int i = 0; i < records; i++) if (backlog.failing().applyAsInt(i) != 2) expected++;
        var strings = new StringDeserializer();
        try (var consumer = new KafkaShareConsumer<>(settings, strings, strings)) {
            consumer.subscribe(List.of(backlog.name()));
            long startMs = System.currentTimeMillis();
            long lastMs = startMs;
            long firstMs = 0;
            long longestMs = 0;
            int priority = Integer.MAX_VALUE;
            for (int got = 0; got < expected; ) {
                var polled = consumer.poll(Duration.ofMillis(100));
                long waitMs = System.currentTimeMillis() - lastMs;
                if (waitMs > MAX_WAIT_MS) throw new IllegalStateException(backlog.name() + " has stopped after " + got);
                if (polled.isEmpty()) continue;
                if (got == 0) firstMs = waitMs;
                else longestMs = Math.max(longestMs, waitMs);
                for (var record : polled) {
                    int offset = (int) record.offset();
                    if (backlog.priority().applyAsInt(offset) > priority)
                        throw new IllegalStateException("offset " + offset + " was passed over");
                    priority = backlog.priority().applyAsInt(offset);
                    consumer.acknowledge(
                            record,
                            backlog.failing().applyAsInt(offset) == 0
                                    ? AcknowledgeType.ACCEPT
                                    : AcknowledgeType.RELEASE);
                }
                got += polled.count();
                lastMs = System.currentTimeMillis();
            }
            System.out.printf(
                    "{\"backlog\": \"%s\", \"first_ms\": %d, \"longest_wait_ms\": %d, \"records_per_second\": %d}%n",
                    backlog.name(), firstMs, longestMs, expected * 1_000L / (lastMs - startMs - firstMs + 1));
        }
    }
}
