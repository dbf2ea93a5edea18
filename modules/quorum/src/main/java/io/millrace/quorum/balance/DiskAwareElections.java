package io.millrace.quorum.balance;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.controller.LeaderElections;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Leader elections that depend on the disks of the replicas, while this node is the controller. Runs on the
/// quorum loop.
///
/// A node with several disks works on while one of them is full, so the metadata does not show that. The nodes are
/// asked instead: the replicas on that disk leave the ISR, and other ones lead. They return when they have space.
/// Likewise, a node that cannot use the object store hands its tiered partitions to a replica that can.
/// An unclean election has to know which replicas have records.
public final class DiskAwareElections {

    private static final Logger LOG = LoggerFactory.getLogger(DiskAwareElections.class);

    private static final long INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    private final Loop quorumLoop;
    private final MetadataCache metadataCache;
    private final Function<ClusterImage, Promise<Map<Integer, NodeLoad>>> loadQuery;
    private final ClusterBalancer.CommandSink controller;
    private final ImageWorker worker;

    /// The nodes whose last heartbeat said that one of their disks is full, but not all.
    private final Set<Integer> partlyFullNodes = new TreeSet<>();

    /// The nodes whose last heartbeat said that they cannot use the object store.
    private final Set<Integer> nodesWithoutStore = new TreeSet<>();

    /// The answer of the nodes, while it is awaited. It has all their partitions, so it is not kept afterwards.
    private @Nullable Promise<Map<Integer, NodeLoad>> awaitedLoads;

    private boolean isChecking;
    private boolean isStopped;

    /// @param loadQuery asks the nodes for their loads, by node id
    public DiskAwareElections(
            Loop quorumLoop,
            MetadataCache metadataCache,
            Function<ClusterImage, Promise<Map<Integer, NodeLoad>>> loadQuery,
            ClusterBalancer.CommandSink controller,
            ImageWorker worker) {
        this.quorumLoop = quorumLoop;
        this.metadataCache = metadataCache;
        this.loadQuery = loadQuery;
        this.controller = controller;
        this.worker = worker;
    }

    public void stop() {
        isStopped = true;
    }

    /// @param logDir from the heartbeat; a writable one has a reason if one of several disks is full
    public void onHeartbeat(int node, @Nullable LogDirStatus logDir, boolean hasStoreFailed) {
        boolean isPartlyFull =
                logDir != null && logDir.isWritable() && !logDir.reason().isEmpty();
        if (isPartlyFull) partlyFullNodes.add(node);
        else partlyFullNodes.remove(node);
        if (hasStoreFailed) nodesWithoutStore.add(node);
        else nodesWithoutStore.remove(node);
        if ((isPartlyFull || hasStoreFailed) && !isChecking) check();
    }

    /// A store that no node can use makes no difference between them.
    private boolean hasImpairedNodes() {
        var live = metadataCache.newest().nodes().stream()
                .filter(node -> !node.isFenced())
                .map(Node::id)
                .toList();
        partlyFullNodes.retainAll(live);
        nodesWithoutStore.retainAll(live);
        return !partlyFullNodes.isEmpty() || (!nodesWithoutStore.isEmpty() && nodesWithoutStore.size() < live.size());
    }

    /// Adds the loads of the nodes to an election, if they matter to it.
    public Promise<ControllerCommand> complete(ElectLeaders election) {
        boolean isComplete = !election.loads().isEmpty();
        if (isComplete || (election.kind() == Election.PREFERRED && !hasImpairedNodes()))
            return Promise.completed(election);
        return askNodes().map(election::withLoads);
    }

    /// Elections that come while the nodes are being asked wait for the same answer.
    private Promise<Map<Integer, NodeLoad>> askNodes() {
        if (awaitedLoads != null) return awaitedLoads;
        var loads = loadQuery.apply(metadataCache.newest());
        awaitedLoads = loads;
        loads.thenAccept(_ -> awaitedLoads = null);
        return loads;
    }

    private void check() {
        isChecking = !isStopped && hasImpairedNodes();
        if (isChecking) askNodes().thenAccept(this::relieveImpairedReplicas);
    }

    private void relieveImpairedReplicas(Map<Integer, NodeLoad> reported) {
        var image = metadataCache.newest();
        quorumLoop.schedule(image.partitionCounts().scaleInterval(INTERVAL_NS), this::check);
        worker.compute(image, () -> LeaderElections.findImpairedReplicas(image, reported))
                .thenAccept(partitions -> relieve(partitions, reported));
    }

    private void relieve(List<TopicPartitionRef> partitions, Map<Integer, NodeLoad> reported) {
        if (isStopped || partitions.isEmpty()) return;
        LOG.info(
                "replicas of {} partitions step back, because their disk is full or their node cannot use the object store; for example of {}",
                partitions.size(),
                partitions.getFirst());
        controller.tryDecide(
                new ElectLeaders(Election.PREFERRED, partitions).withLoads(reported), DiskAwareElections::onDecided);
    }

    /// The next check repeats a command that was refused, as by a controller that has just been replaced.
    private static void onDecided(ControllerResponse response) {
        if (!(response instanceof LeadersElected))
            LOG.warn("the controller refused to replace impaired replicas: {}", response);
    }
}
