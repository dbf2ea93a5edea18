package io.millrace.sim.scenario;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The controller of a simulated cluster. It never fails: its decisions are committed at once, and reach the
/// nodes with a delay. It fences nodes whose session has timed out.
final class SimController {

    static final long SESSION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long REQUEST_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final SimCluster cluster;
    private final RandomGenerator random;
    private final int lossPercent;
    private final Controller controller = new Controller(new KafkaConfigSchema());
    private final List<ClusterImage> images = new ArrayList<>(List.of(ClusterImage.EMPTY));
    private final Map<Integer, Long> lastHeartbeatNs = new HashMap<>();
    private final List<Runnable> requests = new ArrayList<>();

    SimController(SimCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        this.lossPercent = random.nextInt(50);
    }

    ClusterImage image() {
        return images.getLast();
    }

    ControllerResponse decide(ControllerCommand command) {
        var decided = controller.decide(image(), command, cluster.clock().wallMs());
        if (!decided.records().isEmpty()) {
            images.add(image().after(decided.records(), image().index() + 1));
        }
        cluster.trace(
                () -> "controller: %s -> %s; %s".formatted(command, decided.response(), cluster.partitionState()));
        return decided.response();
    }

    /// Creates the partition with a replica on every node.
    void createPartition() {
        var records = List.of(
                new MetadataRecord.TopicCreated(SimCluster.TOPIC_ID, "orders"),
                new MetadataRecord.PartitionCreated(SimCluster.TOPIC_ID, 0, cluster.partitionState()),
                new MetadataRecord.ConfigSet(ConfigResource.topic("orders"), "durability", cluster.durability()));
        images.add(image().after(List.copyOf(records), image().index() + 1));
    }

    /// Sends a command to the controller. The command or its response may be lost; then the caller gets a
    /// timeout.
    Promise<ControllerResponse> send(SimReplicaNode caller, ControllerCommand command) {
        var response = new Promise<ControllerResponse>();
        var loop = caller.loop();
        loop.schedule(REQUEST_TIMEOUT_NS, () -> {
            if (!response.isDone())
                response.complete(new ControllerResponse.Refused(
                        Errors.REQUEST_TIMED_OUT, "the controller did not respond in time"));
        });
        requests.add(() -> {
            if (caller.isDisconnected() || losesMessage()) return;
            var decided = decide(command);
            if (losesMessage()) return;
            if (!caller.isAlive() || !caller.loop().equals(loop)) return;
            caller.execute(() -> {
                if (!response.isDone()) response.complete(decided);
            });
        });
        return response;
    }

    private boolean losesMessage() {
        return cluster.mayLoseRequests() && random.nextInt(100) < lossPercent;
    }

    /// Handles one pending command; false when there is none.
    boolean handleRequest() {
        if (requests.isEmpty()) return false;
        requests.remove(random.nextInt(requests.size())).run();
        return true;
    }

    /// Exchanges a heartbeat between a node and the controller. Registers the node if its process is new, or
    /// ends its fencing.
    void heartbeat(SimReplicaNode node) {
        if (!isReachable(node)) return;
        lastHeartbeatNs.put(node.id(), cluster.clock().monotonicNs());
        node.onHeartbeat();
        if (!isRegistered(node)) {
            decide(new RegisterNode(
                            node.id(), node.incarnation(), new Uuid(5, node.id()), "", List.of(), node.hasAllData())
                    .replacingNodeIn(image()));
            node.onRegistered();
        } else if (isFenced(node) && node.partition() != null) {
            decide(new ActivateNode(node.id(), node.incarnation()));
        }
    }

    /// Whether the node's current process has registered.
    boolean isRegistered(SimReplicaNode node) {
        return image().node(node.id())
                .filter(registered -> registered.incarnation().equals(node.incarnation()))
                .isPresent();
    }

    private boolean isFenced(SimReplicaNode node) {
        return image().node(node.id())
                .filter(registered -> !registered.isFenced())
                .isEmpty();
    }

    /// Whether the node's current process is registered and not fenced, so that it may lead and be in sync.
    boolean isActive(SimReplicaNode node) {
        return isRegistered(node) && !isFenced(node);
    }

    private static boolean isReachable(SimReplicaNode node) {
        return node.isAlive() && !node.isPaused() && !node.isDisconnected();
    }

    /// Sends newer cluster metadata to a node.
    void sendMetadata(SimReplicaNode node) {
        if (!isReachable(node) || node.shard().image().index() == image().index()) return;
        var next =
                random.nextBoolean() ? image() : imageAfter(node.shard().image().index());
        node.execute(() -> {
            if (node.shard().image().index() < next.index()) node.shard().applyImage(next);
        });
    }

    private ClusterImage imageAfter(long index) {
        for (var image : images) if (image.index() > index) return image;
        return image();
    }

    /// Fences nodes whose session has timed out.
    void fenceTimedOut() {
        long nowNs = cluster.clock().monotonicNs();
        for (var registered : List.copyOf(image().nodes())) {
            if (registered.isFenced() || nowNs - lastHeartbeatNs.getOrDefault(registered.id(), 0L) < SESSION_TIMEOUT_NS)
                continue;
            decide(new FenceNode(registered.id(), registered.incarnation(), "session timed out"));
        }
    }

    @Nullable
    SimReplicaNode leader() {
        int leader = cluster.partitionState().leader();
        return leader < 0 ? null : cluster.node(leader);
    }
}
