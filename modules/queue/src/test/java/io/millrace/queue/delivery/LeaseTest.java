package io.millrace.queue.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Requests without a share session.
class LeaseTest extends DeliveryNodeTest {
    private static final Lease DEFAULTS = new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false);

    /// Over a connection of its own.
    private ShareMember holder(String id, Lease lease) {
        return new ShareMember(fixture, requests, id, 0).withLease(lease);
    }

    @Test
    void aLeaseOutlastsItsConnection() {
        append(2);
        var first = holder("one", DEFAULTS);
        assertEquals(List.of("0: 0-1 x1"), first.fetch(0));
        first.disconnect();
        passSeconds(20);

        assertEquals(
                Errors.INVALID_RECORD_STATE.code(),
                ShareMember.code(holder("two", DEFAULTS).acknowledge(0, 1, AcknowledgeType.ACCEPT)));
        assertEquals(
                Errors.NONE.code(),
                ShareMember.code(holder("one", DEFAULTS).acknowledge(0, 1, AcknowledgeType.ACCEPT)));
        assertEquals(2, states.stateOf(FIRST).startOffset());

        passSeconds(30);
        assertEquals(
                Errors.NONE.code(),
                ShareMember.code(holder("one", DEFAULTS).acknowledge(0, 1, AcknowledgeType.ACCEPT)),
                "repeated");
    }

    private Errors acknowledge(String id, Lease lease, long offset, AcknowledgeType type) {
        return Errors.forCode(ShareMember.code(holder(id, lease).acknowledge(offset, offset, type)));
    }

    @Test
    void theNextLeaderHonoursALockAndRenewsItByItsLength() {
        append(1);
        holder("one", new Lease(100_000, LeaseField.OF_GROUP, false)).fetch(0);
        start();

        assertEquals(Errors.NONE, acknowledge("one", DEFAULTS, 0, AcknowledgeType.RENEW));
        passSeconds(99);
        assertEquals(1, counts().inFlight());
        passSeconds(2);
        assertEquals(List.of("0: 0-0 x1"), b.fetch(0));
    }

    @Test
    void aMemberKeepsItsRecordsUntilItFetchesFromTheNextLeader() {
        append(1);
        a.fetch(0);
        passSeconds(1);
        start();

        assertEquals(List.of(), ShareMember.acquired(b.send(b.request(0).setMaxWaitMs(0))));
        assertEquals(List.of("0: 0-0 x1"), a.fetch(0));
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("a", DEFAULTS, 0, AcknowledgeType.RELEASE), "relayed");
    }

    @Test
    void aDeadLetterCannotBeAccepted() {
        set("share.delivery.count.limit", "2");
        append(1);
        a.fetch(0);
        a.acknowledge(0, 0, AcknowledgeType.RELEASE);
        holder("one", DEFAULTS).fetch(0);
        passSeconds(31);
        assertEquals(1, deadLetters.size());

        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("one", DEFAULTS, 0, AcknowledgeType.ACCEPT));
        assertEquals(Errors.INVALID_RECORD_STATE.code(), ShareMember.code(a.acknowledge(0, 0, AcknowledgeType.ACCEPT)));
        start();
        assertEquals(Errors.INVALID_RECORD_STATE, acknowledge("one", DEFAULTS, 0, AcknowledgeType.ACCEPT));
    }

    @Test
    void aDeadLetterWithTheWorkersErrorIsWrittenAfterItsState() {
        append(1);
        var worker = holder("one", new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false, "é".repeat(5_000)));
        worker.fetch(0);
        states.isHolding = true;
        worker.acknowledge(0, 0, AcknowledgeType.REJECT);
        assertEquals(List.of(), deadLetters);

        states.complete();
        fixture.runAll();
        assertEquals(
                "rejected by a consumer: " + "é".repeat(1_000),
                deadLetters.getFirst().reason());
    }

    @Test
    void aLeaseChoosesItsLockAndItsPause() {
        append(2);
        var leasing = holder("one", new Lease(2_000, 5_000, false));
        leasing.fetch(0);
        leasing.acknowledge(1, 1, AcknowledgeType.RELEASE);

        var waiting = b.send(b.request(0).setMaxWaitMs(10_000));
        fixture.advanceTime(2_000);
        assertEquals(List.of("0: 0-0 x2"), ShareMember.acquired(waiting));
        b.acknowledge(0, 0, AcknowledgeType.ACCEPT);
        waiting = b.send(b.request().setMaxWaitMs(10_000));
        fixture.advanceTime(2_999);
        assertFalse(waiting.isDone());
        fixture.advanceTime(1);
        assertEquals(List.of("0: 1-1 x2"), ShareMember.acquired(waiting));
    }

    @Test
    void aLeaseThatDoesNotWaitForRecordsWaitsForTheState() {
        append(1);
        states.isHoldingReads = true;
        var leasing = holder("one", DEFAULTS);
        var response = leasing.send(leasing.request(0).setMaxWaitMs(0));

        states.completeReads();
        fixture.runAll();
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(response));
    }

    @Test
    void aLeaseThatDoesNotWaitForRecordsWaitsUntilTheBacklogIsKnown() {
        set("share.priority", "true");
        for (int i = 0; i < 10; i++) append("x".repeat(10_000), "", "");
        append("y", "priority", "9");
        var leasing = holder("one", DEFAULTS);

        var response = leasing.send(leasing.request(0).setMaxWaitMs(0));

        assertEquals(List.of("0: 100000-100000 x1"), ShareMember.acquired(response));
    }

    @Test
    void aProbeWaitsForRecordsAndLeavesThemToOthers() {
        var probing = holder("one", new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, true));
        var probe = probing.send(probing.request(0));
        var waiting = b.send(b.request(0));
        assertFalse(probe.isDone());

        append(1);
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
        append(1);
        assertEquals(1, probe.value().responses().size());
        assertEquals(List.of(), ShareMember.acquired(probe));
    }
}
