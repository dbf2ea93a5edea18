package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard.LookupResult;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A disk hangs while its only partition is dormant, so no commit waits for it.
class HangingWakeTest {

    @Test
    void theLeaderIsReplacedAndRefusesTheRequestsThatWaitForItsLog() {
        var sites = new TestSites(1);
        var cluster = sites.start(3, Map.of("partition.idle.ms", "200"));
        cluster.createTopic("orders", 1);
        cluster.write("orders", 0, "a");
        sites.runFor(5_000);
        int leader = cluster.partition("orders", 0).leader();
        var id = new PartitionId(
                cluster.site.image().topic("orders").orElseThrow().id(), 0);
        var shard = cluster.site.shard(leader, id);
        assertEquals(1, shard.dormantCount());

        cluster.site.host(leader).setDiskHanging(true);
        var found = new Promise<LookupResult>();
        shard.loop().execute(() -> shard.find(id.topicId(), 0).thenAccept(found::complete));
        sites.runFor(4_000);

        assertNotEquals(leader, cluster.partition("orders", 0).leader());
        assertEquals(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER), sites.await(found));
    }
}
