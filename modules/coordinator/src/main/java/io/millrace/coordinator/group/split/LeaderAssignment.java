package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The assignment that the leader of a classic group has sent, while the coordinator corrects it. What cannot be
/// read is passed on as it is.
final class LeaderAssignment {

    private final Sync sync;

    /// By member id and topic.
    private final Map<String, Map<String, Set<Integer>>> partitions = new TreeMap<>();

    LeaderAssignment(Sync sync) {
        this.sync = sync;
        sync.assignments().forEach((member, bytes) -> {
            var parsed = ConsumerProtocolCodec.parsePartitions(bytes);
            if (parsed != null) partitions.put(member, parsed);
        });
    }

    /// The number of partitions that the leader knows at least, by topic.
    Map<String, Integer> partitionCounts() {
        var counts = new TreeMap<String, Integer>();
        for (var ofMember : partitions.values())
            ofMember.forEach((topic, numbers) -> numbers.forEach(number -> counts.merge(topic, number + 1, Math::max)));
        return counts;
    }

    /// Gives a child to the member that has its parent.
    void addToParent(String topic, int parent, int child) {
        for (var ofMember : partitions.values()) {
            var numbers = ofMember.get(topic);
            if (numbers != null && numbers.contains(parent)) numbers.add(child);
        }
    }

    void remove(String topic, Set<Integer> withheld) {
        for (var ofMember : partitions.values()) {
            var numbers = ofMember.get(topic);
            if (numbers != null && numbers.removeAll(withheld) && numbers.isEmpty()) ofMember.remove(topic);
        }
    }

    /// The leader's request with the corrections.
    Sync toSync() {
        var assignments = new HashMap<>(sync.assignments());
        assignments.replaceAll((member, bytes) -> {
            var corrected = partitions.get(member);
            return corrected == null || corrected.equals(ConsumerProtocolCodec.parsePartitions(bytes))
                    ? bytes
                    : ConsumerProtocolCodec.withPartitions(bytes, corrected);
        });
        return new Sync(
                sync.token(),
                sync.group(),
                sync.generation(),
                sync.memberRef(),
                sync.protocolType(),
                sync.protocol(),
                assignments);
    }
}
