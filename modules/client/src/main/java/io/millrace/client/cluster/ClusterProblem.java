package io.millrace.client.cluster;

import io.millrace.client.Remedy;
import io.millrace.metadata.image.ClusterLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Something that is wrong with the cluster.
///
/// @param kind    for programs
/// @param summary what is wrong, in a few words
/// @param detail  what is wrong, the cause first
/// @param remedy  what to do
public record ClusterProblem(Kind kind, String summary, String detail, Remedy remedy) {

    /// Causes come before their effects.
    public enum Kind {
        DISK,
        NODE,
        NO_CONTROLLER,
        OFFLINE_PARTITIONS,
        UNDER_REPLICATED_PARTITIONS,
        DRAINED_NODE,
        UNFINISHED_UPGRADE,
        NO_ACCESS_CONTROL;

        /// For example `offline-partitions`.
        public String format() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// A disk with less free space fills up soon.
    private static final double MIN_FREE = 0.1;

    private static final String FOR_MORE_SPACE =
            "delete topics or records, lower the retention of large topics, or enlarge the disk";

    /// A problem that only a person can solve.
    private ClusterProblem(Kind kind, String summary, String detail, String advice) {
        this(kind, summary, detail, new Remedy.Advice(advice));
    }

    /// What to do, for people.
    public String next() {
        return remedy.text();
    }

    /// The problems of nodes and partitions, causes before their effects.
    public static List<ClusterProblem> causesFirst(List<NodeStatus> nodes, List<MetadataResponseTopic> topics) {
        return find(new ClusterState(nodes, topics, Optional.empty()), ClusterLevel.NEWEST).stream()
                .sorted(Comparator.comparing(ClusterProblem::kind))
                .toList();
    }

    /// All problems, the worst first.
    public static List<ClusterProblem> find(ClusterState cluster, ClusterLevel level) {
        var cutOff = cluster.nodes().stream().filter(NodeStatus::isCutOff).findFirst();
        if (cutOff.isPresent()) return ofCutOffView(cluster, cutOff.get());
        var problems = new ArrayList<ClusterProblem>();
        if (cluster.lacksController())
            problems.add(
                    new ClusterProblem(
                            Kind.NO_CONTROLLER,
                            "there is no controller",
                            "the cluster has no controller: topics and settings cannot be changed",
                            "a voter becomes the controller within seconds; if none does, start those that are down; if most are"
                                    + " lost permanently, on the machine of a node that runs: millrace cluster recover --dry-run"));
        if (!cluster.nodes().isEmpty()
                && cluster.nodes().stream().noneMatch(node -> node.roles().isBroker()))
            problems.add(new ClusterProblem(
                    Kind.NODE,
                    "there is no broker",
                    "the cluster has only controllers, so it cannot have topics",
                    "let a broker join: millrace cluster invite"));
        addOffline(cluster, problems);
        for (var node : cluster.nodes()) addNode(node, problems);
        addUnderReplicated(cluster, problems); // usually because of the nodes
        if (level.number() < ClusterLevel.NEWEST.number())
            problems.add(new ClusterProblem(
                    Kind.UNFINISHED_UPGRADE,
                    "the upgrade is not finished",
                    "the upgrade to this release is not finished: the feature level is %d, and can be %d"
                            .formatted(level.number(), ClusterLevel.NEWEST.number()),
                    new Remedy.FinishUpgrade()));
        return problems;
    }

    /// What a node that is cut off takes for lost may be well, so nobody is advised to give it up.
    private static List<ClusterProblem> ofCutOffView(ClusterState cluster, NodeStatus source) {
        var problems = new ArrayList<ClusterProblem>();
        problems.add(new ClusterProblem(
                Kind.NODE,
                "node %d is cut off".formatted(source.id()),
                SickNodes.cutOff(source.node()).orElseThrow(),
                SickNodes.CUT_OFF_ADVICE));
        if (cluster.lacksController())
            problems.add(new ClusterProblem(
                    Kind.NO_CONTROLLER,
                    "no controller is in reach",
                    "node %d reaches no controller: topics and settings cannot be changed there".formatted(source.id()),
                    "ask another node"));
        for (var node : cluster.nodes()) if (node.state() != NodeState.FENCED) addNode(node, problems);
        return problems;
    }

