package io.millrace.quorum.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.balance.PlanRequest;
import io.millrace.model.metrics.Metrics;
import io.millrace.quorum.ImmediateController;
import io.millrace.quorum.TimedLoop;
import io.millrace.quorum.image.MetadataCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// `orders` has four partitions, created when node 1 was alone.
class ClusterBalancerTest {

    private static final Uuid ORDERS = new Uuid(7, 7);
    private static final Duration MOMENT = Duration.ofSeconds(3);

    private final TimedLoop loop = new TimedLoop();
    private final MetadataCache metadataCache = new MetadataCache(loop);
    private final ImmediateController controller = new ImmediateController(metadataCache);
    private final NodeAbsences absences = new NodeAbsences(loop);

    /// What node 1 reports.
    private NodeLoad load = NodeLoad.UNKNOWN;

    ClusterBalancerTest() {
        controller.execute(new CreateCluster("c"));
        join(1);
        var orders = new NewTopic("orders", ORDERS, 4, -1, List.of(), List.of());
        controller.execute(new CreateTopics(List.of(orders), new CreationDefaults(1, -1), 0, false));
    }

    /// Starts the balancer of a new controller.
    private ClusterBalancer startBalancer() {
        var context = new BalanceContext(ClusterBalancerTest::settings, Runnable::run, (_, _) -> {}, Metrics.NONE);
        var balancer = new ClusterBalancer(
                loop,
                loop,
                metadataCache,
                context,
                new ClusterBalancer.NodeReports(_ -> Promise.completed(Map.of(1, load)), absences),
                controller::tryDecide);
        balancer.start();
        return balancer;
    }

    private static ConfigValues settings(ClusterImage image) {
        int factor = Math.min(3, image.nodes().size());
        return ConfigValues.of(Map.of(ServerSettings.REPLICATION_FACTOR.name(), Integer.toString(factor)))
                .overriddenBy(image.config(ConfigResource.ALL_BROKERS));
    }

    private void join(int id) {
        controller.execute(new RegisterNode(id, incarnation(id), new Uuid(id, 2), "", List.of(), true));
        controller.execute(new ActivateNode(id, incarnation(id)));
    }

    private static Uuid incarnation(int id) {
        return new Uuid(id, 1);
    }

    private void set(String name, String value) {
        var edit = new ConfigEdit(name, Op.SET, value);
        controller.execute(
                new AlterConfigs(List.of(new ConfigEdits(ConfigResource.ALL_BROKERS, List.of(edit))), false));
    }

    private List<PartitionState> partitions() {
        return metadataCache.newest().topic(ORDERS).orElseThrow().partitions();
    }

    private long countMoving() {
        return partitions().stream().filter(PartitionState::isReassigning).count();
    }

    /// All replicas catch up, as far as their nodes are up.
    private void catchUp() {
        for (int i = 0; i < partitions().size(); i++) {
            var state = partitions().get(i);
            var members = state.replicas().stream()
                    .filter(id -> metadataCache.newest().node(id).orElseThrow().isActive())
                    .map(id -> new IsrMember(id, IsrMember.UNKNOWN_EPOCH))
                    .toList();
            var change =
                    new IsrChange(new PartitionId(ORDERS, i), state.leaderEpoch(), state.partitionEpoch(), members);
            controller.execute(new AlterIsr(state.leader(), List.of(change)));
        }
    }

    @Test
    void topicsGetMoreCopiesWhenNodesJoin() {
        startBalancer();
        loop.runFor(MOMENT);
        assertEquals(0, countMoving());
        join(2);
        join(3);
        loop.runFor(MOMENT);
        assertEquals(4, countMoving());
        catchUp();
        for (var state : partitions()) assertEquals(3, state.inSync().size());
    }

    private void setPartitionSizes(long bytes) {
        var partitions = IntStream.range(0, 4)
                .boxed()
                .collect(Collectors.toMap(i -> new PartitionId(ORDERS, i), _ -> new PartitionLoad(bytes)));
        load = new NodeLoad(-1, -1, partitions);
    }

    @Test
    void moreSmallPartitionsMoveAtTheSameTimeThanLargeOnes() {
        set("cluster.balance.moves", "1");
        setPartitionSizes(100 << 20);
        join(2);
        startBalancer();
        loop.runFor(MOMENT);
        assertEquals(1, countMoving());
        setPartitionSizes(1 << 20);
        catchUp();
        loop.runFor(MOMENT);
        assertEquals(3, countMoving());
    }

