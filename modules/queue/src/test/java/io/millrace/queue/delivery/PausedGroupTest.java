package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RELEASE;
import static io.millrace.coordinator.delivery.AcknowledgeType.RENEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.DeliveryStall;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A group with `share.paused` gets no records, and loses nothing by that.
class PausedGroupTest extends DeliveryNodeTest {

    private void setPaused(boolean isPaused) {
        set("share.paused", Boolean.toString(isPaused));
        fixture.runAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void fetchesWaitAndGetTheFirstDeliveryAsSoonAsTheGroupIsResumed(String order) {
        set("share.order", order);
        setPaused(true);
        append(1);
        var expiring = a.send(a.request(0).setMaxWaitMs(500));
        var waiting = b.send(b.request(0).setMaxWaitMs(600_000));
        assertFalse(expiring.isDone());
        passSeconds(200);
        set("share.retry.backoff.ms", "5");
        assertEquals(List.of(), ShareMember.acquired(expiring));
        assertFalse(waiting.isDone());

        setPaused(false);
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void aFetchFromBeforeThePauseWaitsForItsEnd() {
        var waiting = a.send(a.request(0).setMaxWaitMs(600_000));
        setPaused(true);
        append(1);
        assertFalse(waiting.isDone());

        setPaused(false);
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void aReadThatIsInProgressDeliversNothing() {
        append(1);
        fixture.advanceTime(60_000); // old records are read by another thread
        beforeRead = () -> set("share.paused", "true");
        var waiting = a.send(a.request(0).setMaxWaitMs(600_000));
        assertFalse(waiting.isDone());

        setPaused(false);
        assertEquals(List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void recordsInFlightCanBeAcknowledgedAndRenewed() {
        append(3);
        a.fetch(0);
        setPaused(true);

        assertEquals(Errors.NONE.code(), ShareMember.code(a.acknowledge(0, 0, ACCEPT)));
        assertEquals(Errors.NONE.code(), ShareMember.code(a.acknowledge(1, 1, RELEASE)));
        passSeconds(20);
        assertEquals(Errors.NONE.code(), ShareMember.code(a.acknowledge(2, 2, RENEW)));
        passSeconds(20);
        assertEquals(1, counts().inFlight());
        assertEquals(1, counts().ready());

        setPaused(false);
        assertEquals(List.of("0: 1-1 x2"), b.fetch(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaseAndItsProbeWaitToo(boolean isProbe) {
        append(1);
        setPaused(true);
        var holder = a.withLease(new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, isProbe));
        var waiting = holder.send(holder.request(0).setMaxWaitMs(600_000));
        assertFalse(waiting.isDone());

        setPaused(false);
        assertEquals(1, waiting.value().responses().size());
        assertEquals(isProbe ? List.of() : List.of("0: 0-0 x1"), ShareMember.acquired(waiting));
    }

    @Test
    void aPausedGroupIsNotHeldUp() {
        set("share.partition.max.record.locks", "100");
        append("x".repeat(100), "", "");
        append(1);
        a.fetch(0);
        passSeconds(8);
        assertEquals(DeliveryStall.LOCKS, counts().stall());

        setPaused(true);
        passSeconds(8);
        assertNull(counts().stall());
    }
}
