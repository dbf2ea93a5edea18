package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.model.Split;
import io.millrace.model.Splits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An immutable [ClusterView] for tests.
public record TestClusterView(long version, Map<String, Topic> topics, Times times, boolean pausesFetches)
        implements ClusterView {

    public static final TestClusterView NOTHING = new TestClusterView(1, Map.of(), Times.UNSET, true);

    /// Creates a topic or changes its number of partitions; 0 deletes it.
    public TestClusterView with(String name, int partitions) {
        return with(name, partitions, List.of());
    }

    TestClusterView with(String name, int partitions, List<Set<String>> racks) {
        var next = new TreeMap<>(topics);
        var before = next.remove(name);
        var id = before == null ? new Uuid(name.hashCode(), version) : before.id();
        if (partitions > 0)
            next.put(name, new Topic(name, id, new GroupSpec.Topic(partitions, racks), false, Splits.NONE));
        return new TestClusterView(version + 1, next, times, pausesFetches);
    }

    public TestClusterView withView(String name, int partitions) {
        var next = new TreeMap<>(topics);
        var spec = new GroupSpec.Topic(partitions, List.of());
        next.put(name, new Topic(name, new Uuid(name.hashCode(), version), spec, true, Splits.NONE));
        return new TestClusterView(version + 1, next, times, pausesFetches);
    }

    /// Adds or changes splits of a topic, which grows accordingly.
    public TestClusterView with(String name, List<Split> changed) {
        var next = new TreeMap<>(topics);
        next.computeIfPresent(name, (_, topic) -> {
            var splits = topic.splits().with(changed);
            return new Topic(
                    name, topic.id(), new GroupSpec.Topic(splits.all().getLast().to(), List.of()), false, splits);
        });
        return new TestClusterView(version + 1, next, times, pausesFetches);
    }

    public TestClusterView with(Times now) {
        return new TestClusterView(version + 1, topics, now, pausesFetches);
    }

    TestClusterView withOlderBroker() {
        return new TestClusterView(version + 1, topics, times, false);
    }

    public Uuid id(String name) {
        var topic = topics.get(name);
        if (topic == null) throw new IllegalArgumentException(name);
        return topic.id();
    }

    @Override
    public @Nullable Topic topic(String name) {
        return topics.get(name);
    }

    @Override
    public @Nullable Topic shareableTopic(String name) {
        return topic(name);
    }

    @Override
    public @Nullable Topic topic(Uuid id) {
        return topics.values().stream()
                .filter(topic -> topic.id().equals(id))
                .findAny()
                .orElse(null);
    }

    @Override
    public Collection<String> topicNames() {
        return topics.keySet();
    }

    @Override
    public Times times(String group) {
        return times;
    }

    @Override
    public Times shareTimes(String group) {
        return times;
    }
}
