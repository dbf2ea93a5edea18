package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RENEW;
import static io.millrace.queue.delivery.ShareMember.acknowledging;
import static io.millrace.queue.delivery.ShareMember.acquired;
import static io.millrace.queue.delivery.ShareMember.code;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// The time for which a node holds a member back does not count towards the member's locks of 30 seconds.
class NodeDelaysTest extends DeliveryNodeTest {

    private static final Lease LEASE = new Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false);

    private final Queue<Runnable> heldReads = new ArrayDeque<>();
    private boolean isHoldingReads;

    @Override
    void read(Runnable work) {
        if (isHoldingReads) heldReads.add(work);
        else super.read(work);
    }

    private void endSlowReads() {
        isHoldingReads = false;
        heldReads.forEach(super::read);
        fixture.runAll();
    }

    private void endSlowWrites() {
        states.isHolding = false;
        states.complete();
        fixture.runAll();
    }

    @Test
    void thePauseOfAQuotaExtendsTheLocksOnce() {
        append(2);
        a.fetch(0);
        for (int i = 0; i < 2; i++) a.connectionState().onPaused(TimeUnit.SECONDS.toNanos(45));
        fixture.runAll();
        passSeconds(74);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)));
        passSeconds(1);
        assertEquals(List.of("0: 1-1 x2"), b.fetch(0));
    }

    @Test
    void recordsDoNotExpireWhileTheAcknowledgementOfOthersWaitsForASlowDisk() {
        append(2);
        a.fetch(0);
        states.isHolding = true;
        a.acknowledge(0, 0, ACCEPT);
        passSeconds(60);
        endSlowWrites();
        passSeconds(29);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(1, 1, ACCEPT)));
    }

    /// franz-go drops a response that is 5 seconds late, and does not say so.
    @Test
    void aResponseThatWaitsForASlowDiskHasNoRecords() {
        var response = fetchWithSlowAcknowledgement();
        passSeconds(5);
        assertFalse(response.isDone());
        endSlowWrites();
        assertTrue(response.isDone());
        assertEquals(List.of(), acquired(response));
        assertEquals(List.of("0: 1-1 x1"), b.fetch(0));
    }

    @Test
    void aClientThatGivesUpOnASlowDiskUsesUpNoDelivery() {
        fetchWithSlowAcknowledgement();
        a.disconnect();
        endSlowWrites();
        assertEquals(List.of("0: 1-1 x1"), b.fetch(0));
    }

    private Promise<ShareFetchResponseData> fetchWithSlowAcknowledgement() {
        append(1);
        a.fetch(0);
        append(1);
        states.isHolding = true;
        return a.send(acknowledging(a.request(), 0, 0, ACCEPT));
    }

    @Test
    void aLeaseDoesNotExpireWhileItsRenewalWaitsForASlowDisk() {
        append(1);
        var worker = new ShareMember(fixture, requests, "one", 1).withLease(LEASE);
        worker.fetch(0);
        states.isHolding = true;
        var renewal = worker.acknowledge(0, 0, RENEW);
        passSeconds(60);
        endSlowWrites();
        assertEquals(Errors.NONE.code(), code(renewal));
        passSeconds(29);
        assertEquals(Errors.NONE.code(), code(worker.acknowledge(0, 0, ACCEPT)));
    }

    @Test
    void recordsDoNotExpireWhileAnotherPartitionIsReadSlowly() {
        prepareSlowSecondPartition();
        var response = a.send(a.request(0, 2));
        passSeconds(60);
        assertFalse(response.isDone());
        endSlowReads();
        assertEquals(List.of("0: 0-0 x1", "2: 0-0 x1"), acquired(response));
        passSeconds(29);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)));
    }

    @Test
    void aClientThatGivesUpOnASlowReadUsesUpNoDelivery() {
        prepareSlowSecondPartition();
        a.send(a.request(0, 2));
        a.disconnect();
        endSlowReads();
        assertEquals(List.of("0: 0-0 x1", "2: 0-0 x1"), b.fetch(0, 2));
    }

    /// Partition 0 has a record in memory, and partition 2 has one that must be read from the disk.
    private void prepareSlowSecondPartition() {
        new ShareMember(fixture, requests, "c", 1).fetch(0, 2); // loads the states
        fixture.advanceTime(1_000);
        fixture.append(2, 10);
        fixture.advanceTime(60_000);
        append(1);
        isHoldingReads = true;
    }

    @Test
    void aLockOutlastsTheTimeWithoutALeader() {
        append(2);
        new ShareMember(fixture, requests, "one", 0).withLease(LEASE).fetch(0);
        states.refusal = Errors.FENCED_LEADER_EPOCH; // the leader has failed, and stores nothing any more
        passSeconds(60);
        states.refusal = Errors.NONE;
        start();

        var worker = new ShareMember(fixture, requests, "one", 0).withLease(LEASE);
        assertEquals(List.of(), acquired(b.send(b.request(0).setMaxWaitMs(0))));
        passSeconds(9);
        assertEquals(Errors.NONE.code(), code(worker.acknowledge(0, 0, ACCEPT)));
        passSeconds(1);
        assertEquals(List.of("0: 1-1 x1"), b.fetch());
    }
}
