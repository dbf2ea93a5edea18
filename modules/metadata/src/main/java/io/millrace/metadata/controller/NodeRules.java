package io.millrace.metadata.controller;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ShutdownProgress;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.health.Outliers;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides node registration, fencing, resignation and demotion. [NodeRemoval] decides the permanent removal.
///
/// Invariant: a node leads partitions and is in ISRs only between its activation and its fencing. So it never
/// leads in a leader epoch from before its start.
final class NodeRules {

    private static final String PAGE_CACHE = "page-cache";

    /// As `flush.messages`: each message is synced before it is acknowledged.
    private static final String EVERY_MESSAGE = "1";

    private NodeRules() {}

    static ControllerResult allocateId(ClusterImage image, AllocateNodeId command) {
        // a new node would serve clients at once; it repeats its request after this error
        if (image.remoteLogs().isRestoring())
            return ControllerResult.refused(Errors.REQUEST_TIMED_OUT, "the cluster is being restored");
        var known = image.nodes().stream()
                .filter(node ->
                        isKnown(command.directoryId()) && node.directoryId().equals(command.directoryId()))
                .findFirst();
        if (known.isPresent())
            return ControllerResult.responseOnly(new AssignedNodeId(known.get().id()));
        long next = image.properties().nextNodeId();
        if (next > Integer.MAX_VALUE)
            return ControllerResult.refused(Errors.INVALID_REQUEST, "There is no node id above " + (next - 1));
        return new ControllerResult(List.of(new NodeIdAllocated((int) next)), new AssignedNodeId((int) next));
    }

    static ControllerResult register(ClusterImage image, RegisterNode command, long nowMs) {
        int id = command.id();
        if (id < 0) return ControllerResult.refused(Errors.INVALID_REQUEST, "Invalid negative broker ID.");
        if (image.properties().removedNodes().contains(id)) return ControllerResult.responseOnly(removedError(id));
        var previous = image.node(id).orElse(null);
        if (previous != null && previous.incarnation().equals(command.incarnation()))
            return updateRegistration(previous, command);
        if (previous != null && !previous.incarnation().equals(command.previousIncarnation()))
            return ControllerResult.responseOnly(staleIncarnationError(id));
        boolean diskLost = previous != null && isDifferent(previous.directoryId(), command.directoryId());
        if (previous != null && !previous.isFenced() && diskLost)
            return ControllerResult.responseOnly(duplicateIdError(id));

        var node = node(command, previous, NodeState.FENCED)
                .withRoles(RoleRules.decide(image, command))
                .withDemotion(
                        previous == null ? Demotion.NONE : previous.demotion().ended(nowMs));
        Rule restart = (isrRules, topic, state) -> {
            if (diskLost) return isrRules.withLostReplica(topic, state, id);
            boolean maybeLostRecords = !command.hasLostNothing() && acknowledgesBeforeFsync(image, topic, command);
            return maybeLostRecords && hasOtherCompleteReplica(state, id)
                    ? isrRules.withLostReplica(topic, state, id)
                    : isrRules.withUnverified(topic, state, List.of(id));
        };
        return changeNode(image, node, restart, SkippedEpochs.onRegistered(image, id, nowMs));
    }

    private static Refused removedError(int id) {
        return new Refused(
                Errors.INVALID_REGISTRATION,
                "Node %d was removed from the cluster; with an empty data directory it can join as a new node."
                        .formatted(id));
    }

    /// Either two nodes have the same id, or this one lost its disk and its previous process has not timed out
    /// yet.
    private static Refused duplicateIdError(int id) {
        return new Refused(
                Errors.DUPLICATE_BROKER_REGISTRATION,
                "Node %d is already running with another data directory; if it was stopped just now, try again."
                        .formatted(id));
    }

    private static ControllerResult updateRegistration(Node before, RegisterNode command) {
        var node =
                node(command, before, before.state()).withRoles(before.roles()).withDemotion(before.demotion());
        if (node.equals(before)) return ControllerResult.responseOnly(new Done());
        return new ControllerResult(List.of(new NodeRegistered(node)), new Done());
    }

