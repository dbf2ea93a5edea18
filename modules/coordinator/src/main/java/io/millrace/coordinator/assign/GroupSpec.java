package io.millrace.coordinator.assign;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The input of an [Assignor]: members, their subscriptions, and the topics.
///
/// @param members by member id, in an order that depends on the ids alone
/// @param topics  existing topics that at least one member subscribes to
public record GroupSpec(Map<String, Member> members, Map<Uuid, Topic> topics) {

    /// A member and its subscription.
    ///
    /// @param instanceId     `group.instance.id` of a static member; null for a dynamic one
    /// @param rack           null if the member has none
    /// @param topics         subscribed topics; all of them are in [GroupSpec#topics]
    /// @param previousTarget its previous target assignment
    public record Member(
            @Nullable String instanceId, @Nullable String rack, Set<Uuid> topics, PartitionSet previousTarget) {}

    /// A subscribed topic.
    ///
    /// @param partitionCount number of partitions
    /// @param racks          the racks of each partition's replicas, in a deterministic order; empty if unknown
    public record Topic(int partitionCount, List<Set<String>> racks) {

        boolean hasReplicaInRack(@Nullable String rack, int partition) {
            return rack != null
                    && partition < racks.size()
                    && racks.get(partition).contains(rack);
        }
    }

    /// A subscribed topic.
    Topic topic(Uuid id) {
        var topic = topics.get(id);
        if (topic == null) throw new IllegalArgumentException("subscribed topic is not in the group spec: " + id);
        return topic;
    }

    /// Estimated cost of an assignment, in steps of a few dozen nanoseconds.
    public long estimatedCost() {
        long cost = members.size();
        for (var member : members.values()) cost += member.topics().size();
        for (var topic : topics.values()) cost += topic.partitionCount();
        return cost;
    }
}
