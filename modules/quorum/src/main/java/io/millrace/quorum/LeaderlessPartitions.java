package io.millrace.quorum;

import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.controller.ReplicaCommand.ComparedLogs;
import io.millrace.metadata.controller.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.controller.ReplicaComparison;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [ReplicaComparison] for the partitions that need it, while this node is the controller: asks the nodes for
/// their logs until a leader can be chosen. Runs on the quorum loop.
final class LeaderlessPartitions {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderlessPartitions.class);

    private static final long INTERVAL_NS = Duration.ofMillis(100).toNanos();

    /// An entry of the metadata log has a limited size. Further partitions are elected in the next round.
    private static final int MAX_ELECTED_TOGETHER = 10_000;

    private final Loop quorumLoop;
    private final Clock clock;
    private final ElectionContext context;
    private final BiFunction<Integer, Long, Promise<LogReport>> query;
    private final ClusterBalancer.CommandSink controller;
    private final Set<PartitionId> leaderless = new LinkedHashSet<>();

    /// Since when each comparison has been waiting for absent replicas.
    private final Map<PartitionId, Long> waitingSinceNs = new HashMap<>();

    private ClusterImage image = ClusterImage.EMPTY;
    private Set<Integer> awaitedNodes = Set.of();
    private boolean isComparing;
    private boolean isStopped;

    /// @param query see [LogQuery#ask]
    LeaderlessPartitions(
            Loop quorumLoop,
            Clock clock,
            ElectionContext context,
            BiFunction<Integer, Long, Promise<LogReport>> query,
            ClusterBalancer.CommandSink controller) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.context = context;
        this.query = query;
        this.controller = controller;
    }

    void onImage(ClusterImage next) {
        var delta = next.deltaSince(image);
        image = next;
        for (var topic : delta.created())
            for (int index = 0; index < topic.partitions().size(); index++) update(topic, index);
        for (var changed : delta.changed()) changed.partitions().forEach(index -> update(changed.now(), index));
        if (!delta.deleted().isEmpty())
            leaderless.removeIf(id -> next.partition(id).isEmpty());
        if (isComparing || leaderless.isEmpty()) return;
        isComparing = true;
        quorumLoop.execute(this::askNodes);
    }

    private void update(Topic topic, int index) {
        var id = new PartitionId(topic.id(), index);
        if (topic.partitions().get(index).hasLeader()) leaderless.remove(id);
        else if (leaderless.add(id)) waitingSinceNs.remove(id);
    }

    void stop() {
        isStopped = true;
    }

    private void askNodes() {
        var asked = image;
        var unclean = topicsWithUncleanElections();
        var due = new LinkedHashSet<>(leaderless);
        due.removeIf(id -> !ReplicaComparison.isNeeded(asked, id, unclean.contains(id.topicId())));
        waitingSinceNs.keySet().retainAll(due);
        isComparing = !isStopped && !due.isEmpty();
        if (!isComparing) return;
        var reports = new TreeMap<Integer, LogReport>();
        var responses = due.stream()
                .flatMap(id -> asked.partition(id).orElseThrow().replicas().stream())
                .distinct()
                .filter(node -> liveIncarnation(asked, node).isPresent())
                .map(node -> query.apply(node, asked.index()).map(report -> Map.entry(node, report)))
                .toList();
        Promise.allOf(responses).thenAccept(all -> {
            all.forEach(response -> reports.put(response.getKey(), response.getValue()));
            // a log may have changed if its node has restarted meanwhile, or if its partition had a leader
            reports.keySet().removeIf(node -> !liveIncarnation(image, node).equals(liveIncarnation(asked, node)));
            due.removeIf(id -> !image.partition(id).equals(asked.partition(id)));
            if (!isStopped) elect(compare(due, reports));
        });
    }

    private static Optional<Uuid> liveIncarnation(ClusterImage image, int id) {
        return image.node(id).filter(node -> !node.isFenced()).map(Node::incarnation);
    }

    private Set<Uuid> topicsWithUncleanElections() {
        var topics = new HashSet<Uuid>();
        leaderless.forEach(id -> topics.add(id.topicId()));
        topics.removeIf(
                topic -> !context.topicValues().apply(image, topicName(topic)).get(TopicSettings.UNCLEAN_ELECTION));
        return topics;
    }

    private List<ComparedLogs> compare(Set<PartitionId> due, Map<Integer, LogReport> reports) {
        var unclean = topicsWithUncleanElections();
        var wait = context.serverValues().apply(image).get(ServerSettings.RESTART_WAIT);
        long nowNs = clock.monotonicNs();
        var results = new ArrayList<ComparedLogs>();
        var awaited = new TreeSet<Integer>();
        for (var id : due) {
            var comparison = new ReplicaComparison(image, id, logsOf(id, reports));
            var absent = comparison.absent();
            var waited = Duration.ofNanos(nowNs - waitingSinceNs.computeIfAbsent(id, _ -> nowNs));
            boolean isOpening = absent.stream()
                    .anyMatch(node -> reports.getOrDefault(node, LogReport.NONE).isOpening());
            comparison
                    .decide(unclean.contains(id.topicId()), waited.compareTo(wait) >= 0 && !isOpening)
                    .ifPresentOrElse(results::add, () -> awaited.addAll(absent));
            if (results.size() == MAX_ELECTED_TOGETHER) break;
        }
        if (!awaitedNodes.containsAll(awaited))
            LOG.info(
                    "partitions without a leader wait for the logs of nodes {}, for up to {} ms ({})",
                    awaited,
                    wait.toMillis(),
                    ServerSettings.RESTART_WAIT.name());
        awaitedNodes = awaited;
        return results;
    }

    private Map<Integer, LogPosition> logsOf(PartitionId id, Map<Integer, LogReport> reports) {
        var logs = new TreeMap<Integer, LogPosition>();
        for (int node : image.partition(id).orElseThrow().replicas()) {
            var log = reports.getOrDefault(node, LogReport.NONE).logs().get(id);
            if (log != null) logs.put(node, log);
        }
        return logs;
    }

    /// The next round repeats what the controller has refused.
    private void elect(List<ComparedLogs> results) {
        results.forEach(this::logLosses);
        if (results.isEmpty()) quorumLoop.schedule(INTERVAL_NS, this::askNodes);
        else controller.tryDecide(new ElectByLogs(results), _ -> quorumLoop.schedule(INTERVAL_NS, this::askNodes));
    }

    private void logLosses(ComparedLogs result) {
        var name = topicName(result.partition().topicId()) + "-"
                + result.partition().index();
        if (result.isUnclean())
            LOG.warn(
                    "partition {}: unclean election of node {}; records that it lacks are lost", name, result.leader());
        if (result.stale().isEmpty()) return;
        LOG.warn(
                "partition {}: nodes {} have lost committed records, as if a disk was restored from a snapshot; {}",
                name,
                result.stale(),
                result.leader() == PartitionState.NO_LEADER
                        ? "start nodes " + result.absent()
                        : "node " + result.leader() + " leads");
    }

    private String topicName(Uuid topic) {
        return image.topic(topic).orElseThrow().name();
    }
}
