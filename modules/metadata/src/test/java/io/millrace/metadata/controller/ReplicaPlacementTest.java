package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {

    @Test
    void replicasAreSpreadOverRacks() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            int racks = 2 + random.nextInt(3);
            int perRack = 1 + random.nextInt(3);
            var cluster = new TestController();
            for (int id = 0; id < racks * perRack; id++) cluster.start(id, new Uuid(id, 1), "rack-" + id % racks);
            int factor = 1 + random.nextInt(racks);
            int partitions = racks * perRack * (1 + random.nextInt(4));
            for (var partition : create(cluster, partitions, factor, random.nextInt())) {
                var used = new HashSet<String>();
                for (int id : partition.replicas())
                    used.add(cluster.image().node(id).orElseThrow().rack());
                assertEquals(factor, used.size(), () -> "seed " + seed);
            }
        }
    }

    @Test
    void leadersAndReplicasAreSpreadEvenly() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            int nodes = 1 + random.nextInt(7);
            var cluster = new TestController();
            for (int id = 0; id < nodes; id++) cluster.start(id, new Uuid(id, 1));
            int factor = 1 + random.nextInt(nodes);
            int each = 1 + random.nextInt(5);
            var leaders = new HashMap<Integer, Integer>();
            var replicas = new HashMap<Integer, Integer>();
            for (var partition : create(cluster, nodes * each, factor, random.nextInt())) {
                leaders.merge(partition.leader(), 1, Integer::sum);
                partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum));
            }
            for (int id = 0; id < nodes; id++) {
                assertEquals(each, leaders.get(id), () -> "seed " + seed);
                int off = Math.abs(replicas.getOrDefault(id, 0) - each * factor);
                assertTrue(off <= 1, () -> "seed " + seed + ": " + replicas);
            }
        }
    }

    @Test
    void theLeadersOfAFailedNodeMoveToAllOthers() {
        var cluster = TestController.withNodes(1, 2, 3, 4);
        create(cluster, 12, 2, 0);
        cluster.fence(1);
        var leaders = new HashMap<Integer, Integer>();
        for (var partition : cluster.image().topic("orders").orElseThrow().partitions())
            leaders.merge(partition.leader(), 1, Integer::sum);
        assertEquals(Map.of(2, 4, 3, 4, 4, 4), leaders);
    }

    @Test
    void drainedAndStoppingNodesGetNoNewReplicas() {
        var cluster = TestController.withNodes(1, 2, 3, 4, 5);
        cluster.execute(new ResignNode(1, cluster.incarnation(1), true));
        cluster.fence(2);
        cluster.set(ConfigResource.broker(3), "leadership.allowed", "false");
        for (var partition : create(cluster, 8, 2, 0)) {
            assertTrue(List.of(4, 5).containsAll(partition.replicas()), partition::toString);
        }
    }

    @Test
    void aTopicGetsAllReplicasWhileANodeRestarts() {
        var cluster = TestController.withNodes(1, 2, 3);
        cluster.fence(2);
        for (var partition : create(cluster, 4, -1, 0)) {
            assertEquals(3, partition.replicas().size());
            assertEquals(2, partition.replicas().getLast());
            assertEquals(2, partition.inSync().size());
            assertTrue(partition.inSync().contains(partition.leader()));
        }
    }

    @Test
    void atLeastOneNodeMustBeActive() {
        var cluster = TestController.withNodes(1, 2);
        cluster.fence(1);
        cluster.fence(2);
        var created = created(cluster, 1, 1, 0);
        assertEquals(Errors.INVALID_REPLICATION_FACTOR, created.code());
        assertEquals(
                "Unable to replicate the partition 1 time(s): All brokers are currently fenced, or have all their log directories cordoned.",
                created.message());
    }

    @Test
    void cordonedNodesGetNoNewReplicas() {
        var cluster = TestController.createWithNodes(1, 2, 3);
        cluster.create("kept", 1, 2);
        cluster.set(ConfigResource.broker(1), "cordoned.log.dirs", "/disk1"); // as an older release may have stored it
        cluster.set(ConfigResource.broker(2), "cordoned.log.dirs", "*");
        for (var partition : create(cluster, 8, -1, 0)) {
            assertEquals(Set.of(1, 3), Set.copyOf(partition.replicas()), "as many copies as there are other nodes");
        }
        assertEquals(List.of(1, 2), cluster.state("kept").replicas());
    }

    @Test
    void aClientCannotAssignNewReplicasToACordonedNode() {
        var cluster = TestController.createWithNodes(1, 2, 3);
        cluster.create("orders", 1, 2);
        cluster.create("bills", 1, 3);
        cluster.set(ConfigResource.broker(2), "cordoned.log.dirs", "*");
        assertEquals(Errors.NONE, reassign(cluster, "orders", 2, 1).code(), "it has a copy already");
        assertEquals(
                new ReassignedPartition(
                        new TopicPartitionRef("bills", 0),
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "The manual partition assignment includes broker 2, but all its log directories are cordoned."),
                reassign(cluster, "bills", 1, 2));
    }

    private static ReassignedPartition reassign(TestController cluster, String topic, Integer... replicas) {
        var partition = new TopicPartitionRef(topic, 0);
        var command = new ReassignPartitions(List.of(new Reassignment(partition, List.of(replicas))));
        return ((PartitionsReassigned) cluster.execute(command)).partitions().getFirst();
    }

    private static List<PartitionState> create(TestController cluster, int partitions, int factor, int seed) {
        assertEquals(Errors.NONE, created(cluster, partitions, factor, seed).code());
        return cluster.image().topic("orders").orElseThrow().partitions();
    }

    private static CreatedTopic created(TestController cluster, int partitions, int factor, int seed) {
        var command = new CreateTopics(
                List.of(topic("orders", partitions, factor)), new CreationDefaults(4, -1), seed, false);
        return ((TopicsCreated) cluster.execute(command)).topics().getFirst();
    }
}
