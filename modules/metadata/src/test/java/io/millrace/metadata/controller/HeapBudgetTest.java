package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.model.PartitionMemory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {

    private static final long HEAP_FOR_TEN = PartitionMemory.minHeapBytes(10, 20);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    private void setHeap(int node, long bytes) {
        cluster.execute(new NodeCommand.ReportHeap(node, cluster.incarnation(node), bytes));
    }

    private List<Errors> create(NewTopic... topics) {
        var response = (TopicsCreated)
                cluster.execute(new CreateTopics(List.of(topics), new CreationDefaults(1, -1), 0, false));
        return response.topics().stream().map(CreatedTopic::code).toList();
    }

    @Test
    void theTopicsOfACommandShareTheSmallestHeapAndADeletionMakesRoom() {
        setHeap(2, HEAP_FOR_TEN);
        assertEquals(
                List.of(Errors.NONE, Errors.POLICY_VIOLATION, Errors.NONE),
                create(topic("a", 6, 3), topic("b", 5, 3), topic("c", 4, 3)));
        assertEquals(List.of(Errors.POLICY_VIOLATION), create(topic("b", 1, 3)));

        cluster.execute(new TopicCommand.DeleteTopics(List.of(new TopicCommand.TopicRef.ByName("a"))));
        assertEquals(List.of(Errors.NONE), create(topic("b", 6, 3)));
    }

    @Test
    void aTopicGetsNeitherPartitionsNorReplicasBeyondTheHeap() {
        setHeap(2, HEAP_FOR_TEN);
        create(topic("a", 12, 1));

        var grown = (PartitionsCreated) cluster.execute(
                new TopicCommand.CreatePartitions(List.of(new TopicCommand.NewPartitions("a", 33, null)), 0, false));
        cluster.set(ConfigResource.topic("a"), "replication.factor", "3");

        assertTrue(String.valueOf(grown.topics().getFirst().message()).startsWith("Node 2 would have 11 replicas"));
        assertEquals(Map.of(1, 4, 2, 4, 3, 4), cluster.image().partitionCounts().replicas());
    }

    @Test
    void aNodeWithTooManyReplicasStartsAndGetsInternalTopics() {
        create(topic("a", 20, 3));
        setHeap(2, HEAP_FOR_TEN);
        cluster.start(2, new Uuid(2, 2));

        assertTrue(cluster.image().node(2).orElseThrow().isActive());
        assertEquals(
                List.of(Errors.POLICY_VIOLATION, Errors.NONE),
                create(topic("b", 1, 3), topic("__consumer_offsets", 1, 3)));
        cluster.set(ConfigResource.broker(2), "cordoned.log.dirs", "*");
        assertEquals(List.of(Errors.NONE), create(topic("b", 1, 2)));
    }

    @Test
    void theHeapIsStoredOnlyAfterTheUpgrade() {
        var older = TestController.withNodes(1);
        assertEquals(
                List.of(),
                older.decide(new NodeCommand.ReportHeap(1, older.incarnation(1), 1))
                        .records());

        setHeap(1, 8L << 30);
        var records = cluster.image().records();
        assertEquals(records, MetadataRecordCodec.decode(ByteBuffer.wrap(MetadataRecordCodec.encode(records))));
    }

    /// Some collectors report a little less than `-Xmx`.
    @Test
    void twoGibibytesHoldAHundredThousandReplicasBesideTheInternalTopics() {
        assertTrue(PartitionMemory.maxReplicas(1_950L << 20, 101_000) >= 101_000);
    }
}
