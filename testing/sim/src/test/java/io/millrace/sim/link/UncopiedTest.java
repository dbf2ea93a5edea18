package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.Uncopied;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the deletion or the promotion of a link would leave at its source.
@Tag("full")
class UncopiedTest {
    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    @BeforeEach
    void copyTwoRecordsAndAnOffset() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b");
        source.commit("g", "t", 0, 1);
        link.create().awaitCurrent();
        sites.untilEquals(List.of(), this::ofDeletion);
    }

    @Test
    void theDeletionOfALinkThatIsBehindLeavesRecordsButItsPromotionDoesNot() {
        link.pause();
        sites.runFor(2_000);
        source.write("t", 0, "c", "d", "e");

        assertEquals(List.of(Uncopied.records("topic t", 3)), ofDeletion());
        assertEquals(List.of(), find(NamePatterns.ALL));
    }

    @Test
    void anOffsetCountsUntilItIsCopiedOrTheGroupHasCommittedHere() {
        link.pause();
        sites.runFor(2_000);
        source.commit("g", "t", 0, 2);
        assertEquals(List.of(new Uncopied("group g", "1 offset is not copied yet", 1)), ofDeletion());

        mirror.commit("g", "t", 0, 0);
        assertEquals(List.of(), ofDeletion());
        assertFinds("group g has offsets of its own here", find(NamePatterns.ALL));
    }

    @Test
    void aTopicThatCannotBeCopiedCountsIfItIsSelected() {
        mirror.createTopic("u", 1);
        source.createTopic("u", 1);

        assertFinds("this cluster has another topic u", ofDeletion());
        assertFinds("this cluster has another topic u", find(NamePatterns.ALL));
        assertEquals(List.of(), find(NamePatterns.of("t")));
    }

    @Test
    void aNewTopicCountsBeforeItHasAMirror() {
        link.pause();
        sites.runFor(2_000);
        source.createTopic("u", 1);

        assertFinds("it has no mirror yet", ofDeletion());
    }

    @Test
    void anOpenTransactionCounts() {
        source.write(source.producer("p"), "t", 0, "c");
        sites.runFor(2_000);

        assertFinds("an open transaction is aborted", ofDeletion());
    }

    @Test
    void aPromotedLinkLeavesNothing() {
        link.promote();

        assertEquals(List.of(), ofDeletion());
    }

    @Test
    void recordsThatTheSourceGetsAfterAFailoverCount() {
        link.failOver();
        assertEquals(List.of(), ofDeletion());
        source.write("t", 0, "c");

        assertEquals(1, ofDeletion().getFirst().count());
    }

    @Test
    void aSourceThatDoesNotAnswerMayHaveAnything() {
        source.killAll();

        assertFinds("cannot be told", ofDeletion());
        assertFinds("cannot be told", find(NamePatterns.ALL));
    }

    private static void assertFinds(String text, List<Uncopied> found) {
        assertEquals(1, found.size(), found::toString);
        TestLink.assertContains(text, found.getFirst().text());
    }

    private List<Uncopied> ofDeletion() {
        return find(null);
    }

    private List<Uncopied> find(@Nullable NamePatterns promoted) {
        return ((LinkAnswer.Left) mirror.run(new LinkRequest.FindUncopied(TestLink.NAME, promoted))).uncopied();
    }
}
