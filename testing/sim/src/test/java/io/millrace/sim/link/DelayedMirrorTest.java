package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.PlanItem;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Delayed records are delivered once, by the side that is writable when they are due.
@Tag("full")
class DelayedMirrorTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    @Test
    void recordsThatWaitOrFallDueDuringCutoversArriveOnce() {
        source.createTopic("t", 1, "delivery.delay=on", "delivery.delay.ms=8000");
        link.create();
        var written = IntStream.range(0, 150).mapToObj(number -> "r" + number).toList();
        for (var record : written) {
            source.write("t", 0, record);
            sites.runFor(60);
        }
        link.promote();
        var back = link.reverse();
        assertTrue(source.read("t", 0).size() < written.size());
        back.promote();
        sites.runFor(15_000);

        assertEquals(written, source.read("t", 0));
    }

    @Test
    void theOutcomesOfTransactionsHoldAlsoAfterDelaysAreSwitchedOff() {
        source.createTopic("t", 1, "delivery.delay=on", "delivery.delay.ms=10000");
        var producer = source.producer("tx");
        for (boolean isCommit : List.of(false, true)) {
            source.write(producer, "t", 0, "committed: " + isCommit);
            source.endTransaction(producer, isCommit);
        }
        sites.ok(source.admin.setConfig("t", "delivery.delay.ms", "0"));
        sites.ok(source.admin.setConfig("t", "delivery.delay", "off"));
        link.create();
        assertInstanceOf(LinkAnswer.Failed.class, mirror.ask(new LinkRequest.Delete(TestLink.NAME)));
        link.promote();
        mirror.run(new LinkRequest.Delete(TestLink.NAME));

        assertEquals(List.of(), mirror.read("t", 0));
        sites.untilEquals(List.of("committed: true"), () -> mirror.read("t", 0));
        assertTrue(mirror.site
                .image()
                .topic(TopicNameRules.copyOfDelayedRecords(TestLink.NAME))
                .isEmpty());
    }

    @Test
    void aFailoverTakesOverWhatWasCopiedAndTheReversalSavesTheRest() {
        source.createTopic("t", 1, "delivery.delay=on", "delivery.delay.ms=15000");
        source.write("t", 0, "copied");
        link.create().awaitCurrent();
        sites.cut(source, mirror);
        source.write("t", 0, "not copied");
        link.failOver();
        sites.heal();
        var plan = (LinkAnswer.Plan) source.run(link.reversal());
        assertEquals(List.of("t"), plan.items().stream().map(PlanItem::name).toList());
        link.reverse();
        sites.runFor(15_000);

        assertEquals(List.of("copied"), source.read("t", 0));
        assertEquals(List.of("not copied"), source.read("t.unreplicated", 0));
    }

    @Test
    void noClientTakesTheNameOfTheCopiedLog() {
        var creation = mirror.admin.createTopic(TopicNameRules.copyOfDelayedRecords(TestLink.NAME), 1, 1, Map.of());

        assertEquals(Errors.INVALID_REQUEST, sites.await(creation).error());
    }
}
