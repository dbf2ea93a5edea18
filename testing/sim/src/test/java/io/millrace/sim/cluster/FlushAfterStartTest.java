package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.Access;
import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.report.StorageQueries;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A flush that begins before a node has finished its first check of the store.
class FlushAfterStartTest {

    @Test
    void waitsForTheLeader() {
        var cluster = startWith(2, StoreFault.SLOW);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        assertEquals(List.of(), flush(cluster).problems());
        assertEquals(1, cluster.remote("orders").endOffset());
    }

    @Test
    void waitsForTheNodeThatTakesTheBackup() {
        var cluster = startWith(1, StoreFault.SLOW);

        assertEquals(List.of(), flush(cluster).problems());
    }

    @Test
    void givesUpIfTheStoreDoesNotRespond() {
        var cluster = startWith(2, StoreFault.DROPPED);
        cluster.createTopic("orders");
        cluster.write("orders", 1);

        var problems = flush(cluster).problems();

        assertFalse(problems.isEmpty());
        assertTrue(problems.getFirst().contains("node 2 cannot use the store"), problems::toString);
    }

    /// The requests of the node's checks have this fault.
    private static TieredCluster startWith(int node, StoreFault fault) {
        return new TieredCluster(100_000, request -> {
            boolean isCheck =
                    request.key().startsWith(ObjectKeys.CHECKS) || request.key().equals(ObjectKeys.OWNER);
            return request.node() == node && isCheck ? fault : StoreFault.NONE;
        });
    }

    private static StorageAnswer.Flushed flush(TieredCluster cluster) {
        var broker = Objects.requireNonNull(
                TestCluster.process(cluster.nodes.node(1)).brokerRuntime());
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
