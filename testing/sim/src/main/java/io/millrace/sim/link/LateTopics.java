package io.millrace.sim.link;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.model.Promise;
import io.millrace.model.link.LinkSpec;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.link.LinkRunSpec.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Creates topics and partitions at any time, also at a standby that forwards, and writes records whose event
/// times are on both sides of the link's start time. Checks that the link leaves none of them out (K11).
final class LateTopics implements Region.Observer {

    private static final String PREFIX = "late-";

    /// Without the topics in which a reversal saves their records.
    static final String PATTERN = PREFIX + "?-?";

    private static final long HOUR_MS = 3_600_000;
    private static final int TOPICS_PER_TERM = 3;
    private static final int MAX_PARTITIONS = 3;

    private record Written(int term, TopicPartition partition, String text) {}

    private final LinkRun run;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> clients;
    private final Function<Region, SiteClient> readers;
    private final long startMs;
    private final List<Written> expected = new ArrayList<>();
    private int recordCount;

    LateTopics(LinkRun run, SplittableRandom random) {
        this.run = run;
        this.random = random;
        clients = run.newClients(1_000);
        readers = run.newClients(8_000);
        // long before the records of all other clients
        startMs = clients.apply(run.primary()).kafka.wallMs() - HOUR_MS;
    }

    /// For the link.
    long startMs() {
        return run.spec.has(Feature.START_TIME) ? startMs : LinkSpec.FROM_BEGINNING;
    }

    void start() {
        if (!run.spec.has(Feature.LATE_TOPICS)) return;
        run.regions.forEach(region -> region.addObserver(this));
        run.repeat(random, 400, this::step);
    }

    private Promise<?> step() {
        boolean hasMoved = random.nextBoolean() && run.standby().hasLinkEverywhere(LateTopics::forwards);
        var region = hasMoved ? run.standby() : run.primary();
        var admin = new SiteAdmin(clients.apply(region));
        var topic = prefixOfTerm() + random.nextInt(TOPICS_PER_TERM);
        int count = region.partitions(topic).size();
        if (count == 0)
            return hasMoved || random.nextInt(3) == 0
                    ? admin.createTopic(topic, 1, -1, Map.of())
                    : Promise.completed(true);
        if (count < MAX_PARTITIONS && random.nextInt(6) == 0) return admin.setPartitionCount(topic, count + 1);
        return write(region, new TopicPartition(topic, random.nextInt(count)));
    }

    /// A start time leaves out only records that are older than the link, and before all records of that time.
    private Promise<?> write(Region region, TopicPartition partition) {
        var record = new Written(run.term, partition, "late" + recordCount++);
        long timeMs = startMs + random.nextLong(-2 * HOUR_MS, HOUR_MS);
        boolean isExpected = timeMs >= startMs()
                || run.term > 0
                || !run.standby().image().links().all().isEmpty()
                || expected.stream().anyMatch(earlier -> earlier.partition().equals(partition));
        var client = clients.apply(region);
        return client.produce(
                        partition.topic(),
                        partition.partition(),
                        client.batchAt(timeMs, record.text()).build(),
                        null)
                .map(outcome -> {
                    region.trace(() -> "%s: %s".formatted(record, outcome.error()));
                    if (outcome.isOk() && isExpected) expected.add(record);
                    return outcome;
                });
    }

    @Override
    public void onImage(Region region, ClusterImage before) {
        var links = region.image().links();
        if (links.all().stream().noneMatch(LateTopics::forwards)) return;
        for (var topic : region.image().topics())
            if (topic.name().matches(prefixOfTerm() + "[0-9]+") && links.mirror(topic.id()) == null)
                throw new InvariantViolation(
                        "K11", "%s forwards, and has a topic %s of its own".formatted(region, topic.name()));
    }

    /// Returns the check that the standby has the records that were acknowledged in this term by now.
    Runnable expectAtStandby(LinkOperator operator) {
        var region = run.standby();
        var missing = new ArrayList<>(expected);
        missing.removeIf(record -> record.term() != run.term);
        return () -> {
            for (var partition :
                    missing.stream().map(Written::partition).distinct().toList())
                operator.await("K11", () -> region + " gets " + missing, () -> {
                    var read = run.timeline.await(PartitionContents.read(
                            readers.apply(region),
                            partition.topic(),
                            partition.partition(),
                            IsolationLevel.READ_COMMITTED));
                    missing.removeIf(
                            record -> read.isOk() && read.value().records().containsValue(record.text()));
                    return missing.stream()
                            .noneMatch(record -> record.partition().equals(partition));
                });
        };
    }

    private String prefixOfTerm() {
        return PREFIX + run.term + "-";
    }

    private static boolean forwards(Link link) {
        return link.mode() == Link.Mode.FORWARDING;
    }
}
