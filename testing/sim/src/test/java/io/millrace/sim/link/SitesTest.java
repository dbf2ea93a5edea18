package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.RequestRouter;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import io.millrace.sim.host.Host;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Several clusters in one simulation, without links.
@Tag("full")
class SitesTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite east = sites.start(3);
    private final TestSite west = sites.start(1);

    @Test
    void eachClusterKeepsItsOwnRecordsAndOffsets() {
        east.createTopic("t", 1);
        west.createTopic("t", 1);
        west.write(west.producer(null), "t", 0, "west");
        var producer = east.producer("id");
        east.write(producer, "t", 0, "aborted");
        east.endTransaction(producer, false);
        east.write(producer, "t", 0, "k=v", "k=");
        east.endTransaction(producer, true);
        east.commit("g", "t", 0, 2);
        sites.ok(east.client.setShareStart("s", "t", 0, 3));
        east.killAll();
        assertEquals(List.of("west"), west.read("t", 0));
        east.restart();
        sites.untilEquals(List.of("k=v", "k="), () -> east.read("t", 0));
        assertEquals(2, east.committed("g", "t", 0));
        assertEquals(3, sites.ok(east.client.shareStart("s", "t", 0)));
        assertEquals(-1, west.committed("g", "t", 0));
    }

    @Test
    void aCutHoldsBackTheTrafficBetweenSites() {
        var router = new RequestRouter(
                new SimKafkaClient(
                        new Host(east.site.simulation(), 99, new SplittableRandom(1)), west.site.addresses()),
                30_000);
        Supplier<Promise<Outcome<DescribeClusterResponseData>>> describe = () -> router.send(
                new RequestRouter.AnyNode(),
                new DescribeClusterRequestData(),
                0,
                DescribeClusterResponseData::errorCode);
        assertEquals("sim-B", sites.ok(describe.get()).clusterId());
        sites.cut(east, west);
        var pending = describe.get();
        sites.runFor(5_000);
        assertFalse(pending.isDone());
        sites.heal();
        assertEquals("sim-B", sites.ok(pending).clusterId());
    }
}
