package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.link.LinkRequest.Repair;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The defects that [LinkSimulation] has detected, each with the fewest steps.
@Tag("full")
class LinkRegressionTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite destination = sites.start(1);
    private final TestLink link = new TestLink(sites, source, destination);

    @Test
    void aProducerThatReturnsToAFencedSourceLearnsThatTheTopicHasMoved() {
        source.createTopic("t", 1);
        var producer = source.producer(null);
        source.write(producer, "t", 0, "a");
        link.create().promote();
        destination.write(producer, "t", 0, "b");
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(producer.send(source.client, "t", 0, "c")).error());
    }

    @Test
    void aPromotionWaitsForATransactionWhoseRecordsAreDeleted() {
        source.createTopic("t", 1);
        source.write(source.producer("id"), "t", 0, "a");
        link.create();
        sites.ok(source.admin.deleteRecords("t", 0, 1));
        sites.untilEquals(1L, () -> destination.startOffset("t", 0));

        link.beginPromotion(2_000);
        sites.until(link::status, status -> status.progress().contains("rolled back: t-0 has an open transaction"));
    }

    @Test
    void aMarkerThatCompactionHasRemovedCannotBeSkipped() {
        createTable();
        var producer = source.producer("id");
        source.write(producer, "t", 0, "a=aborted");
        link.create().pause();
        source.endTransaction(producer, false);
        source.write(producer, "t", 0, "b=committed");
        source.endTransaction(producer, true);
        compact(source);
        link.resume(Repair.NONE);
        link.awaitStop("t");

        link.resume(Repair.SKIP_GAP);
        sites.runFor(3_000);
        assertEquals(List.of(), destination.read("t", 0));
        assertEquals(
                "`millrace topic delete t` copies the topic anew",
                link.awaitStop("t").remedy());
    }

    @Test
    void aLateReversalNoticesExpiredTombstonesAlthoughTheFailoverKnewNoContact() {
        createTable();
        source.write("t", 0, "deleted=1");
        link.create();
        source.killAll();
        destination.killAll();
        destination.restart();
        link.failOver();
        destination.write("t", 0, "deleted=");
        compact(destination);
        source.restart();
        TestLink.assertContains(
                "delete.retention.ms", link.beginReversal().awaitStop("t").reason());
    }

    @Test
    void aReversalDuringACutGivesUpThePartitionsThatItsSourceLacks() {
        source.createTopic("t", 1);
        link.create().failOver();
        sites.ok(source.admin.setPartitionCount("t", 2));
        source.write("t", 1, "only here");
        var back = link.beginReversal();
        sites.cut(source, destination);
        source.killAll();
        source.restart();
        sites.runFor(5_000);
        sites.heal();
        back.awaitCurrent();
        assertEquals(1, back.mirror("t").partitions().size());
        assertEquals(List.of("only here"), source.read("t.unreplicated", 1));
    }

    @Test
    void aReplicaThatHasCopiedACompactedTableKeepsItsKeysInAReversal() {
        var former = sites.start(2);
        sites.ok(former.admin.createTopic(
                "t", 1, 1, Map.of("cleanup.policy", "compact", "segment.ms", "200", "min.cleanable.dirty.ratio", "0")));
        former.write("t", 0, "key=copied", "kept=1");
        var fromTwo = new TestLink(sites, former, destination).create();
        fromTwo.failOver();
        former.write("t", 0, "key=unreplicated");
        compact(former);
        sites.ok(former.admin.setConfig("t", "min.compaction.lag.ms", "600000"));
        var otherNode = List.of(3 - former.partition("t", 0).leader());
        sites.ok(former.admin.move("t", 0, otherNode));
        sites.untilEquals(otherNode, () -> former.partition("t", 0).replicas());
        fromTwo.reverse();
        assertEquals(List.of("key=copied", "kept=1"), former.read("t", 0));
    }

    @Test
    void aRefusedTransactionLeavesNoMarkerBehindAFence() {
        source.createTopic("t", 1);
        link.create().promote();
        var producer = source.producer("id");
        assertEquals(
                Errors.POLICY_VIOLATION,
                sites.await(producer.send(source.client, "t", 0, "late")).error());
        source.endTransaction(producer, false);
        sites.runFor(1_000);
        assertEquals("", link.reverse().mirror("t").savedTopic());
    }

    @Test
    void aGapIsSkippedOnlyWithAllReplicas() {
        var mirror = sites.start(3);
        source.createTopic("t", 1);
        source.write("t", 0, "copied");
        var toThree = new TestLink(sites, source, mirror).create();
        toThree.pause();
        mirror.kill(3);
        sites.runFor(1_000);
        source.write("t", 0, "deleted");
        source.write("t", 0, "later");
        sites.ok(source.admin.deleteRecords("t", 0, 2));
        toThree.resume(Repair.NONE);
        toThree.awaitStop("t");
        toThree.resume(Repair.SKIP_GAP);
        sites.runFor(3_000);
        assertEquals(List.of("copied"), mirror.read("t", 0));
        mirror.restart();
        sites.untilEquals(2L, () -> mirror.startOffset("t", 0));
        sites.untilEquals(List.of("later"), () -> mirror.read("t", 0));
    }

    @Test
    void aShareGroupThatAdvancesWhileTheSourceIsAskedIsNotRewound() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
        link.create();
        source.site.simulation().wideArea().setDelayMs(200);
        sites.ok(source.client.setShareStart("s", "t", 0, 1));
        sites.until(
                "the copy begins",
                () -> destination.site.image().topic("__share_group_state").isPresent());
        sites.runFor(200);
        sites.ok(destination.client.setShareStart("s", "t", 0, 3));
        sites.runFor(5_000);
        assertEquals(3, sites.ok(destination.client.shareStart("s", "t", 0)));
    }

    @Test
    void aTransactionWhoseRecordsWereDeletedBeforeTheCopyDoesNotHangAfterAReversal() {
        source.createTopic("t", 1);
        var producer = source.producer("id");
        source.write(producer, "t", 0, "deleted");
        sites.ok(source.admin.deleteRecords("t", 0, 1));
        link.create().failOver();
        source.endTransaction(producer, true);
        destination.write("t", 0, "later");
        link.reverse();
        sites.untilEquals(List.of("later"), () -> source.read("t", 0));
    }

    private void createTable() {
        source.createTopic(
                "t",
                1,
                "cleanup.policy=compact",
                "delete.retention.ms=2000",
                "segment.ms=500",
                "min.cleanable.dirty.ratio=0.01");
    }

    /// Writes until the earlier tombstones and markers have expired.
    private void compact(TestSite site) {
        for (int i = 0; i < 12; i++) {
            site.write("t", 0, "other=" + i);
            sites.runFor(1_000);
        }
    }
}
