package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.log.EpochEnd;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.DeletedUnread;
import io.millrace.model.HeapSize;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.GroupPosition;
import io.millrace.replica.Partition;
import io.millrace.replica.PerShard;
import io.millrace.replica.RemoteReader;
import io.millrace.replica.read.TimeResult;
import io.millrace.request.RecordedMetrics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Measures groups of loop 0 with partitions on two loops, under a manual clock.
class GroupLagMonitorTest extends LagMonitorFixture {

    @Test
    void theLagInSecondsIsTheAgeOfTheOldestUncommittedRecord() {
        fixture.createOrders(2);
        fixture.append(1, 10);
        fixture.clock.advance(10_000);
        fixture.append(1, 10, 10);
        commit("g", 0, 0);
        commit("g", 1, 0);
        fixture.clock.advance(5_000);
        runRound();
        assertEquals(List.of(0L, 0L), List.of(records("g", 0), seconds("g", 0)), "there is nothing to read");
        assertEquals(List.of(3L, 15L), List.of(records("g", 1), seconds("g", 1)));

        commit("g", 1, 1);
        fixture.clock.advance(1_000);
        runRound();
        assertEquals(List.of(2L, 6L), List.of(records("g", 1), seconds("g", 1)));

        commit("g", 1, 3);
        runRound();
        assertEquals(List.of(0L, 0L), List.of(records("g", 1), seconds("g", 1)));
    }

    @Test
    void thePositionOfAGroupIsTheSumOverItsPartitions() {
        fixture.createOrders(2);
        fixture.append(0, 10, 10);
        fixture.append(1, 10, 10, 10);
        commit("g", 0, 1);
        runRound();
        var inOnePartition = position();
        commit("g", 1, 1);
        fixture.clock.advance(5_000);
        runRound();
        var inBoth = position();
        assertEquals(List.of(5L, 2L, 3L), List.of(inBoth.ends(), inBoth.finished(), inBoth.lag()));
        assertFalse(inBoth.follows(inOnePartition), "the offsets of a further partition are no traffic");

        fixture.clock.advance(5_000);
        runRound();
        assertTrue(position().follows(inBoth));
    }

    private GroupPosition position() {
        return fixture.metrics.groupPositions().getFirst();
    }

    @Test
    void theLeaderIsAskedForPartitionsOnOtherNodes() {
        int other = BrokerFixture.NODE + 1;
        fixture.applyRecords(
                new TopicCreated(BrokerFixture.ORDERS, "orders"),
                new PartitionCreated(BrokerFixture.ORDERS, 0, PartitionState.ofReplicas(List.of(other))));
        commit("g", 0, 3);
        endElsewhere = new PartitionEnds.End(Errors.NONE, 10);
        runRound();
        assertEquals(7, records("g", 0));
        endElsewhere = PartitionEnds.End.unknown(Errors.LEADER_NOT_AVAILABLE);
        runRound();
        assertEquals(7, records("g", 0), "the last lag that is known");
        assertEquals(GroupPosition.UNKNOWN, position().lag(), "a chart has a gap instead");
        startElsewhere = new PartitionEnds.End(Errors.NONE, 8);
        endElsewhere = new PartitionEnds.End(Errors.NONE, 10);
        runRound();
        assertEquals(2, records("g", 0), "deleted records do not count");
    }

    @Test
    void theLagIsComparedWithTheRetentionByTimeAndBySize() {
        fixture.createOrders(1);
        setOfTopic("retention.ms", "10000");
        fixture.append(0, 10, 10);
        commit("g", 0, 1);
        deleted = new DeletedUnread(7, 0, 1, List.of());
        fixture.clock.advance(2_000);
        runRound();
        assertEquals(20, value(USED, "g", 0));
        assertEquals(7, value("millrace_group_deleted_unread_records", "g", 0));

        setOfTopic("retention.bytes", Long.toString(fixture.orders(0).sizeBytes() / 2));
        runRound();
        assertEquals(100, value(USED, "g", 0));

        setOfTopic("cleanup.policy", "compact");
        runRound();
        assertEquals(0, value(USED, "g", 0));
    }

