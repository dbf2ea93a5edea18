package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoreRulesTest {

    private final TestController cluster = TestController.createWithNodes(1, 2);
    private final PartitionId partition;

    StoreRulesTest() {
        cluster.create("orders", 1, 2);
        partition =
                new PartitionId(cluster.image().topic("orders").orElseThrow().id(), 0);
    }

    private static ManifestSummary objects(long first, long end) {
        return new ManifestSummary(
                new ObjectRef(new ObjectId(0, end), 1, 1),
                new OffsetRange(first, end),
                0,
                1,
                1,
                new ManifestSummary.Oldest(end, 1, 1),
                new ManifestSummary.Compaction(first, 1, 1, ManifestSummary.NEVER));
    }

    private void update(int leader, int epoch, long start, StoreCommand.@Nullable Replacement replacement) {
        cluster.execute(new StoreCommand.UpdateRemoteLogs(
                leader, List.of(new StoreCommand.RemoteLogChange(partition, epoch, start, replacement))));
    }

    private void replace(long version, long start, @Nullable ManifestSummary objects) {
        update(1, 0, start, new StoreCommand.Replacement(version, objects));
    }

    private RemoteLog remote() {
        return cluster.image().remoteLogs().of(partition);
    }

    @Test
    void aCommitThatArrivesAgainLaterChangesNothing() {
        replace(0, 0, objects(0, 10));
        replace(1, 0, objects(0, 20));
        replace(0, 5, objects(0, 30));
        assertEquals(new RemoteLog(2, 0, objects(0, 20)), remote());
    }

    @Test
    void onlyTheLeaderOfTheCurrentEpochCommits() {
        cluster.fence(1);
        int epoch = cluster.state("orders").leaderEpoch();
        var first = new StoreCommand.Replacement(0, objects(0, 10));
        update(1, 0, 0, first);
        update(1, epoch, 0, first);
        update(2, 0, 0, first);
        assertEquals(RemoteLog.NONE, remote());
        update(2, epoch, 0, first);
        assertEquals(10, remote().endOffset());
    }

    @Test
    void anUploadThatBeganBeforeADeletionDoesNotUndoIt() {
        update(1, 0, 7, null);
        replace(0, 0, objects(0, 10));
        assertEquals(new RemoteLog(1, 7, objects(0, 10)), remote());
    }

    @Test
    void theEndDoesNotGoBackAndNoGapOpensAtTheStart() {
        replace(0, 0, objects(0, 10));
        replace(1, 0, objects(0, 9));
        replace(1, 0, objects(5, 20));
        assertEquals(new RemoteLog(1, 0, objects(0, 10)), remote());
    }

    @Test
    void remoteLogsAreInSnapshotsAndGoWithTheirTopic() {
        replace(0, 3, objects(0, 10));
        cluster.execute(new StoreCommand.AdvanceStoreClock(new StoreClock(9, 5, 1)));
        var copy = ClusterImage.EMPTY.after(cluster.image().records(), 1).remoteLogs();
        assertEquals(remote(), copy.of(partition));
        assertEquals(new StoreClock(9, 5, 1), copy.clock());
        cluster.apply(List.of(new MetadataRecord.TopicDeleted(partition.topicId())));
        assertEquals(Set.of(), cluster.image().remoteLogs().topics());
    }

    @Test
    void theClockAndTheBackupNeverGoBack() {
        cluster.execute(new StoreCommand.AdvanceStoreClock(new StoreClock(9, 5, 100)));
        cluster.execute(new StoreCommand.AdvanceStoreClock(new StoreClock(8, 4, 200)));
        assertEquals(new StoreClock(9, 5, 100), cluster.image().remoteLogs().clock());
    }

    @Test
    void theClockIsAdvancedOnlyFromAnImageThatTheControllerHas() {
        long fork = cluster.image().properties().forkId();
        long index = cluster.image().index();
        var clock = new StoreClock(9, 5, 100);
        for (var foreign : List.of(
                new StoreCommand.AdvanceStoreClockFrom(fork + 1, index, clock),
                new StoreCommand.AdvanceStoreClockFrom(fork, index + 1, clock))) {
            var result = cluster.decide(foreign);
            assertInstanceOf(ControllerResponse.Refused.class, result.response());
            assertEquals(List.of(), result.records());
        }
        cluster.execute(new StoreCommand.AdvanceStoreClockFrom(fork, index, clock));
        assertEquals(clock, cluster.image().remoteLogs().clock());
    }

    @Test
    void aClusterBelowTheFeatureLevelWritesNoRecordOfTheStore() {
        cluster.apply(List.of(new MetadataRecord.FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.QUEUES.number())));
        var result = cluster.decide(new StoreCommand.AdvanceStoreClock(new StoreClock(1, 0, 0)));
        assertEquals(List.of(), result.records());
        assertInstanceOf(ControllerResponse.Refused.class, result.response());
    }
}
