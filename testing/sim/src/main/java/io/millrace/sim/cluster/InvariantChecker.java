package io.millrace.sim.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.HostLoop;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.LossyTopicWorkload;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the invariants of the cluster after every iteration of an event loop. Unlike any node, it has direct
/// access to the state of all nodes.
public final class InvariantChecker implements SimulationContext.LoopObserver {

    /// Makes further checks, with what this observer sees.
    public interface Listener {

        /// @param image newer than all images before
        void onImage(ClusterImage image);

        /// A replica after an iteration of its event loop.
        ///
        /// @param lineage null if the partition has unclean elections
        void onReplica(Host host, Partition replica, @Nullable BatchLineage lineage);

        /// The same for a replica whose log is closed.
        default void onDormant(int node, DormantReplica replica) {}
    }

    private final List<ClusterNode> nodes;
    private @Nullable Listener listener;
    private boolean isEnding;
    private boolean hasLostPageCache;
    private final Map<PartitionId, ReplicaSetChecker> partitions = new HashMap<>();
    private final UnopenedPartitions unopened = new UnopenedPartitions(partitions::containsKey);
    private final CordonChecker cordons = new CordonChecker();

    /// The latest cluster image that any node has.
    private ClusterImage latestImage = ClusterImage.EMPTY;

    /// @param nodes ordered by node id, from 1
    InvariantChecker(List<ClusterNode> nodes) {
        this.nodes = nodes;
    }

    void setListener(Listener listener) {
        this.listener = listener;
    }

    /// Checks the node of this loop. The loop may also belong to a client.
    @Override
    public void onIteration(HostLoop loop) {
        var process = runningProcess(loop);
        if (process == null) return;
        cordons.onImage(loop.process().host().number(), process.image());
        if (process.image().index() > latestImage.index()) {
            latestImage = process.image();
            partitions.values().forEach(replicas -> replicas.onImage(latestImage));
            unopened.onImage(latestImage);
            if (listener != null) listener.onImage(latestImage);
        }
        var shard = shardOf(loop, process);
        if (shard == null) return;
        for (var partition : shard.partitions()) {
            if (listener != null && partition.topic().equals(LossyTopicWorkload.TOPIC)) {
                listener.onReplica(loop.process().host(), partition, null);
                continue;
            }
            var replicas = partitions.get(partition.id());
            if (replicas == null) {
                replicas = newChecker(partition, shard.image());
                partitions.put(partition.id(), replicas);
            }
            if (replicas.hasToTruncate(partition)) continue;
            replicas.onIteration(loop.process(), partition, shard.image(), latestImage);
            if (listener != null) listener.onReplica(loop.process().host(), partition, replicas.lineage());
        }
        if (shard.dormantCount() > 0) checkDormant(loop.process().host().number(), shard);
    }

    private void checkDormant(int node, Shard shard) {
        for (var replica : shard.replicas()) {
            var replicas = partitions.get(replica.id());
            if (!(replica instanceof DormantReplica dormant)) continue;
            if (listener != null) listener.onDormant(node, dormant);
            if (replicas == null) continue;
            replicas.onDormant(node, dormant, latestImage);
            if (isEnding && replicas.needsLog(node)) shard.wakeSoon(replica.id());
        }
    }

    private ReplicaSetChecker newChecker(Partition partition, ClusterImage image) {
        return new ReplicaSetChecker(
                partition.id(),
                isCompacted(partition.topic(), image),
                isInPageCache(partition.topic(), image),
                replacedDisks());
    }

    private static boolean isCompacted(String topic, ClusterImage image) {
        return ConfigValues.of(image.config(ConfigResource.topic(topic)))
                .get(TopicSettings.CLEANUP_POLICY)
                .contains("compact");
    }

    static boolean isInPageCache(String topic, ClusterImage image) {
        var config = ConfigValues.of(image.config(ConfigResource.topic(topic)));
        return "page-cache".equals(config.text(TopicSettings.DURABILITY.name()));
    }

    /// The process crashed during this iteration. It may have reported its durable offsets to others before.
    @Override
    public void onIterationAborted(HostLoop loop) {
        var process = runningProcess(loop);
        var shard = process == null ? null : shardOf(loop, process);
        if (shard == null) return;
        for (var partition : shard.partitions()) {
            var replicas = partitions.get(partition.id());
            if (replicas != null) replicas.onCrash(loop.process(), partition);
        }
    }