    private static void addNode(NodeStatus node, List<ClusterProblem> problems) {
        addDiskOrState(node, problems);
        // a node that is down does not return by itself
        if (node.state() == NodeState.FENCED) return;
        SickNodes.demotion(node.node())
                .ifPresent(detail -> problems.add(new ClusterProblem(
                        Kind.NODE, "node %d is demoted".formatted(node.id()), detail, SickNodes.DEMOTION_ADVICE)));
        SickNodes.clockSkewBesideDemotion(node.node())
                .ifPresent(detail -> problems.add(new ClusterProblem(
                        Kind.NODE,
                        "the clock of node %d differs".formatted(node.id()),
                        detail,
                        SickNodes.CLOCK_ADVICE)));
    }

    private static void addDiskOrState(NodeStatus node, List<ClusterProblem> problems) {
        var disk = node.diskProblems();
        if (!disk.isEmpty()) {
            problems.add(new ClusterProblem(
                    Kind.DISK,
                    "node %d has a disk problem".formatted(node.id()),
                    "node %d: %s".formatted(node.id(), disk.getFirst()),
                    nextForDisk(node)));
            return;
        }
        for (var each : node.disks())
            if (each.totalBytes() > 0 && each.usableBytes() < each.totalBytes() * MIN_FREE)
                problems.add(new ClusterProblem(
                        Kind.DISK,
                        "node %d is running out of disk space".formatted(node.id()),
                        "node %d: the disk of %s is %d %% full"
                                .formatted(
                                        node.id(), each.logDir(), 100 - 100 * each.usableBytes() / each.totalBytes()),
                        FOR_MORE_SPACE));
        if (node.state() == NodeState.FENCED)
            problems.add(new ClusterProblem(
                    Kind.NODE,
                    "node %d is down".formatted(node.id()),
                    "node %d has stopped, or the controller cannot reach it".formatted(node.id()),
                    "start it again; if it is lost permanently: millrace node remove " + node.id()));
        else if (node.silence().isPresent())
            problems.add(new ClusterProblem(
                    Kind.NODE,
                    "node %d does not respond".formatted(node.id()),
                    node.silence().orElseThrow(),
                    "see whether it runs, and what its log says"
                            + (node.isAddressSilent() ? "; check its --advertise, and the network from here" : "")));
        else if (node.state() == NodeState.DRAINED && node.movesTo().isEmpty())
            problems.add(new ClusterProblem(
                    Kind.DRAINED_NODE,
                    "node %d is drained".formatted(node.id()),
                    "node %d leads no partitions, because it was drained".formatted(node.id()),
                    new Remedy.UndrainNode(node.id())));
    }

    private static String nextForDisk(NodeStatus node) {
        if (node.state() == NodeState.FULL) return FOR_MORE_SPACE;
        return (node.lacksDisk() ? "mount or repair" : "repair") + " the disk, then restart the node";
    }

    private static void addOffline(ClusterState cluster, List<ClusterProblem> problems) {
        var offline = new Selection();
        for (var topic : internalLast(cluster)) {
            for (var partition : topic.partitions()) {
                if (partition.leaderId() >= 0) continue;
                boolean isAnyInSync = !partition.isrNodes().isEmpty();
                offline.add(topic, partition, isAnyInSync ? partition.isrNodes() : partition.replicaNodes());
            }
        }
        if (offline.count > 0)
            problems.add(new ClusterProblem(
                    Kind.OFFLINE_PARTITIONS,
                    offline.counted("is", "are") + " offline",
                    "%s%s no leader, and can be neither read nor written: %s"
                            .formatted(
                                    cause(down(cluster, offline), Set.of(), Set.of()),
                                    offline.counted("has", "have"),
                                    offline.names()),
                    remedyForOffline(cluster, offline)));
    }

    private static void addUnderReplicated(ClusterState cluster, List<ClusterProblem> problems) {
        var late = new Selection();
        for (var topic : internalLast(cluster)) {
            for (var partition : topic.partitions()) {
                var health = PartitionHealth.ofMetadata(List.of(partition));
                if (health.offline() > 0 || health.underReplicated() == 0) continue;
                var missing = new TreeSet<>(partition.replicaNodes());
                missing.removeAll(partition.isrNodes());
                late.add(topic, partition, missing);
            }
        }
        if (late.count == 0) return;
        var down = down(cluster, late);
        var effect = late.counted("is", "are") + " not fully replicated";
        var behind = new TreeSet<>(late.nodes);
        behind.removeAll(down);
        var demoted = demoted(cluster, late);
        behind.removeAll(demoted);
        var steps = new ArrayList<String>();
        if (!down.isEmpty())
            steps.add("start %s; the replicas there then catch up by themselves".formatted(format(down)));
        if (!demoted.isEmpty())
            steps.add("the replicas on %s count as in sync again after the demotion".formatted(format(demoted)));
        if (!behind.isEmpty())
            steps.add("wait for %s to catch up; if that takes long, check disks and network".formatted(format(behind)));
        var detail = "%s%s: %s".formatted(cause(down, demoted, behind), effect, late.names());
        problems.add(new ClusterProblem(Kind.UNDER_REPLICATED_PARTITIONS, effect, detail, String.join("; ", steps)));
    }

