package io.millrace.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.health.HealthReport.Phase;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 is the controller. Every node leads partitions that all others follow, and reports four times a second.
class DemotionPlannerTest {

    private static final int HEALTHY_MS = 3;

    private final Observations observations = new Observations();
    private final DemotionPlanner planner = new DemotionPlanner(observations, Duration.ofMillis(750));
    private final Map<Integer, Integer> diskMs = new HashMap<>();
    private final Map<Integer, Integer> followerMs = new HashMap<>();
    private final Map<Integer, Integer> roundTripMs = new HashMap<>();
    private final Map<Integer, List<Integer>> unreachable = new HashMap<>();
    private final Map<Integer, List<Integer>> erratic = new HashMap<>();
    private final Map<Integer, Phase> phases = new HashMap<>();
    private final Map<Integer, Integer> minutesAhead = new HashMap<>();
    private final Set<Integer> busy = new HashSet<>();
    private final Set<Integer> withoutFollowers = new HashSet<>();
    private final Set<Integer> silent = new HashSet<>();
    private final Set<Integer> stalled = new HashSet<>();
    private final Map<List<Integer>, WaitWindow> windows = new HashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowMs;

    DemotionPlannerTest() {
        addVoters(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aSlowDiskIsFoundWithinThreeSeconds(int node) {
        diskMs.put(node, 800);
        assertEquals(Map.of(node, "commits wait 800 ms for its disk, and 3 ms for other disks"), pass(3_000));
    }

    @Test
    void aStalledDiskIsNamedAsSuch() {
        diskMs.put(2, 2_000);
        stalled.add(2);
        assertEquals(Map.of(2, "its disk does not respond"), pass(3_000));
    }

    @Test
    void aFollowerWithAQuickDiskIsFoundByItsLeaders() {
        followerMs.put(2, 400);
        assertEquals(
                Map.of(2, "commits on nodes 1 and 3 wait 400 ms for it, and 3 ms for other replicas"), pass(3_000));
    }

    @Test
    void aNodeThatReachesNobodyIsBlamedInsteadOfThoseThatItAccuses() {
        unreachable.put(2, List.of(1, 3));
        assertEquals(Map.of(2, "it cannot reach nodes 1 and 3"), pass(1_000));
    }

    @Test
    void anUnreachableControllerIsAnOutlierToo() {
        unreachable.putAll(Map.of(2, List.of(1), 3, List.of(1)));
        assertEquals(Map.of(1, "nodes 2 and 3 cannot reach it"), pass(1_000));
    }

    @Test
    void oneEndOfABrokenLinkStaysDemotedUntilBothDirectionsWork() {
        unreachable.putAll(Map.of(2, List.of(3), 3, List.of(2)));
        assertEquals(Set.of(3), pass(1_000).keySet());
        unreachable.remove(2);
        assertEquals(Set.of(3), pass(60_000).keySet());
    }

    @Test
    void aNodeThatLosesPacketsIsBlamedAndStaysDemoted() {
        erratic.putAll(Map.of(2, List.of(1), 3, List.of(1)));
        assertNobodyIsDemoted();
        unreachable.put(1, List.of(3));
        assertEquals(Set.of(1), pass(1_000).keySet());
        unreachable.clear();
        assertEquals(Set.of(1), pass(60_000).keySet());
        erratic.clear();
        assertEquals(Map.of(), pass(11_000));
    }

    @Test
    void lastingPacketLossCountsByItself() {
        erratic.put(1, List.of(2, 3));
        assertEquals(Map.of(), pass(5_000));
        assertEquals(
                List.of(1),
                Stream.of(1, 2, 3).filter(id -> planner.isErratic(id, nowMs)).toList());
        assertEquals(Map.of(1, "its links to the other nodes lose or delay packets"), pass(1_000));
    }

    @Test
    void nobodyIsDemotedIfAllLinksAreErratic() {
        erratic.putAll(Map.of(1, List.of(2, 3), 2, List.of(3)));
        followerMs.putAll(Map.of(1, 200, 2, 200, 3, 200));
        for (int node : List.of(2, 3)) {
            unreachable.put(1, List.of(node));
            pass(4_000);
        }
        unreachable.clear();
        assertNobodyIsDemoted();
    }

    @Test
    void overloadOnlyDelaysTheDemotionOfANodeThatStaysUnreachable() {
        erratic.putAll(Map.of(1, List.of(2, 3), 2, List.of(3)));
        unreachable.putAll(Map.of(2, List.of(1), 3, List.of(1)));
        assertEquals(Set.of(1), pass(6_000).keySet());
    }

    @Test
    void nobodyIsDemotedIfNoMinorityExplainsTheComplaints() {
        unreachable.putAll(Map.of(1, List.of(2), 2, List.of(3), 3, List.of(1)));
        assertNobodyIsDemoted();
    }

    @Test
    void twoOfFiveNodesCanBeDemoted() {
        addVoters(5);
        diskMs.putAll(Map.of(2, 800, 4, 500));
        assertEquals(Set.of(2, 4), pass(3_000).keySet());
    }

    @Test
    void nodesThatBecomeSlowAndRecoverOneAfterTheOtherAreNotToldApart() {
        for (int waitMs : List.of(800, HEALTHY_MS)) {
            for (int node = 1; node <= 3; node++) {
                diskMs.put(node, waitMs);
                pass(750);
            }
            assertNobodyIsDemoted();
        }
    }

    @Test
    void onABusyMachineOneWitnessHasToInsist() {
        busy.add(3);
        unreachable.put(2, List.of(3));

        assertEquals(Map.of(), pass(10_000));
        assertEquals(Set.of(3), pass(1_000).keySet());
    }

    @Test
    void onABusyMachineTwoWitnessesAreBelievedAtOnce() {
        busy.add(3);
        unreachable.putAll(Map.of(1, List.of(3), 2, List.of(3)));

        assertEquals(Set.of(3), pass(1_000).keySet());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void soonAfterAStartOneLeaderHasToInsistThatItsFollowerIsSlow(int started) {
        phases.put(started, Phase.COLD);
        withoutFollowers.addAll(List.of(2, 3));
        followerMs.put(3, 1_500);

        assertEquals(Map.of(), pass(10_000));
        assertEquals(Set.of(3), pass(3_000).keySet());
    }

    @Test
    void aNodeIsDemotedUntilItsClockIsRightEvenIfAWitnessIsLost() {
        minutesAhead.put(3, -120);
        assertEquals(Map.of(3, "its clock is 2h behind most nodes"), pass(1_000));

        register(image.node(2).orElseThrow().withState(NodeState.FENCED));
        assertEquals(Set.of(3), pass(60_000).keySet());

        minutesAhead.clear();
        assertEquals(Map.of(), pass(11_000));
    }

    @Test
    void aSmallSkewIsOnlyNamed() {
        minutesAhead.put(1, 5);

        assertNobodyIsDemoted();
        assertEquals(List.of("its clock is 5m ahead of most nodes"), skews());
    }

    @Test
    void twoNodesCannotTellWhoseClockIsWrong() {
        register(image.node(3).orElseThrow().withState(NodeState.FENCED));
        minutesAhead.put(2, -120);

        assertNobodyIsDemoted();
        assertEquals(
                List.of(
                        "its clock is 2h ahead of node 2, and either may be wrong",
                        "its clock is 2h behind node 1, and either may be wrong"),
                skews());
    }

    private List<String> skews() {
        return observations.clockSkews(nowMs).values().stream()
                .map(ClockSkew::evidence)
                .toList();
    }

    @Test
    void theReportOfAnOlderReleaseHasNoClock() {
        var bytes = HealthReport.NONE.encode();

        assertEquals(HealthReport.NONE, HealthReport.decode(bytes.limit(bytes.limit() - 2)));
    }

    @Test
    void aHiccupIsNoSickness() {
        diskMs.put(2, 1_500);
        pass(1_500);
        diskMs.clear();
        assertNobodyIsDemoted();
    }

    @Test
    void aFollowerInAnotherRegionMayNeedSeveralRoundTrips() {
        roundTripMs.put(3, 100);
        followerMs.put(3, 320);
        assertNobodyIsDemoted();
    }

    @Test
    void aColdJvmExcusesAFollowerButNotItsDisk() {
        phases.put(3, Phase.COLD);
        followerMs.put(3, 700);
        assertNobodyIsDemoted();
        diskMs.put(3, 700);
        assertEquals(Set.of(3), pass(3_000).keySet());
    }

    @Test
    void aNodeThatStopsIsNotJudged() {
        phases.put(3, Phase.NOT_SERVING);
        followerMs.put(3, 5_000);
        assertNobodyIsDemoted();
    }

    @Test
    void aSilentNodeIsLeftToItsSessionAndIsNoWitnessWhenItReturns() {
        silent.add(3);
        pass(1_500);
        unreachable.putAll(Map.of(1, List.of(3), 2, List.of(3)));
        assertNobodyIsDemoted();
        silent.clear();
        unreachable.clear();
        unreachable.put(3, List.of(2));
        assertEquals(Map.of(), pass(2_000));
    }

    @Test
    void theProbationDoublesWithEachRelapse() {
        for (int probationMs : List.of(10_000, 20_000, 40_000)) {
            diskMs.put(3, 800);
            pass(30_000);
            diskMs.clear();
            assertEquals(Set.of(3), pass(probationMs - 500).keySet());
            assertEquals(Map.of(), pass(1_000));
        }
    }

    @Test
    void silenceIsNoProofOfHealth() {
        diskMs.put(3, 800);
        pass(3_000);
        silent.add(3);
        assertEquals(Set.of(3), pass(60_000).keySet());
    }

    @Test
    void aNodeOnProbationMakesRoomForASickNode() {
        diskMs.put(3, 800);
        pass(3_000);
        diskMs.clear();
        diskMs.put(2, 800);
        assertEquals(Set.of(2), pass(3_000).keySet());
    }

    @Test
    void aNodeThatIsLostRepeatedlyIsDemoted() {
        assertEquals(Map.of(), loseAndRegain(3));
        assertEquals(Map.of(3, "the controller has lost it twice within a minute"), loseAndRegain(3));
    }

    private Map<Integer, String> loseAndRegain(int id) {
        var node = image.node(id).orElseThrow();
        register(node.withState(NodeState.FENCED));
        pass(2_000);
        register(node);
        return pass(4_000);
    }

    private void assertNobodyIsDemoted() {
        pass(20_000);
        for (var node : image.nodes()) assertEquals(Demotion.NONE, node.demotion());
    }

    private void addVoters(int count) {
        var ids = IntStream.rangeClosed(1, count).boxed().toList();
        for (int id : ids) register(new Node(id, new Uuid(id, 1), Uuid.ZERO_UUID, "", List.of(), NodeState.ACTIVE));
        image = image.after(List.of(new MetadataRecord.VotersChanged(ids)), image.index() + 1);
        pass(5_000);
    }

    private void register(Node node) {
        image = image.after(List.of(new MetadataRecord.NodeRegistered(node)), image.index() + 1);
    }

    /// Carries out each plan, and returns the last.
    private Map<Integer, String> pass(long ms) {
        Map<Integer, String> plan = Map.of();
        for (long endMs = nowMs + ms; nowMs < endMs; nowMs += 250) {
            for (var node : image.nodes())
                if (!silent.contains(node.id()))
                    observations.onReport(
                            node.id(), HealthReport.decode(report(node.id()).encode()), nowMs);
            plan = planner.plan(image, 1, Duration.ofSeconds(10), nowMs);
            for (var node : image.nodes()) {
                var evidence = plan.get(node.id());
                if (evidence == null) register(node.withDemotion(node.demotion().ended(nowMs)));
                else if (!node.isDemoted())
                    register(node.withDemotion(node.demotion().next(evidence, nowMs)));
            }
        }
        return plan;
    }

    private HealthReport report(int id) {
        var followers = new TreeMap<Integer, HealthReport.Follower>();
        for (var other : image.nodes())
            if (other.id() != id && !withoutFollowers.contains(id))
                followers.put(
                        other.id(),
                        new HealthReport.Follower(sample(id, other.id()), roundTripMs.getOrDefault(other.id(), 0)));
        return new HealthReport(
                phases.getOrDefault(id, Phase.WARM),
                true,
                sample(id, id),
                stalled.contains(id),
                unreachable.getOrDefault(id, List.of()),
                erratic.getOrDefault(id, List.of()),
                List.of(),
                followers,
                busy.contains(id),
                nowMs + 60_000L * minutesAhead.getOrDefault(id, 0));
    }

    private WaitRange sample(int leader, int replica) {
        var window = windows.computeIfAbsent(List.of(leader, replica), _ -> new WaitWindow());
        window.add(
                Math.max(
                        diskMs.getOrDefault(replica, HEALTHY_MS),
                        leader == replica ? 0 : followerMs.getOrDefault(replica, 0)),
                nowMs);
        return Objects.requireNonNull(window.range(nowMs));
    }
}