    private ClusterNode.@Nullable RunningProcess runningProcess(HostLoop loop) {
        var process = loop.process();
        int number = process.host().number();
        if (number > nodes.size()) return null;
        var running = nodes.get(number - 1).runningProcess();
        return running != null && running.process() == process ? running : null;
    }

    private static @Nullable Shard shardOf(HostLoop loop, ClusterNode.RunningProcess process) {
        var broker = process.brokerRuntime();
        return broker == null ? null : broker.shards().ofLoop(loop);
    }

    ClusterImage latestImage() {
        return latestImage;
    }

    /// Whether the node was removed from the cluster. Its process ends, and it cannot start again.
    boolean isRemoved(int node) {
        return latestImage.properties().removedNodes().contains(node);
    }

    /// Whether losing the disk of `node` would lose no committed records, even if other nodes are down or behind.
    boolean canLoseDisk(int node) {
        if (nodes.size() == 1) return false; // it has the only metadata
        // a replica on a failed disk is removed from the ISR as if it were lost, if others have its records
        if (nodes.stream().anyMatch(ClusterNode::hasFailedSecondDisk)) return false;
        if (latestImage.topic(LossyTopicWorkload.TOPIC).isPresent()) return false;
        if (hasLostPageCache && !hasRecoveredPageCache()) return false;
        var replacedDisks = replacedDisks();
        return partitions.values().stream()
                .allMatch(replicas -> replicas.canLoseDisk(node, latestImage, replacedDisks));
    }

    private boolean hasRecoveredPageCache() {
        boolean areReady = nodes.stream()
                .map(ClusterNode::runningProcess)
                .allMatch(process -> process != null && process.isReady());
        return partitions.values().stream()
                .filter(ReplicaSetChecker::isInPageCache)
                .allMatch(replicas -> areReady && replicas.areInSync(latestImage));
    }

    /// Whether every partition would keep a replica that can be elected if a disk of `node` failed.
    boolean canFailDisk(int node) {
        return partitions.values().stream().allMatch(replicas -> replicas.canFailDisk(node, latestImage));
    }

    /// Whether `node` may be made to believe that it has lost its page cache. For a topic that is not synced, this
    /// is the one lost disk that it survives.
    boolean allowLostPageCache(int node) {
        boolean isAllowed = canFailDisk(node);
        hasLostPageCache |= isAllowed;
        return isAllowed;
    }

    /// The partitions for [UncleanElections], by topic name and index.
    List<TopicPartitionRef> partitionsForUncleanElection() {
        var opened = partitions.entrySet().stream()
                .filter(entry -> entry.getValue().needsUncleanElection(latestImage))
                .map(Map.Entry::getKey);
        return Stream.concat(opened, unopened.forUncleanElection(latestImage, replacedDisks()))
                .map(id -> new TopicPartitionRef(
                        latestImage.topic(id.topicId()).orElseThrow().name(), id.index()))
                .sorted(Comparator.comparing(TopicPartitionRef::topic).thenComparingInt(TopicPartitionRef::partition))
                .toList();
    }

    /// The nodes that have ever lost a disk.
    private List<Integer> replacedDisks() {
        return nodes.stream()
                .filter(node -> node.host().diskCount() > 1)
                .map(ClusterNode::id)
                .toList();
    }

    /// Whether every partition has a leader, and all replicas are in sync and equal.
    boolean hasRecovered() {
        isEnding = true;
        return partitions.values().stream().allMatch(replicas -> replicas.hasRecovered(latestImage));
    }

    /// Has the tables of all replicas of compacted partitions checked once more.
    void requestTableChecks() {
        partitions.values().forEach(ReplicaSetChecker::requestTableChecks);
    }

    boolean areTablesChecked() {
        return partitions.values().stream().allMatch(replicas -> replicas.areTablesChecked(latestImage));
    }

    /// Describes the partitions that have not recovered.
    @Override
    public String toString() {
        return partitions.values().stream()
                .filter(replicas -> !replicas.hasRecovered(latestImage))
                .map(replicas -> replicas.describe(latestImage))
                .toList()
                .toString();
    }
}
