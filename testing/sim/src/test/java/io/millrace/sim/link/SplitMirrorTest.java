package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A mirror has the splits of its source.
@Tag("full")
class SplitMirrorTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    SplitMirrorTest() {
        source.createTopic("t", 1);
        source.write("t", 0, "a=1");
    }

    @Test
    void childrenComeTogetherWithTheirSplits() {
        source.growInOrder("t", 2);
        link.create().awaitCurrent();
        assertEquals(1, mirror.splits("t").size());

        source.growInOrder("t", 6);
        sites.untilEquals(
                6,
                () -> mirror.site.image().topic("t").orElseThrow().partitions().size());
        assertEquals(3, mirror.splits("t").size());
    }

    @Test
    void aMirrorFollowsALateBatchAndSealsAnewAfterAFailover() {
        source.growInOrder("t", 8);
        link.create().awaitCurrent();
        awaitOffset(1);
        source.write("t", 0, "order-7=late");
        awaitOffset(2);
        assertEquals(1, mirror.splits("t").getFirst().lateBatches());

        source.write("t", 0, "without a key");
        link.awaitSameBatches("t", 0);
        link.failOver();
        awaitOffset(3);
    }

    private void awaitOffset(long offset) {
        sites.untilEquals(offset, () -> mirror.splits("t").getFirst().offset());
    }

    @Test
    void aSplitThatTheNewSourceLacksHoldsNobodyAfterAReversal() {
        link.create().awaitCurrent();
        sites.cut(source, mirror);
        source.growInOrder("t", 2);
        link.failOver();
        sites.ok(mirror.admin.setPartitionCount("t", 3));
        link.awaitWritable();
        sites.heal();

        link.reverse();

        sites.until(() -> source.splits("t").getFirst(), split -> split.isPassedAt(0));
    }
}
