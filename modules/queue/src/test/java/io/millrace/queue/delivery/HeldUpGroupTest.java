package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.GAP;
import static io.millrace.coordinator.delivery.AcknowledgeType.REJECT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RELEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import io.millrace.model.OffsetRange;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.maintenance.CompactionScheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One record, key or member does not hold up the others, and whatever does is reported.
class HeldUpGroupTest extends DeliveryNodeTest {
    private static ShareFetchRequestData one(ShareMember member) {
        return member.request(0).setMaxRecords(1).setShareAcquireMode((byte) 1);
    }

    private long stalled(DeliveryStall stall) {
        return metrics.value(
                "millrace_share_stalled", "group", "app", "topic", "orders", "partition", "0", "reason", stall.label());
    }

    @Test
    void pausesGrowUpToTheLongestOfTheGroup() {
        set("share.retry.backoff.ms", "1000");
        set("share.retry.backoff.max.ms", "1500");
        append(1);
        a.fetch(0);
        for (int pauseMs : List.of(1_000, 1_500, 1_500)) {
            a.acknowledge(0, 0, RELEASE);
            var waiting = a.send(a.request().setMaxWaitMs(20_000));
            fixture.advanceTime(pauseMs - 1);
            assertFalse(waiting.isDone());
            fixture.advanceTime(1);
            assertEquals(1, ShareMember.acquired(waiting).size());
        }
    }

    @Test
    void aPauseOutlastsTheLastMemberAndTheLeader() {
        set("share.retry.backoff.ms", "600000");
        append(1);
        a.fetch(0);
        a.acknowledge(0, 0, RELEASE);
        a.close();
        fixture.advanceTime(300_000);
        start();

        var waiting = b.send(b.request(0).setMaxWaitMs(600_000));
        fixture.advanceTime(299_999);
        assertFalse(waiting.isDone());
        fixture.advanceTime(1);
        assertEquals(List.of("0: 0-0 x2"), ShareMember.acquired(waiting));
    }

