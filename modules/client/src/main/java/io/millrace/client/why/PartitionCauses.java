package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.read.StoredMessage;
import io.millrace.metadata.quota.DiskQuota;
import io.millrace.model.NameText;
import io.millrace.model.activity.WriteObstacle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The causes in the state of a topic's partitions: leaders, replicas, disks.
final class PartitionCauses {

    private static final String NODE_LIST = "millrace node list";
    private static final int MAX_KEY_CHARS = 80;

    private PartitionCauses() {}

    /// Why partitions take no records.
    static List<Cause> ofObstacles(MetadataResponseTopic topic, List<WriteObstacle> obstacles) {
        return obstacles.stream()
                .collect(Collectors.groupingBy(WriteObstacle::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(ofKind -> ofKind(topic, ofKind))
                .toList();
    }

    private static Cause ofKind(MetadataResponseTopic topic, List<WriteObstacle> obstacles) {
        var first = obstacles.getFirst();
        var name = shellWord(topic.name());
        var where = Phrases.numbered("partition", obstacles.stream().map(WriteObstacle::partition));
        var nodes = Phrases.numbered("node", obstacles.stream().map(WriteObstacle::node));
        return switch (first.kind()) {
            case TOO_FEW_REPLICAS -> tooFewReplicas(topic, where, first.limit());
            case DISK_FULL ->
                new Cause(
                        Cause.Kind.DISK_FULL,
                        "The disk of %s is full or has stalled, so records for %s are refused.".formatted(nodes, where),
                        "Free space there, or enlarge the disk. As a last resort for a full disk, this asks and then"
                                + " deletes the topic's records that are older than a day, also unread records:",
                        "millrace topic delete-records %s --before -1d".formatted(name));
            case DISK_FAILED ->
                new Cause(
                        Cause.Kind.DISK_FAILED,
                        "The log of %s cannot be written on %s.".formatted(where, nodes),
                        "Repair the disk and restart the node. This names the error:",
                        NODE_LIST);
            case DISK_QUOTA ->
                new Cause(
                        Cause.Kind.DISK_QUOTA,
                        "The topics that begin with '%s' take more than their disk quota of %s."
                                .formatted(first.name(), Phrases.count(first.limit(), "byte")),
                        "Delete records or topics, or double the quota:",
                        "millrace quota set %s=%d --prefix %s"
                                .formatted(DiskQuota.NAME, 2 * first.limit(), shellWord(first.name())));
            case MIRROR ->
                new Cause(
                        Cause.Kind.READ_ONLY,
                        "The topic is a read-only mirror of a topic in another cluster.",
                        "Write to the source, or move the topics of the link here permanently:",
                        "millrace link promote " + (first.name().isEmpty() ? "LINK" : shellWord(first.name())));
            case MOVED ->
                new Cause(
                        Cause.Kind.READ_ONLY,
                        "Another cluster is taking the topic over, or has done so.",
                        "Write to it there. In that cluster, this shows the state of the move:",
                        "millrace link list");
            case VIEW ->
                new Cause(
                        Cause.Kind.READ_ONLY,
                        "It is a view of another topic.",
                        "Write to its source, which this names:",
                        "millrace topic view describe " + name);
            case INTERNAL ->
                new Cause(
                        Cause.Kind.READ_ONLY,
                        "Only the nodes write to this internal topic.",
                        "Choose another topic:",
                        "millrace topic list");
        };
    }

    private static Cause tooFewReplicas(MetadataResponseTopic topic, String where, long needed) {
        int fewest = topic.partitions().stream()
                .mapToInt(partition -> partition.isrNodes().size())
                .min()
                .orElse(1);
        // the metadata may be older than what the leader has said
        return new Cause(
                Cause.Kind.TOO_FEW_REPLICAS,
                "Fewer than %d replicas of %s are in sync, so records with acks=all are refused. Out of sync: %s."
                        .formatted(needed, where, laggingNodes(topic, Set.of())),
                "Start or repair what is out of sync. If you cannot wait, accept fewer replicas, at the risk of losing records:",
                "millrace topic alter %s --config min.insync.replicas=%d"
                        .formatted(shellWord(topic.name()), Math.max(1, Math.min(fewest, needed - 1))));
    }

    /// @param served the partitions whose leaders have answered
    static Optional<Cause> ofMissingLeaders(MetadataResponseTopic topic, Set<Integer> served) {
        var missing = topic.partitions().stream()
                .filter(partition -> !served.contains(partition.partitionIndex()))
                .toList();
        if (missing.isEmpty()) return Optional.empty();
        var summary = "No leader serves %s of %s. The replicas are on %s."
                .formatted(
                        Phrases.numbered("partition", missing.stream().map(MetadataResponsePartition::partitionIndex)),
                        topic.name(),
                        Phrases.numbered(
                                "node", missing.stream().flatMap(partition -> partition.replicaNodes().stream())));
        boolean hasLeader = missing.getFirst().leaderId() >= 0;
        var advice = hasLeader
                ? "An election takes seconds. If it stays so, this shows what is wrong with the leader:"
                : "Start the nodes that are down. If they are lost, this shows what is left, and asks before it gives up records:";
        var command = hasLeader
                ? NODE_LIST
                : "millrace topic recover-partition %s %d"
                        .formatted(shellWord(topic.name()), missing.getFirst().partitionIndex());
        return Optional.of(new Cause(Cause.Kind.NO_LEADER, summary, advice, command));
    }

    /// @param demoted nodes that are kept out of ISRs, even if they do not lag
    static Optional<Cause> ofLaggingReplicas(MetadataResponseTopic topic, Set<Integer> demoted) {
        var partitions = topic.partitions().stream()
                .filter(partition -> outOfSync(partition, demoted).findAny().isPresent())
                .map(MetadataResponsePartition::partitionIndex)
                .toList();
        if (partitions.isEmpty()) return Optional.empty();
        return Optional.of(new Cause(
                Cause.Kind.OUT_OF_SYNC,
                "Replicas of %s are out of sync, on %s."
                        .formatted(Phrases.numbered("partition", partitions.stream()), laggingNodes(topic, demoted)),
                "They catch up by themselves unless a node is down or its disk full, which this shows:",
                NODE_LIST));
    }

    private static String laggingNodes(MetadataResponseTopic topic, Set<Integer> ignored) {
        return Phrases.numbered(
                "node", topic.partitions().stream().flatMap(partition -> outOfSync(partition, ignored)));
    }

    private static Stream<Integer> outOfSync(MetadataResponsePartition partition, Set<Integer> ignored) {
        return partition.replicaNodes().stream()
                .filter(node -> !partition.isrNodes().contains(node) && !ignored.contains(node));
    }

    /// @param sample the next records of the partition; none if the user may not read them
    static Cause ofHotPartition(Backlog hot, List<Backlog> ofTopic, List<StoredMessage> sample) {
        long percent = 100
                * hot.lastHour()
                / ofTopic.stream().mapToLong(Backlog::lastHour).sum();
        var summary = "Partition %d of %s has got %d%% of the last hour's records, and has %s waiting."
                .formatted(hot.partition(), hot.topic(), percent, Phrases.count(hot.lag(), "record"));
        var keys = new HashMap<ByteBuffer, Integer>();
        for (var message : sample) if (message.key() != null) keys.merge(message.key(), 1, Integer::sum);
        var top = keys.entrySet().stream()
                .filter(key -> key.getValue() > 1 && 2 * key.getValue() > sample.size())
                .findAny();
        var writers = "millrace client list --all --topic " + shellWord(hot.topic());
        if (top.isEmpty())
            return new Cause(
                    Cause.Kind.HOT_PARTITION,
                    summary,
                    "Let the producers spread their records evenly: check their keys and partitioner. This lists them:",
                    writers);
        var key = NameText.printable(
                StandardCharsets.UTF_8.decode(top.get().getKey().duplicate()).toString(), MAX_KEY_CHARS);
        return new Cause(
                Cause.Kind.HOT_KEY,
                "Key '%s' is hot: %d of the next %d records have it. %s"
                        .formatted(key, top.get().getValue(), sample.size(), summary),
                "More members or partitions do not help, since a key stays in one partition. Let the producers use a finer key. This lists them:",
                writers);
    }
}
