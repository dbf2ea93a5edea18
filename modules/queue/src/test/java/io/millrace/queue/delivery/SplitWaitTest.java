package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.REJECT;
import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.api.DeliveryCountsHandler;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestOperations;
import io.millrace.request.TestRequests;
import io.millrace.wire.operation.DeliveryCountsOperation;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Partition 2 is a child of partition 0. Each has one record; `a` reads the parent, and `b` the child.
class SplitWaitTest extends DeliveryNodeTest {

    private static final Uuid VIEW = new Uuid(5, 5);
    private static final Split OPEN = Split.open(0, 2, 4, 0);
    private static final List<String> OF_CHILD = List.of("2: 0-0 x1");

    @BeforeEach
    void grow() {
        set("share.order", "key");
        append(1);
        fixture.append(2, 10);
        sealAt(1);
        states.leaders = parent -> TestOperations.respond(
                        DELIVERY_COUNTS,
                        new DeliveryCountsHandler(requests, states)::answer,
                        TestRequests.of(1, fixture.shard(0)),
                        DELIVERY_COUNTS.finishedRequest(
                                "app", parent.topicId().equals(VIEW) ? "view" : "orders", parent.partition()))
                .map(response -> DeliveryCountsOperation.isFinished(response, parent.topicId()));
    }

    private void change(Split split) {
        fixture.applyRecords(new MetadataRecord.SplitChanged(ShardFixture.ORDERS, split));
    }

    private void sealAt(long offset) {
        change(OPEN.with(Split.State.SEALED, offset));
    }

    private void finishParent() {
        a.fetch(0);
        a.acknowledge(0, 0, ACCEPT);
    }

    /// What a fetch gets within a second.
    private List<String> fetchChild() {
        var response = b.send(b.request(2).setMaxWaitMs(1_000));
        for (int i = 0; i < 10; i++) fixture.advanceTime(100);
        return ShareMember.acquired(response);
    }

    @Test
    void aChildWaitsUntilTheEndOfItsParentIsStored() {
        assertEquals(List.of(), fetchChild());
        states.isHolding = true;
        finishParent();
        assertEquals(List.of(), fetchChild());

        states.isHolding = false;
        states.complete();
        append(1);
        assertEquals(OF_CHILD, fetchChild());
    }

    @Test
    void aRejectedRecordHoldsTheChildUntilItIsADeadLetter() {
        set("errors.deadletterqueue.topic.name", "dlq.app");
        deadLetterError = Errors.REQUEST_TIMED_OUT;
        a.fetch(0);
        a.acknowledge(0, 0, REJECT);
        assertEquals(List.of(), fetchChild());

        deadLetterError = Errors.NONE;
        passSeconds(10);
        assertEquals(OF_CHILD, fetchChild());
    }

    @Test
    void anOpenSplitHoldsTheChildAndIsReported() {
        change(OPEN);
        finishParent();
        for (int i = 0; i < 7; i++) assertEquals(List.of(), fetchChild());
        assertEquals(
                1,
                metrics.value(
                        "millrace_share_stalled",
                        "group",
                        "app",
                        "topic",
                        "orders",
                        "partition",
                        "2",
                        "reason",
                        "split"));
    }

    @ParameterizedTest
    @CsvSource({"split.wait,false", "share.order,none"})
    void aGroupThatGivesUpTheOrderDoesNotWait(String name, String value) {
        assertEquals(List.of(), fetchChild());
        set(name, value);
        assertEquals(OF_CHILD, fetchChild());
    }

    @Test
    void aParentThatWasPassedNeedsNoLeader() {
        finishParent();
        start();
        states.leaders = _ -> new Promise<>();
        assertEquals(OF_CHILD, b.fetch(2));
    }

    @Test
    void theChildWaitsAgainAfterAReset() {
        finishParent();
        assertEquals(OF_CHILD, fetchChild());
        b.close();
        states.reset(fixture.shard(0), FIRST, 0);
        states.reset(fixture.shard(0), new SharePartition("app", ShardFixture.ORDERS, 2), 0);

        b = new ShareMember(fixture, requests, "b", 1);
        assertEquals(List.of(), fetchChild());
    }

    @Test
    void offsetsWithoutARecordHoldNothingEvenIfNobodyFetchesThem() {
        finishParent();
        a.close();
        appendUnchecked(new RecordBatch(
                        new BatchBuilder().add(LogRecord.of(0, null, null)).build(), 0)
                .withoutRecords());
        sealAt(2);
        append(1);
        assertEquals(OF_CHILD, fetchChild());
    }

    @Test
    void aGroupOnAViewWaitsButNotForHiddenRecords() {
        var filter = ((HeaderFilter.Result.Valid) HeaderFilter.parse("region = 'EU'")).filter();
        fixture.applyRecords(new MetadataRecord.ViewCreated(new TopicView("view", VIEW, ShardFixture.ORDERS, filter)));
        var shown = new LogRecord(
                -1, fixture.clock.wallMs(), null, null, List.of(new LogRecord.Header("region", bytes("EU"))));
        fixture.orders(2).append(new BatchBuilder().add(shown).build(), (short) 1, () -> {});
        b = new ShareMember(fixture, requests, "b", 1, VIEW);
        change(OPEN);
        assertEquals(List.of(), fetchChild());

        sealAt(1);
        var acquired = new ArrayList<>(fetchChild());
        acquired.addAll(fetchChild());
        assertEquals(List.of("2: 1-1 x1"), acquired);
    }

    @Test
    void aLogThatEndsBeforeTheSplitHoldsNothing() {
        sealAt(9);
        finishParent();
        assertEquals(OF_CHILD, fetchChild());
    }

    @Test
    void aNewGroupThatBeginsAtTheEndGetsWhatArrivesDuringTheWait() {
        set("share.auto.offset.reset", "latest");
        change(OPEN);
        assertEquals(List.of(), fetchChild());
        fixture.append(2, 10);
        sealAt(1);
        assertEquals(List.of("2: 1-1 x1"), fetchChild());
    }
}
