package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.controller.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.controller.ClusterCommand.SetVoters;
import io.millrace.metadata.image.ClusterImage;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A quorum goes on from the image `common`, although an absent voter has the later entries of `lost`.
class SkippedEpochsTest {

    private final TestController lost = TestController.createWithNodes(1, 2, 3);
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
    void noEpochOrProducerIdIsUsedAgain() {
        var skipped = skippedAt(common.index() + 1);
        var state = skipped.topic("orders").orElseThrow().partitions().getFirst();
        assertTrue(state.leaderEpoch() > lost.state("orders").leaderEpoch());
        assertTrue(skipped.properties().nextProducerId()
                > lost.image().properties().nextProducerId());
    }

    @Test
    void onlyANodeWithLostEntriesHasDiverged() {
        assertTrue(SkippedEpochs.haveDiverged(lost.image(), skippedAt(common.index() + 1)));
        assertFalse(SkippedEpochs.haveDiverged(common, skippedAt(common.index() + 1)));
        assertFalse(SkippedEpochs.haveDiverged(lost.image(), common));
    }

    /// A running node would take the topic for deleted.
    @Test
    void aLaterImageMustNotLackATopic() {
        lost.create("late", 2, 3);
        assertTrue(SkippedEpochs.haveDiverged(lost.image(), skippedAt(1_000)));
    }
}
