package io.millrace.sim.link;

import io.millrace.model.link.Lag;
import io.millrace.model.link.PartitionStatus;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.link.LinkRunSpec.Feature;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Reads both clusters as a consumer, after the clients have stopped and all faults are healed.
final class FinalChecks {

    static final String RECREATED = "recreated";

    /// After this time without an answer of the source, the lag must be unknown.
    private static final int SILENCE_MS = 11_000;

    /// Longer than a link needs to notice a change of the source's topics.
    private static final int DISCOVERY_MS = 8_000;

    private final LinkRun run;
    private final LinkOperator operator;

    FinalChecks(LinkRun run, LinkOperator operator) {
        this.run = run;
        this.operator = operator;
    }

    /// Writes a last record to each partition, and waits until everything is copied and no transaction is open.
    void awaitRecovery() {
        for (var partition : run.primary().partitions()) write(partition, "last=");
        run.await("L3", run.primary().faults::toString, run.primary().faults::hasRecovered);
        if (run.isStandbyLost) return;
        operator.await(
                "K9",
                () -> "the mirrors catch up",
                () -> run.primary().partitions().stream().allMatch(this::isCopied));
        operator.await("K9", run.standby().faults::toString, run.standby().faults::hasRecovered);
        operator.await(
                "K9",
                () -> "the lag is 0",
                () -> Lag.NONE.equals(operator.status().lag()));
        if (run.spec.has(Feature.VIEWS)
                && run.primary().image().readableTopic(LinkRunSpec.VIEW).isPresent())
            operator.await(
                    "K9",
                    () -> "the view is copied",
                    () -> run.standby().image().readableTopic(LinkRunSpec.VIEW).isPresent());
    }

    private boolean isCopied(TopicPartition partition) {
        var source = run.primary().history(partition);
        var mirror = run.standby().history(partition);
        return source != null && mirror != null && mirror.highWatermark == source.highWatermark;
    }

    void checkRecords() {
        var visible = new TreeSet<String>();
        for (var partition : run.primary().partitions()) {
            var original = read(run.primary(), partition);
            visible.addAll(original.records().values());
            if (!run.isStandbyLost) compare(partition, original);
        }
        if (run.hasFailedOver) run.survivors().forEach(region -> addSavedRecords(region, visible));
        run.ledger.check(run.hasFailedOver ? "K8" : "K7", visible, run.survivors());
    }

    private void addSavedRecords(Region region, Set<String> visible) {
        for (var topic : region.image().topics()) {
            // the source may have been lost while a topic was copied anew
            boolean isNeededArchive = run.isStandbyLost && topic.name().contains(".archived");
            if (!topic.name().contains(".unreplicated") && !isNeededArchive) continue;
            for (var partition : region.partitions(topic.name()))
                visible.addAll(read(region, partition).records().values());
        }
    }

    private void compare(TopicPartition partition, PartitionContents original) {
        operator.await(
                "K9",
                () -> "the log start of " + partition + " follows",
                () -> read(run.standby(), partition).startOffset() >= original.startOffset());
        var copy = read(run.standby(), partition);
        if (copy.startOffset() > run.ledger.deletedBefore(partition))
            throw new InvariantViolation(
                    "K5",
                    "the mirror of %s starts at %d, and nobody has deleted so much"
                            .formatted(partition, copy.startOffset()));
        boolean isTable = partition.topic().equals(LinkRunSpec.TABLE);
        if (isTable && run.ledger.mayLackTombstones) return;
        var expected = isTable ? table(original) : original.records().tailMap(copy.startOffset());
        var actual = isTable ? table(copy) : copy.records();
        if (!actual.equals(expected))
            throw new InvariantViolation(
                    "K1",
                    "the mirror of %s lacks %s, and should not have %s"
                            .formatted(partition, without(expected, actual), without(actual, expected)));
    }

    private static Map<Long, String> without(Map<Long, String> all, Map<Long, String> others) {
        var rest = new TreeMap<>(all);
        others.forEach(rest::remove);
        return rest;
    }

    /// The last record of each key, unless that is a tombstone.
    private static SortedMap<Long, String> table(PartitionContents contents) {
        var keys = new HashSet<String>();
        var table = new TreeMap<Long, String>();
        contents.records().descendingMap().forEach((offset, text) -> {
            if (keys.add(text.substring(0, text.indexOf('='))) && !text.endsWith("=")) table.put(offset, text);
        });
        return table;
    }

    void checkSilence(LinkNemesis nemesis) {
        nemesis.separate();
        run.timeline.runFor(SILENCE_MS);
        var status = operator.status();
        if (status.lag() != null || status.mirrors().stream().anyMatch(mirror -> mirror.lag() != null))
            throw new InvariantViolation("K6", "the source is silent, and the lag is known: " + status);
        nemesis.reconnect();
    }

    /// Replaces a topic of the source by a longer one of the same name.
    void checkRecreatedTopic() {
        var partition = new TopicPartition(RECREATED, 0);
        if (run.standby()
                .image()
                .topic(RECREATED)
                .filter(topic -> run.standby().image().links().isReadOnly(topic.id()))
                .isEmpty()) return;
        write(partition, "old");
        operator.await(
                "K9",
                () -> RECREATED + " is copied",
                () -> read(run.standby(), partition).records().containsValue("old"));
        var admin = operator.admin(run.primary());
        run.insist("the deletion", () -> admin.deleteTopic(RECREATED));
        run.insist("the creation", () -> admin.createTopic(RECREATED, 1, -1, Map.of()));
        for (int i = 0; i < 3; i++) write(partition, "new");
        var other = new TopicPartition(LinkRunSpec.EVENTS, 0);
        run.timeline.runFor(DISCOVERY_MS);
        write(other, "last=");
        operator.await("K6", () -> "the other mirrors go on", () -> isCopied(other));
        var records = read(run.standby(), partition).records();
        if (!records.containsValue("old") || records.containsValue("new"))
            throw new InvariantViolation("K5", "the mirror of a recreated topic has " + records);
        operator.await(
                "K5",
                () -> "the mirror of a recreated topic stops",
                () -> operator.status().mirrors().stream()
                        .anyMatch(mirror -> mirror.topic().equals(RECREATED)
                                && mirror.lag() == null
                                && mirror.partitions().getFirst().state() == PartitionStatus.State.STOPPED));
    }

    private void write(TopicPartition partition, String record) {
        var client = operator.admin(run.primary()).client();
        run.insist(
                "a write to " + partition,
                () -> client.produce(
                        partition.topic(),
                        partition.partition(),
                        client.batch(record).build(),
                        null));
    }

    private PartitionContents read(Region region, TopicPartition partition) {
        return run.insist(
                "a read of %s in %s".formatted(partition, region),
                () -> PartitionContents.read(
                        operator.admin(region).client(),
                        partition.topic(),
                        partition.partition(),
                        IsolationLevel.READ_COMMITTED));
    }
}
