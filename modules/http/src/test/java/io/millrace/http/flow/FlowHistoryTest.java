package io.millrace.http.flow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.HeapSize;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlowHistoryTest {

    private static final Set<Integer> RUNNING = Set.of(1);
    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid PAYMENTS = new Uuid(1, 2);

    /// Its heap is just large enough for one hour of one topic.
    private final SampledNode node = new SampledNode(128L * FlowHistory.HOUR_BYTES);

    private FlowReport.Entry entry(Uuid topic) {
        return node.history
                .report(key -> key.topic().equals(topic), FlowHistory.SAMPLES)
                .entries()
                .getFirst();
    }

    private void writeFor(int samples, Uuid... topics) {
        for (int i = 0; i < samples; i++) {
            for (var topic : topics) node.write(topic, 50);
            node.sample(RUNNING);
        }
    }

    /// With 128 MiB of heap, the budget is 1 MiB: about 230 series.
    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void beyondTheBudgetASeriesTakesOnlyItsRecentSamples(int topicsAndGroups) {
        var large = new SampledNode(128 << 20);
        for (int sample = 1; sample <= 40; sample++) {
            for (int i = 1; i <= topicsAndGroups; i++) {
                large.write(new Uuid(1, i), 50);
                large.position("consumer-group-" + i, new Uuid(1, i), 50L * sample, 40L * sample);
            }
            large.sample(RUNNING);
        }
        long used = large.history.usedBytes();
        assertTrue(used > 1_000_000 && used <= 1 << 20, used + " bytes");
        HeapSize.assertAtMost(used + 2L * topicsAndGroups * 250, HeapSize.of(large.history), large.history);
        var recent = large.history.report(_ -> true, FlowHistory.RECENT_SAMPLES).entries();
        assertEquals(
                2L * topicsAndGroups,
                recent.stream()
                        .filter(entry -> entry.get(0, FlowSeries.IN) == 5)
                        .count());
    }

    @Test
    void samplesThatDoNotFitAreUnknown() {
        writeFor(1, ORDERS);
        writeFor(10, ORDERS, PAYMENTS);
        assertFalse(entry(ORDERS).isCut());
        assertEquals(5, entry(ORDERS).get(10, FlowSeries.IN));
        assertTrue(entry(PAYMENTS).isCut());
        assertEquals(5, entry(PAYMENTS).get(3, FlowSeries.IN));
        assertEquals(Float.NaN, entry(PAYMENTS).get(4, FlowSeries.IN));
    }

    @Test
    void theGroupsOfATopicDoNotCutItsTrafficFromAReport() {
        var large = new SampledNode(1 << 30);
        for (int sample = 0; sample < 10; sample++) {
            large.write(PAYMENTS, 50);
            for (int i = 0; i < 1_000; i++) large.position("group-" + i, PAYMENTS, 50, 0);
            large.sample(RUNNING);
        }
        var traffic = large.report().entries().stream()
                .filter(entry -> entry.key().group() == null)
                .findFirst()
                .orElseThrow();
        assertEquals(5, traffic.get(9, FlowSeries.IN));
    }

    @Test
    void aBusyTopicTakesThePlaceOfAnIdleTopic() {
        writeFor(1, ORDERS);
        writeFor(30);
        writeFor(10, PAYMENTS);
        assertFalse(entry(PAYMENTS).isCut());
        assertEquals(
                List.of(5f, 0f),
                List.of(entry(PAYMENTS).get(9, FlowSeries.IN), entry(PAYMENTS).get(10, FlowSeries.IN)));
        assertTrue(entry(ORDERS).isCut());
        assertEquals(
                List.of(0f, Float.NaN),
                List.of(entry(ORDERS).get(39, FlowSeries.IN), entry(ORDERS).get(40, FlowSeries.IN)));
    }

    @Test
    void aTopicWithoutTrafficForAnHourTakesNothing() {
        writeFor(1, ORDERS);
        writeFor(FlowHistory.SAMPLES - 1);
        assertEquals(5, entry(ORDERS).get(FlowHistory.SAMPLES - 1, FlowSeries.IN));
        writeFor(1);
        assertEquals(0, node.history.usedBytes());
    }

    @Test
    void aPauseOfTheProcessDoesNotShiftOlderSamples() {
        writeFor(1, ORDERS);
        node.write(ORDERS, 30);
        node.sampleAfter(3, RUNNING);
        assertEquals(
                List.of(1f, 5f),
                List.of(entry(ORDERS).get(2, FlowSeries.IN), entry(ORDERS).get(3, FlowSeries.IN)));
    }

    @Test
    void theAnswerOfAnOlderReleaseIsNoReport() {
        assertEquals(Optional.empty(), FlowReport.decode(UTF_8.encode("\"topics\":[]")));
    }
}
