package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.REJECT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RELEASE;
import static io.millrace.coordinator.delivery.AcknowledgeType.RENEW;
import static io.millrace.queue.delivery.ShareMember.acknowledging;
import static io.millrace.queue.delivery.ShareMember.acquired;
import static io.millrace.queue.delivery.ShareMember.code;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.model.OffsetRange;
import io.millrace.queue.sharestate.DeadLetters.DeadRecords;
import io.millrace.queue.sharestate.ShareStateStore.Change;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Sessions, acknowledgements and the stored state.
class ShareFetchHandlerTest extends DeliveryNodeTest {
    @Test
    void membersGetDifferentRecords() {
        append(10);
        var few = a.request(0).setMaxRecords(4);
        assertEquals(List.of("0: 0-3 x1"), acquired(a.send(few)));
        assertEquals(List.of("0: 4-9 x1"), b.fetch(0));
        assertEquals(List.of(), a.fetch());
    }

    /// Its client would wait for the acknowledgements between any two small responses.
    @Test
    void aQuickMemberGetsMoreThanItAsksFor() {
        append(40);
        assertEquals(List.of("0: 0-1 x1"), acquired(a.send(a.request(0).setMaxRecords(2))));
        fixture.advanceTime(20);
        assertEquals(List.of("0: 2-11 x1"), acquired(a.send(a.request().setMaxRecords(2))));
        fixture.advanceTime(1000);
        assertEquals(List.of("0: 12-13 x1"), acquired(a.send(a.request().setMaxRecords(2))));
        var limited = a.request().setMaxRecords(2).setShareAcquireMode((byte) 1);
        assertEquals(List.of("0: 14-15 x1"), acquired(a.send(limited)));
    }

    @Test
    void aMemberLeavesRecordsForOthers() {
        set("share.partition.max.record.locks", "100");
        append(1);
        assertEquals(List.of("0: 0-0 x1"), b.fetch(0));
        append(200);
        assertEquals(List.of("0: 1-50 x1"), a.fetch(0));
        assertEquals(List.of("0: 51-99 x1"), b.fetch());
    }

    /// They are sent from the file.
    @Test
    void recordsOfATopicNeedNoMemory() {
        var large = fixture.requestContext(
                ApiKeys.FETCH, 18, new TestConnection(fixture.loops.getFirst()), new TestFrame(ByteBuffer.allocate(0)));
        append(1);
        assertEquals(List.of("0: 0-0 x1"), a.fetch(0));
        large.memory().add(fixture.memory.availableBytes());
        append(1);
        assertEquals(List.of("0: 1-1 x1"), a.fetch());
        large.memory().release();
    }

    @Test
    void aFetchWaitsForRecords() {
        var waiting = b.send(b.request(0, 1));
        assertFalse(waiting.isDone());
        fixture.append(1, 10);
        assertEquals(List.of("1: 0-0 x1"), acquired(waiting));
        var empty = b.send(b.request());
        fixture.advanceTime(499);
        assertFalse(empty.isDone());
        fixture.advanceTime(1);
        assertEquals(0, empty.value().responses().size());
    }

    /// A single new record must not wake all who wait.
    @Test
    void thoseWhoWaitGetTheirTurn() {
        var first = a.send(a.request(0));
        var second = b.send(b.request(0));
        append(1);
        assertEquals(List.of("0: 0-0 x1"), acquired(first));
        assertFalse(second.isDone());
        append(1);
        assertEquals(List.of("0: 1-1 x1"), acquired(second));
    }

    @Test
    void anAcknowledgementIsConfirmedWhenItIsStored() {
        append(3);
        a.fetch(0);
        states.isHolding = true;
        var first = a.acknowledge(0, 1, ACCEPT);
        var second = a.acknowledge(2, 2, REJECT);
        assertFalse(first.isDone());
        int writes = states.changes.size();
        states.complete();
        fixture.runAll();
        assertEquals(Errors.NONE.code(), code(first));
        assertFalse(second.isDone());
        states.complete();
        assertEquals(Errors.NONE.code(), code(second));
        assertEquals(writes + 2, states.changes.size());
        assertEquals(
                DeliveryState.ARCHIVING,
                states.stateOf(FIRST).batches().getFirst().state());
        fixture.runAll();
        states.complete();
        assertEquals(3, states.stateOf(FIRST).startOffset());
    }

