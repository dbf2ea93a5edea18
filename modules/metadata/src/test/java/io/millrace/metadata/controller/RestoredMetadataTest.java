package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Node;
import io.millrace.model.PartitionId;
import io.millrace.model.record.ProducerIdRanges;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RestoredMetadataTest {

    private static final PartitionId ORDERS = new PartitionId(TestController.id("orders"), 0);

    private final TestController lost = TestController.createWithNodes(2, 3, 4);

    RestoredMetadataTest() {
        lost.create("orders", 2, 3, 4);
    }

    /// A controller with the restored metadata, after node 1 has started.
    static TestController restore(ClusterImage backup, boolean isReadOnly) {
        var cluster = new TestController();
        cluster.apply(RestoredMetadata.of(backup, "new", 1, isReadOnly).records());
        cluster.start(1, new Uuid(1, 2));
        return cluster;
    }

    @Test
    void theFirstNodeLeadsAllPartitionsOfANewCluster() {
        lost.set(ConfigResource.topic("orders"), "min.insync.replicas", "2");

        var cluster = restore(lost.image(), false);

        assertEquals("new", cluster.image().clusterId());
        assertEquals(List.of(1), cluster.image().nodes().stream().map(Node::id).toList());
        assertEquals(
                ORDERS.topicId(), cluster.image().topic("orders").orElseThrow().id());
        assertEquals(List.of(1), cluster.state("orders").replicas());
        assertEquals(1, cluster.state("orders").leader());
        assertEquals(1, MinInSyncReplicas.of(cluster.image(), "orders", cluster.state("orders")));
        assertEquals(2, MinInSyncReplicas.of(cluster.image(), "orders", 3), "when the replicas are back");
        assertEquals("3", cluster.image().config(ConfigResource.topic("orders")).get("replication.factor"));
    }

    @Test
    void nothingIsHandedOutThatTheLostClusterHasUsedAfterItsBackup() {
        var backup = lost.image();
        var producers = (ProducerIds) lost.execute(new AllocateProducerIds(2));
        lost.fence(2);
        lost.fence(3);

        var cluster = restore(backup, false);

        assertTrue(((ProducerIds) cluster.execute(new AllocateProducerIds(1))).first()
                >= producers.first() + producers.count());
        assertTrue(cluster.state("orders").leaderEpoch() > lost.state("orders").leaderEpoch());
    }

    @Test
    void eachRestoreOfABackupHasItsOwnRangeOfProducerIds() {
        lost.execute(new AllocateProducerIds(2));

        for (var id : List.of("first", "second"))
            assertEquals(
                    ProducerIdRanges.firstId(id),
                    RestoredMetadata.of(lost.image(), id, 1, false).properties().nextProducerId());
    }

    @Test
    void theSettingsOfSingleNodesAreLeftOut() {
        lost.apply(List.of(
                new ConfigSet(ConfigResource.broker(2), "leadership.allowed", "false"),
                new ConfigSet(ConfigResource.ALL_BROKERS, "log.retention.ms", "5")));

        var image = restore(lost.image(), false).image();

        assertEquals(Map.of(), image.config(ConfigResource.broker(2)));
        assertEquals(Map.of("log.retention.ms", "5"), image.config(ConfigResource.ALL_BROKERS));
    }

    @Test
    void noNodeJoinsBeforeTheRestoreIsComplete() {
        var cluster = restore(lost.image(), false);
        var join = new AllocateNodeId(new Uuid(5, 5));

        assertEquals(Errors.REQUEST_TIMED_OUT, ((Refused) cluster.execute(join)).code());
        cluster.execute(new StoreCommand.CompleteRestore());
        assertEquals(new AssignedNodeId(2), cluster.execute(join));
    }

    @Test
    void onlyAReadOnlyClusterFollowsItsTopics() {
        var readOnly = restore(lost.image(), true).image();

        assertEquals(Set.of(ORDERS.topicId()), readOnly.remoteLogs().followed());
        assertEquals(Map.of(), readOnly.config(ConfigResource.topic("orders")), "it chooses its own replicas");
        assertEquals(Set.of(), restore(lost.image(), false).image().remoteLogs().followed());
    }
}
