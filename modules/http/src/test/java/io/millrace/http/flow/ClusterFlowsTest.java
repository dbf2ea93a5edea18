package io.millrace.http.flow;

import static java.lang.Double.NaN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two nodes, of which the first is asked.
class ClusterFlowsTest {

    private static final long HEAP_BYTES = 1 << 30;
    private static final Set<Integer> BOTH = Set.of(1, 2);
    private static final Topic ORDERS = topic(1, List.of(1, 2));
    private static final Topic LOCAL = topic(2, List.of(1));

    private final SampledNode first = new SampledNode(HEAP_BYTES);
    private final SampledNode second = new SampledNode(HEAP_BYTES);
    private final Map<Integer, SampledNode> answering = new HashMap<>(Map.of(1, first, 2, second));
    private Predicate<FlowKey> isVisible = _ -> true;

    private static Topic topic(int id, List<Integer> replicas) {
        return new Topic("topic", new Uuid(1, id), List.of(PartitionState.ofReplicas(replicas)));
    }

    private void sample() {
        answering.values().forEach(node -> node.sample(Set.copyOf(answering.keySet())));
    }

    private ClusterFlows flows() {
        var reports = new HashMap<Integer, FlowReport>();
        answering.forEach((id, node) -> reports.put(id, node.report()));
        return new ClusterFlows(reports, BOTH, first.history.runningBrokers(), isVisible);
    }

    /// The oldest first.
    private void assertSamples(IntToDoubleFunction byAge, Double... expected) {
        assertEquals(
                List.of(expected),
                IntStream.range(0, flows().length())
                        .mapToDouble(byAge)
                        .boxed()
                        .toList()
                        .reversed());
    }

    private Flow of(Topic topic) {
        return flows().topic(topic, false).flow();
    }

    @Test
    void whatIsWrittenIsAddedUpWhileALeaderMoves() {
        first.write(ORDERS.id(), 100);
        sample();
        first.write(ORDERS.id(), 40);
        second.write(ORDERS.id(), 60);
        sample();
        sample();
        assertSamples(of(ORDERS).in(), 10.0, 10.0, 0.0);
        assertSamples(of(topic(3, List.of(1, 2))).in(), 0.0, 0.0, 0.0); // created again with the same name
        assertSamples(flows().topic(ORDERS, true).flow().in(), NaN, NaN, NaN);
    }

    @Test
    void aSumIsUnknownWhileItLacksARunningNode() {
        sample();
        answering.remove(2);
        assertSamples(of(ORDERS).in(), NaN);
        assertSamples(of(LOCAL).in(), 0.0);
        assertSamples(of(LOCAL).out(), NaN);
        assertEquals(List.of(2), flows().missingNodes());

        sample();
        first.write(ORDERS.id(), 100);
        sample();
        answering.put(2, new SampledNode(HEAP_BYTES));
        sample();
        assertSamples(of(ORDERS).in(), NaN, NaN, 10.0, 0.0);
    }

    @Test
    void aGroupKeepsItsHistoryWhenItsCoordinatorMoves() {
        var coordinators = List.of(
                List.of(first), List.of(first, second), List.of(second), List.<SampledNode>of(), List.of(first));
        for (int i = 0; i < coordinators.size(); i++) {
            for (var node : coordinators.get(i)) node.position("billing", ORDERS.id(), 500 + 100L * i, 50L * i);
            sample();
        }
        var group = flows().group("billing", true).flow();
        assertSamples(group.backlog(), 500.0, 550.0, 600.0, NaN, 700.0);
        assertSamples(group.in(), NaN, 10.0, 10.0, NaN, NaN);
        assertSamples(of(ORDERS).out(), NaN, 5.0, 5.0, NaN, NaN);
    }

    @Test
    void hiddenTopicsAndGroupsDoNotCount() {
        first.position("billing", ORDERS.id(), 10, 0);
        first.position("billing", LOCAL.id(), 200, 0);
        second.position("audit", ORDERS.id(), 3_000, 0);
        sample();
        assertSamples(flows().group("billing", true).flow().backlog(), 210.0);
        assertSamples(of(ORDERS).backlog(), 3_000.0);

        isVisible = key -> "billing".equals(key.group()) && key.topic().equals(ORDERS.id());
        assertSamples(flows().group("billing", false).flow().backlog(), 10.0);
        assertSamples(of(ORDERS).backlog(), 10.0);
    }

    @Test
    void aLagThatIsNotKnownByTopicCountsOnlyForItsGroup() {
        first.position("billing", ORDERS.id(), 10, 0);
        first.position("billing", FlowKey.OTHER_TOPICS, 200, 0);
        sample();
        assertSamples(flows().group("billing", true).flow().backlog(), 210.0);
        assertSamples(flows().group("billing", false).flow().backlog(), NaN);
        assertSamples(of(ORDERS).backlog(), NaN);
        assertTrue(flows().topic(ORDERS, false).isCut());
    }

    @Test
    void aGroupDoesNotCatchUpByRecordsThatAreDeleted() {
        var stopped = new Flow(_ -> 0, _ -> 0, age -> 900 + 100 * age);
        assertEquals(Trend.Direction.STEADY, Trend.of(stopped).direction());
        var slow = new Flow(_ -> 0, _ -> 1, age -> 900 + 100 * age);
        assertEquals(Optional.of(900L), Trend.of(slow).secondsToCatchUp());
    }

    @Test
    void theTrendBeginsAgainWhenTheCoordinatorMoves() {
        first.position("billing", ORDERS.id(), 1_000, 900);
        sample();
        second.position("billing", ORDERS.id(), 1_100, 990);
        sample();
        assertEquals(Trend.UNKNOWN, flows().topic(ORDERS, false).trend());
        second.position("billing", ORDERS.id(), 1_200, 1_080);
        sample();
        assertEquals(
                Trend.Direction.KEEPING_UP, flows().topic(ORDERS, false).trend().direction());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 10, 10, CAUGHT_UP, 0",
        "50, 10, 10, KEEPING_UP, 0",
        "900, 10, 20, CATCHING_UP, 60",
        "9000, 100, 101, STEADY,",
        "900, 0, 0, STEADY,",
        "900, 20, 10, FALLING_BEHIND,",
        "9000, 20, -10, FALLING_BEHIND,"
    })
    void theTrendFollowsTheBacklog(long backlog, long in, long out, Trend.Direction direction, Long seconds) {
        for (int i = 0; i < FlowHistory.RECENT_SAMPLES; i++) {
            first.position("billing", ORDERS.id(), 1_000 + backlog + 10 * in * i, 1_000 + 10 * out * i);
            sample();
        }
        assertEquals(
                new Trend(direction, Optional.ofNullable(seconds)),
                flows().topic(ORDERS, false).trend());
    }
}
