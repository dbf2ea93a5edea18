package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A quorum goes on from the image `common`, although an absent voter has the later entries of `lost`.
class SkippedEpochsTest {

    private final TestController lost = TestController.withoutForks(1, 2, 3);
    private final ClusterImage common;

    SkippedEpochsTest() {
        lost.execute(new SetVoters(List.of(1, 2, 3)));
        lost.create("orders", 1, 2, 3);
        common = lost.image();
        lost.fence(1);
        lost.execute(new AllocateProducerIds(2));
    }

    private ClusterImage skippedAt(long index) {
        return common.after(SkippedEpochs.of(common, 1, 101), index);
    }

    @Test
    void theIdsOfANewerBackupAreSkipped() {
        lost.create("_schemas", 2);
        long used = lost.image().properties().nextProducerId() + 5_000_000;

        lost.execute(new StoreCommand.SkipIds(2, used, 0));

        assertTrue(lost.image().properties().nextProducerId() > used);
        assertTrue(lost.state("_schemas").leaderEpoch() >= EpochGaps.RESTORE);
    }

    @Test
    void noEpochOrProducerIdIsUsedAgain() {
        var skipped = skippedAt(common.index() + 1);
        var state = skipped.topic("orders").orElseThrow().partitions().getFirst();
        assertTrue(state.leaderEpoch() > lost.state("orders").leaderEpoch());
        assertTrue(skipped.properties().nextProducerId()
                > lost.image().properties().nextProducerId());
    }

    @Test
    void onlyANodeWithLostEntriesHasDiverged() {
        assertTrue(haveDiverged(lost.image(), skippedAt(common.index() + 1)));
        assertFalse(haveDiverged(common, skippedAt(common.index() + 1)));
        assertFalse(haveDiverged(lost.image(), common));
    }

    @Test
    void aReplicaThatIsGoneAfterASkipMayBeLostInsteadOfMoved() {
        var before = common.topic("orders").orElseThrow().partitions().getFirst();
        var move = new PartitionChanged(
                TestController.id("orders"),
                0,
                PartitionState.ofReplicas(List.of(4)).asSuccessorOf(before));
        var moved = common.after(List.of(move), common.index() + 1);

        var id = new PartitionId(move.topic(), 0);
        assertTrue(new GuessedHistory(skippedAt(1_000)).mayHaveForgotten(id, move.state()));
        assertFalse(new GuessedHistory(moved).mayHaveForgotten(id, before));
    }

    @Test
    void aPartitionThatIsAddedAgainBeginsInALaterEpoch() {
        var added = new PartitionId(TestController.id("orders"), 1);
        var command =
                new CreatePartitions(List.of(new NewPartitions("orders", 2, List.of(List.of(3, 2, 1)))), 0, false);
        var first = lost.image().after(lost.decide(command).records(), 1_000);

        lost.apply(SkippedEpochs.of(lost.image(), 1, 101));
        lost.execute(command);

        assertEquals(0, first.partition(added).orElseThrow().leaderEpoch());
        assertEquals(101, lost.image().partition(added).orElseThrow().leaderEpoch());
    }

    /// A running node would take the topic for deleted.
    @Test
    void aLaterImageMustNotLackATopic() {
        lost.create("late", 2, 3);
        assertTrue(haveDiverged(lost.image(), skippedAt(1_000)));
    }

    private static boolean haveDiverged(ClusterImage own, ClusterImage current) {
        return History.of(current).hasDivergedFrom(own);
    }
}
