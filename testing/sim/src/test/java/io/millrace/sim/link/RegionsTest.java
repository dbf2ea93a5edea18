package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.Topic;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Links in both directions, in rings and in chains.
@Tag("full")
class RegionsTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite a = sites.start(1);
    private final TestSite b = sites.start(1);

    @Test
    void twoRegionsReadEachOtherWithoutALoopAlsoAfterAFailover() {
        writeOwnTopic(a, "from a");
        writeOwnTopic(b, "from b");
        a.link(TestLink.NAME, b, "b.");
        b.link(TestLink.NAME, a, "a.");
        sites.runFor(10_000);
        assertEquals(Map.of("t", List.of("from a"), "b.t", List.of("from b")), contents(a));

        var link = new TestLink(sites, a, b);
        link.failOver();
        b.write("a.t", 0, "for a");
        sites.runFor(5_000);
        link.reverse();
        assertEquals(Map.of("t", List.of("from a", "for a"), "b.t", List.of("from b")), contents(a));
        assertEquals(Set.of("t", "a.t"), contents(b).keySet());
    }

    @Test
    void inARingEachRegionHasEachRecordOnce() {
        var c = sites.start(1);
        writeOwnTopic(a, "from a");
        writeOwnTopic(b, "from b");
        writeOwnTopic(c, "from c");
        b.link("a", a, "a.");
        c.link("b", b, "b.");
        a.link("c", c, "c.");
        sites.runFor(15_000);

        assertEquals(Map.of("t", List.of("from a"), "c.t", List.of("from c"), "c.b.t", List.of("from b")), contents(a));
        assertEquals(Set.of("t", "a.t", "a.c.t"), contents(b).keySet());
        assertEquals(Set.of("t", "b.t", "b.a.t"), contents(c).keySet());
    }

    @Test
    void theFirstProducersOfAChainOfThreeDoNotCollide() {
        var c = sites.start(1);
        writeOwnTopic(a, "from a");
        var first = new TestLink(sites, a, b).create();
        var second = new TestLink(sites, b, c).create();
        first.failOver();
        b.write(b.producer(null), "t", 0, "from b");
        second.promote();
        c.write(c.producer(null), "t", 0, "from c");

        assertEquals(List.of("from a", "from b", "from c"), c.read("t", 0));
    }

    @Test
    void writesThatReachASourceThroughItsOwnLinkAreReportedAsStray() {
        writeOwnTopic(a, "from a");
        new TestLink(sites, a, b).create();
        var second = new TestLink(sites, b, sites.start(1)).create();
        second.promote();
        a.write("t", 0, "late");

        sites.until(second::status, status -> status.troubles().toString().contains("t has 1 stray record"));
    }

    @Test
    void twoClustersCannotBothPromoteATopic() {
        writeOwnTopic(a, "from a");
        var second = new TestLink(sites, a, sites.start(1)).create();
        new TestLink(sites, a, b).create().promote();
        second.beginPromotion(2_000);

        sites.until(
                second::status, status -> status.progress().contains("rolled back: the source refuses: another link"));
    }

    @Test
    @Tag("nightly")
    void thousandsOfTopicsFailOverWithinSeconds() {
        var request = new CreateTopicsRequestData();
        for (int i = 0; i < 3_000; i++)
            request.topics()
                    .add(new CreatableTopic()
                            .setName("t" + i)
                            .setNumPartitions(2)
                            .setReplicationFactor((short) 1));
        a.send(1, request, 7);
        var link = new TestLink(sites, a, b).create();
        assertEquals(3_000, link.status().mirrors().size());
        a.killAll();

        long startMs = sites.nowMs();
        link.failOver();
        assertTrue(sites.nowMs() - startMs < 3_000);
        assertEquals(0, b.write("t2999", 1, "a"));
    }

    private static void writeOwnTopic(TestSite site, String record) {
        site.createTopic("t", 1);
        site.write(site.producer(null), "t", 0, record);
    }

    private static Map<String, List<String>> contents(TestSite site) {
        return site.site.image().topics().stream()
                .filter(topic -> !topic.isInternal())
                .collect(Collectors.toMap(Topic::name, topic -> site.read(topic.name(), 0)));
    }
}
