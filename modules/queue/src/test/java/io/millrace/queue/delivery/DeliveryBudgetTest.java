package io.millrace.queue.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.HeapSize;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.request.SessionLimits;
import io.millrace.request.ShardFixture;
import io.millrace.wire.LeaseField;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// The heap of the partitions that share groups consume.
@Isolated("the measured objects reach the class loader, which other tests change")
class DeliveryBudgetTest extends DeliveryNodeTest {

    private static final long HEAP_BYTES = 10 * 32 * DeliveryBudget.DELIVERY_BYTES;
    private static final LeaseField.Lease LEASE = new LeaseField.Lease(LeaseField.OF_GROUP, LeaseField.OF_GROUP, false);

    private final MemoryAccount heap = new MemoryAccount(HEAP_BYTES);

    private void startWithLimit() {
        metrics.setMemoryAccount(heap);
        start();
        append(3);
    }

    /// Lets a worker of a group that begins with the first record fetch from the first partition.
    private PartitionData fetch(String group, ShareMember worker) {
        assertEquals(Errors.NONE, begin(group));
        var response = worker.send(worker.request(0).setGroupId(group).setMaxWaitMs(0));
        fixture.advanceTime(1);
        ShareMember.acquired(response);
        return response.value().responses().iterator().next().partitions().getFirst();
    }

    private Errors begin(String group) {
        var created = states.create(fixture.shard(0), new SharePartition(group, ShardFixture.ORDERS, 0), 0);
        fixture.runAll();
        return created.value();
    }

    private ShareMember leasing(int number) {
        return new ShareMember(fixture, requests, "worker-%029d".formatted(number), 0).withLease(LEASE);
    }

    private PartitionDeliveries deliveries() {
        return requests.deliveries().of(fixture.shards.owner(ShardFixture.ORDERS, 0));
    }

    @Test
    void aDeliveryTakesNoMoreThanIsCounted() {
        append(3);
        fetch("first", leasing(0));
        HeapSize.of(deliveries()); // loads the classes of the walk
        long before = HeapSize.of(deliveries());
        for (int i = 0; i < 100; i++)
            assertEquals(1, fetch("queue-" + i, leasing(i)).acquiredRecords().size());
        HeapSize.assertAtMost(100 * DeliveryBudget.DELIVERY_BYTES, HeapSize.of(deliveries()) - before, deliveries());
    }

    @Test
    void aShareSessionTakesNoMoreThanItsBudgetCounts() {
        var session = new ShareSession(1, "app", "m".repeat(36));
        for (int index = 0; index < 4; index++) session.add(new PartitionId(ShardFixture.ORDERS, index));
        HeapSize.assertAtMost(4 * SessionLimits.SESSION_BYTES_PER_PARTITION, HeapSize.of(session), session);
    }

    @Test
    void countsKeepOnlyAFewAbandonedGroupsLoaded() {
        startWithLimit();
        for (int i = 0; i < 400; i++) {
            begin("queue-" + i);
            var key = new SharePartition("queue-" + i, ShardFixture.ORDERS, 0);
            var counts = deliveries().count(key, new SummaryResult.Found(0, 0, 0));
            fixture.runAll();
            assertEquals(3, counts.value().orElseThrow().ready());
        }
        assertTrue(heap.admits(HEAP_BYTES, HEAP_BYTES * 3 / 4), "at most a thirty-second of the heap is used");
    }

    @Test
    void whileTheHeapIsFullWorkersOfFurtherGroupsAreToldWhy() {
        startWithLimit();
        var others = new AtomicLong(HEAP_BYTES);
        heap.track(others::get);
        for (int i = 0; i < 2; i++)
            assertEquals(0, fetch("exempt-" + i, leasing(i)).errorCode());

        var refused = fetch("late", leasing(2));
        assertEquals(Errors.POLICY_VIOLATION.code(), refused.errorCode());
        assertEquals(ClientState.SHARE_STATES_FULL, refused.errorMessage());
        var ofKafka = fetch("late", a);
        assertEquals(Errors.UNKNOWN_SERVER_ERROR.code(), ofKafka.errorCode(), "Kafka's consumer fails at other errors");
        assertEquals(ClientState.SHARE_STATES_FULL, ofKafka.errorMessage());

        others.set(0);
        assertEquals(1, fetch("late", leasing(3)).acquiredRecords().size());
    }
}
