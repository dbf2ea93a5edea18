package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkRequest.Forward;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Forwarding, promotion and failover.
@Tag("full")
class CutoverTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(3);
    private final TestLink link = new TestLink(sites, source, mirror);

    @Test
    void aPromotionWaitsForOpenTransactionsAndFencesTheSource() {
        source.createTopic("t", 1);
        var producer = source.producer("tx");
        source.write(producer, "t", 0, "a");
        link.create().beginPromotion(30_000);
        sites.until(link::status, status -> status.progress().contains("open transaction"));
        source.commit("g", "t", 0, source.write("t", 0, "b"));
        source.endTransaction(producer, true);
        link.awaitWritable();

        assertEquals(1, mirror.committed("g", "t", 0));
        assertEquals(3, mirror.write("t", 0, "c"));
        assertEquals(List.of("a", "b", "c"), mirror.read("t", 0));
        assertEquals(Errors.POLICY_VIOLATION, source.tryWrite("t", 0, "late"));
    }

    @Test
    void aPromotionThatTimesOutLiftsItsFence() {
        source.createTopic("t", 1);
        link.create().beginPromotion(5_000);
        var id = source.site.image().topic("t").orElseThrow().id();
        for (int ms = 0; ms < 5_000 && source.site.image().links().exports(id).isEmpty(); ms++) sites.runFor(1);
        sites.cut(source, mirror);
        sites.until(link::status, status -> status.progress().contains("rolled back"));
        sites.heal();

        source.write("t", 0, "a");
        link.promote();
        assertEquals(List.of("a"), mirror.read("t", 0));
    }

    @Test
    void writesToAnUnfencedSourceAreReportedAsStray() {
        source.createTopic("t", 1);
        link.create().promote();
        source.run(new LinkRequest.Unfence(NamePatterns.ALL, false));
        source.write("t", 0, "a", "b");

        var status = sites.until(link::status, found -> !found.troubles().isEmpty());
        assertContains("t has 2 stray records", status.troubles().getFirst().reason());
    }

    @Test
    void aFailoverAbortsOpenTransactionsAndKeepsTheWritesOfNewProducers() {
        source.createTopic("t", 1);
        source.write(source.producer(null), "t", 0, "a");
        var producer = source.producer("tx");
        source.write(producer, "t", 0, "open");
        link.create();
        source.killAll();
        link.failOver();

        assertEquals(
                List.of(new CutTransaction(producer.id(), 1)),
                link.mirror("t").partitions().getFirst().abortedTransactions());
        mirror.write(mirror.producer(null), "t", 0, "b");
        assertEquals(List.of("a", "b"), mirror.read("t", 0));
    }

    @Test
    void aForwardedBatchIsRecognizedAfterThePromotion() {
        source.createTopic("t", 1);
        link.create();
        mirror.run(new Forward(TestLink.NAME, true));
        source.write("t", 0, "direct");
        var batch = mirror.producer(null).nextBatch(mirror.client, "t", 0, "forwarded");

        assertEquals(1, sites.ok(mirror.client.produce("t", 0, batch, null)).baseOffset());
        assertEquals(2, mirror.endOffset("t", 0));
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(mirror.producer("tx").send(mirror.client, "t", 0, "x"))
                        .error());
        link.promote();
        assertEquals(1, sites.ok(mirror.client.produce("t", 0, batch, null)).baseOffset());
        assertEquals(List.of("direct", "forwarded"), mirror.read("t", 0));
    }

    @Test
    void noBatchOvertakesAFirstBatchThatCouldNotBeForwarded() {
        source.createTopic("t", 1);
        link.create();
        mirror.run(new Forward(TestLink.NAME, true));
        var producer = mirror.producer(null);
        var first = producer.nextBatch(mirror.client, "t", 0, "first");
        var second = producer.nextBatch(mirror.client, "t", 0, "second");
        var impatient = new SiteClient(mirror.site, 1_000);
        source.killAll();
        assertFalse(sites.await(impatient.produce("t", 0, first, null)).isOk());
        source.restart();
        link.awaitCurrent();

        assertFalse(sites.await(impatient.produce("t", 0, second, null)).isOk());
        sites.ok(mirror.client.produce("t", 0, first, null));
        sites.ok(mirror.client.produce("t", 0, second, null));
        assertEquals(List.of("first", "second"), mirror.read("t", 0));
    }

    @Test
    void theMirrorsOfADeletedLinkAreOrdinaryTopics() {
        source.createTopic("t", 1);
        source.write("t", 0, "a");
        link.create();
        mirror.run(new LinkRequest.Delete(TestLink.NAME));
        sites.ok(mirror.admin.setPartitionCount("t", 2));

        assertEquals(1, mirror.write("t", 0, "b"));
        assertEquals(0, mirror.write("t", 1, "c"));
    }

    @Test
    void noLinkEndsWhileATopicOfItIsNotCopied() {
        source.createTopic("t", 1);
        source.createTopic("u", 1);
        mirror.createTopic("u", 1);
        mirror.link(TestLink.NAME, source, "");
        sites.untilEquals(List.of("u"), () -> link.status().uncopiedTopics());
        link.beginPromotion(30_000);
        sites.until(link::status, status -> status.progress().contains("rolled back: u does not follow"));

        sites.ok(mirror.admin.deleteTopic("u"));
        link.promote();
        source.createTopic("later", 1);
        sites.until(link::status, status -> status.troubles().toString().contains("only the source has topic later"));
    }

    @Test
    void onlyOneRegistryAssignsIdsUnlessAnOperatorUnfencesTheOther() {
        source.createTopic("t", 1);
        source.createTopic("_schemas", 1, "cleanup.policy=compact");
        link.create(LinkSpec.of(source.site.bootstrap(), NamePatterns.of("t"), ""));
        link.promote();

        assertEquals(Errors.POLICY_VIOLATION, source.tryWrite("_schemas", 0, "k=v"));
        source.run(new LinkRequest.Unfence(NamePatterns.of("_schemas"), false));
        assertEquals(Errors.POLICY_VIOLATION, source.tryWrite("t", 0, "a"));
        assertEquals(Errors.NONE, source.tryWrite("_schemas", 0, "k=v"));
    }

    @Test
    void theResetOfAShareGroupAfterThePromotionStays() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b");
        sites.ok(source.client.setShareStart("q", "t", 0, 2));
        link.create().promote();
        assertEquals(2L, sites.ok(mirror.client.shareStart("q", "t", 0)));
        sites.ok(mirror.client.setShareStart("q", "t", 0, 0));
        sites.runFor(5_000);

        assertEquals(0L, sites.ok(mirror.client.shareStart("q", "t", 0)));
    }

    @Test
    void nothingIsForwardedThatWouldNotComeBackInTime() {
        source.createTopic("t", 1);
        for (int i = 0; i < 50; i++) source.write("t", 0, "x".repeat(1_000));
        link.create(link.spec(false, LinkSpec.FROM_BEGINNING, 1_000));
        mirror.run(new LinkRequest.Forward(TestLink.NAME, true));
        sites.runFor(6_000);

        assertEquals(Errors.NOT_ENOUGH_REPLICAS, mirror.tryWrite("t", 0, "a"));
        assertEquals(50, source.endOffset("t", 0));
    }
}
