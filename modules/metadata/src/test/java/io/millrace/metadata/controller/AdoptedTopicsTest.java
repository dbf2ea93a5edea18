package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Node 1 survives with metadata that is older than the newest backup of the lost nodes 2 and 3.
class AdoptedTopicsTest {

    private static final PartitionId ORDERS = new PartitionId(TestController.id("orders"), 0);
    private static final ConfigResource SETTINGS = ConfigResource.topic("orders");
    private static final RemoteLog OLD = new RemoteLog(1, 10, null);
    private static final RemoteLog NEW = new RemoteLog(5, 50, null);

    private final TestController lost = TestController.createWithNodes(1, 2, 3);
    private final TestController cluster;

    AdoptedTopicsTest() {
        lost.create("orders", 1, 2, 3);
        lost.create("local", 1, 2, 3);
        lost.set(ConfigResource.topic("local"), "remote.storage.enable", "false");
        lost.apply(List.of(new StoreClockSet(new StoreClock(100, 0, 0)), new RemoteLogSet(ORDERS, OLD)));
        cluster = RecoveredMetadataTest.recover(lost.image());
        lost.apply(List.of(new RemoteLogSet(ORDERS, NEW)));
    }

    /// Two nodes send the same commands.
    private void adopt() {
        var commands = AdoptedTopics.commands(cluster.image(), lost.image());
        for (int node = 0; node < 2; node++) commands.forEach(cluster::execute);
        cluster.execute(new StoreCommand.CompleteRecovery(900));
    }

    @Test
    void tieredTopicsAndTheClockWaitForTheBackup() {
        var before = cluster.image().records();

        for (var kind : Election.values()) cluster.execute(new ElectLeaders(kind, null));
        cluster.execute(new StoreCommand.AdvanceStoreClock(new StoreClock(2_000, 2_000, 1)));

        assertFalse(cluster.state("orders").hasLeader());
        assertTrue(cluster.state("local").hasLeader());
        assertEquals(before, cluster.image().records());
    }

    @Test
    void leadersBeginWithTheRemoteLogsAndTheRetentionOfTheBackup() {
        lost.set(SETTINGS, "retention.ms", "-1");
        lost.set(ConfigResource.ALL_BROKERS, "log.retention.bytes", "-1");

        adopt();

        var image = cluster.image();
        assertEquals(NEW, image.remoteLogs().of(ORDERS));
        assertEquals(1, cluster.state("orders").leader());
        assertEquals(Map.of("retention.ms", "-1", "replication.factor", "3"), image.config(SETTINGS));
        assertEquals(Map.of("log.retention.bytes", "-1"), image.config(ConfigResource.ALL_BROKERS));
        assertEquals(901, image.remoteLogs().clock().nowMs());
        assertEquals(image.hash(), ClusterImage.EMPTY.after(image.records(), 0).hash());
    }

    @Test
    void aTopicThatWasCreatedAgainReplacesItsPredecessor() {
        var again = new PartitionId(new Uuid(7, 7), 0);
        lost.apply(List.of(
                new TopicDeleted(ORDERS.topicId()),
                new TopicCreated(again.topicId(), "orders"),
                new PartitionCreated(again.topicId(), 0, PartitionState.ofReplicas(List.of(2, 3))),
                new RemoteLogSet(again, NEW)));

        adopt();

        assertEquals(NEW, cluster.image().remoteLogs().of(again));
        assertTrue(cluster.image().wasDeleted(ORDERS.topicId()));
        assertEquals(1, cluster.state("orders").leader());
        assertTrue(cluster.state("orders").leaderEpoch() > EpochGaps.RESTORE);
    }

    @Test
    void aTopicWhoseTieringIsSwitchedOffGoesOnWithoutTheBackup() {
        cluster.set(SETTINGS, "remote.storage.enable", "false");
        assertEquals(1, cluster.state("orders").leader());

        adopt();

        assertEquals(OLD, cluster.image().remoteLogs().of(ORDERS));
    }

    @Test
    void lateCommandsChangeNothing() {
        adopt();
        cluster.set(ConfigResource.ALL_BROKERS, "log.retention.ms", "5");
        var before = cluster.image().records();

        adopt();

        assertEquals(before, cluster.image().records());
    }

    @Test
    void theWaitOutlastsTheRemovalOfTheLostNodesAndAnotherRecovery() {
        for (int node : List.of(2, 3))
            assertEquals(new ControllerResponse.Done(), cluster.execute(new UnregisterNode(node)));
        assertFalse(cluster.state("orders").hasLeader());

        var again = RecoveredMetadata.of(cluster.image(), 1, List.of(1), 1).remoteLogs();
        assertEquals(cluster.image().remoteLogs().recoveryIndex(), again.recoveryIndex());
        assertTrue(again.awaitingBackup().contains(ORDERS.topicId()));

        adopt();
        assertEquals(1, cluster.state("orders").leader());
    }

    @Test
    void aShorterDefaultComesWithTheExceptionsOfTopicsWithoutObjects() {
        var local = ConfigResource.topic("local");
        lost.set(local, "retention.ms", "-1");
        lost.set(ConfigResource.ALL_BROKERS, "log.retention.ms", "5");
        adopt();
        assertEquals("-1", cluster.image().config(local).get("retention.ms"));
    }

    @Test
    void aTopicThatWaitsGetsNoPartitions() {
        var growth = new TopicCommand.CreatePartitions(
                List.of(new TopicCommand.NewPartitions("orders", 2, List.of(List.of(1, 2, 3)))), 0, false);
        cluster.execute(growth);
        assertEquals(
                1, cluster.image().topic("orders").orElseThrow().partitions().size());
        adopt();
        cluster.execute(growth);
        assertEquals(
                2, cluster.image().topic("orders").orElseThrow().partitions().size());
    }

    @Test
    void splitsAreSealedAnewWhetherTheyComeFromTheBackupOrFromASurvivor() {
        var sealed = Split.open(0, 1, 2, 0).with(Split.State.SEALED, 7);
        lost.apply(List.of(
                new PartitionCreated(ORDERS.topicId(), 1, PartitionState.ofReplicas(List.of(3))),
                new SplitChanged(ORDERS.topicId(), sealed)));
        adopt();

        for (var recovered : List.of(cluster, RecoveredMetadataTest.recover(lost.image())))
            assertEquals(
                    List.of(sealed.with(Split.State.OPEN, Split.NO_OFFSET)),
                    recovered.image().topic("orders").orElseThrow().splits().all());
    }
}
