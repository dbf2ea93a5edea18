package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.link.LinkAnswer;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The way back after a promotion or failover.
@Tag("full")
class ReversalTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(3, Map.of("log.cleaner.backoff.ms", "200"));
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    @Test
    void whatOnlyTheFormerSourceHasCommittedIsSaved() {
        source.createTopic("t", 2);
        var producer = source.producer("tx");
        source.write(producer, "t", 0, "committed late");
        source.write("t", 0, "common");
        link.create();
        sites.cut(source, mirror);
        source.endTransaction(producer, true);
        source.commit("only there", "t", 0, source.write("t", 0, "not copied") + 1);
        source.commit("both", "t", 0, 4);
        link.failOver();
        mirror.write("t", 0, "new");
        mirror.commit("both", "t", 0, 3);
        sites.heal();

        var back = link.reverse();
        back.awaitSameBatches("t", 0);
        assertEquals(
                List.of("committed late", "not copied"),
                source.read(back.mirror("t").savedTopic(), 0));
        assertEquals(2, source.committed("only there", "t", 0));
        sites.untilEquals(3L, () -> source.committed("both", "t", 0));
    }

    @Test
    void copyingWaitsForAReplicaThatStillHasTheOldRecords() {
        source.createTopic("t", 1);
        link.create().failOver();
        source.write("t", 0, "old");
        mirror.write("t", 0, "new");
        source.kill(3);

        var back = link.beginReversal();
        sites.until(back::status, status -> status.progress().contains("node 3 has truncated"));
        source.restart();
        back.awaitSameBatches("t", 0);
    }

    @Test
    void aTableThatWasCompactedBeyondTheForkIsCopiedAnew() {
        source.createTopic("t", 1, "cleanup.policy=compact", "segment.ms=200", "min.cleanable.dirty.ratio=0");
        source.write("t", 0, "k=common");
        link.create().failOver();
        sites.until("the common record is compacted away", () -> {
            sites.runFor(300);
            source.write("t", 0, "k=old");
            return !source.read("t", 0).contains("k=common");
        });

        link.reverse();
        assertEquals(List.of("k=common"), source.read("t", 0));
        assertEquals("k=old", source.read("t.unreplicated", 0).getLast());
    }

    @Test
    void aTableIsArchivedWholeAndKeepsItsViewsWhenItIsCopiedAnew() {
        splitTable();
        sites.ok(source.admin.createTopic("v", -1, -1, Map.of("view.source", "t", "view.filter", "a = 'b'")));
        link.reverse();

        assertEquals(List.of("common=1", "own=1"), source.read("t.archived", 0));
        assertEquals(List.of("own=1"), source.read("t.unreplicated", 0));
        assertTrue(source.site.image().view("v").isPresent());
    }

    @Test
    void aTableCanFailOverWholeIfItsNewSourceIsLostDuringTheReversal() {
        splitTable();
        var back = link.beginReversal();
        mirror.killAll();
        sites.until(back::status, status -> status.progress().contains("waits for its source"));
        back.failOver();

        source.write("t", 0, "later=1");
        assertEquals(List.of("common=1", "own=1", "later=1"), source.read("t", 0));
    }

    private void splitTable() {
        source.createTopic("t", 1, "cleanup.policy=compact");
        source.write("t", 0, "common=1");
        link.create().failOver();
        source.write("t", 0, "own=1");
    }

    @Test
    void aQueueGoesOnAfterTheJobsThatItsNewSourceHasFinished() {
        source.createTopic("t", 1, "retention.consumers=g");
        link.create().promote();
        mirror.write("t", 0, "finished");
        mirror.commit("g", "t", 0, mirror.write("t", 0, "waiting"));
        sites.untilEquals(1L, () -> mirror.startOffset("t", 0));
        link.reverse();

        assertEquals(List.of("waiting"), source.read("t", 0));
    }

    @Test
    void theClustersChangeRolesAgainAndAgain() {
        source.createTopic("t", 1);
        var current = link.create();
        for (var record : List.of("a", "b", "c")) {
            current.promote();
            current.destination().commit("g", "t", 0, current.destination().write("t", 0, record));
            current = current.reverse();
            assertEquals("", current.mirror("t").savedTopic());
        }
        assertEquals(List.of("a", "b", "c"), source.read("t", 0));
        sites.untilEquals(2L, () -> source.committed("g", "t", 0));
    }

    @Test
    void theClusterThatHasTakenOverLastIsNotReversed() {
        source.createTopic("t", 1);
        link.create().promote();
        link.reverse().promote();

        assertContains("reverse it in the other cluster", ((LinkAnswer.Failed) source.ask(link.reversal())).message());
    }
}
