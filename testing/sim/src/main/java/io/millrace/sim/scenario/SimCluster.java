package io.millrace.sim.scenario;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.PartitionState;
import io.millrace.sim.SimClock;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The nodes that replicate one partition, the network between them, and their controller.
final class SimCluster {

    static final Uuid TOPIC_ID = new Uuid(3, 4);

    private final SimClock clock = new SimClock();
    private final @Nullable Consumer<String> trace;
    private final SimNetwork network;
    private final SimController controller;
    private final List<SimReplicaNode> nodes = new ArrayList<>();
    private final String durability;

    /// The id of the node whose disk corrupts data, or 0. There is one at most, because records that two nodes
    /// lose could not be repaired.
    private final int corruptingNode;

    private boolean mayLoseRequests = true;

    SimCluster(SplittableRandom random, int size, ConfigValues values, @Nullable Consumer<String> trace) {
        this.trace = trace;
        this.durability = values.get(TopicSettings.DURABILITY);
        this.network = new SimNetwork(random.split());
        this.controller = new SimController(this, random.split());
        this.corruptingNode = durability.equals("fsync") && random.nextInt(6) == 0 ? 1 + random.nextInt(size) : 0;
        for (int id = 1; id <= size; id++) nodes.add(new SimReplicaNode(this, id, random.split(), values));
    }

    SimClock clock() {
        return clock;
    }

    SimNetwork network() {
        return network;
    }

    SimController controller() {
        return controller;
    }

    List<SimReplicaNode> nodes() {
        return nodes;
    }

    SimReplicaNode node(int id) {
        return nodes.get(id - 1);
    }

    /// The partition state that the controller has decided.
    PartitionState partitionState() {
        return controller
                .image()
                .topic(TOPIC_ID)
                .flatMap(topic -> topic.partition(0))
                .orElseGet(() -> PartitionState.ofReplicas(
                        nodes.stream().map(SimReplicaNode::id).toList()));
    }

    String durability() {
        return durability;
    }

    /// Whether a node may lose its page cache without losing acknowledged records. Unless the topic waits for
    /// syncs, that holds only while all replicas are in sync and running.
    boolean mayLosePower() {
        boolean isComplete = partitionState().inSync().size() == nodes.size()
                && nodes.stream().allMatch(node -> node.isAlive() && controller.isRegistered(node));
        return isComplete || durability.equals("fsync");
    }

    /// Whether any disk corrupts data.
    boolean corruptsData() {
        return corruptingNode > 0;
    }

    /// Whether the disk of this node corrupts data.
    boolean corruptsData(SimReplicaNode node) {
        return node.id() == corruptingNode;
    }

    /// Whether requests to the controller may be lost.
    boolean mayLoseRequests() {
        return mayLoseRequests;
    }

    void heal() {
        mayLoseRequests = false;
        network.heal();
        for (var node : nodes) {
            node.setDisconnected(false);
            node.setPaused(false);
        }
    }

    void trace(Supplier<String> what) {
        if (trace != null) trace.accept(what.get());
    }
}
