package io.millrace.http.flow;

import io.millrace.http.flow.FlowHistory.Reading;
import io.millrace.http.flow.FlowHistory.TopicTotals;
import io.millrace.model.metrics.GroupPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// The counters and the history of a node, under a manual clock.
final class SampledNode {

    final FlowHistory history;
    private final Map<Uuid, TopicTotals> topics = new HashMap<>();
    private final Map<FlowKey, GroupPosition> groups = new HashMap<>();
    private Reading last = new Reading(0, Map.of(), Map.of(), Set.of());

    SampledNode(long heapBytes) {
        history = new FlowHistory(heapBytes);
    }

    void write(Uuid topic, long records) {
        double total = topics.getOrDefault(topic, TopicTotals.ZERO).records() + (double) records;
        topics.put(topic, new TopicTotals(total, 100 * total, 0));
    }

    /// A group that has no position in a sample is not on this node then.
    void position(String group, Uuid topic, long end, long finished) {
        var name = topic.equals(FlowKey.OTHER_TOPICS) ? "" : "topic";
        groups.put(
                new FlowKey(group, topic), new GroupPosition(group, name, 1, end, finished, end - finished, nextNs(1)));
    }

    void sample(Set<Integer> running) {
        sampleAfter(1, running);
    }

    void sampleAfter(int intervals, Set<Integer> running) {
        var now = new Reading(nextNs(intervals), Map.copyOf(topics), Map.copyOf(groups), running);
        history.add(last, now);
        last = now;
        groups.clear();
    }

    private long nextNs(int intervals) {
        return last.timeNs() + intervals * FlowHistory.INTERVAL.toNanos();
    }

    /// As another node receives it.
    FlowReport report() {
        return FlowReport.decode(history.report(_ -> true, FlowHistory.SAMPLES).encode())
                .orElseThrow();
    }
}
