package io.millrace.sim.link;

import static io.millrace.sim.link.TestLink.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import io.millrace.sim.client.SiteMember.Kind;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// When the first member of a group may join at the mirrors.
@Tag("full")
class GroupGateTest {

    private final TestSites sites = new TestSites(1);
    private final TestSite source = sites.start(1);
    private final TestSite mirror = sites.start(1);
    private final TestLink link = new TestLink(sites, source, mirror);

    @BeforeEach
    void createTopic() {
        source.createTopic("t", 1);
        source.write("t", 0, "a", "b", "c");
    }

    @ParameterizedTest
    @Tag("nightly")
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REVERSING")
    void everyKindOfGroupWaitsUntilItHasLeftTheSource(LinkStatus.State state) {
        link.create();
        var members = Stream.of(Kind.values())
                .map(kind -> source.join(kind, kind.name(), "t"))
                .toList();
        enter(state);
        var joins = Stream.of(Kind.values())
                .map(kind -> mirror.member(kind, kind.name(), "t").join())
                .toList();
        for (var join : joins) assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, sites.await(join));
        for (var kind : Kind.values())
            assertContains("group " + kind + " waits for its members at the source", troubles());

        members.forEach(member -> sites.await(member.leave()));
        for (var kind : Kind.values()) mirror.join(kind, kind.name(), "t");
        assertEquals(state, link.status().state());
        sites.untilEquals("[]", this::troubles);
    }

    private void enter(LinkStatus.State state) {
        switch (state) {
            case COPYING, REVERSING -> {}
            case FORWARDING -> mirror.run(new LinkRequest.Forward(TestLink.NAME, true));
            case PAUSED -> link.pause();
            case PROMOTING -> {
                source.write(source.producer("open"), "t", 0, "d");
                link.beginPromotion(600_000);
            }
            case PROMOTED -> link.promote();
            case FAILED_OVER -> link.failOver();
        }
    }

    @Test
    void aGroupWaitsForThePausedMirrorsOnlyIfItIsAheadOfThem() {
        link.create().pause();
        source.commit("behind", "t", 0, 2);
        source.commit("g", "t", 0, source.write("t", 0, "d") + 1);
        mirror.join(Kind.CONSUMER, "behind", "t");
        assertEquals(2, mirror.committed("behind", "t", 0));
        assertWaits("link resume l");

        link.resume(LinkRequest.Repair.NONE);
        mirror.join(Kind.CONSUMER, "g", "t");
        assertEquals(4, mirror.committed("g", "t", 0));
    }

    @Test
    void aGroupWithoutOffsetsWaitsForItsLastPositionsInACompactedTopic() {
        source.createTopic("positions", 1, "cleanup.policy=compact");
        link.create().pause();
        var member = source.join(Kind.CONSUMER, "g", "t");
        assertWaits("its members");
        source.write("positions", 0, "file=7");
        sites.await(member.leave());
        assertWaits("the mirrors of compacted topics");

        link.resume(LinkRequest.Repair.NONE);
        mirror.join(Kind.CONSUMER, "g", "t");
        assertEquals(List.of("file=7"), mirror.read("positions", 0));
    }

    @Test
    void aMemberThatReadsALocalTopicDoesNotOpenTheGate() {
        link.create();
        mirror.createTopic("local", 1);
        link.pause();
        source.commit("g", "t", 0, 2);
        var member = source.join(Kind.CONSUMER, "g", "t");
        mirror.join(Kind.CONSUMER, "g", "local");
        assertWaits("its members at the source");
        sites.await(member.leave());
        mirror.join(Kind.CONSUMER, "g", "t");
        assertEquals(2, mirror.committed("g", "t", 0));
    }

    @Test
    void offsetsOfATrialDoNotOpenTheGate() {
        link.create();
        mirror.commit("g", "t", 0, 1);
        source.join(Kind.CONSUMER, "g", "t");
        assertWaits("--exclude-groups g");
    }

    @Test
    void withoutTheSourceOnlyLocalGroupsStartUntilTheFailover() {
        link.create();
        mirror.createTopic("local", 1);
        mirror.commit("moved", "t", 0, 1);
        source.killAll();
        mirror.join(Kind.CLASSIC, "unrelated", "local");
        mirror.join(Kind.CONSUMER, "moved", "t");
        assertWaits("link failover l");

        sites.cut(source, mirror);
        link.failOver();
        assertEquals(Errors.NONE, tryToJoin());
    }

    @Test
    void aSourceThatIsSwitchedOffAfterThePromotionHoldsNoGroupForLong() {
        link.create().promote();
        source.join(Kind.CONSUMER, "g", "t");
        source.killAll();
        assertWaits("link delete l");
        assertEquals(Errors.NONE, tryToJoin());
    }

    @Test
    void withAPrefixAGroupRunsInBothClusters() {
        mirror.link(TestLink.NAME, source, "east.");
        link.awaitCurrent();
        source.join(Kind.CONSUMER, "g", "t");
        assertEquals(
                Errors.NONE,
                sites.await(mirror.member(Kind.CONSUMER, "g", "east.t").join()));
    }

    @Test
    void aMemberThatJoinsAtTheSourceLaterIsReported() {
        link.create();
        mirror.join(Kind.CONNECT, "g", "t");
        source.join(Kind.CONNECT, "g", "t");
        sites.until(this::troubles, text -> text.contains("group g has members in both clusters"));
    }

    @Test
    @Tag("nightly")
    void theStatusHasTheGroupsThatWaitAtAnyNode() {
        var large = new TestLink(sites, source, sites.start(3)).create();
        var groups = List.of("a", "b", "c");
        for (var group : groups) source.join(Kind.CLASSIC, group, "t");
        for (var group : groups)
            assertEquals(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    sites.await(large.destination()
                            .member(Kind.CONSUMER, group, "t")
                            .join()));
        assertEquals(3, large.status().troubles().size());
    }

    private void assertWaits(String remedy) {
        assertEquals(Errors.COORDINATOR_LOAD_IN_PROGRESS, tryToJoin());
        assertContains(
                remedy,
                link.status().troubles().stream()
                        .filter(trouble -> trouble.reason().startsWith("group g waits"))
                        .toList()
                        .toString());
    }

    private Errors tryToJoin() {
        return sites.await(mirror.member(Kind.CONSUMER, "g", "t").join());
    }

    private String troubles() {
        return link.status().troubles().toString();
    }
}
