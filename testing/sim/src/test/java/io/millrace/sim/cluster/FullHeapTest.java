package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shard.LookupResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three nodes with dormant partitions, whose heaps are full of the state of clients.
class FullHeapTest {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 30;

    /// Its reserve holds one log for each shard.
    private static final long HEAP_BYTES = 380_000;

    private final TestSites sites = new TestSites(1);
    private final TestSite cluster = sites.start(3, Map.of("partition.idle.ms", "600000"));
    private final AtomicLong stateBytes = new AtomicLong(HEAP_BYTES);

    @BeforeEach
    void fillTheHeaps() {
        cluster.createTopic(TOPIC, PARTITIONS);
        cluster.site.nodes().forEach(node -> node.setHeapBytes(HEAP_BYTES));
        cluster.killAll();
        cluster.restart();
        for (int node = 1; node <= 3; node++)
            cluster.site.shard(node, id(0)).memory().track(stateBytes::get);
        sites.runFor(10_000);
    }

    @Test
    void partitionsTakeTurnsAndKeepTheirRecordsAndReplicas() {
        for (int index = 0; index < PARTITIONS; index++) {
            cluster.write(TOPIC, index, "record " + index);
            assertTrue(leader(index).logCount() <= 8, "a log for each leading shard, and a few that are closing");
        }
        for (int index = 0; index < PARTITIONS; index++) {
            assertEquals(List.of("record " + index), cluster.read(TOPIC, index));
            assertEquals(3, cluster.partition(TOPIC, index).inSync().size());
        }
    }

    @Test
    void aRequestIsRefusedIfNoLogClosesAndServedOnceMemoryIsFreed() {
        int neighbour = neighbourOfABusyPartition();
        var refused = find(neighbour);
        sites.runFor(6_000);
        assertEquals(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER), sites.await(refused));

        var served = find(neighbour);
        sites.runFor(3_000);
        assertFalse(served.isDone());
        stateBytes.set(0);
        assertInstanceOf(LookupResult.Local.class, sites.await(served));
    }

    /// Keeps partition 0 open, and returns another partition that its shard leads.
    private int neighbourOfABusyPartition() {
        var busy = assertInstanceOf(LookupResult.Local.class, sites.await(find(0)));
        busy.partition().usage().keepOpenWhile(() -> true);
        return IntStream.range(1, PARTITIONS)
                .filter(index -> leader(index).equals(leader(0)))
                .findFirst()
                .orElseThrow();
    }

    private Promise<LookupResult> find(int index) {
        var found = new Promise<LookupResult>();
        var shard = leader(index);
        shard.loop().execute(() -> shard.find(id(index).topicId(), index).thenAccept(found::complete));
        return found;
    }

    private Shard leader(int index) {
        return cluster.site.shard(cluster.partition(TOPIC, index).leader(), id(index));
    }

    private PartitionId id(int index) {
        return new PartitionId(cluster.site.image().topic(TOPIC).orElseThrow().id(), index);
    }
}
