package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Node 2 has died, but its session has not timed out yet.
class ReplicaRemovalsTest {

    private static final Uuid ORDERS = new Uuid(7, 7);
    private static final ControllerCommand REMOVAL = new UnregisterNode(1);

    private final NodeSessions sessions = new NodeSessions(Quorum.MIN_SESSION_TIMEOUT);
    private long nowNs;
    private final ReplicaRemovals removals = new ReplicaRemovals(sessions::hasSilentNode);
    private final ClusterImage image = imageWithNode(NodeState.ACTIVE);

    private static ClusterImage imageWithNode(NodeState state) {
        var node = new Node(2, new Uuid(2, 1), new Uuid(2, 2), "", List.of(), state);
        return ClusterImage.EMPTY.after(List.of(new NodeRegistered(node)), 1);
    }

    private void waitFor(Duration time) {
        nowNs += time.toNanos();
    }

    @Test
    void aRemovalWaitsUntilTheSilentNodeIsFenced() {
        sessions.onHeartbeat(2, 1, nowNs);
        assertSame(REMOVAL, removals.whenSafe(REMOVAL, image, nowNs).value());
        waitFor(Duration.ofMillis(1_500));
        var decidable = removals.whenSafe(REMOVAL, image, nowNs);
        removals.check(image);
        assertFalse(decidable.isDone());
        removals.check(imageWithNode(NodeState.FENCED));
        assertTrue(decidable.isDone());
    }

    @Test
    void aRemovalGoesOnWhenTheNodeIsHeardAgain() {
        waitFor(Duration.ofMillis(1_500));
        var decidable = removals.whenSafe(REMOVAL, image, nowNs);
        sessions.onHeartbeat(2, 1, nowNs);
        removals.check(image);
        assertSame(REMOVAL, decidable.value());
    }

    /// Otherwise every producer would wait for the silent node.
    @Test
    void onlyIsrChangesThatMayCompleteAReassignmentWait() {
        waitFor(Duration.ofMillis(1_500));
        var change = new AlterIsr(1, List.of(new IsrChange(new PartitionId(ORDERS, 0), 0, 0, List.of())));
        var fencing = new FenceNode(2, new Uuid(2, 1), "sent no heartbeat");
        assertTrue(removals.whenSafe(fencing, image, nowNs).isDone());
        for (var removing : List.of(List.<Integer>of(), List.of(1))) {
            var state = new PartitionState(
                    List.of(2, 1), List.of(1), List.of(), 1, 0, 0, new ReplicaMove(List.of(1), removing));
            var moving =
                    image.after(List.of(new TopicCreated(ORDERS, "orders"), new PartitionCreated(ORDERS, 0, state)), 2);
            assertEquals(
                    removing.isEmpty(), removals.whenSafe(change, moving, nowNs).isDone());
        }
    }

    private static AlterConfigs set(String topic, ConfigKey<?> setting, String value) {
        var edits = List.of(new ConfigEdit(setting.name(), Op.SET, value));
        return new AlterConfigs(List.of(new ConfigEdits(ConfigResource.topic(topic), edits)), false);
    }

    private boolean isDecidedAtOnce(ControllerCommand command, ClusterImage image) {
        return new ReplicaRemovals(sessions::hasSilentNode)
                .whenSafe(command, image, nowNs)
                .isDone();
    }

    @Test
    void onlySettingsThatMayRemoveReplicasWait() {
        waitFor(Duration.ofMillis(1_500));
        assertTrue(isDecidedAtOnce(set("orders", TopicSettings.RETENTION, "1"), image));
        assertFalse(isDecidedAtOnce(set("orders", TopicSettings.REPLICATION_FACTOR, "1"), image));
        assertFalse(isDecidedAtOnce(set("orders", TopicSettings.MIN_INSYNC_REPLICAS, "1"), image));

        var retention = new ConfigEntry(TopicSettings.RETENTION.name(), "1");
        var replace =
                new ReplaceConfigs(List.of(new NewConfigs(ConfigResource.topic("orders"), List.of(retention))), false);
        assertTrue(isDecidedAtOnce(replace, image));
        var minInSync = new ConfigSet(ConfigResource.topic("orders"), TopicSettings.MIN_INSYNC_REPLICAS.name(), "2");
        assertFalse(isDecidedAtOnce(replace, image.after(List.of(minInSync), 2)), "it gets the default");
    }

    @Test
    void aReassignmentThatOnlyAddsReplicasDoesNotWait() {
        waitFor(Duration.ofMillis(1_500));
        var orders = new TopicPartitionRef("orders", 0);
        var both = withReplicas(1, 2);
        for (var target : List.of(List.of(2, 1), List.of(1, 2, 3), List.of(1, 3))) {
            boolean keepsBoth = target.containsAll(List.of(1, 2));
            assertEquals(
                    keepsBoth,
                    isDecidedAtOnce(new ReassignPartitions(List.of(new Reassignment(orders, target))), both));
            assertEquals(
                    keepsBoth,
                    isDecidedAtOnce(new MoveReplicas(List.of(new ReplicaChange(orders, List.of(1, 2), target))), both));
        }
        assertFalse(isDecidedAtOnce(new ReassignPartitions(List.of(new Reassignment(orders, null))), both));
    }

    /// A client may send both without waiting for the first response.
    @Test
    void theLaterOfTwoChangesOfATopicIsDecidedLater() {
        waitFor(Duration.ofMillis(1_500));
        var commands = List.of(
                set("orders", TopicSettings.MIN_INSYNC_REPLICAS, "1"),
                set("orders", TopicSettings.RETENTION, "1"),
                set("clicks", TopicSettings.RETENTION, "1"));
        var decided = new ArrayList<ControllerCommand>();
        for (var command : commands) removals.whenSafe(command, image, nowNs).thenAccept(decided::add);
        assertEquals(commands.subList(2, 3), decided);

        sessions.onHeartbeat(2, 1, nowNs);
        var last = set("orders", TopicSettings.MIN_INSYNC_REPLICAS, "2");
        removals.whenSafe(last, image, nowNs).thenAccept(decided::add);
        assertEquals(List.of(commands.get(2), commands.get(0), commands.get(1), last), decided);
    }

    /// It may have died together with the previous controller.
    @Test
    void aNodeThatANewControllerHasNotHeardCountsAsSilent() {
        assertFalse(removals.whenSafe(REMOVAL, image, nowNs).isDone());
    }

    /// The failed disk of node 1 may have the last copy, if node 2 has just died.
    @Test
    void aReplicaIsGivenUpOnlyWhenTheLastOtherOneIsAliveAfterThat() {
        var loss = new ResetCorruptReplicas(1, List.of(new PartitionId(ORDERS, 0)));
        sessions.onHeartbeat(2, 1, nowNs);
        waitFor(Duration.ofMillis(100));
        assertTrue(removals.whenSafe(loss, withReplicas(1, 2, 3), nowNs).isDone());
        var both = withReplicas(1, 2);
        var decidable = removals.whenSafe(loss, both, nowNs);
        removals.check(both);
        assertFalse(decidable.isDone());
        sessions.onHeartbeat(2, 1, nowNs);
        removals.check(both);
        assertSame(loss, decidable.value());
    }

    private ClusterImage withReplicas(Integer... replicas) {
        var state = PartitionState.ofReplicas(List.of(replicas));
        return image.after(List.of(new TopicCreated(ORDERS, "orders"), new PartitionCreated(ORDERS, 0, state)), 2);
    }
}