    @Test
    void aFetchAcknowledgesToo() {
        append(3);
        a.fetch(0);
        var response = a.send(acknowledging(a.request(), 0, 0, RELEASE));
        assertEquals(List.of("0: 0-0 x2"), acquired(response));
        var wrong = a.send(acknowledging(a.request(), 7, 7, ACCEPT).setMaxWaitMs(0));
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                wrong.value()
                        .responses()
                        .iterator()
                        .next()
                        .partitions()
                        .getFirst()
                        .acknowledgeErrorCode());
    }

    @Test
    void theNextLeaderContinuesWithWhatIsStored() {
        append(6);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(1, 2, ACCEPT)));
        assertEquals(Errors.NONE.code(), code(a.acknowledge(4, 4, RELEASE)));
        start();
        assertEquals(List.of("0: 4-4 x2"), b.fetch(0));
        assertEquals(List.of("0: 0-0 x1", "0: 3-3 x1", "0: 5-5 x1"), a.fetch(0));
    }

    /// Otherwise the next leader could begin later, and nobody would get the records in between.
    @Test
    void theFirstOffsetIsStoredBeforeAnythingIsDelivered() {
        set("share.auto.offset.reset", "latest");
        append(2);
        states.isHolding = true;
        var waiting = a.send(a.request(0));
        append(1);
        assertFalse(waiting.isDone());
        states.complete();
        fixture.runAll();
        assertEquals(List.of("0: 2-2 x1"), acquired(waiting));
        start();
        append(1);
        assertEquals(List.of("0: 2-3 x1"), a.fetch(0));
    }

    @Test
    void aGroupCanBeginAtATime() {
        append(2);
        fixture.advanceTime(60_000);
        append(1);
        set("share.auto.offset.reset", "by_duration:PT30S");
        assertEquals(List.of("0: 2-2 x1"), acquired(a.send(a.request(0))));
    }

    @Test
    void aMemberThatDisconnectsReleasesItsRecords() {
        append(2);
        a.fetch(0);
        var waiting = b.send(b.request(0));
        assertFalse(waiting.isDone());
        a.disconnect();
        assertEquals(List.of("0: 0-1 x2"), acquired(waiting));
    }

    /// Nobody would release what it gets from the other partition.
    @Test
    void aMemberThatDisconnectsDuringAReadGetsNothing() {
        var other = new ShareMember(fixture, requests, "c", 1);
        other.fetch(0, 2); // loads the states
        fixture.advanceTime(1_000);
        append(1);
        fixture.append(2, 10);
        fixture.advanceTime(60_000);
        beforeRead = a::disconnect;
        assertEquals(List.of(), a.fetch(0, 2));
        assertEquals(List.of("0: 0-0 x1", "2: 0-0 x1"), b.fetch(0, 2));
    }

    @Test
    void aMemberMayReconnectToAnotherEventLoop() {
        new ShareMember(fixture, requests, "c", 1).fetch(1);
        append(1);
        b.fetch(0);
        append(1);
        assertEquals(List.of("0: 1-1 x1"), new ShareMember(fixture, requests, "b", 0).fetch(0));
    }

    @Test
    void aMemberThatEndsItsSessionReleasesItsRecords() {
        append(2);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), a.close().value().errorCode());
        assertEquals(List.of("0: 0-1 x2"), b.fetch(0));
        assertEquals(Errors.SHARE_SESSION_NOT_FOUND.code(), a.close().value().errorCode());
    }

    @Test
    void recordsAreDeliveredAgainWhenTheLockExpires() {
        append(2);
        a.fetch(0);
        b.fetch(0);
        fixture.advanceTime(20_000);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(1, 1, RENEW)));
        var waiting = b.send(b.request().setMaxWaitMs(60_000));
        fixture.advanceTime(9_999);
        assertFalse(waiting.isDone());
        fixture.advanceTime(1);
        assertEquals(List.of("0: 0-0 x2"), acquired(waiting));
        assertEquals(Errors.INVALID_RECORD_STATE.code(), code(a.acknowledge(0, 0, ACCEPT)));
        assertEquals(Errors.NONE.code(), code(a.acknowledge(1, 1, ACCEPT)));
    }

    @Test
    void sessionsHaveEpochs() {
        a.fetch(0);
        var repeated = a.request().setShareSessionEpoch(5);
        assertEquals(
                Errors.INVALID_SHARE_SESSION_EPOCH.code(),
                a.send(repeated).value().errorCode());
        var unknown = b.request().setShareSessionEpoch(1);
        assertEquals(
                Errors.SHARE_SESSION_NOT_FOUND.code(), b.send(unknown).value().errorCode());
        var acknowledging = acknowledging(b.request().setShareSessionEpoch(0), 0, 0, ACCEPT);
        assertEquals(
                Errors.INVALID_REQUEST.code(), b.send(acknowledging).value().errorCode());
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                b.send(b.request(0).setMemberId("")).value().errorCode());
    }

    @Test
    void aClientWaitsIfThereAreTooManySessions() {
        for (int i = 0; i < 4; i++) new ShareMember(fixture, requests, "m" + i, 0).fetch(0);
        var refused = a.send(a.request(0));
        assertFalse(refused.isDone());
        fixture.advanceTime(500);
        assertEquals(Errors.SHARE_SESSION_LIMIT_REACHED.code(), refused.value().errorCode());
    }

    @Test
    void partitionsOfAllLoopsTakeTurns() {
        for (int partition = 0; partition < 4; partition++) fixture.append(partition, 10, 10);
        var one = a.request(0, 1, 2, 3).setMaxRecords(1).setShareAcquireMode((byte) 1);
        assertEquals(List.of("0: 0-0 x1"), acquired(a.send(one)));
        for (int partition = 1; partition < 4; partition++)
            assertEquals(
                    List.of(partition + ": 0-0 x1"),
                    acquired(a.send(a.request().setMaxRecords(1).setShareAcquireMode((byte) 1))));
        assertEquals(4, a.fetch().size());
    }

    @Test
    void unknownPartitionsDoNotEndTheWait() {
        var unknown = a.send(a.request(9));
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
                unknown.value()
                        .responses()
                        .iterator()
                        .next()
                        .partitions()
                        .getFirst()
                        .errorCode());
        assertFalse(b.send(b.request(0, 9)).isDone());
    }

    @Test
    void aWriteIsRepeatedAfterAnErrorThatPasses() {
        append(2);
        a.fetch(0);
        states.refusal = Errors.NOT_COORDINATOR;
        var acknowledged = a.acknowledge(0, 0, ACCEPT);
        fixture.advanceTime(5_000);
        assertFalse(acknowledged.isDone());
        states.refusal = Errors.NONE;
        fixture.advanceTime(1_000);
        assertEquals(Errors.NONE.code(), code(acknowledged));
        assertEquals(1, states.stateOf(FIRST).startOffset());
    }

    @Test
    void aResetOfTheOffsetsIsNoticed() {
        append(4);
        a.fetch(0);
        var _ = states.reset(fixture.shard(0), FIRST, 3);
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER.code(), code(a.acknowledge(0, 0, ACCEPT)));
        var refused = a.send(a.request());
        assertTrue(acquired(refused).isEmpty());
        assertEquals(List.of("0: 3-3 x1"), a.fetch());
    }

    /// The session of `a` keeps the old state in memory, in which there is nothing to deliver.
    @Test
    void aNewSessionNoticesThatTheOffsetsWereReset() {
        append(4);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 3, ACCEPT)));
        var _ = states.reset(fixture.shard(0), FIRST, 2);
        for (int refused = 0; refused < 2; refused++) assertEquals(List.of(), b.fetch(0));
        assertEquals(List.of("0: 2-3 x1"), b.fetch());
    }

    /// After an unclean election, other records get the offsets of those that were lost.
    /// The session of `a` keeps the old state in use.
    @Test
    void aNewSessionGetsNothingOfTheStateBeforeAReset() {
        append(5);
        assertEquals(List.of("0: 0-4 x1"), a.fetch(0));
        a.acknowledge(0, 4, ACCEPT);
        append(2);
        var _ = states.reset(fixture.shard(0), FIRST, 3);
        states.isHoldingReads = true;
        var first = b.send(b.request(0).setMaxWaitMs(10_000));
        assertFalse(first.isDone(), "it is not known yet whether the state is the stored one");
        states.completeReads();
        fixture.runAll();
        assertEquals(List.of(), acquired(first), "the client looks for the leader again");
        assertEquals(List.of("0: 3-6 x1"), b.fetch());
    }

    /// A check that takes long does not stop the others.
    @Test
    void aNewSessionWaitsUntilTheStateIsChecked() {
        append(1);
        a.fetch(0);
        states.isHoldingReads = true;
        append(1);
        var first = b.send(b.request(0).setMaxWaitMs(10_000));
        assertEquals(List.of("0: 1-1 x1"), a.fetch());
        append(1);
        assertFalse(first.isDone());
        states.completeReads();
        fixture.runAll();
        assertEquals(List.of("0: 2-2 x1"), acquired(first));
    }

    @Test
    void recordsAtLostOffsetsAreDelivered() {
        append(2);
        var lost = new StateBatch(new OffsetRange(1, 4), DeliveryState.ACKNOWLEDGED, 1);
        var _ = states.write(fixture.shard(0), FIRST, new Change(0, 0, 0, 3, List.of(lost)));
        assertEquals(List.of("0: 0-1 x1"), a.fetch(0));
        append(4);
        start();
        assertEquals(List.of("0: 0-5 x1"), a.fetch(0));
    }

    /// An administrator resets the offsets of a group without members.
    @Test
    void theStateIsReadAgainAfterTheLastSession() {
        append(4);
        a.fetch(0);
        a.close();
        var _ = states.reset(fixture.shard(0), FIRST, 3);
        assertEquals(List.of("0: 3-3 x1"), b.fetch(0));
    }

    @Test
    void rejectedRecordsGoToTheDeadLetterTopic() {
        set("errors.deadletterqueue.topic.name", "dlq.app");
        append(2);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, REJECT)));
        assertEquals(1, deadLetters.size());
        assertEquals("rejected by a consumer", deadLetters.getFirst().reason());
        assertEquals(1, states.stateOf(FIRST).startOffset());
    }

    @Test
    void whatIsInTheDeadLetterTopicIsNotSentAgain() {
        failureAt = 2;
        append(3);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 2, REJECT)));
        assertEquals(2, states.stateOf(FIRST).startOffset());
        fixture.advanceTime(100);
        assertEquals(
                List.of(new OffsetRange(0, 3), new OffsetRange(2, 3)),
                deadLetters.stream().map(DeadRecords::offsets).toList());
        assertEquals(3, states.stateOf(FIRST).startOffset());
    }

    @Test
    void recordsAreLoadedFromTheDisk() {
        append(3);
        fixture.advanceTime(60_000); // they are not assumed to be in the page cache any more
        assertEquals(List.of("0: 0-2 x1"), a.fetch(0));
    }

    @Test
    void recordsMayBeDeletedWhileTheyAreLoaded() {
        var owner = fixture.shards.owner(ShardFixture.ORDERS, 0);
        var member = new ShareMember(fixture, requests, "c", owner.loop().index());
        member.fetch(0);
        fixture.advanceTime(1_000);
        append(3);
        fixture.advanceTime(60_000);
        var partition = Objects.requireNonNull(owner.partitionIfOpen(ShardFixture.ORDERS, 0));
        owner.loop()
                .execute(() -> assertDoesNotThrow(() -> partition.deletions().deleteBefore(2)));
        var response = member.send(member.request());
        fixture.advanceTime(100);
        assertEquals(List.of("0: 2-2 x1"), ShareMember.acquired(response));
    }

    @Test
    void aSessionForgetsPartitions() {
        append(1);
        a.fetch(0, 1);
        var topic = new ForgottenTopic().setTopicId(ShardFixture.ORDERS).setPartitions(List.of(0));
        var forgetting = a.request().setForgottenTopicsData(List.of(topic));
        append(1);
        var waiting = a.send(forgetting);
        assertFalse(waiting.isDone());
        fixture.append(1, 10);
        assertEquals(List.of("1: 0-0 x1"), acquired(waiting));
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)), "it still had the record");
    }

    @Test
    void theRecordsOfAKeyAreProcessedInOrder() {
        set("share.order", "key");
        append("xyxz", "", "");
        assertEquals(List.of("0: 0-0 x1"), acquired(a.send(a.request(0).setMaxRecords(1))));
        assertEquals(List.of("0: 1-1 x1", "0: 3-3 x1"), b.fetch(0));
        var waiting = b.send(b.request());
        assertFalse(waiting.isDone());
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)));
        assertEquals(List.of("0: 2-2 x1"), acquired(waiting));
    }

    @Test
    void higherPrioritiesAreDeliveredFirst() {
        set("share.priority", "true");
        append("a", "priority", "1");
        append("bc", "priority", "5");
        append("d", "priority", "high");
        assertEquals(List.of("0: 1-2 x1"), a.fetch(0));
        assertEquals(List.of("0: 0-0 x1"), a.fetch());
        assertEquals(List.of("0: 3-3 x1"), a.fetch());
    }

    @Test
    void aRecordExpires() {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "delivery.ttl.ms", "60000"));
        append("a", "expire-after", "5s");
        append("b", "", "");
        append("c", "expire-after", "2h");
        fixture.advanceTime(5_000);
        assertEquals(List.of("0: 1-2 x1"), a.fetch(0));
        assertEquals(1, deadLetters.size());
        assertEquals("its time to live is over", deadLetters.getFirst().reason());
        a.disconnect();
        fixture.advanceTime(55_000);
        assertEquals(List.of("0: 2-2 x2"), b.fetch(0));
    }

    /// Many more than are looked at in one read.
    @Test
    void aBacklogOfExpiredRecordsIsSkippedAtOnce() {
        set("errors.deadletterqueue.topic.name", "");
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "delivery.ttl.ms", "60000"));
        append("a".repeat(10_000), "expire-after", "5s");
        fixture.advanceTime(5_000);
        append("b", "", "");
        assertEquals(List.of("0: 10000-10000 x1"), a.fetch(0));
    }

    @Test
    void aReleasedRecordIsDeliveredAgainAfterAPause() {
        set("share.retry.backoff.ms", "1000");
        append(2);
        a.fetch(0);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, RELEASE)));
        var waiting = b.send(b.request(0).setMaxWaitMs(5_000));
        fixture.advanceTime(999);
        assertFalse(waiting.isDone());
        fixture.advanceTime(1);
        assertEquals(List.of("0: 0-0 x2"), acquired(waiting));
    }

    /// Its client would send thousands of requests a second: a view is in its metadata, but has no records for it.
    private long count(String name, String... type) {
        var labels = new ArrayList<>(List.of("group", "app", "topic", "orders"));
        labels.addAll(List.of(type));
        return metrics.value("millrace_share_" + name + "_total", labels.toArray(String[]::new));
    }

    @Test
    void deliveriesAreCounted() {
        append(6);
        a.fetch(0);
        a.acknowledge(0, 1, ACCEPT);
        a.acknowledge(2, 2, REJECT);
        a.acknowledge(3, 3, RELEASE);
        a.acknowledge(4, 4, RENEW);
        assertEquals(6, count("delivered_records"));
        assertEquals(2, count("record_acknowledgements", "type", "accept"));
        assertEquals(1, count("record_acknowledgements", "type", "reject"));
        assertEquals(1, count("record_acknowledgements", "type", "release"));
        assertEquals(1, count("record_acknowledgements", "type", "renew"));
        assertEquals(1, count("archived_records"), "the rejected one");
        assertEquals(0, count("acquisition_lock_timeouts"));
        fixture.advanceTime(30_000);
        assertEquals(2, count("acquisition_lock_timeouts"));
        for (int hours = 0; hours < 2; hours++) fixture.advanceTime(3_600_000);
        assertEquals(-1, count("delivered_records"), "unused for more than an hour");
    }

    /// Clients create as many groups as they like.
    @Test
    void theNumberOfMetricsIsLimited() {
        var all = new DeliveryMetrics(metrics);
        for (int i = 0; i < 2 * DeliveryMetrics.MAX_GROUPS_AND_TOPICS; i++)
            all.of("g" + i, "orders").onDelivered(1);
        var others = metrics.value("millrace_share_delivered_records_total", "group", "(others)", "topic", "(others)");
        assertEquals(DeliveryMetrics.MAX_GROUPS_AND_TOPICS, others);
    }

    @Test
    void theErrorOfAnUnknownTopicIsDelayed() {
        var topic = new FetchTopic().setTopicId(new Uuid(7, 7));
        topic.partitions().add(new FetchPartition().setPartitionIndex(0));
        var request = a.request();
        request.topics().add(topic);
        var refused = a.send(request);
        fixture.advanceTime(499);
        assertFalse(refused.isDone());
        fixture.advanceTime(1);
        var response = refused.value().responses().iterator().next();
        assertEquals(
                Errors.UNKNOWN_TOPIC_ID.code(), response.partitions().getFirst().errorCode());
    }
}
