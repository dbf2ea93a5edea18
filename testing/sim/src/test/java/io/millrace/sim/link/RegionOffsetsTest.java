package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.NamePatterns;
import io.millrace.sim.client.SiteMember.Kind;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The offsets of a group that reads topic `t` of region a, there or as `a.t` in another region.
@Tag("full")
class RegionOffsetsTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite a = sites.start(1);
    private final TestSite b = sites.start(1);

    @BeforeEach
    void linkBothWays() {
        a.createTopic("t", 1);
        a.write("t", 0, "0 1 2 3 4 5 6 7 8".split(" ", -1));
        a.link("b", b, "b.");
        b.link("a", a, "a.");
        sites.runFor(5_000);
    }

    @Test
    void theLastCommitHoldsInBothRegionsAlsoIfItIsAReset() {
        var random = new SplittableRandom(1);
        for (int step = 0; step < 16; step++) {
            long offset = random.nextInt(10);
            if (random.nextBoolean()) a.commit("g", "t", 0, offset);
            else b.commit("g", "a.t", 0, offset);
            assertOffsets(offset, offset);
        }
    }

    @Test
    void aRegionThatComesBackDoesNotRewindTheGroup() {
        a.commit("g", "t", 0, 2);
        assertOffsets(2, 2);
        a.commit("g", "t", 0, 3);
        a.killAll();
        b.commit("g", "a.t", 0, 7);
        a.restart();
        sites.runFor(10_000);
        assertOffsets(7, 7);
    }

    @Test
    void membersKeepTheirOffsetsWhileTheyRun() {
        a.commit("g", "t", 0, 2);
        var member = a.join(Kind.CONSUMER, "g", "t");
        b.commit("g", "a.t", 0, 7);
        assertOffsets(2, 7);
        sites.await(member.leave());
        assertOffsets(7, 7);
    }

    @Test
    void aGroupThatMovesAtOnceHasItsLastOffsets() {
        a.commit("g", "t", 0, 2);
        a.run(new LinkRequest.Pause("b"));
        b.commit("g", "a.t", 0, 7);
        a.join(Kind.CONSUMER, "g", "t");
        assertEquals(7, a.committed("g", "t", 0));
    }

    @Test
    void aResetStaysAlthoughTheGroupStartsAtOnce() {
        b.commit("g", "a.t", 0, 7);
        assertOffsets(7, 7);
        a.commit("g", "t", 0, 1);
        a.join(Kind.CONSUMER, "g", "b.t");
        assertOffsets(1, 1);
    }

    @Test
    void aResetStaysWhileTheOtherRegionDoesNotFollow() {
        b.commit("g", "a.t", 0, 7);
        assertOffsets(7, 7);
        b.run(new LinkRequest.Pause("a"));
        a.commit("g", "t", 0, 1);
        a.join(Kind.CONSUMER, "g", "t");
        assertOffsets(1, 7);
    }

    @Test
    void aGroupThatChangesItsRegionWaitsForTheMirror() {
        b.run(new LinkRequest.Pause("a"));
        a.commit("g", "t", 0, a.write("t", 0, "9") + 1);
        assertEquals(
                Errors.COORDINATOR_LOAD_IN_PROGRESS,
                sites.await(b.member(Kind.CONSUMER, "g", "a.t").join()));

        b.run(new LinkRequest.Resume("a", NamePatterns.ALL, LinkRequest.Repair.NONE));
        b.join(Kind.CONSUMER, "g", "a.t");
        assertEquals(10, b.committed("g", "a.t", 0));
    }

    @Test
    void viewsThatShareOnlyTheirNameShareNoOffsets() {
        sites.ok(a.admin.createTopic("v", -1, -1, Map.of("view.source", "t", "view.filter", "x = '1'")));
        sites.ok(b.admin.createTopic("v", -1, -1, Map.of("view.source", "a.t", "view.filter", "x = '2'")));
        a.commit("g", "v", 0, 7);
        sites.runFor(8_000);

        assertEquals(-1, b.committed("g", "v", 0));
        assertEquals(7, b.committed("g", "a.v", 0));
    }

    @Test
    void aGroupMovesBetweenTwoMirrorsOfAThirdRegion() {
        var c = sites.start(1);
        c.link("a", a, "a.");
        c.link("b", b, "b.");
        sites.runFor(5_000);
        c.commit("g", "a.t", 0, 2);
        b.commit("g", "a.t", 0, 7);
        sites.untilEquals(7L, () -> c.committed("g", "a.t", 0));
    }

    @Test
    void theProgressOfAShareGroupFlowsBackAndAResetAtTheOriginStays() {
        sites.ok(b.client.setShareStart("q", "a.t", 0, 7));
        sites.runFor(5_000);
        assertEquals(7L, sites.ok(a.client.shareStart("q", "t", 0)));
        sites.ok(a.client.setShareStart("q", "t", 0, 1));
        sites.runFor(5_000);
        assertEquals(1L, sites.ok(a.client.shareStart("q", "t", 0)));
        assertEquals(1L, sites.ok(b.client.shareStart("q", "a.t", 0)));
    }

    private void assertOffsets(long atOrigin, long inMirror) {
        sites.runFor(3_000);
        assertEquals(List.of(atOrigin, inMirror), List.of(a.committed("g", "t", 0), b.committed("g", "a.t", 0)));
    }
}
