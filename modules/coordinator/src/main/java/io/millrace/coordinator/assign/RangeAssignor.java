package io.millrace.coordinator.assign;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Implements [Assignor#RANGE]. Static members come first, by instance id, so that a restart moves no partitions.
final class RangeAssignor {

    private RangeAssignor() {}

    static Map<String, PartitionSet> assign(GroupSpec spec) {
        var members = new ArrayList<MemberShare>();
        spec.members().forEach((id, member) -> members.add(new MemberShare(id, member, new TreeMap<>())));
        members.sort(Comparator.comparing(
                        (MemberShare share) -> share.member().instanceId(),
                        Comparator.nullsLast(Comparator.naturalOrder()))
                .thenComparing(MemberShare::id));
        var subscribers = new TreeMap<Uuid, List<MemberShare>>();
        for (var share : members) {
            for (var topic : share.member().topics()) {
                subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(share);
            }
        }
        subscribers.forEach((topic, topicSubscribers) ->
                assignTopic(topic, spec.topic(topic).partitionCount(), topicSubscribers));
        var assignment = new LinkedHashMap<String, PartitionSet>();
        for (var share : members) assignment.put(share.id(), new PartitionSet(share.partitions()));
        return assignment;
    }

    /// A member and the partitions assigned to it so far.
    private record MemberShare(String id, GroupSpec.Member member, Map<Uuid, Set<Integer>> partitions) {}

    /// The first subscribers get one more partition each if the count does not divide evenly.
    private static void assignTopic(Uuid topic, int partitions, List<MemberShare> subscribers) {
        int next = 0;
        for (int i = 0; i < subscribers.size(); i++) {
            int end = next + partitions / subscribers.size() + (i < partitions % subscribers.size() ? 1 : 0);
            var range = new TreeSet<Integer>();
            while (next < end) range.add(next++);
            subscribers.get(i).partitions().put(topic, range);
        }
    }
}
