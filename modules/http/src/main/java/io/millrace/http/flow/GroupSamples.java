package io.millrace.http.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The series of one group, from all nodes that have coordinated it.
final class GroupSamples {

    private final Map<Integer, List<FlowReport.Entry>> byNode = new TreeMap<>();
    private final Map<Integer, FlowReport> reports;

    /// @param reports by node
    GroupSamples(Map<Integer, FlowReport> reports) {
        this.reports = reports;
    }

    void add(int node, FlowReport.Entry entry) {
        byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(entry);
    }

    Flow flow() {
        return new Flow(
                age -> known(age, FlowSeries.IN),
                age -> known(age, FlowSeries.OUT),
                age -> known(age, FlowSeries.BACKLOG));
    }

    private double known(int age, int index) {
        double value = get(age, index);
        return value == FlowSeries.ABSENT ? Double.NaN : value;
    }

    /// The sum over the topics. Around a change of the coordinator two nodes have a sample, and only one counts.
    private double get(int age, int index) {
        double result = FlowSeries.ABSENT;
        for (var node : byNode.entrySet()) {
            var report = reports.get(node.getKey());
            if (report == null || age >= report.length()) continue;
            double sum = FlowSeries.ABSENT;
            for (var entry : node.getValue()) {
                float value = entry.get(age, index);
                if (value != FlowSeries.ABSENT) sum = sum == FlowSeries.ABSENT ? value : sum + value;
            }
            if (sum >= 0) return sum;
            if (Double.isNaN(sum)) result = sum;
        }
        return result;
    }

    /// Whether the group had offsets at that time. A short absence may be a change of its coordinator.
    boolean isPresent(int age) {
        for (int older = age; older < age + FlowHistory.RECENT_SAMPLES; older++)
            if (get(older, FlowSeries.BACKLOG) != FlowSeries.ABSENT) return true;
        return false;
    }

    boolean isCut() {
        return byNode.values().stream().flatMap(List::stream).anyMatch(FlowReport.Entry::isCut);
    }
}
