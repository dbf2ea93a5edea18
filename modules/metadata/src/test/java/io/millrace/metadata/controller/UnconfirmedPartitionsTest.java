package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.directory;
import static io.millrace.metadata.controller.TestController.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `orders` was just created with a single replica, on node 1.
class UnconfirmedPartitionsTest {

    private static final PartitionId ORDERS = new PartitionId(id("orders"), 0);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    UnconfirmedPartitionsTest() {
        cluster.create("clicks", 2);
        cluster.createUnconfirmed("orders", 1);
    }

    private static PartitionState on(int node, int epoch) {
        return new PartitionState(List.of(node), List.of(node), List.of(node), node, epoch, epoch);
    }

    /// It may have lost its disk before the partition was created.
    @Test
    void aNewPartitionLeavesANodeThatIsFenced() {
        assertEquals(on(1, 0), cluster.state("orders"));
        cluster.fence(1);
        assertEquals(on(3, 1), cluster.state("orders"), "node 2 has a replica already");
        cluster.fence(3);
        assertEquals(on(2, 2), cluster.state("orders"));
    }

    @Test
    void aNewPartitionLeavesANodeThatStartsAgain() {
        cluster.execute(new RegisterNode(1, new Uuid(9, 9), directory(1), "", List.of(), true));
        assertEquals(on(3, 1), cluster.state("orders"));
    }

    /// For example because its disk has just failed.
    @Test
    void aNewPartitionLeavesANodeThatCannotOpenIt() {
        cluster.execute(new ResetCorruptReplicas(1, List.of(ORDERS)));
        assertEquals(on(3, 1), cluster.state("orders"));
    }

    @Test
    void aConfirmedPartitionStaysOnItsNode() {
        assertEquals(Errors.NONE, cluster.changeIsr("orders", 1).code());
        assertEquals(new PartitionState(List.of(1), List.of(1), List.of(), 1, 0, 1), cluster.state("orders"));
        cluster.fence(1);
        assertEquals(List.of(1), cluster.state("orders").replicas());
        assertFalse(cluster.state("orders").hasLeader());
    }

    @Test
    void onlyTheLeaderConfirmsAPartition() {
        cluster.set(ConfigResource.topic("orders"), TopicSettings.MIN_INSYNC_REPLICAS.name(), "1");
        assertTrue(cluster.state("orders").isUnconfirmed());
    }

    /// The confirmation was sent before the partition moved, and arrives after that.
    @Test
    void aConfirmationThatComesTooLateIsRefused() {
        var member = new IsrMember(1, cluster.epoch(1));
        cluster.fence(1);
        var late = new AlterIsr(1, List.of(new IsrChange(ORDERS, 0, 0, List.of(member))));
        var response = assertInstanceOf(IsrAltered.class, cluster.execute(late));
        assertEquals(
                Errors.FENCED_LEADER_EPOCH, response.partitions().getFirst().code());
        assertTrue(cluster.state("orders").isUnconfirmed());
    }

    @Test
    void partitionsThatAreAddedToATopicAreConfirmed() {
        cluster.changeIsr("orders", 1);
        var more = new NewPartitions("orders", 2, List.of(List.of(2)));
        cluster.execute(new CreatePartitions(List.of(more), 0, false));
        var partitions = cluster.image().topic("orders").orElseThrow().partitions();
        assertEquals(on(2, 0), partitions.get(1));
    }

    /// A node of an older release acknowledges records at once.
    @Test
    void partitionsAreNotConfirmedDuringAnUpgrade() {
        var older = TestController.withNodes(1, 2);
        older.createUnconfirmed("orders", 1);
        assertEquals(PartitionState.ofReplicas(List.of(1)), older.state("orders"));
    }
}
