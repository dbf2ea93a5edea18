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

    @Test
    void aLeaseChoosesItsLockAndItsPause() {
        append(2);
        var leasing = holder("one", new Lease(2_000, 5_000, false));
        leasing.fetch(0);
        leasing.acknowledge(1, 1, AcknowledgeType.RELEASE);

        var waiting = b.send(b.request(0).setMaxWaitMs(10_000));
        fixture.advanceTime(2_000);
        assertEquals(List.of("0: 0-0 x2"), ShareMember.acquired(waiting));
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
