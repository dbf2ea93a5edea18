package io.millrace.http.flow;

import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/// Combines the reports of the nodes to the figures of the cluster. A sum is unknown if a node may have had a part
/// of it and has no sample: because it does not answer, runs an older release, or has restarted since.
public final class ClusterFlows {

    /// A group, in one topic or in all.
    ///
    /// @param isCut whether samples are unknown for lack of memory
    public record OfGroup(String group, Flow flow, boolean isCut) {}

    /// A topic.
    ///
    /// @param groups the group with the largest backlog first
    /// @param isCut  whether samples are unknown for lack of memory
    public record OfTopic(
            Flow flow, IntToDoubleFunction bytesIn, IntToDoubleFunction bytesOut, List<OfGroup> groups, boolean isCut) {

        /// That of the group which is furthest behind.
        public Trend trend() {
            return Double.isNaN(flow.backlog().applyAsDouble(0))
                    ? Trend.UNKNOWN
                    : Trend.of(groups.getFirst().flow());
        }
    }

    private record Traffic(int length, FlowReport.Entry entry) {}

    private final Map<Integer, FlowReport> reports;
    private final Set<Integer> brokers;
    private final int length;

    /// By age: the brokers that were running, and have no sample.
    private final List<Set<Integer>> missing = new ArrayList<>();

    private final Map<Uuid, List<Traffic>> traffic = new HashMap<>();
    private final Map<Uuid, Map<String, GroupSamples>> groupsByTopic = new HashMap<>();
    private final Map<String, GroupSamples> groups = new HashMap<>();

    /// @param reports   by node
    /// @param brokers   all that the cluster has now, also fenced brokers
    /// @param running   see [FlowHistory#runningBrokers]
    /// @param isVisible the other series are left out
    public ClusterFlows(
            Map<Integer, FlowReport> reports,
            Set<Integer> brokers,
            List<Set<Integer>> running,
            Predicate<FlowKey> isVisible) {
        this.reports = reports;
        this.brokers = brokers;
        length = reports.values().stream().mapToInt(FlowReport::length).max().orElse(0);
        for (int age = 0; age < length; age++) {
            // a node that is starting knows no brokers yet
            boolean isKnown = age < running.size() && !running.get(age).isEmpty();
            var nodes = new HashSet<>(isKnown ? running.get(age) : brokers);
            for (var report : reports.entrySet()) if (age < report.getValue().length()) nodes.remove(report.getKey());
            missing.add(nodes);
        }
        reports.forEach((node, report) -> {
            for (var entry : report.entries()) if (isVisible.test(entry.key())) add(node, report.length(), entry);
        });
    }

    private void add(int node, int reportLength, FlowReport.Entry entry) {
        var group = entry.key().group();
        var topic = entry.key().topic();
        if (group == null) {
            traffic.computeIfAbsent(topic, _ -> new ArrayList<>()).add(new Traffic(reportLength, entry));
            return;
        }
        groups.computeIfAbsent(group, _ -> new GroupSamples(reports)).add(node, entry);
        groupsByTopic
                .computeIfAbsent(topic, _ -> new TreeMap<>())
                .computeIfAbsent(group, _ -> new GroupSamples(reports))
                .add(node, entry);
    }

    /// The number of samples.
    public int length() {
        return length;
    }

    /// The brokers whose samples are missing at some time.
    public List<Integer> missingNodes() {
        return missing.stream().flatMap(Set::stream).distinct().sorted().toList();
    }

    /// A group in all its topics.
    ///
    /// @param seesAllTopics otherwise a lag that is not known by topic stays hidden, and with it the sum
    public OfGroup group(String group, boolean seesAllTopics) {
        boolean isSummed = summedGroups().containsKey(group);
        var samples = groups.get(group);
        if (samples == null || (isSummed && !seesAllTopics))
            return new OfGroup(group, new GroupSamples(reports).flow(), isSummed);
        return new OfGroup(group, samples.flow(), isSummed || samples.isCut());
    }

    private Map<String, GroupSamples> summedGroups() {
        return groupsByTopic.getOrDefault(FlowKey.OTHER_TOPICS, Map.of());
    }

    /// A topic with its groups.
    ///
    /// @param isView what is written and read is counted for its source only
    public OfTopic topic(Topic topic, boolean isView) {
        var readers = groupsByTopic.getOrDefault(topic.id(), Map.of());
        var parts = traffic.getOrDefault(topic.id(), List.of());
        var holders = new HashSet<Integer>();
        if (missing.stream().anyMatch(nodes -> !nodes.isEmpty()))
            for (var partition : topic.partitions()) holders.addAll(partition.replicas());
        Function<Integer, IntToDoubleFunction> sum =
                index -> age -> isView || lacksSampleOf(holders, age) ? Double.NaN : sum(parts, age, index);
        var flow = new Flow(
                sum.apply(FlowSeries.IN),
                age -> combine(readers, age, Flow::out, 0, Double::sum),
                age -> combine(readers, age, Flow::backlog, Double.NaN, Math::max));
        var ofGroups = readers.entrySet().stream()
                .filter(each -> !summedGroups().containsKey(each.getKey()))
                .map(each -> new OfGroup(
                        each.getKey(), each.getValue().flow(), each.getValue().isCut()))
                .sorted(Comparator.comparingDouble(
                        each -> -each.flow().backlog().applyAsDouble(0)))
                .toList();
        boolean isCut = !summedGroups().isEmpty()
                || ofGroups.stream().anyMatch(OfGroup::isCut)
                || parts.stream().anyMatch(part -> part.entry().isCut());
        return new OfTopic(flow, sum.apply(FlowSeries.BYTES_IN), sum.apply(FlowSeries.BYTES_OUT), ofGroups, isCut);
    }

    /// A broker that has left the cluster may have held any topic.
    private boolean lacksSampleOf(Set<Integer> holders, int age) {
        return age >= length
                || missing.get(age).stream().anyMatch(node -> holders.contains(node) || !brokers.contains(node));
    }

    private static double sum(List<Traffic> parts, int age, int index) {
        double sum = 0;
        for (var part : parts) if (age < part.length()) sum += part.entry().get(age, index);
        return sum;
    }

    /// Any broker may coordinate a group of the topic, and a lag that is not known by topic may be in this topic.
    private double combine(
            Map<String, GroupSamples> readers,
            int age,
            Function<Flow, IntToDoubleFunction> figure,
            double withoutGroups,
            DoubleBinaryOperator operator) {
        if (age >= length || !missing.get(age).isEmpty() || !summedGroups().isEmpty()) return Double.NaN;
        return readers.values().stream()
                .filter(group -> group.isPresent(age))
                .mapToDouble(group -> figure.apply(group.flow()).applyAsDouble(age))
                .reduce(operator)
                .orElse(withoutGroups);
    }
}
