package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.request.Access;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.report.StorageQueries;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Work that begins before a node has checked the store, and compared it with the metadata.
class StoreAfterStartTest {

    @Test
    void aFlushWaitsForTheLeader() {
        var cluster = startWith(2, StoreFault.SLOW);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
        assertEquals(1, cluster.remote("orders").endOffset());
    }

    @Test
    void aFlushWaitsForTheNodeThatTakesTheBackup() {
        var cluster = startWith(1, StoreFault.SLOW);

        assertEquals(List.of(), flush(cluster).problems());
    }

    @Test
    void aFlushGivesUpIfTheStoreDoesNotRespond() {
        var cluster = startWith(2, StoreFault.DROPPED);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        var problems = flush(cluster).problems();

        assertFalse(problems.isEmpty());
        assertTrue(problems.getFirst().contains("node 2 cannot use the store"), problems::toString);
    }

    @Test
    void aFlushWaitsForTheFirstComparison() {
        var listings = new AtomicInteger();
        var cluster = new TieredCluster(100_000, request -> {
            boolean isComparison = request.node() == 2 && request.key().startsWith(ObjectKeys.BACKUPS);
            return isComparison && listings.incrementAndGet() <= 60 ? StoreFault.THROTTLED : StoreFault.NONE;
        });
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
    }

    /// Otherwise retention and DeleteRecords would not wait for the upload.
    @Test
    void theHistoryCountsUntilTheFirstCheckFails() {
        var limits = new TieringConfig.Limits(100_000, Long.MAX_VALUE, Long.MAX_VALUE);
        var cluster = new TieredCluster(limits, Duration.ofDays(1), inChecksOf(2, StoreFault.DROPPED));
        cluster.createTopic("orders");
        var tiering = Objects.requireNonNull(brokerOf(cluster, 2).tiering());
        var reader = tiering.forQueries().loops().all().getFirst().reader();

        assertTrue(reader.keepsHistory());
        cluster.await("the check fails", () -> !reader.keepsHistory());
    }

    private static TieredCluster startWith(int node, StoreFault fault) {
        return new TieredCluster(100_000, inChecksOf(node, fault));
    }

    private static Function<StoreRequest, StoreFault> inChecksOf(int node, StoreFault fault) {
        return request -> {
            boolean isCheck =
                    request.key().startsWith(ObjectKeys.CHECKS) || request.key().equals(ObjectKeys.OWNER);
            return request.node() == node && isCheck ? fault : StoreFault.NONE;
        };
    }

    private static BrokerRuntime brokerOf(TieredCluster cluster, int node) {
        return Objects.requireNonNull(
                TestCluster.process(cluster.nodes.node(node)).brokerRuntime());
    }

    private static StorageAnswer.Flushed flush(TieredCluster cluster) {
        var broker = brokerOf(cluster, 1);
        var tiering = Objects.requireNonNull(broker.tiering()).forQueries();
        var access = tiering.loops().all().getFirst().context().access();
        var queries = new StorageQueries(access.context(), broker.shards(), tiering);
        for (int polls = 0; polls < 300; polls++) {
            var answer = new Promise<StorageAnswer>();
            access.loop()
                    .execute(() -> queries.answer(access.shard(), new StorageQuery.Flush(1), Access.UNLIMITED)
                            .thenAccept(answer::complete));
            var flushed = assertInstanceOf(StorageAnswer.Flushed.class, cluster.client.await(answer));
            if (flushed.isDone()) return flushed;
            cluster.runFor(100);
        }
        throw new AssertionError("the flush does not end");
    }
}
