package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.command.UndoCommand;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.StoreClock;
import io.millrace.metadata.image.TopicLock;
import io.millrace.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicRestoreRulesTest {

    private static final Uuid ID = ReservedTopics.newId(1, 1);
    private static final RemoteLog LOG = new RemoteLog(1, 10, null);
    private static final TopicCommand FILL = new TopicCommand.FillTopic(
            ID,
            List.of(
                    new MetadataRecord.TopicCreated(ID, "orders"),
                    new MetadataRecord.PartitionCreated(
                            ID, 0, PartitionState.ofReplicas(List.of(9)).inEpoch(500)),
                    new MetadataRecord.RemoteLogSet(new PartitionId(ID, 0), LOG)));

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    /// @return the id that the name has afterwards
    private Uuid reserve(Uuid id) {
        cluster.execute(new TopicCommand.ReserveTopic(new TopicCommand.CreateTopics(
                List.of(new TopicCommand.NewTopic("orders", id, 1, 3, List.of(), List.of())),
                new TopicCommand.CreationDefaults(1, -1),
                0,
                false)));
        return cluster.image().topic("orders").orElseThrow().id();
    }

    @Test
    void aTopicGetsLeadersOnlyWithItsRecords() {
        reserve(ID);
        cluster.set(ConfigResource.topic("orders"), "remote.storage.enable", "false");
        for (var kind : ReplicaCommand.Election.values()) cluster.execute(new ReplicaCommand.ElectLeaders(kind, null));
        assertFalse(cluster.state("orders").hasLeader());

        cluster.execute(FILL);

        assertTrue(cluster.state("orders").hasLeader());
        assertTrue(cluster.state("orders").leaderEpoch() >= 500);
        assertEquals(LOG, cluster.image().remoteLogs().of(new PartitionId(ID, 0)));
        assertEquals(ID, reserve(ReservedTopics.newId(2, 2)), "a complete topic is not replaced");
    }

    @Test
    void aRepetitionContinuesAndAnotherSourceBeginsAnew() {
        var other = ReservedTopics.newId(2, 3);
        reserve(ID);

        assertEquals(ID, reserve(ReservedTopics.newId(1, 2)));
        assertEquals(other, reserve(other));
        cluster.execute(FILL);
        assertFalse(cluster.state("orders").hasLeader());
    }

    @Test
    void aReadOnlyClusterThatStartsMeanwhileGetsTheTopic() {
        reserve(ID);
        var reader = RestoredMetadataTest.restore(cluster.image(), true);
        cluster.execute(FILL);

        FollowedTopics.commands(reader.image(), cluster.image(), 0).forEach(reader::execute);

        assertEquals(LOG, reader.image().remoteLogs().of(new PartitionId(ID, 0)));
        assertTrue(reader.state("orders").hasLeader());
    }

    @Test
    void aReservationOutlastsARecoveryOfTheQuorum() {
        cluster.execute(new StoreCommand.AdvanceStoreClock(new StoreClock(100, 0, 0)));
        reserve(ID);

        var recovered = RecoveredMetadataTest.recover(cluster.image());
        recovered.execute(new StoreCommand.CompleteRecovery(0));
        assertFalse(recovered.state("orders").hasLeader());

        recovered.execute(FILL);
        assertEquals(1, recovered.state("orders").leader());
    }

    @Test
    void aTopicIsReplacedOnlyIfItsLockHasLasted() {
        cluster.create("orders", 1, 2);
        var live = cluster.image().topic("orders").orElseThrow().id();
        var locks = List.of(new TopicLock(live, 3, cluster.incarnation(3), 7, true));
        var replace = new UndoCommand.ReplaceTopic(
                new TopicCommand.CreateTopics(
                        List.of(new TopicCommand.NewTopic("orders", ID, 1, 1, List.of(), List.of())),
                        new TopicCommand.CreationDefaults(1, -1),
                        0,
                        false),
                locks,
                List.of());
        cluster.execute(new UndoCommand.SetLocks(locks, true));
        cluster.fence(3);
        cluster.activate(3);
        assertInstanceOf(ControllerResponse.Refused.class, cluster.execute(replace));

        cluster.execute(new UndoCommand.SetLocks(locks, true));
        assertFalse(RestoredMetadataTest.restore(cluster.image(), false)
                .image()
                .remoteLogs()
                .undo()
                .isLocked(live));
        cluster.execute(replace);
        assertTrue(cluster.image().wasDeleted(live) && ReservedTopics.contains(cluster.image(), ID));
    }

    @Test
    void theObjectsOfAnAbandonedCopyCanBeDeleted() {
        cluster.execute(new UndoCommand.SetLocks(List.of(new TopicLock(ID, 3, cluster.incarnation(3), 7, true)), true));
        assertTrue(ReservedTopics.isCopying(cluster.image()));

        cluster.fence(3);

        assertFalse(ReservedTopics.isCopying(cluster.image()));
        assertTrue(cluster.image().wasDeleted(ID));
    }
}
