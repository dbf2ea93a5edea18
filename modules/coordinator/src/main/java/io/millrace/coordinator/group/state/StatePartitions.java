package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// The partitions for which a share group may have state in `__share_group_state`. So the state can be found in order
/// to describe and to delete it.
///
/// The group's settings say where it begins in the partitions that a topic has when the group subscribes to it. Those
/// that are created later are here when they have state that begins with their first record.
///
/// @param topics by topic id
public record StatePartitions(Map<Uuid, Topic> topics) {

    public static final StatePartitions NONE = new StatePartitions(Map.of());

    /// The partitions of one topic.
    ///
    /// @param name       of the topic
    /// @param isDeleting whether the state of all these partitions is being deleted
    public record Topic(String name, Set<Integer> partitions, boolean isDeleting) {

        public Topic {
            partitions = Collections.unmodifiableSet(new TreeSet<>(partitions));
        }
    }

    public StatePartitions {
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
    }

    /// All partitions of these topics.
    public PartitionSet partitions(Collection<Uuid> topicIds) {
        var selected = new TreeMap<Uuid, Set<Integer>>();
        for (var id : topicIds) {
            var topic = topics.get(id);
            if (topic != null) selected.put(id, topic.partitions());
        }
        return new PartitionSet(selected);
    }

    /// The ids of the topics whose state is being deleted.
    public Set<Uuid> deleting() {
        var deleting = new TreeSet<Uuid>();
        topics.forEach((id, topic) -> {
            if (topic.isDeleting()) deleting.add(id);
        });
        return deleting;
    }

    /// After a decision to delete the state of these topics.
    public StatePartitions withDeleting(Collection<Uuid> topicIds) {
        var all = new TreeMap<>(topics);
        for (var id : topicIds)
            all.computeIfPresent(id, (_, topic) -> new Topic(topic.name(), topic.partitions(), true));
        return new StatePartitions(all);
    }

    /// After the state of these topics has been deleted.
    public StatePartitions without(Collection<Uuid> topicIds) {
        var others = new TreeMap<>(topics);
        others.keySet().removeAll(topicIds);
        return new StatePartitions(others);
    }

    /// Those of `partitions` that were created after the group had subscribed to their topics.
    public PartitionSet createdSince(PartitionSet partitions) {
        boolean hasAll = partitions.byTopic().entrySet().stream().allMatch(entry -> {
            var known = topics.get(entry.getKey());
            return known != null && known.partitions().containsAll(entry.getValue());
        });
        return hasAll ? PartitionSet.EMPTY : partitions.without(partitions(topics.keySet()));
    }

    /// With these partitions, too. Those of topics that were deleted meanwhile are left out.
    public StatePartitions with(PartitionSet partitions, ClusterView cluster) {
        var all = new TreeMap<>(topics);
        partitions.byTopic().forEach((id, indexes) -> {
            var known = topics.get(id);
            var topic = cluster.topic(id);
            if (known != null) {
                var union = new TreeSet<>(known.partitions());
                union.addAll(indexes);
                all.put(id, new Topic(known.name(), union, known.isDeleting()));
            } else if (topic != null) {
                all.put(id, new Topic(topic.name(), indexes, false));
            }
        });
        return new StatePartitions(all);
    }
}