    @Test
    void aKeyWithABacklogDoesNotHoldUpOtherKeys() {
        set("share.order", "key");
        for (int i = 0; i < 10; i++) append("x".repeat(10_000), "", "");
        append("y", "", "");

        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(a.send(one(a))));
        assertEquals(List.of("0: 100000-100000 x1"), ShareMember.acquired(b.send(one(b))));
    }

    @Test
    void theFirstRecordIsTheMostUrgentOfTheWholeBacklog() {
        set("share.priority", "true");
        for (int i = 0; i < 20; i++) append("x".repeat(10_000), "", "");
        append("y", "priority", "9");

        assertEquals(List.of("0: 200000-200000 x1"), a.fetch(0));
    }

    /// The group knows 1,000 records of the key, of which compaction then leaves the last.
    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void recordsOfAKeyThatCompactionHasRemovedArePassedTogether(int recordsPerBatch) {
        set("share.order", "key");
        setOfTopic("cleanup.policy", "compact");
        setOfTopic("segment.ms", "1");
        for (int i = 0; i < 1_000; i += recordsPerBatch) append("x".repeat(recordsPerBatch), "", "");
        assertEquals(List.of("0: 0-0 x1"), a.fetch(0));
        compact();
        a.acknowledge(0, 0, ACCEPT);
        int writes = states.changes.size();

        // the leader does not read a batch that it sends, so it learns from the member that a record is missing
        if (recordsPerBatch > 1) {
            assertEquals(List.of("0: 1-1 x1"), ShareMember.acquired(a.send(one(a))));
            a.acknowledge(1, 1, GAP);
        }
        var acquired = new ArrayList<>(a.fetch());
        if (acquired.size() < 2) acquired.addAll(a.fetch());

        assertEquals(Set.of("0: 999-999 x1", "0: 1000-1000 x1"), Set.copyOf(acquired));
        assertTrue(states.changes.size() - writes < 5, "one write for each record");
    }

    /// Appends a record with the key `y` to a new segment, and compacts the others.
    private void compact() {
        fixture.advanceTime(2);
        append("y", "", "");
        fixture.runAll();
        new CompactionScheduler(fixture.shards, fixture.shardContext, fixture.logDirectory).start();
        // it begins after 15 seconds, and each of its steps is a delayed task
        for (int i = 0; i < 200; i++) {
            fixture.files.endDelays();
            fixture.advanceTime(100);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWaitingFetchGetsTheNextRecordOfAKeyWhenAPausedRecordExpiresOrIsDeleted(boolean expires) throws IOException {
        set("share.order", "key");
        set("share.retry.backoff.ms", "600000");
        setOfTopic("delivery.ttl.ms", "0");
        append("x", "expire-after", expires ? "2s" : "1h");
        append("x", "", "");
        a.fetch(0);
        a.acknowledge(0, 0, RELEASE);
        var waiting = a.send(a.request().setMaxWaitMs(20_000));

        if (!expires) fixture.orders(0).deletions().deleteBefore(1);
        passSeconds(3);

        assertEquals(List.of("0: 1-1 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void readsThatHaveToBeRepeatedDoNotMultiply() {
        set("share.order", "key");
        var waiting = a.send(a.request(0).setMaxWaitMs(20_000));
        fixture.files.isFull = true;
        for (int i = 0; i < 20; i++) {
            append(1);
            fixture.advanceTime(1);
        }

        int before = readCount;
        for (int i = 0; i < 100; i++) fixture.advanceTime(1);
        assertEquals(5, readCount - before);

        fixture.files.isFull = false;
        fixture.advanceTime(20);
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void withoutMemoryToLookAheadTheGroupSaysSo() {
        memory = new LookaheadMemory(0, MemoryAccount.UNLIMITED);
        start();
        set("share.order", "key");
        for (int i = 0; i < 5; i++) append("x".repeat(10_000), "", "");
        append("y", "", "");
        a.fetch(0);

        assertEquals(List.of(), b.fetch(0));
        passSeconds(7);
        assertEquals(DeliveryStall.LOOKAHEAD, counts().stall());
    }

    @Test
    void aMemberThatHasAllLocksDoesNotHoldUpANewMember() {
        append("x".repeat(4_000), "", "");
        append(1);
        assertEquals(List.of("0: 0-3999 x1"), a.fetch(0));

        assertEquals(List.of(), a.fetch());
        var waiting = b.send(b.request(0));
        fixture.advanceTime(LockShares.EXCESS_AFTER_MS);
        assertEquals(List.of("0: 4000-4000 x1"), ShareMember.acquired(waiting));
    }

    /// Each partition in a response costs a read, and a write of the state.
    @Test
    void aMemberGetsItsPartFromOnePartition() {
        b.send(b.request(0, 2).setMaxWaitMs(0));
        append("x".repeat(4_000), "", "");
        fixture.append(2, 10);

        assertEquals(
                List.of("0: 0-3999 x1"),
                ShareMember.acquired(a.send(a.request(0, 2).setMaxRecords(8_000))));
        assertEquals(List.of("2: 0-0 x1"), b.fetch());
    }

    @Test
    void aLimitOfLocksThatSomebodyHasChosenHoldsForAll() {
        set("share.partition.max.record.locks", "100");
        append("x".repeat(100), "", "");
        append(1);
        a.fetch(0);

        assertEquals(List.of(), b.fetch(0));
        passSeconds(7);
        assertEquals(1, stalled(DeliveryStall.LOCKS));

        a.acknowledge(0, 99, ACCEPT);
        passSeconds(1);
        assertEquals(-1, stalled(DeliveryStall.LOCKS));
    }

    @Test
    void deadLettersThatCannotBeWrittenAreReportedWhileOtherRecordsAreDelivered() {
        set("share.partition.max.record.locks", "100");
        deadLetterError = Errors.POLICY_VIOLATION;
        append("x".repeat(100), "", "");
        append(1);
        a.fetch(0);
        a.acknowledge(0, 99, REJECT);

        assertEquals(List.of("0: 100-100 x1"), a.fetch());
        passSeconds(8);
        assertEquals(1, stalled(DeliveryStall.DEAD_LETTERS));
        assertEquals(100, counts().failed());
    }

    /// What delayed records leave behind: batches without records, and a batch with only its last record.
    private void appendGaps() throws MalformedRecords {
        var empty = new RecordBatch(fixture.batch(10), 0);
        for (int i = 0; i < 500; i++) appendUnchecked(empty.withoutRecords());
        var whole = new BatchBuilder();
        for (int i = 0; i < 100; i++) whole.add(LogRecord.of(fixture.clock.wallMs(), null, bytes("job")));
        var last = new BitSet();
        last.set(99);
        appendUnchecked(fixture.shardContext
                .codecs()
                .filter()
                .filter(new RecordBatch(whole.build(), 0), last, BatchFilter.NO_DELETE_HORIZON));
    }

    @Test
    void offsetsWithoutARecordCostNoRequest() throws MalformedRecords {
        appendGaps();

        assertEquals(List.of("0: 599-599 x1"), ShareMember.acquired(a.send(one(a))));
    }

    @Test
    void offsetsWithoutARecordAreNotCounted() throws MalformedRecords {
        var _ = states.create(fixture.shard(0), FIRST, 0);
        appendGaps();
        setOfTopic("delivery.delay", "on");

        assertEquals(new DeliveryCounts(1, 0, 0, 0, fixture.clock.wallMs(), null), counts());
    }

    @Test
    void expiredRecordsAreNotReadyAlthoughNoMemberHasAskedForThem() {
        var _ = states.create(fixture.shard(0), FIRST, 0);
        setOfTopic("delivery.ttl.ms", "2000");
        append(3);
        passSeconds(3);
        append(1);

        assertEquals(1, counts().ready());
        assertEquals(3, states.stateOf(FIRST).startOffset());
    }

    @Test
    void unfinishedRecordsAreCountedByTheirState() {
        set("share.retry.backoff.ms", "600000");
        long firstMs = fixture.clock.wallMs();
        append("abcdefghij", "", "");
        assertEquals(10, counts().ready());
        a.fetch(0);
        a.acknowledge(1, 2, ACCEPT);
        a.acknowledge(3, 5, RELEASE);
        fixture.advanceTime(1_000);
        append(1);

        assertEquals(new DeliveryCounts(1, 5, 3, 0, firstMs, null), counts());
    }

    @ParameterizedTest
    @ValueSource(strings = {"other,app", "*"})
    void aGroupThatTheTopicWaitsForBeginsWithTheFirstRecord(String consumers) {
        set("share.auto.offset.reset", "latest");
        setOfTopic("retention.consumers", consumers);
        append(2);

        assertEquals(List.of("0: 0-1 x1"), a.fetch(0));
    }

    @Test
    void skippedRecordsAreRememberedWhileTheyExist() throws IOException {
        set("share.auto.offset.reset", "latest");
        append(2);
        a.fetch(0);
        assertEquals(2, states.stateOf(FIRST).progress().skippedEnd());

        fixture.orders(0).deletions().deleteBefore(2);
        passSeconds(2);
        assertEquals(0, states.stateOf(FIRST).progress().skippedEnd());
    }

    /// Older nodes would not know that the records in a set are finished.
    @Test
    void beforeTheUpgradeFinishedRecordsAreStoredAsBatches() {
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.SHARED_VIEWS.number()));
        append(3);
        a.fetch(0);
        a.acknowledge(1, 1, ACCEPT);

        assertEquals(
                List.of(new StateBatch(new OffsetRange(1, 2), DeliveryState.ACKNOWLEDGED, 1)),
                states.stateOf(FIRST).withoutLocks().batches());
        assertEquals(Progress.NONE, states.stateOf(FIRST).progress());
    }

    @Test
    void onlyUnfinishedRecordsCountAsDeletedAlsoForTheNextLeader() throws IOException {
        append(5);
        a.fetch(0);
        a.acknowledge(1, 2, ACCEPT);
        a.close();

        fixture.orders(0).deletions().deleteBefore(4);
        assertEquals(List.of("0: 4-4 x2"), b.fetch(0));
        b.acknowledge(4, 4, ACCEPT);
        start();

        assertEquals(2, Objects.requireNonNull(counts().deleted()).passed());
    }

    @Test
    void aStoppingNodeHandsOutNothingAndWaitsForAcknowledgements() {
        append(1);
        b.fetch(0);

        var drained = requests.deliveries().drain(fixture.shard(1));
        passSeconds(1);
        append(1);
        assertEquals(List.of(), a.fetch(0));
        assertFalse(drained.isDone());

        b.acknowledge(0, 0, ACCEPT);
        passSeconds(1);
        assertTrue(drained.isDone());
        assertEquals(1, states.stateOf(FIRST).startOffset());
    }
}
