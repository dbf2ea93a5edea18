package io.millrace.quorum.balance;

import io.millrace.config.OutageSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand.ComparedLogs;
import io.millrace.metadata.command.ReplicaCommand.ElectByLogs;
import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.controller.ReplicaComparison;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [ReplicaComparison] for the partitions that need it, while this node is the controller: asks the nodes
/// for their logs until a leader can be chosen. Runs on the quorum loop, and reads partitions on an [ImageWorker].
public final class LeaderlessPartitions {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderlessPartitions.class);

    private static final long INTERVAL_NS = Duration.ofMillis(100).toNanos();

    /// An entry of the metadata log has a limited size. Further partitions are elected with further commands.
    private static final int MAX_ELECTED_TOGETHER = 10_000;

    /// A round logs the losses of this many partitions, and counts the rest.
    private static final int MAX_LOGGED = 100;

    /// A partition that waits for a comparison. Its leader epoch changes if it has a leader in between.
    private record Due(PartitionId id, int leaderEpoch) {}

    /// @param waitingSinceNs since when each comparison has been waiting for absent replicas
    /// @param nodes          the live nodes with replicas of these partitions
    private record Round(ClusterImage image, Map<Due, Long> waitingSinceNs, Set<Integer> nodes) {}

    private record Compared(List<ElectByLogs> elections, Set<Integer> awaitedNodes) {}

    private final Loop quorumLoop;
    private final Clock clock;
    private final ElectionContext context;
    private final BiFunction<Integer, Long, Promise<LogReport>> query;
    private final ClusterBalancer.CommandSink controller;
    private final ImageWorker worker;
    /// Of the last round; never changed, since the worker reads it.
    private Map<Due, Long> waitingSinceNs = Map.of();

    private ClusterImage image = ClusterImage.EMPTY;
    private Set<Integer> awaitedNodes = Set.of();
    private boolean isComparing;
    private boolean isStopped;

    /// @param query see [LogQuery#ask]
    public LeaderlessPartitions(
            Loop quorumLoop,
            Clock clock,
            ElectionContext context,
            BiFunction<Integer, Long, Promise<LogReport>> query,
            ClusterBalancer.CommandSink controller,
            ImageWorker worker) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.context = context;
        this.query = query;
        this.controller = controller;
        this.worker = worker;
    }

    public void onImage(ClusterImage next) {
        image = next;
        if (isComparing || next.partitionCounts().leaderless() == 0) return;
        isComparing = true;
        quorumLoop.execute(this::startRound);
    }

    public void stop() {
        isStopped = true;
    }

    private void startRound() {
        if (isStopped) return;
        var asked = image;
        var waiting = waitingSinceNs;
        long nowNs = clock.monotonicNs();
        worker.compute(asked, () -> findDue(asked, waiting, nowNs)).thenAccept(round -> {
            waitingSinceNs = round.waitingSinceNs();
            if (!waitingSinceNs.isEmpty()) askNodes(round);
            else if (image != asked) scheduleRound();
            else isComparing = false;
        });
    }

    private void scheduleRound() {
        quorumLoop.schedule(INTERVAL_NS, this::startRound);
    }

    private Round findDue(ClusterImage asked, Map<Due, Long> waiting, long nowNs) {
        var sinceNs = new LinkedHashMap<Due, Long>();
        var nodes = new LinkedHashSet<Integer>();
        for (var topic : asked.topics()) {
            if (topic.partitions().stream().allMatch(PartitionState::hasLeader)) continue;
            boolean allowsUnclean = allowsUnclean(asked, topic.id());
            for (int index = 0; index < topic.partitions().size(); index++) {
                var state = topic.partitions().get(index);
                var due = new Due(new PartitionId(topic.id(), index), state.leaderEpoch());
                if (state.hasLeader() || !ReplicaComparison.isNeeded(asked, due.id(), allowsUnclean)) continue;
                sinceNs.put(due, waiting.getOrDefault(due, nowNs));
                nodes.addAll(state.replicas());
            }
        }
        nodes.removeIf(node -> liveIncarnation(asked, node).isEmpty());
        return new Round(asked, sinceNs, nodes);
    }

    private void askNodes(Round round) {
        if (isStopped) return;
        long askedNs = clock.monotonicNs();
        var responses = round.nodes().stream()
                .map(node -> query.apply(node, round.image().index()).map(report -> Map.entry(node, report)))
                .toList();
        Promise.allOf(responses).thenAccept(all -> {
            if (isStopped) return;
            var reports = new TreeMap<Integer, LogReport>();
            all.forEach(response -> reports.put(response.getKey(), response.getValue()));
            reports.keySet().removeIf(node -> hasRestarted(node, round));
            var current = image;
            worker.compute(current, () -> compare(round, current, reports, askedNs))
                    .thenAccept(compared -> {
                        if (reports.keySet().stream().anyMatch(node -> hasRestarted(node, round))) scheduleRound();
                        else if (!isStopped) onCompared(compared);
                    });
        });
    }

    /// Then its logs may have changed since its report.
    private boolean hasRestarted(int node, Round round) {
        return !liveIncarnation(image, node).equals(liveIncarnation(round.image(), node));
    }

    private static Optional<Uuid> liveIncarnation(ClusterImage image, int id) {
        return image.node(id).filter(node -> !node.isFenced()).map(Node::incarnation);
    }

    private boolean allowsUnclean(ClusterImage current, Uuid topic) {
        return context.topicValues()
                .apply(current, current.topic(topic).orElseThrow().name())
                .get(TopicSettings.UNCLEAN_ELECTION);
    }

    private Duration restartWait(ClusterImage current) {
        return context.serverValues().apply(current).get(OutageSettings.RESTART_WAIT);
    }

    private Compared compare(Round round, ClusterImage current, Map<Integer, LogReport> reports, long askedNs) {
        var unclean = new HashMap<Uuid, Boolean>();
        var wait = restartWait(current);
        var results = new ArrayList<ComparedLogs>();
        var awaited = new TreeSet<Integer>();
        round.waitingSinceNs().forEach((due, sinceNs) -> {
            var id = due.id();
            // a log may have changed if its partition has had a leader
            if (!current.partition(id).equals(round.image().partition(id))) return;
            boolean allowsUnclean = unclean.computeIfAbsent(id.topicId(), topic -> allowsUnclean(current, topic));
            var comparison = new ReplicaComparison(current, id, logsOf(current, id, reports));
            var absent = comparison.absent();
            var waited = Duration.ofNanos(askedNs - sinceNs);
            boolean isOpening = absent.stream()
                    .anyMatch(node -> reports.getOrDefault(node, LogReport.NONE).isOpening());
            comparison
                    .decide(allowsUnclean, waited.compareTo(wait) >= 0 && !isOpening)
                    .ifPresentOrElse(results::add, () -> awaited.addAll(absent));
        });
        var elections = results.stream()
                .gather(Gatherers.windowFixed(MAX_ELECTED_TOGETHER))
                .map(ElectByLogs::new);
        return new Compared(elections.toList(), awaited);
    }

    private void onCompared(Compared compared) {
        var awaited = compared.awaitedNodes();
        if (!awaitedNodes.containsAll(awaited))
            LOG.info(
                    "partitions without a leader wait for the logs of nodes {}, for up to {} ms ({})",
                    awaited,
                    restartWait(image).toMillis(),
                    OutageSettings.RESTART_WAIT.name());
        awaitedNodes = awaited;
        elect(compared.elections());
    }

    private static Map<Integer, LogPosition> logsOf(
            ClusterImage image, PartitionId id, Map<Integer, LogReport> reports) {
        var logs = new TreeMap<Integer, LogPosition>();
        for (int node : image.partition(id).orElseThrow().replicas()) {
            var log = reports.getOrDefault(node, LogReport.NONE).logs().get(id);
            if (log != null) logs.put(node, log);
        }
        return logs;
    }

    /// The next round repeats what the controller has refused.
    private void elect(List<ElectByLogs> elections) {
        var losses = elections.stream()
                .flatMap(election -> election.partitions().stream())
                .filter(result -> result.isUnclean() || !result.stale().isEmpty())
                .toList();
        losses.stream().limit(MAX_LOGGED).forEach(this::logLosses);
        if (losses.size() > MAX_LOGGED)
            LOG.warn("replicas of {} more partitions have lost records", losses.size() - MAX_LOGGED);
        var responses = new ArrayList<Promise<ControllerResponse>>();
        for (var election : elections) {
            var response = new Promise<ControllerResponse>();
            if (controller.tryDecide(election, response::complete)) responses.add(response);
        }
        Promise.allOf(responses).thenAccept(_ -> scheduleRound());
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
        return image.topic(topic).map(Topic::name).orElseGet(topic::toString);
    }
}
