package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicPartitionRef;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `orders` has one replica, on node 1.
class BalancingMovesTest {

    private static final TopicPartitionRef ORDERS = new TopicPartitionRef("orders", 0);

    private final TestController cluster = new TestController();

    BalancingMovesTest() {
        cluster.execute(new CreateCluster("c"));
        cluster.start(1, TestController.id("1"));
        cluster.execute(new TopicCommand.CreateTopics(
                List.of(TestController.topic("orders", 1, -1)), new TopicCommand.CreationDefaults(1, -1), 0, false));
        cluster.start(2, TestController.id("2"));
        cluster.start(3, TestController.id("3"));
    }

    private void move(List<Integer> from, List<Integer> to) {
        cluster.execute(new MoveReplicas(List.of(new ReplicaChange(ORDERS, from, to))));
    }

    private void reassign(List<Integer> to) {
        cluster.execute(new ReassignPartitions(List.of(new Reassignment(ORDERS, to))));
    }

    private Map<String, String> settings() {
        return cluster.image().config(ConfigResource.topic("orders"));
    }

    @Test
    void aMoveIsDroppedIfTheReplicasHaveChanged() {
        reassign(List.of(2));
        move(List.of(1), List.of(1, 2, 3));
        assertEquals(List.of(2), cluster.state("orders").target());
        move(List.of(2), List.of(2, 3));
        assertEquals(List.of(2, 3), cluster.state("orders").target());
    }

    @Test
    void aTopicKeepsTheNumberOfReplicasThatAClientAssigns() {
        move(List.of(1), List.of(1, 2, 3));
        assertEquals(Map.of(), settings());
        reassign(List.of(1, 2));
        assertEquals(Map.of("replication.factor", "2"), settings());
        reassign(List.of(3, 2));
        assertEquals(Map.of("replication.factor", "2"), settings());
    }

    /// Committed transactions and acknowledgements must survive the loss of a node as soon as there are enough
    /// nodes.
    @ParameterizedTest
    @ValueSource(strings = {"__transaction_state", "__share_group_state"})
    void theTopicOfACoordinatorNeedsMoreThanOneReplicaWhenItHasThree(String name) {
        var minInSync = new ConfigEntry("min.insync.replicas", "1");
        var topic = new TopicCommand.NewTopic(name, TestController.id(name), 1, 1, List.of(), List.of(minInSync));
        cluster.execute(
                new TopicCommand.CreateTopics(List.of(topic), new TopicCommand.CreationDefaults(1, -1), 0, false));
        var from = cluster.state(name).replicas();
        var partition = new TopicPartitionRef(name, 0);
        var others = List.of(1, 2, 3).stream().filter(id -> !from.contains(id)).toList();
        var two = List.of(from.getFirst(), others.getFirst());
        cluster.execute(new MoveReplicas(List.of(new ReplicaChange(partition, from, two))));
        assertEquals("1", cluster.image().config(ConfigResource.topic(name)).get("min.insync.replicas"));
        var three = List.of(from.getFirst(), others.getFirst(), others.getLast());
        cluster.execute(new MoveReplicas(List.of(new ReplicaChange(partition, two, three))));
        assertEquals(Map.of(), cluster.image().config(ConfigResource.topic(name)));
    }

    /// Kafka's clients replace all settings that they know.
    @Test
    void theReplicationFactorSurvivesTheReplacementOfAllSettings() {
        reassign(List.of(1, 2));
        var retention = new ConfigEntry("retention.ms", "1000");
        var replacement = new NewConfigs(ConfigResource.topic("orders"), List.of(retention));
        cluster.execute(new ReplaceConfigs(List.of(replacement), false));
        assertEquals(Map.of("retention.ms", "1000", "replication.factor", "2"), settings());
    }
}