    @Test
    void withoutAReplicaTheRetentionIsComparedWithTheTimeThatRecordsWereSeenWaiting() {
        fixture.applyRecords(
                new TopicCreated(BrokerFixture.ORDERS, "orders"),
                new PartitionCreated(
                        BrokerFixture.ORDERS, 0, PartitionState.ofReplicas(List.of(BrokerFixture.NODE + 1))));
        setOfTopic("retention.ms", "10000");
        endElsewhere = new PartitionEnds.End(Errors.NONE, 10);
        commit("g", 0, 3);
        runRound();

        fixture.clock.advance(8_000);
        commit("g", 0, 9);
        runRound();

        assertEquals(80, value(USED, "g", 0));
    }

    private void setOfTopic(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), name, value));
    }

    /// Members of a share group finish records in any order.
    @Test
    void finishedRecordsDoNotCount() {
        fixture.createOrders(1);
        fixture.append(0, 10, 10, 10, 10);
        commit("g", 0, 1);
        finished = 2;
        runRound();
        assertEquals(1, records("g", 0));
    }

    @Test
    void theTimestampOfARecordIsLookedUpOnce() {
        fixture.createOrders(1);
        fixture.append(0, 10);
        fixture.runAll();
        commit("g", 0, 0);
        startRound("orders");
        fixture.runLoops();
        assertEquals(1, fixture.files.waiting(), "the lookup runs on a file thread");
        fixture.runAll();

        fixture.clock.advance(7_000);
        startRound("orders");
        fixture.runLoops();
        assertEquals(0, fixture.files.waiting());
        assertEquals(7, seconds("g", 0), "the lag grows with the clock");
    }

    @Test
    void lagsInTheObjectStoreTakeTurnsForAFewDownloads() {
        var store = new SearchedStore(new ArrayList<>());
        fixture.shards.setRemoteReaders(new PerShard<>(fixture.shards, _ -> store));
        fixture.createOrders(1);
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, 1), 1, 1),
                new OffsetRange(0, 100),
                0,
                1,
                1,
                new ManifestSummary.Oldest(100, 1, 1),
                new ManifestSummary.Compaction(0, 0, 0, ManifestSummary.NEVER));
        fixture.applyRecords(new MetadataRecord.RemoteLogSet(
                new PartitionId(BrokerFixture.ORDERS, 0), new RemoteLog(1, 0, objects)));
        fixture.runAll();

        for (int round = 0; round < 3; round++) {
            for (int group = 0; group < 5; group++) commit("g" + group, 0, 10L * group + round);
            runRound();
        }
        assertEquals(List.of(0L, 10L, 21L, 31L, 42L, 2L), store.offsets());
    }

    /// Notes from which offsets on it is searched.
    private record SearchedStore(List<Long> offsets) implements RemoteReader {
        @Override
        public Promise<TimeResult> findByTime(Partition partition, long timestampMs, OffsetRange range) {
            offsets.add(range.first());
            return Promise.completed(TimeResult.NONE);
        }

        @Override
        public Result read(Partition partition, Request request) {
            return new Result.End();
        }

        @Override
        public Promise<Optional<EpochEnd>> findEndOfEpoch(Partition partition, int epoch) {
            return new Promise<>();
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }
    }

    @Test
    void deletedRecordsDoNotCountAsLag() throws IOException {
        fixture.createOrders(1);
        fixture.append(0, 10, 10, 10);
        assertEquals(2L, fixture.orders(0).deletions().deleteBefore(2).orElseThrow());
        commit("g", 0, 1);
        runRound();
        assertEquals(1, records("g", 0));
    }

    @Test
    void roundsDoNotOverlap() {
        fixture.createOrders(1);
        fixture.append(0, 10);
        fixture.runAll();
        commit("g", 0, 0);
        startRound("orders");
        fixture.runLoops();
        commit("g", 0, 1);
        startRound("orders");
        fixture.runLoops();
        assertEquals(1, fixture.files.waiting());
        assertEquals(1, records("g", 0), "the first round still reads");
        fixture.runAll();
        runRound();
        assertEquals(0, records("g", 0));
    }

    @Test
    void offsetsThatARoundLeavesOutComeFirstInTheNext() {
        fixture.createOrders(1);
        fixture.append(0, 10);
        int groups = GroupLagMonitor.MAX_LOOKUPS_PER_ROUND + 100;
        for (int i = 0; i < groups; i++) commit("g" + i, 0, 0);
        fixture.clock.advance(3_000);
        runRound();
        assertEquals(GroupLagMonitor.MAX_LOOKUPS_PER_ROUND, withSeconds(3));

        fixture.append(0, 10);
        for (int i = 0; i < GroupLagMonitor.MAX_LOOKUPS_PER_ROUND; i++) commit("g" + i, 0, 1);
        fixture.clock.advance(1_000);
        runRound();
        assertEquals(
                100 + 100, withSeconds(4), "the last 100 for the first time, and 100 that keep their last timestamp");
        assertEquals(GroupLagMonitor.MAX_LOOKUPS_PER_ROUND - 100, withSeconds(1));
        runRound();
        assertEquals(GroupLagMonitor.MAX_LOOKUPS_PER_ROUND, withSeconds(1));
    }

    private long withSeconds(long seconds) {
        return committed.keySet().stream()
                .filter(group -> seconds(group, 0) == seconds)
                .count();
    }

    @Test
    void theLastTimestampIsKeptWhileTheFileThreadsAreBusy() {
        fixture.createOrders(1);
        fixture.append(0, 10);
        commit("g", 0, 0);
        runRound();
        fixture.clock.advance(2_000);
        fixture.append(0, 10);
        commit("g", 0, 1);
        fixture.files.isFull = true;
        runRound();
        assertEquals(List.of(1L, 2L), List.of(records("g", 0), seconds("g", 0)));
        fixture.files.isFull = false;
        runRound();
        assertEquals(0, seconds("g", 0));
    }

    @Test
    void untilATimestampIsReadTheLagIsTheTimeThatRecordsWereSeenWaiting() {
        fixture.createOrders(1);
        fixture.append(0, 10, 10);
        fixture.clock.advance(5_000);
        commit("g", 0, 0);
        fixture.files.isFull = true;
        runRound();
        fixture.clock.advance(400_000);
        commit("g", 0, 1);
        runRound();
        assertEquals(400, seconds("g", 0));
        fixture.files.isFull = false;
        runRound();
        assertEquals(405, seconds("g", 0));
    }

    @Test
    void gaugesAreRemovedWithTheCommittedOffset() {
        fixture.createOrders(1);
        commit("g", 0, 0);
        commit("g", 9, 0);
        commit("h", 0, 0);
        runRound();
        assertEquals(2, fixture.metrics.gauges(RECORDS));
        assertEquals(-1, records("g", 9), "there is no such partition");

        committed.remove("g");
        runRound();
        assertEquals(List.of(-1L, 0L), List.of(records("g", 0), records("h", 0)));
        fixture.applyRecords(new TopicDeleted(BrokerFixture.ORDERS));
        runRound();
        assertEquals(0, fixture.metrics.gauges(RECORDS));
        assertEquals(0, fixture.metrics.gauges(SECONDS));
    }

    @Test
    void theNumberOfGaugesHasALimit() {
        fixture.createOrders(1);
        for (int i = 0; i < LagBudget.MAX_PARTITION_SERIES + 5; i++) commit("g" + i, 0, 0);
        runRound();
        assertEquals(LagBudget.MAX_PARTITION_SERIES, withSeconds(0), "of partitions");
        assertEquals(LagBudget.MAX_PARTITION_SERIES + 5, fixture.metrics.gauges(RECORDS));
        assertEquals(LagBudget.MAX_PARTITION_SERIES + 5, fixture.metrics.gauges(SECONDS));

        for (int i = 0; i < 10; i++) committed.remove("g" + i);
        runRound();
        runRound();
        assertEquals(
                LagBudget.MAX_PARTITION_SERIES - 5,
                fixture.metrics.gauges(RECORDS),
                "the removed gauges have been replaced");
        lag.removeAll();
        assertEquals(0, fixture.metrics.gauges(RECORDS));
    }

    @Test
    void aGroupBeyondTheLimitHasTheSumOfItsLags() {
        fixture.createOrders(2);
        fixture.append(1, 10, 10, 10);
        fixture.clock.advance(4_000);
        for (int i = 0; i < LagBudget.MAX_PARTITION_SERIES; i++) commit("g" + i, 0, 0);
        commit("late", 0, 2);
        commit("late", 1, 0);
        endElsewhere = new PartitionEnds.End(Errors.NONE, 3);
        String[] labels = {"group", "late", "topic", "", "partition", ""};

        runRound();
        assertEquals(1 + 3, fixture.metrics.value(RECORDS, labels));
        assertEquals(4, fixture.metrics.value(SECONDS, labels));

        endElsewhere = PartitionEnds.End.unknown(Errors.LEADER_NOT_AVAILABLE);
        runRound();
        assertEquals(1 + 3, fixture.metrics.value(RECORDS, labels), "the last lag that is known");

        committed.remove("late");
        runRound();
        assertEquals(-1, fixture.metrics.value(RECORDS, labels));
    }

    /// Commits in four partitions, a millisecond after the previous commit.
    private void commitEverywhere(String group) {
        fixture.clock.advance(1);
        for (int partition = 0; partition < 4; partition++) commit(group, partition, 0);
    }

    private void abandon(int first, int end) {
        for (int i = first; i < end; i++) commitEverywhere("script-" + i);
        runRound();
    }

    private boolean hasSum(String group) {
        return fixture.metrics.value(RECORDS, "group", group, "topic", "", "partition", "") >= 0;
    }

    @Test
    void everyGroupHasASumBeforeIdleGroupsHaveSeriesForPartitions() {
        lag = newMonitor(0, new LagBudget(20));
        fixture.createOrders(4);
        abandon(0, 5);
        abandon(5, 17);
        for (int i = 0; i < 16; i++) assertTrue(hasSum("script-" + i), "script-" + i);
        assertEquals(0, records("script-16", 3));
        assertEquals(20, fixture.metrics.gauges(RECORDS));
    }

    @Test
    void runningGroupsDisplaceAbandonedGroups() {
        lag = newMonitor(0, new LagBudget(20));
        fixture.createOrders(4);
        fixture.append(3, 10, 10);
        commitEverywhere("silent");
        abandon(0, 50);
        assertFalse(hasSum("silent"));

        withMembers.add("silent");
        commitEverywhere("committing");
        runRound();
        assertTrue(hasSum("committing"));
        commitEverywhere("committing");
        abandon(50, 100);
        assertEquals(List.of(2L, 2L), List.of(records("silent", 3), records("committing", 3)));
        assertFalse(hasSum("committing"), "no record counts twice");
        assertTrue(hasSum("script-99"));
        assertEquals(20, fixture.metrics.gauges(RECORDS));

        withMembers.clear();
        fixture.clock.advance(3_600_000);
        runRound();
        assertTrue(hasSum("silent"), "a group that has stopped comes before older groups");
    }

    @Test
    void theAbandonedGroupsOfAnotherLoopGiveWay() {
        var budget = new LagBudget(20);
        lag = newMonitor(0, budget);
        fixture.createOrders(4);
        abandon(0, 50);
        var other = newMonitor(1, budget);
        var billing =
                new GroupLagMonitor.Source("billing", 1, true, 0, reader -> reader.onOffset("orders", 0, position(0)));
        for (int round = 0; round < 2; round++) {
            other.startRound(List.of(billing));
            runRound();
            assertTrue(fixture.metrics.gauges(RECORDS) <= 20);
        }
        assertEquals(0, records("billing", 0));
    }

    @Test
    void aLoopThatHasEndedDoesNotBlockTheRound() {
        fixture.createOrders(2);
        fixture.append(0, 10);
        fixture.append(1, 10);
        commit("g", 0, 0);
        commit("g", 1, 0);
        fixture.loops.get(1).hasEnded = true;
        runRound();
        assertEquals(List.of(1L, 0L), List.of(records("g", 0), records("g", 1)));
    }

    @Test
    void aSeriesTakesNoMoreThanTheMemoryAccountCounts() {
        var metrics = new RecordedMetrics();
        var budget = new LagBudget(1_000);
        var series = new LagSeries(0, budget, metrics, _ -> {});
        var sources = IntStream.range(0, 500)
                .mapToObj(i -> new GroupLagMonitor.Source("console-consumer-" + i, 1, false, 0, _ -> {}))
                .toList();
        for (var source : series.beginRound(1, sources, 0)) {
            var added = Objects.requireNonNull(series.findOrAdd(new PartitionLag.Key(source.group(), "orders", 0)));
            added.onStored(BrokerFixture.ORDERS, position(1).stored(), false);
            added.onMeasured(PartitionLag.Measurement.of(1, 0, 0, 10, 100));
            series.exportIdleTime(source.group());
        }
        HeapSize.assertAtMost(budget.usedBytes(), HeapSize.of(series), series);
    }
}
