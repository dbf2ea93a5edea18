package io.millrace.metadata.balance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.NodeRoles;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.balance.Move;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// A cluster for tests of the planner: which nodes have which replicas, and how large they are. Moves take effect
/// at once. Mutable.
final class TestLayout {

    private static final long DISK_BYTES = 1L << 40;

    private final Map<PartitionId, PartitionLoad> loads = new HashMap<>();
    private final Set<Integer> nodesWithoutTraffic = new HashSet<>();
    private final Map<Integer, Long> diskBytes = new HashMap<>();
    private final Set<Integer> lostNodes = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private boolean isOn = true;
    private BalancePlanner planner = new BalancePlanner(input());

    static TestLayout withNodes(int... ids) {
        var layout = new TestLayout();
        for (int id : ids) layout.addNode(id, "");
        return layout;
    }

    void addNode(int id, String rack) {
        setNode(id, rack, NodeState.ACTIVE);
    }

    /// The node is down for a moment.
    void addController(int id) {
        apply(new NodeRegistered(new Node(id, new Uuid(id, 1), new Uuid(id, 2), "", List.of(), NodeState.ACTIVE)
                .withRoles(NodeRoles.CONTROLLER)));
    }

    void fence(int id) {
        setNode(id, image.node(id).orElseThrow().rack(), NodeState.FENCED);
    }

    /// The node is down for longer than the grace time.
    void lose(int id) {
        fence(id);
        lostNodes.add(id);
    }

    private void setNode(int id, String rack, NodeState state) {
        apply(new NodeRegistered(new Node(id, new Uuid(id, 1), new Uuid(id, 2), rack, List.of(), state)));
    }

    void setDiskBytes(int node, long bytes) {
        diskBytes.put(node, bytes);
    }

    /// Creates a topic with a partition for each list of replicas.
    @SafeVarargs
    final void addTopic(String name, List<Integer>... partitions) {
        var records = new ArrayList<MetadataRecord>(List.of(new TopicCreated(id(name), name)));
        for (int i = 0; i < partitions.length; i++)
            records.add(new PartitionCreated(id(name), i, PartitionState.ofReplicas(partitions[i])));
        apply(records.toArray(MetadataRecord[]::new));
    }

    void setBalancing(boolean isOn) {
        this.isOn = isOn;
    }

    /// All replicas of the node move to other nodes.
    ///
    /// @param movesTo `any`, or the id of a node
    void empty(int node, String movesTo) {
        apply(new ConfigSet(ConfigResource.broker(node), "replicas.move.to", movesTo));
    }

    void cordon(int node) {
        apply(new ConfigSet(ConfigResource.broker(node), "cordoned.log.dirs", "*"));
    }

    void drain(int node) {
        apply(new ConfigSet(ConfigResource.broker(node), "leadership.allowed", "false"));
    }

    void setFactor(String topic, int factor) {
        apply(new ConfigSet(ConfigResource.topic(topic), "replication.factor", Integer.toString(factor)));
    }

    void setLoad(String topic, int partition, long sizeBytes, long bytesPerSecond) {
        setLoad(topic, partition, sizeBytes, new Traffic(bytesPerSecond, 0));
    }

    void setLoad(String topic, int partition, long sizeBytes, Traffic traffic) {
        loads.put(new PartitionId(id(topic), partition), new PartitionLoad(sizeBytes, traffic, false));
    }

    /// The node has only just begun to lead its partitions.
    void reportNoTraffic(int node) {
        nodesWithoutTraffic.add(node);
    }

    /// The first `limit` moves of a new plan.
    List<Move> plan(int limit) {
        planner = new BalancePlanner(input());
        var moves = new ArrayList<Move>();
        while (moves.size() < limit) {
            var move = planner.next();
            if (move.isEmpty()) break;
            moves.add(move.get());
        }
        return moves;
    }

    /// Why replicas stay, according to the last plan.
    List<String> obstacles() {
        return planner.obstacles();
    }

    BalanceInput input() {
        int factor = Math.min(3, image.nodes().size());
        var nodeLoads = new HashMap<Integer, NodeLoad>();
        for (var node : image.nodes()) nodeLoads.put(node.id(), load(node.id()));
        return new BalanceInput(
                image, nodeLoads, lostNodes, new ReplicationDefaults(factor, factor, factor, factor), isOn);
    }

    private NodeLoad load(int node) {
        var stored = new HashMap<PartitionId, PartitionLoad>();
        for (var topic : image.topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var id = new PartitionId(topic.id(), i);
                if (topic.partitions().get(i).replicas().contains(node))
                    stored.put(id, loads.getOrDefault(id, PartitionLoad.NONE));
            }
        }
        if (nodesWithoutTraffic.contains(node)) stored.replaceAll((_, load) -> new PartitionLoad(load.sizeBytes()));
        long used = stored.values().stream().mapToLong(PartitionLoad::sizeBytes).sum();
        long total = diskBytes.getOrDefault(node, DISK_BYTES);
        return new NodeLoad(total, Math.max(0, total - used), stored);
    }

    /// Carries out a move: all replicas are in sync afterwards, except those on lost nodes.
    void apply(Move move) {
        var inSync = move.to().stream().filter(id -> !lostNodes.contains(id)).toList();
        var state = new PartitionState(move.to(), inSync, List.of(), inSync.getFirst(), 1, 1);
        apply(new PartitionChanged(move.partition().topicId(), move.partition().index(), state));
    }

    private void apply(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
    }

    ClusterImage image() {
        return image;
    }

    List<Integer> replicas(String topic, int partition) {
        return image.topic(topic).orElseThrow().partitions().get(partition).replicas();
    }

    /// The number of replicas on the node.
    long replicaCount(int node) {
        return partitions().stream()
                .filter(state -> state.replicas().contains(node))
                .count();
    }

    /// The number of partitions whose preferred leader the node is.
    long leaderCount(int node) {
        return partitions().stream()
                .filter(state -> state.replicas().getFirst() == node)
                .count();
    }

    List<PartitionState> partitions() {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    static Uuid id(String topic) {
        return new Uuid(7, topic.hashCode());
    }

    void setSplit(String topic, Split split) {
        apply(new MetadataRecord.SplitChanged(id(topic), split));
    }
}
