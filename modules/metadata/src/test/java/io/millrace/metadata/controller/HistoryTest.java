package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.history.History.Ancestry;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.Fork.Cause;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Topic;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clusters go on from `snapshot`, while `cluster` has more.
class HistoryTest {

    private static final long MINUTE_MS = 60_000;

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);
    private final ClusterImage snapshot;

    HistoryTest() {
        cluster.execute(new SetVoters(List.of(1, 2, 3)));
        cluster.create("orders", 1, 2, 3);
        snapshot = cluster.image();
    }

    @Test
    void ancestryIsKnownAlthoughOnlyASettingIsLost() {
        cluster.set(ConfigResource.topic("orders"), "retention.ms", "-1");
        var restarted = start(start(snapshot, Cause.RESTART, 1), Cause.RESTART, 2);
        var history = History.of(restarted);

        assertEquals(Ancestry.YES, history.descendsFrom(snapshot));
        assertFalse(History.of(snapshot).hasDivergedFrom(restarted));
        assertTrue(history.hasDivergedFrom(cluster.image()));
        assertTrue(history.hasDivergedFrom(start(snapshot, Cause.RESTART, 3)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000_000})
    void nothingGoesBackAlthoughTheLostHistoryHasRestartedOften(int firstEpoch) {
        cluster.apply(List.of(new PartitionChanged(
                orders(snapshot).id(), 0, cluster.state("orders").inEpoch(firstEpoch))));
        var older = cluster.image();
        for (int minute = 1; minute < 10; minute++) {
            cluster.apply(Forks.afterOutage(cluster.image(), Cause.RESTART, minute, minute * MINUTE_MS));
            int leader = cluster.state("orders").leader();
            cluster.fence(leader);
            cluster.activate(leader);
            for (int i = 0; i < 100; i++) cluster.execute(new AllocateProducerIds(1));
        }

        var restored = start(older, Cause.RESTART, 10);

        assertTrue(epoch(restored) > epoch(cluster.image()));
        assertTrue(restored.properties().nextProducerId()
                > cluster.image().properties().nextProducerId());
    }

    @Test
    void aReportedRollbackDoesNotStopTheClockOfProducerIds() {
        cluster.apply(Forks.afterOutage(snapshot, Cause.RESTART, 1, MINUTE_MS));
        cluster.execute(new StoreCommand.SkipIds(1, cluster.image().properties().nextProducerId() + 5_000_000, 0));

        assertTrue(History.of(start(cluster.image(), Cause.RESTART, 3)).firstProducerId()
                > History.of(start(cluster.image(), Cause.RESTART, 2)).firstProducerId());
    }

    @Test
    void aLostPartialStartHasNotRaisedEpochsToThoseOfAMirror() {
        cluster.create("mirror", 1);
        cluster.apply(List.of(new PartitionChanged(
                TestController.id("mirror"), 0, cluster.state("mirror").inEpoch(5_000_000))));

        assertTrue(epoch(start(cluster.image(), Cause.RESTART, 15))
                > epoch(start(cluster.image(), Cause.PARTIAL_START, 1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 40, 100})
    void aClockThatIsManyYearsAheadUsesFewEpochsAndStillOrdersForks(int years) {
        long minute = years * 365L * 24 * 60;
        var wrong = start(snapshot, Cause.RESTART, minute);
        var corrected = start(wrong, Cause.RESTART, 1);

        assertTrue(epoch(corrected) < Fork.Skip.MAX_EPOCH / 100);
        assertTrue(epoch(corrected) > epoch(wrong));
        assertTrue(epoch(wrong) > epoch(start(snapshot, Cause.RESTART, 24 * 60)));
        assertTrue(epoch(start(snapshot, Cause.RESTART, minute + 10)) > epoch(wrong));
        long skippedIds =
                History.of(corrected).firstProducerId() - History.of(snapshot).firstProducerId();
        assertTrue(skippedIds < 1L << 36, "the ids stay in the range of the cluster");
    }

    @Test
    void aRestartAfterAYearDoesNotLookRestored() {
        var restarted = start(snapshot, Cause.RESTART, 365 * 24 * 60);
        var history = History.of(restarted);

        assertFalse(history.isRestoredBetween(0, epoch(restarted)));
        assertFalse(history.mayHaveLostSince(snapshot));
        assertEquals(Optional.empty(), lastLoss(restarted));
    }

    @Test
    void theLastLossOutlivesOlderForksAndWrongClocks() {
        var partial = start(snapshot, Cause.PARTIAL_START, 1);
        var image = partial;
        for (int i = 0; i < 200; i++) image = start(image, Cause.RESTART, i % 2 * 1_000_000_000L);

        assertEquals(50, image.properties().forks().size());
        assertEquals(Ancestry.UNKNOWN, History.of(image).descendsFrom(partial));
        assertEquals(lastLoss(partial).orElseThrow(), lastLoss(image).orElseThrow());
        assertTrue(epoch(image) > epoch(partial));
        assertEquals(image.hash(), ClusterImage.EMPTY.after(image.records(), 1).hash());
    }

    @Test
    void eachKindOfLossIsRecorded() {
        cluster.apply(Forks.afterOutage(snapshot, Cause.RESTART, 1, MINUTE_MS));
        cluster.execute(new StoreCommand.SkipIds(1, 0, 0));
        var images = List.of(
                cluster.image(),
                RecoveredMetadata.of(snapshot, 1, List.of(1), 1),
                RestoredMetadata.of(snapshot, "new", 1, false));

        assertEquals(
                3,
                images.stream()
                        .map(image -> lastLoss(image).orElseThrow())
                        .distinct()
                        .count());
        for (var image : images) {
            assertEquals(Ancestry.YES, History.of(image).descendsFrom(snapshot));
            assertTrue(History.of(image).isRestoredBetween(epoch(snapshot), epoch(image)));
            assertFalse(History.of(image).isRestoredBetween(epoch(image), Integer.MAX_VALUE));
        }
    }

    @Test
    void anUpgradeKeepsARestoreThatAnOlderReleaseHasMade() {
        var old = TestController.withoutForks(1);
        old.create("orders", 1);
        var restored = RestoredMetadata.of(old.image(), "new", 1, false);

        assertEquals(Cause.BEGINNING, Forks.first(old.image(), 0).fork().cause());
        assertEquals(Cause.RESTORE, Forks.first(restored, 0).fork().cause());
        assertEquals(epoch(restored), Forks.first(restored, 0).fork().skip().minEpoch());
    }

    private static ClusterImage start(ClusterImage image, Cause cause, long minute) {
        return image.after(Forks.afterOutage(image, cause, minute, minute * MINUTE_MS), image.index() + 1);
    }

    private static Optional<String> lastLoss(ClusterImage image) {
        return History.of(image).lastLoss(orders(image));
    }

    private static Topic orders(ClusterImage image) {
        return image.topic("orders").orElseThrow();
    }

    private static int epoch(ClusterImage image) {
        return orders(image).partitions().getFirst().leaderEpoch();
    }
}
