package io.millrace.client.cluster;

import io.millrace.metadata.image.ClusterLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Something that is wrong with the cluster.
///
/// @param kind   for programs
/// @param detail what is wrong
/// @param next   what to do
public record ClusterProblem(Kind kind, String detail, String next) {

    public enum Kind {
        NO_CONTROLLER,
        NODE,
        DISK,
        OFFLINE_PARTITIONS,
        UNDER_REPLICATED_PARTITIONS,
        DRAINED_NODE,
        UNFINISHED_UPGRADE;

        /// For example `offline-partitions`.
        public String format() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// A disk with less free space fills up soon.
    private static final double MIN_FREE = 0.1;

    private static final String FOR_MORE_SPACE =
            "delete topics or records, lower the retention of large topics, or enlarge the disk";

    /// All problems, the worst first.
    public static List<ClusterProblem> find(ClusterState cluster, ClusterLevel level) {
        var problems = new ArrayList<ClusterProblem>();
        if (cluster.quorum().filter(quorum -> quorum.leader().isEmpty()).isPresent())
            problems.add(
                    new ClusterProblem(
                            Kind.NO_CONTROLLER,
                            "the cluster has no controller: topics and settings cannot be changed",
                            "a voter becomes the controller within seconds; if none does, start those that are down; if most are"
                                    + " lost for good, on the machine of a node that runs: millrace cluster recover --dry-run"));
        addOffline(cluster, problems);
        for (var node : cluster.nodes()) addNode(node, problems);
        addUnderReplicated(cluster, problems); // usually because of the nodes
        if (level.number() < ClusterLevel.NEWEST.number())
            problems.add(new ClusterProblem(
                    Kind.UNFINISHED_UPGRADE,
                    "the upgrade to this release is not finished: the feature level is %d, and can be %d"
                            .formatted(level.number(), ClusterLevel.NEWEST.number()),
                    "when all nodes run this release: millrace cluster upgrade"));
        return problems;
    }

    private static void addNode(NodeStatus node, List<ClusterProblem> problems) {
        var disk = node.diskProblem();
        if (!disk.isEmpty()) {
            problems.add(new ClusterProblem(Kind.DISK, "node %d: %s".formatted(node.id(), disk), nextForDisk(node)));
            return;
        }
        for (var each : node.disks())
            if (each.totalBytes() > 0 && each.usableBytes() < each.totalBytes() * MIN_FREE)
                problems.add(new ClusterProblem(
                        Kind.DISK,
                        "node %d: the disk of %s is %d %% full"
                                .formatted(
                                        node.id(), each.logDir(), 100 - 100 * each.usableBytes() / each.totalBytes()),
                        FOR_MORE_SPACE));
        if (node.state() == NodeState.FENCED)
            problems.add(new ClusterProblem(
                    Kind.NODE,
                    "node %d has stopped, or the controller cannot reach it".formatted(node.id()),
                    "start it again; if it is lost for good: millrace node remove " + node.id()));
        else if (node.state() == NodeState.SILENT)
            problems.add(new ClusterProblem(
                    Kind.NODE,
                    "node %d does not respond".formatted(node.id()),
                    "see whether it runs, and what its log says"));
        else if (node.state() == NodeState.DRAINED && node.movesTo().isEmpty())
            problems.add(new ClusterProblem(
                    Kind.DRAINED_NODE,
                    "node %d leads no partitions, because it was drained".formatted(node.id()),
                    "after its maintenance: millrace node drain %d --undo".formatted(node.id())));
    }

    private static String nextForDisk(NodeStatus node) {
        if (node.state() == NodeState.FULL) return FOR_MORE_SPACE;
        return (node.lacksDisk() ? "mount or repair" : "repair") + " the disk, then restart the node";
    }

    private static void addOffline(ClusterState cluster, List<ClusterProblem> problems) {
        var offline = new Selection();
        for (var topic : cluster.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.leaderId() >= 0) continue;
                boolean isAnyInSync = !partition.isrNodes().isEmpty();
                offline.add(topic, partition, isAnyInSync ? partition.isrNodes() : partition.replicaNodes());
            }
        }
        if (offline.count > 0)
            problems.add(new ClusterProblem(
                    Kind.OFFLINE_PARTITIONS,
                    "partitions without a leader, which can be neither read nor written: " + offline.names(),
                    nextForOffline(cluster, offline)));
    }

    private static void addUnderReplicated(ClusterState cluster, List<ClusterProblem> problems) {
        var late = new Selection();
        for (var topic : cluster.topics()) {
            for (var partition : topic.partitions()) {
                var health = PartitionHealth.ofMetadata(List.of(partition));
                if (health.offline() > 0 || health.underReplicated() == 0) continue;
                var missing = new TreeSet<>(partition.replicaNodes());
                missing.removeAll(partition.isrNodes());
                late.add(topic, partition, missing);
            }
        }
        if (late.count > 0)
            problems.add(new ClusterProblem(
                    Kind.UNDER_REPLICATED_PARTITIONS,
                    "partitions with replicas that are not in sync: " + late.names(),
                    "nodes copy what they lack by themselves once they are up: " + late.nodes()));
    }

    /// A node that runs already may be without the log directory of these partitions.
    private static String nextForOffline(ClusterState cluster, Selection offline) {
        var running = new TreeSet<Integer>();
        for (var node : cluster.nodes())
            if (node.lacksDisk() && offline.nodes.contains(node.id())) running.add(node.id());
        var stopped = new TreeSet<>(offline.nodes);
        stopped.removeAll(running);
        var steps = new ArrayList<String>();
        if (!running.isEmpty())
            steps.add(
                    "mount or repair the disks of nodes that run without the log directory of these partitions, then restart them: "
                            + format(running));
        if (!stopped.isEmpty()) steps.add("start the nodes that have their messages: " + format(stopped));
        steps.add("if these are lost for good: millrace topic recover-partition "
                + (offline.count == 1 ? offline.example : "--all"));
        return String.join("; ", steps);
    }

    private static String format(Set<Integer> nodes) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /// Partitions with the same problem.
    private static final class Selection {

        private static final int MAX_NAMES = 3;

        private final List<String> first = new ArrayList<>();
        private final Set<Integer> nodes = new TreeSet<>();
        private int count;

        /// The first partition, as commands name it.
        private String example = "";

        /// @param nodesToStart whose start would help
        void add(MetadataResponseTopic topic, MetadataResponsePartition partition, Collection<Integer> nodesToStart) {
            if (count == 0) example = topic.name() + " " + partition.partitionIndex();
            count++;
            if (first.size() < MAX_NAMES) first.add("%s-%d".formatted(topic.name(), partition.partitionIndex()));
            nodes.addAll(nodesToStart);
        }

        String names() {
            int others = count - first.size();
            return String.join(", ", first) + (others == 0 ? "" : " and %,d more".formatted(others));
        }

        String nodes() {
            return format(nodes);
        }
    }
}