    private static Node node(RegisterNode command, @Nullable Node before, NodeState state) {
        var directoryId =
                before == null || isKnown(command.directoryId()) ? command.directoryId() : before.directoryId();
        return new Node(command.id(), command.incarnation(), directoryId, command.rack(), command.endpoints(), state)
                .withHeap(before == null ? 0 : before.heapBytes());
    }

    static ControllerResult reportHeap(ClusterImage image, NodeCommand.ReportHeap command) {
        if (!image.level().includes(ClusterLevel.LARGE_CLUSTERS))
            return ControllerResult.refused(Errors.UNSUPPORTED_VERSION, "the upgrade of the cluster is not complete");
        var error = validateIncarnation(image, command.id(), command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(command.id()).orElseThrow();
        return ControllerResult.done(List.of(new NodeRegistered(node.withHeap(command.heapBytes()))));
    }

    static ControllerResult activate(ClusterImage image, ActivateNode command) {
        var error = validateIncarnation(image, command.id(), command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(command.id()).orElseThrow();
        if (node.isActive()) return ControllerResult.responseOnly(new Done());
        return changeNode(
                image,
                node.withState(node.isDemoted() ? NodeState.RESIGNED : NodeState.ACTIVE),
                (isrRules, topic, state) -> state.hasLeader() && !state.inSync().contains(node.id())
                        ? state
                        : isrRules.withCurrentNodes(topic, state));
    }

    static ControllerResult fence(ClusterImage image, FenceNode command) {
        var error = validateIncarnation(image, command.id(), command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(command.id()).orElseThrow();
        if (node.isFenced()) return ControllerResult.responseOnly(new Done());
        return changeNode(
                image,
                node.withState(NodeState.FENCED),
                (isrRules, topic, state) ->
                        state.inSync().contains(node.id()) ? isrRules.withCurrentNodes(topic, state) : state);
    }

    /// Moves the leaderships of a node to other replicas. The node stays in the ISR where too few others are in
    /// sync, so that producers are still served.
    static ControllerResult resign(ClusterImage image, ResignNode command, long nowMs) {
        int id = command.id();
        var error = validateIncarnation(image, id, command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(id).orElseThrow();
        if (node.isFenced()) return ControllerResult.responseOnly(new ShutdownProgress(0));
        boolean isLastActive = image.brokers().stream().noneMatch(other -> other.isActive() && other.id() != id);
        if (isLastActive && !command.isStopping())
            return ControllerResult.responseOnly(new ShutdownProgress(countLedPartitions(id, image)));
        // a demoted node may join an ISR, but a node that stops must not
        var demotion = command.isStopping() ? node.demotion().ended(nowMs) : node.demotion();
        var result = changeNode(
                image,
                node.withState(NodeState.RESIGNED).withDemotion(demotion),
                (isrRules, topic, state) -> isrRules.withResignedNode(topic, state, id));
        var imageAfter = image.after(result.records(), image.index());
        return new ControllerResult(result.records(), new ShutdownProgress(countLedPartitions(id, imageAfter)));
    }

    static ControllerResult demote(ClusterImage image, NodeCommand.DemoteNode command, long nowMs) {
        if (!image.level().includes(ClusterLevel.DEMOTION))
            return ControllerResult.refused(Errors.UNSUPPORTED_VERSION, "the upgrade of the cluster is not complete");
        var error = validateIncarnation(image, command.id(), command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(command.id()).orElseThrow();
        if (node.isFenced() || node.isDemoted()) return ControllerResult.responseOnly(new Done());
        if (!Outliers.isMinority(image, other -> other.isDemoted() || other.id() == node.id()))
            return ControllerResult.refused(Errors.POLICY_VIOLATION, "only a minority of the nodes can be demoted");
        return changeNode(
                image,
                node.withState(NodeState.RESIGNED).withDemotion(node.demotion().next(command.evidence(), nowMs)),
                LeaderAndIsrRules::withCurrentNodes);
    }

    static ControllerResult reinstate(ClusterImage image, NodeCommand.ReinstateNode command, long nowMs) {
        var error = validateIncarnation(image, command.id(), command.incarnation());
        if (error != null) return ControllerResult.responseOnly(error);
        var node = image.node(command.id()).orElseThrow();
        return ControllerResult.done(
                List.of(new NodeRegistered(node.withDemotion(node.demotion().ended(nowMs)))));
    }

    private static int countLedPartitions(int node, ClusterImage image) {
        int count = 0;
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == node) count++;
            }
        }
        return count;
    }

    /// Computes the next state of one partition with a replica on the node.
    private interface Rule {
        PartitionState next(LeaderAndIsrRules isrRules, Topic topic, PartitionState state);
    }

    /// Registers the changed node and applies `rule` to its partitions. Those that it has not confirmed leave a
    /// fenced node.
    private static ControllerResult changeNode(ClusterImage image, Node node, Rule rule) {
        return changeNode(image, node, rule, UnaryOperator.identity());
    }

    /// @param lastStep applied to every partition of the cluster
    private static ControllerResult changeNode(
            ClusterImage image, Node node, Rule rule, UnaryOperator<PartitionState> lastStep) {
        var registered = new NodeRegistered(node);
        var imageAfter = image.after(List.of(registered), image.index());
        var isrRules = new LeaderAndIsrRules(imageAfter);
        var unconfirmed = new UnconfirmedPartitions(imageAfter);
        var records = new ArrayList<MetadataRecord>();
        if (!node.equals(image.node(node.id()).orElse(null))) records.add(registered);
        records.addAll(isrRules.applyToAll((topic, state) -> {
            if (!state.replicas().contains(node.id())) return lastStep.apply(state);
            var moved = node.isFenced() ? unconfirmed.move(state) : Optional.<PartitionState>empty();
            return lastStep.apply(moved.orElseGet(() -> rule.next(isrRules, topic, state)));
        }));
        return new ControllerResult(records, new Done());
    }

    /// The error for a request of an incarnation that is not the registered one; null when it is.
    static @Nullable Refused validateIncarnation(ClusterImage image, int id, Uuid incarnation) {
        var node = image.node(id);
        if (node.isEmpty()) return notRegisteredError(id);
        return node.get().incarnation().equals(incarnation) ? null : staleIncarnationError(id);
    }

    private static Refused staleIncarnationError(int id) {
        return new Refused(Errors.STALE_BROKER_EPOCH, "Another process has registered as node " + id + ".");
    }

    static Refused notRegisteredError(int id) {
        return new Refused(Errors.BROKER_ID_NOT_REGISTERED, "Broker ID " + id + " is not currently registered");
    }

    private static boolean hasOtherCompleteReplica(PartitionState state, int id) {
        return LeaderAndIsrRules.completeReplicas(state).stream().anyMatch(other -> other != id);
    }

    /// Whether the node acknowledges records of the topic before they are fsynced: by the setting of the topic,
    /// else the dynamic setting of the node or the cluster, else the one that the node was started with.
    private static boolean acknowledgesBeforeFsync(ClusterImage image, Topic topic, RegisterNode node) {
        var topicConfig = ConfigValues.of(image.config(ConfigResource.topic(topic.name())));
        var serverConfig = ConfigValues.of(image.config(ConfigResource.ALL_BROKERS))
                .overriddenBy(image.config(ConfigResource.broker(node.id())));
        if (EVERY_MESSAGE.equals(text(TopicSettings.FLUSH_MESSAGES, topicConfig, serverConfig))) return false;
        var durability = text(TopicSettings.DURABILITY, topicConfig, serverConfig);
        return durability == null ? node.isPageCacheDefault() : durability.equals(PAGE_CACHE);
    }

    /// The value of a topic setting, from the topic or else from its server-wide default; null if neither is set.
    private static @Nullable String text(ConfigKey<?> key, ConfigValues topicConfig, ConfigValues serverConfig) {
        var text = topicConfig.text(key.name());
        return text != null
                ? text
                : serverConfig.text(
                        TopicDefaults.of(key.name()).getFirst().key().name());
    }

    private static boolean isKnown(Uuid directoryId) {
        return !directoryId.equals(Uuid.ZERO_UUID);
    }

    private static boolean isDifferent(Uuid before, Uuid now) {
        return isKnown(before) && isKnown(now) && !before.equals(now);
    }
}
