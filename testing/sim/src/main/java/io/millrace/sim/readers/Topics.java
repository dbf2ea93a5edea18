package io.millrace.sim.readers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.TopicSettings;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.record.LogRecord;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import io.millrace.wire.Partitioner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The topic under test and the plain topic. Both get the same records, `key=number`, in the same partitions.
final class Topics {

    static final String TESTED = "tested";
    static final String PLAIN = "plain";

    private static final String SOURCE = "source";

    /// One for each partition after the growth, so that half of them move.
    private static final List<String> KEYS =
            IntStream.range(0, 4).mapToObj(Topics::keyOf).toList();

    private static final int RECORDS_PER_WRITE = 8;
    private static final Map<String, String> SETTINGS = Map.of(
            "retention.ms",
            "-1",
            "retention.bytes",
            "-1",
            "local.retention.ms",
            "-1",
            "segment.bytes",
            "1048576",
            "segment.ms",
            "3600000");

    private final Steps steps;
    private final SplittableRandom random;
    private final int replicas;
    private final boolean isView;
    private final boolean hasTransactions;
    private final SiteAdmin plain;
    private final List<String> written = new ArrayList<>();
    private SiteAdmin tested;
    private int partitions = 2;

    /// Some grown topics are also read through a view, and some of each kind have transactions.
    Topics(TopicKind kind, Site site, Steps steps, SplittableRandom random) {
        this.steps = steps;
        this.random = random;
        replicas = site.size();
        isView = kind == TopicKind.VIEW || (kind == TopicKind.GROWN && random.nextInt(4) == 0);
        hasTransactions = kind == TopicKind.TRANSACTIONS || (!isView && random.nextInt(4) == 0);
        plain = new SiteAdmin(new SiteClient(site, Steps.PATIENCE_MS));
        tested = plain;
        steps.ok(plain.createTopic(PLAIN, partitions, replicas, SETTINGS));
        create();
    }

    int partitions() {
        return partitions;
    }

    List<String> written() {
        return written;
    }

    /// A client in the cluster that has this topic now.
    SiteClient clientOf(String topic) {
        return (topic.equals(PLAIN) ? plain : tested).client();
    }

    /// Sometimes with a single key, so that the other partitions stay idle.
    void write() {
        var batches = new TreeMap<Integer, List<String>>();
        var keys = random.nextInt(4) == 0 ? List.of(KEYS.get(random.nextInt(KEYS.size()))) : KEYS;
        for (int i = 0; i < RECORDS_PER_WRITE; i++) {
            var key = keys.get(random.nextInt(keys.size()));
            written.add(key + "=" + written.size());
            batches.computeIfAbsent(
                            Partitioner.MURMUR2.partitionOf(UTF_8.encode(key), partitions), _ -> new ArrayList<>())
                    .add(written.getLast());
        }
        batches.forEach((partition, records) -> write(partition, records.toArray(String[]::new)));
    }

    private void write(int partition, String[] records) {
        var client = tested.client();
        steps.ok(plain.client().produce(PLAIN, partition, client.batch(records).build(), null));
        if (hasTransactions) {
            var producer = steps.ok(ProducerSession.open(client, "writer", Steps.PATIENCE_MS));
            steps.ok(producer.send(client, TESTED, partition, records));
            steps.ok(producer.endTransaction(client, true));
            steps.ok(producer.send(client, TESTED, partition, "aborted"));
            steps.ok(producer.endTransaction(client, false));
            return;
        }
        var batch = client.batch(records);
        if (isView)
            batch.add(new LogRecord(
                    0,
                    client.kafka.wallMs(),
                    null,
                    UTF_8.encode("hidden"),
                    List.of(new LogRecord.Header("hidden", UTF_8.encode("yes")))));
        steps.ok(client.produce(stored(), partition, batch.build(), null));
    }

    void create() {
        steps.ok(tested.createTopic(stored(), partitions, replicas, SETTINGS));
        if (isView)
            steps.ok(tested.createTopic(
                    TESTED, -1, -1, Map.of("view.source", SOURCE, "view.filter", "NOT EXISTS hidden")));
    }

    void delete() {
        steps.ok(tested.deleteTopic(TESTED));
    }

    void grow() {
        partitions *= 2;
        steps.ok(tested.setConfig(stored(), TopicSettings.KEEP_ORDER.name(), "true"));
        steps.ok(tested.setPartitionCount(stored(), partitions));
        steps.ok(plain.setPartitionCount(PLAIN, partitions));
    }

    void deleteRecords(String topic) {
        for (int partition = 0; partition < partitions; partition++)
            steps.ok(plain.deleteRecords(topic.equals(PLAIN) ? PLAIN : stored(), partition, -1));
    }

    /// Returns the warnings of the report.
    List<String> restore() {
        var job = new StorageQuery.RestoreTopic(1, TESTED, TESTED, null, false, true, null);
        Supplier<StorageAnswer.RestoredTopic> poll =
                () -> (StorageAnswer.RestoredTopic) steps.ok(tested.storage(1, job));
        steps.await("the restore ends", () -> poll.get().isDone());
        return poll.get().warnings();
    }

    void mirror(Site source, Site destination) {
        tested = new SiteAdmin(new SiteClient(destination, Steps.PATIENCE_MS));
        steps.ok(tested.link(new LinkRequest.Create(
                SOURCE, LinkSpec.of(source.bootstrap(), NamePatterns.of(TESTED), ""), SourceConfig.NONE, false)));
        steps.await("the mirror is current", () -> !link().mirrors().isEmpty() && Lag.NONE.equals(link().lag()));
    }

    void promote() {
        steps.ok(tested.link(new LinkRequest.Promote(SOURCE, NamePatterns.ALL, Steps.PATIENCE_MS)));
        steps.await(
                "the mirror is writable",
                () -> link().mirrors().getFirst().partitions().stream()
                        .allMatch(partition -> partition.state() == PartitionStatus.State.WRITABLE));
    }

    private LinkStatus link() {
        return ((LinkAnswer.Statuses) steps.ok(tested.link(new LinkRequest.Describe(SOURCE))))
                .links()
                .getFirst();
    }

    private static String keyOf(int partition) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> "k" + number)
                .filter(key -> Partitioner.MURMUR2.partitionOf(UTF_8.encode(key), 4) == partition)
                .findFirst()
                .orElseThrow();
    }

    private String stored() {
        return isView ? SOURCE : TESTED;
    }
}