    @Test
    void aNewControllerWaitsForTheMovesOfItsPredecessor() {
        setPartitionSizes(100 << 20);
        set("cluster.balance.moves", "2");
        join(2);
        var first = startBalancer();
        loop.runFor(MOMENT);
        assertEquals(2, countMoving());
        first.stop();
        startBalancer();
        loop.runFor(MOMENT);
        assertEquals(2, countMoving());
        catchUp();
        loop.runFor(MOMENT);
        assertEquals(2, countMoving());
        catchUp();
        for (var state : partitions()) assertEquals(2, state.inSync().size());
    }

    @Test
    void nothingMovesWhileBalancingIsOff() {
        set("cluster.balance", "false");
        var balancer = startBalancer();
        join(2);
        loop.runFor(MOMENT);
        assertEquals(0, countMoving());
        var plan = balancer.describe(new PlanRequest.Balance());
        loop.runFor(MOMENT);
        assertFalse(plan.value().isOn());
        assertEquals(4, plan.value().moves().size());
    }

    @Test
    void theCopiesOfANodeAreMadeElsewhereAfterTheGraceTime() {
        for (int id = 2; id <= 4; id++) join(id);
        startBalancer();
        loop.runFor(MOMENT);
        catchUp();
        loop.runFor(MOMENT);
        controller.execute(new FenceNode(4, incarnation(4), "its machine is gone"));
        loop.runFor(Duration.ofMinutes(29));
        assertTrue(partitions().stream().anyMatch(state -> state.replicas().contains(4)));
        assertEquals(0, countMoving());
        loop.runFor(Duration.ofMinutes(2));
        catchUp();
        for (var state : partitions())
            assertEquals(List.of(1, 2, 3), state.replicas().stream().sorted().toList());
    }

    /// Each controller fails after 20 minutes.
    @Test
    void theGraceTimeGoesOnWhenTheControllerChanges() {
        for (int id = 2; id <= 4; id++) join(id);
        var first = startBalancer();
        loop.runFor(MOMENT);
        catchUp();
        controller.execute(new FenceNode(4, incarnation(4), "its machine is gone"));
        loop.runFor(Duration.ofMinutes(20));
        first.stop();
        startBalancer();
        loop.runFor(Duration.ofMinutes(11));
        catchUp();
        for (var state : partitions()) assertFalse(state.replicas().contains(4));
    }

    @Test
    void anEmptiedNodeLosesItsReplicasAlthoughBalancingIsOff() {
        set("cluster.balance", "false");
        join(2);
        var balancer = startBalancer();
        var plan = balancer.describe(new PlanRequest.EmptyNode(1, "any"));
        loop.runFor(MOMENT);
        assertEquals(4, plan.value().moves().size());
        assertEquals(0, countMoving(), "nobody has decided it");
        var edit = new ConfigEdit("replicas.move.to", Op.SET, "any");
        controller.execute(new AlterConfigs(List.of(new ConfigEdits(ConfigResource.broker(1), List.of(edit))), false));
        loop.runFor(MOMENT);
        catchUp();
        for (var state : partitions()) assertEquals(List.of(2), state.replicas());
    }

    /// It is removed before others copy its replicas, and partitions may have fewer copies then.
    @Test
    void aStoppedNodeCanBeRemovedAlthoughNobodyTakesItsReplicas() {
        join(2);
        join(3);
        var balancer = startBalancer();
        loop.runFor(MOMENT);
        catchUp();
        var whileRunning = balancer.describe(new PlanRequest.EmptyNode(3, "any"));
        loop.runFor(MOMENT);
        assertEquals(4, whileRunning.value().obstacles().size());
        controller.execute(new FenceNode(3, incarnation(3), "its machine is gone"));
        var stopped = balancer.describe(new PlanRequest.EmptyNode(3, "any"));
        loop.runFor(MOMENT);
        assertEquals(List.of(), stopped.value().obstacles());
    }

    /// Node 2 has died while the only move was copying to it.
    @Test
    void aMoveThatWaitsForANodeDoesNotHoldUpTheOthers() {
        setPartitionSizes(100 << 20);
        set("cluster.balance.moves", "1");
        join(2);
        startBalancer();
        loop.runFor(MOMENT);
        assertEquals(1, countMoving());

        controller.execute(new FenceNode(2, incarnation(2), "its machine is gone"));
        join(3);
        loop.runFor(MOMENT);

        assertEquals(
                1,
                partitions().stream()
                        .filter(state -> state.adding().contains(3))
                        .count());
    }
}