    /// The nodes that the partitions wait for, and that are not known to run.
    private static Set<Integer> down(ClusterState cluster, Selection partitions) {
        var down = new TreeSet<>(partitions.nodes);
        for (var node : cluster.nodes()) if (node.state().isRunning()) down.remove(node.id());
        return down;
    }

    /// The nodes that the partitions wait for, and that run but are demoted.
    private static Set<Integer> demoted(ClusterState cluster, Selection partitions) {
        var demoted = new TreeSet<Integer>();
        for (var node : cluster.nodes())
            if (node.state().isRunning() && SickNodes.demotion(node.node()).isPresent()) demoted.add(node.id());
        demoted.retainAll(partitions.nodes);
        return demoted;
    }

    /// The beginning of a sentence, such as `node 3 is down, so `; empty without nodes.
    private static String cause(Set<Integer> down, Set<Integer> demoted, Set<Integer> behind) {
        var cause = new StringJoiner(" and ", "", ", so ").setEmptyValue("");
        if (!down.isEmpty()) cause.add(format(down) + (down.size() == 1 ? " is down" : " are down"));
        if (!demoted.isEmpty()) cause.add(format(demoted) + (demoted.size() == 1 ? " is demoted" : " are demoted"));
        if (!behind.isEmpty()) cause.add(format(behind) + (behind.size() == 1 ? " is behind" : " are behind"));
        return cause.toString();
    }

    /// People know their own topics, so these are the examples.
    private static List<MetadataResponseTopic> internalLast(ClusterState cluster) {
        return cluster.topics().stream()
                .sorted(Comparator.comparing(
                                (MetadataResponseTopic topic) -> topic.name().startsWith("_"))
                        .thenComparing(MetadataResponseTopic::name))
                .toList();
    }

    /// A node that runs already may be without the log directory of these partitions.
    private static Remedy remedyForOffline(ClusterState cluster, Selection offline) {
        var running = new TreeSet<Integer>();
        for (var node : cluster.nodes())
            if (node.lacksDisk() && offline.nodes.contains(node.id())) running.add(node.id());
        var stopped = down(cluster, offline);
        stopped.removeAll(running);
        var steps = new ArrayList<String>();
        if (!running.isEmpty())
            steps.add("mount or repair the disk with these partitions, then restart " + format(running));
        if (!stopped.isEmpty()) steps.add("start %s, where the messages are".formatted(format(stopped)));
        return new Remedy.GiveUpRecords(steps, offline.count == 1 ? offline.first.getFirst() : null);
    }

    /// For example `node 3`, or `nodes 1, 2 and 3`.
    public static String format(Set<Integer> nodes) {
        var ids = nodes.stream().map(String::valueOf).toList();
        if (ids.size() == 1) return "node " + ids.getFirst();
        return "nodes %s and %s".formatted(String.join(", ", ids.subList(0, ids.size() - 1)), ids.getLast());
    }

    /// Partitions with the same problem.
    private static final class Selection {

        private static final int MAX_NAMES = 3;

        private final List<TopicPartition> first = new ArrayList<>();
        private final Set<Integer> nodes = new TreeSet<>();
        private int count;

        /// @param nodesToStart whose start would help
        void add(MetadataResponseTopic topic, MetadataResponsePartition partition, Collection<Integer> nodesToStart) {
            count++;
            if (first.size() < MAX_NAMES) first.add(new TopicPartition(topic.name(), partition.partitionIndex()));
            nodes.addAll(nodesToStart);
        }

        String names() {
            int others = count - first.size();
            return first.stream().map(TopicPartition::toString).collect(Collectors.joining(", "))
                    + (others == 0 ? "" : " and %,d more".formatted(others));
        }

        /// Their number with the form of a verb that fits it, such as `2 partitions are`.
        String counted(String singular, String plural) {
            return count == 1 ? "1 partition " + singular : "%,d partitions %s".formatted(count, plural);
        }
    }
}
