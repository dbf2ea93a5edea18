package io.millrace.quorum.balance;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.balance.BalanceInput;
import io.millrace.metadata.balance.BalancePlanner;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.ReplicationDefaults;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.controller.NodeRemoval;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.PlanRequest;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Balances the cluster while this node is the controller: plans a few moves at a time, and starts them as
/// reassignments. Runs on the quorum loop, except for the planning itself.
///
/// It has no state that matters: the reassignments are in the metadata, so the next controller waits for them and
/// goes on. A plan depends only on the current state of the cluster.
public final class ClusterBalancer {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBalancer.class);

    private static final long CHECK_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    /// How often a balanced cluster is examined: only sizes and traffic can have changed.
    private static final long IDLE_INTERVAL_NS = Duration.ofSeconds(30).toNanos();

    /// How often it is examined while only leaders and ISRs change, or the topics of a large cluster.
    private static final long MIN_INTERVAL_NS = Duration.ofSeconds(5).toNanos();

    /// Partitions up to this size are copied in a moment: [#SMALL_MOVES_FACTOR] times as many move at once.
    private static final long SMALL_BYTES = 16L << 20;

    private static final int SMALL_MOVES_FACTOR = 5;

    /// The most moves that [#describe] returns.
    private static final int MAX_DESCRIBED_MOVES = 20_000;

    private final Loop quorumLoop;
    private final Clock clock;
    private final MetadataCache metadataCache;
    private final BalanceContext context;
    private final NodeReports nodes;
    private final CommandSink controller;
    private final ImageWorker worker;
    private Set<Integer> lostNodes = Set.of();

    /// The image of the last plan.
    private ClusterImage plannedImage = ClusterImage.EMPTY;

    private long lastPlanNs;
    private int startedMoves;
    private boolean isBalanced;
    private boolean isPlanning;
    private boolean isStopped;

    /// What this node knows about the others.
    ///
    /// @param loadQuery asks them for their loads, by node id
    /// @param absences  for how long they have been down
    public record NodeReports(
            Function<ClusterImage, Promise<Map<Integer, NodeLoad>>> loadQuery, NodeAbsences absences) {}

    /// Decides commands on this node.
    public interface CommandSink {

        /// @return false if this node is not the controller; then the callback is not called
        boolean tryDecide(ControllerCommand command, Consumer<ControllerResponse> callback);
    }

    public ClusterBalancer(
            Loop quorumLoop,
            Clock clock,
            MetadataCache metadataCache,
            BalanceContext context,
            NodeReports nodes,
            CommandSink controller) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.metadataCache = metadataCache;
        this.context = context;
        this.nodes = nodes;
        this.controller = controller;
        this.worker = new ImageWorker(quorumLoop, context.planning());
    }

    /// Starts to examine the cluster every second.
    public void start() {
        check();
    }

    public void stop() {
        isStopped = true;
    }

    /// The nodes that have been down for longer than the grace time, also while balancing is off.
    public Set<Integer> lostNodes() {
        return lostNodes;
    }

    private void check() {
        if (isStopped) return;
        quorumLoop.schedule(CHECK_INTERVAL_NS, this::check);
        var image = metadataCache.newest();
        var settings = context.settings().apply(image);
        updateLostNodes(image, settings);
        if (isPlanning || !mayMove(image, settings) || !isDue(image)) return;
        int limit = settings.get(ServerSettings.BALANCE_MOVES);
        int moving = countMoving(image);
        // wait until several moves can start: each plan takes all partitions into account
        if (moving > Math.max(limit, startedMoves) / 2) return;
        isPlanning = true;
        lastPlanNs = clock.monotonicNs();
        plannedImage = image;
        plan(image, settings, isOn(image, settings), limit * SMALL_MOVES_FACTOR - moving)
                .thenAccept(plan -> onPlanned(startable(plan.moves(), limit - moving)));
    }

    private void updateLostNodes(ClusterImage image, ConfigValues settings) {
        nodes.absences().onImage(image);
        var lost = nodes.absences().longerThan(settings.get(ServerSettings.BALANCE_GRACE));
        for (int node : lost) {
            if (!lostNodes.contains(node))
                LOG.warn(
                        "node {} has been down for {} s: its copies are made on other nodes",
                        node,
                        settings.get(ServerSettings.BALANCE_GRACE).toSeconds());
        }
        if (!lost.equals(lostNodes)) isBalanced = false;
        lostNodes = lost;
    }

    /// A node that an operator empties becomes empty, whether the cluster is balanced or not.
    private static boolean mayMove(ClusterImage image, ConfigValues settings) {
        return isOn(image, settings)
                || image.nodes().stream()
                        .anyMatch(node -> NodeSettings.of(image, node.id()).isEmptied());
    }

    private static boolean isOn(ClusterImage image, ConfigValues settings) {
        return settings.get(ServerSettings.BALANCE) && image.level().includes(ClusterLevel.REASSIGNMENT);
    }

    /// Whether there may be something to move: the last plan was not empty, the nodes, topics or settings have
    /// changed since, or much time has passed.
    private boolean isDue(ClusterImage image) {
        var counts = image.partitionCounts();
        long elapsedNs = clock.monotonicNs() - lastPlanNs;
        if (!isBalanced || elapsedNs >= counts.scaleInterval(IDLE_INTERVAL_NS)) return true;
        if (image == plannedImage) return false;
        var delta = image.deltaSince(plannedImage);
        if (delta.nodesChanged()
                || delta.configs().stream().anyMatch(resource -> resource.kind() == ConfigResource.Kind.BROKER))
            return true;
        boolean haveTopicsChanged =
                !delta.created().isEmpty() || !delta.configs().isEmpty();
        if (haveTopicsChanged && !ImageWorker.isLarge(image)) return true;
        return (haveTopicsChanged || !delta.changed().isEmpty()) && elapsedNs >= counts.scaleInterval(MIN_INTERVAL_NS);
    }

    /// Only the first move of each partition: a later one assumes that it is complete.
    ///
    /// @param maxLarge how many large partitions can start to move
    private static List<Move> startable(List<Move> moves, int maxLarge) {
        var partitions = new HashSet<PartitionId>();
        var startable = new ArrayList<Move>();
        int large = 0;
        for (var move : moves) {
            if (!partitions.add(move.partition())) continue;
            if (move.copiedBytes() > SMALL_BYTES && ++large > maxLarge) continue;
            startable.add(move);
        }
        return startable;
    }

    private void onPlanned(List<Move> moves) {
        isPlanning = false;
        startedMoves = moves.size();
        isBalanced = moves.isEmpty();
        if (isStopped || moves.isEmpty()) return;
        var first = moves.getFirst();
        LOG.info(
                "moving {} partitions, {} MiB; for example {}-{} from nodes {} to {}, because {}",
                moves.size(),
                moves.stream().mapToLong(Move::copiedBytes).sum() >> 20,
                first.topic(),
                first.partition().index(),
                first.from(),
                first.to(),
                first.explanation());
        var changes = moves.stream().map(ClusterBalancer::change).toList();
        controller.tryDecide(new MoveReplicas(changes), this::onDecided);
    }

    private static ReplicaChange change(Move move) {
        var partition = new TopicPartitionRef(move.topic(), move.partition().index());
        return new ReplicaChange(partition, move.from(), move.to());
    }

    /// After a refusal the cluster is examined again only when something has changed, or after some time.
    private void onDecided(ControllerResponse response) {
        var refusal = switch (response) {
            case PartitionsReassigned(var partitions) ->
                partitions.stream()
                        .filter(partition -> partition.code() != Errors.NONE)
                        .findFirst()
                        .map(Object::toString)
                        .orElse("");
            default -> response.toString();
        };
        if (refusal.isEmpty()) return;
        LOG.warn("the controller refused to move replicas: {}", refusal);
        isBalanced = true;
    }

    /// Only moves that copy records count. Those that wait for a leader or a node must not hold up the others.
    private static int countMoving(ClusterImage image) {
        if (image.partitionCounts().reassigning() == 0) return 0;
        int count = 0;
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) if (isCopying(partition, image)) count++;
        }
        return count;
    }

    private static boolean isCopying(PartitionState partition, ClusterImage image) {
        return partition.isReassigning()
                && partition.hasLeader()
                && partition.target().stream()
                        .filter(id -> !partition.inSync().contains(id))
                        .anyMatch(id -> image.node(id)
                                .filter(node -> !node.isFenced() && !node.isDemoted())
                                .isPresent());
    }

    /// All moves that the request asks for, in the cluster as it is now, whether they are made or not.
    public Promise<BalancePlan> describe(PlanRequest request) {
        var image = metadataCache.newest();
        var settings = context.settings().apply(image);
        boolean isOn = isOn(image, settings);
        var planned = switch (request) {
            case PlanRequest.Balance() -> plan(image, settings, true, MAX_DESCRIBED_MOVES);
            case PlanRequest.EmptyNode(int node, var movesTo) ->
                plan(withEmptiedNode(image, node, movesTo), settings, false, MAX_DESCRIBED_MOVES);
        };
        return planned.flatMap(plan -> worker.compute(
                image,
                () -> new BalancePlan(
                        isOn,
                        settings.get(ServerSettings.CATCH_UP_RATE),
                        plan.moves(),
                        obstacles(image, request, plan))));
    }

    /// A stopped node is removed before its replicas are copied, so only what refuses that is an obstacle. One
    /// that is replaced stays until its successor has them.
    private static List<String> obstacles(ClusterImage image, PlanRequest request, Planned plan) {
        if (request instanceof PlanRequest.EmptyNode(int id, var movesTo)
                && movesTo.equals(PlanRequest.EmptyNode.ANY_NODE)
                && image.node(id).filter(Node::isFenced).isPresent())
            return NodeRemoval.findObstacle(image, id).stream().toList();
        return plan.obstacles();
    }

    private static ClusterImage withEmptiedNode(ClusterImage image, int node, String movesTo) {
        var setting = new ConfigSet(ConfigResource.broker(node), ServerSettings.REPLICAS_MOVE_TO.name(), movesTo);
        return image.after(List.of(setting), image.index());
    }

    /// The first moves of a plan.
    private record Planned(List<Move> moves, List<String> obstacles) {}

    /// The first `limit` moves of a new plan.
    ///
    /// @param isOn see [BalanceInput]
    private Promise<Planned> plan(ClusterImage image, ConfigValues settings, boolean isOn, int limit) {
        return nodes.loadQuery().apply(image).flatMap(loads -> {
            var input = new BalanceInput(image, loads, lostNodes, ReplicationDefaults.of(settings), isOn);
            return worker.attempt(true, () -> firstMovesOrNone(input, limit)).map(ImageWorker.Outcome::get);
        });
    }

    /// A failure must not end the balancing: the cluster may have changed by the next plan.
    private static Planned firstMovesOrNone(BalanceInput input, int limit) {
        try {
            return firstMoves(input, limit);
        } catch (RuntimeException e) {
            LOG.error("the planning of replica moves failed", e);
            return new Planned(List.of(), List.of("the controller failed to plan, see its log"));
        }
    }

    private static Planned firstMoves(BalanceInput input, int limit) {
        var planner = new BalancePlanner(input);
        var moves = new ArrayList<Move>();
        while (moves.size() < limit) {
            var move = planner.next();
            if (move.isEmpty()) break;
            moves.add(move.get());
        }
        return new Planned(moves, planner.obstacles());
    }
}
