package io.millrace.coordinator.assign;

import io.millrace.coordinator.assign.GroupSpec.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Implements [Assignor#UNIFORM] in three steps: members keep their previous partitions, unassigned ones are
/// distributed, then partitions move from the most to the least loaded members.
///
/// Members and topics are represented by their indexes in `memberIds` and `topics`.
final class UniformAssignor {

    private static final int UNASSIGNED = -1;

    private final List<String> memberIds;
    private final List<Member> members;
    private final List<TopicAssignment> topics = new ArrayList<>();
    private final int[] load;

    /// The minimum for each member if all subscriptions are equal.
    private final int minQuota;

    /// How many more members may keep one partition above that minimum.
    private int remainingExtras;

    private final boolean isHomogeneous;

    /// A topic during assignment: its subscribers, and the owner of each partition.
    private static final class TopicAssignment {

        final Uuid id;
        final GroupSpec.Topic spec;
        final List<Integer> subscribers;
        final int[] owners;

        TopicAssignment(Uuid id, GroupSpec.Topic spec, List<Integer> subscribers) {
            this.id = id;
            this.spec = spec;
            this.subscribers = subscribers;
            owners = new int[spec.partitionCount()];
            Arrays.fill(owners, UNASSIGNED);
        }
    }

    UniformAssignor(GroupSpec spec) {
        memberIds = List.copyOf(spec.members().keySet());
        members = List.copyOf(spec.members().values());
        load = new int[memberIds.size()];
        var subscribers = new TreeMap<Uuid, List<Integer>>();
        for (int member = 0; member < members.size(); member++) {
            for (var topic : members.get(member).topics()) {
                subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(member);
            }
        }
        subscribers.forEach((id, indexes) -> topics.add(new TopicAssignment(id, spec.topic(id), indexes)));
        // Topics with few subscribers come first: topics with more can still balance the load afterwards.
        topics.sort(Comparator.comparingInt(topic -> topic.subscribers.size()));
        int total = topics.stream().mapToInt(topic -> topic.owners.length).sum();
        minQuota = memberIds.isEmpty() ? 0 : total / memberIds.size();
        remainingExtras = memberIds.isEmpty() ? 0 : total % memberIds.size();
        isHomogeneous = topics.stream().allMatch(topic -> topic.subscribers.size() == memberIds.size());
    }

    Map<String, PartitionSet> assign() {
        topics.forEach(this::retainPrevious);
        topics.forEach(this::assignByRack);
        topics.forEach(this::assignRemaining);
        boolean moved = true;
        while (moved) {
            moved = false;
            for (var topic : topics) moved |= balance(topic);
        }
        return toAssignment();
    }

    private void retainPrevious(TopicAssignment topic) {
        for (int member : topic.subscribers) {
            for (int partition : members.get(member).previousTarget().partitions(topic.id)) {
                boolean isFree = partition < topic.owners.length && topic.owners[partition] == UNASSIGNED;
                if (!isFree || !mayRetainMore(member)) continue;
                if (load[member] == minQuota) remainingExtras--;
                assignTo(topic, partition, member);
            }
        }
    }

    /// With equal subscriptions a member keeps only what balancing would leave it. So no partition moves twice,
    /// or needlessly.
    private boolean mayRetainMore(int member) {
        return !isHomogeneous || load[member] < minQuota || (load[member] == minQuota && remainingExtras > 0);
    }

    /// Assigns partitions to subscribers in the racks of their replicas, up to the minimum that each member gets
    /// anyway.
    private void assignByRack(TopicAssignment topic) {
        if (topic.spec.racks().isEmpty()) return;
        var inRack = new TreeMap<String, NavigableSet<Integer>>();
        for (int member : topic.subscribers) {
            var rack = members.get(member).rack();
            if (rack != null)
                inRack.computeIfAbsent(rack, _ -> byLoad(List.of())).add(member);
        }
        for (int partition = 0; partition < topic.owners.length; partition++) {
            if (topic.owners[partition] != UNASSIGNED) continue;
            for (var rack : topic.spec.racks().get(partition)) {
                var inSameRack = inRack.get(rack);
                if (inSameRack == null || load[inSameRack.first()] >= minQuota) continue;
                int leastLoaded = inSameRack.removeFirst();
                assignTo(topic, partition, leastLoaded);
                inSameRack.add(leastLoaded);
                break;
            }
        }
    }

    private void assignRemaining(TopicAssignment topic) {
        var byLoad = byLoad(topic.subscribers);
        for (int partition = 0; partition < topic.owners.length; partition++) {
            if (topic.owners[partition] != UNASSIGNED) continue;
            int leastLoaded = byLoad.removeFirst();
            assignTo(topic, partition, leastLoaded);
            byLoad.add(leastLoaded);
        }
    }

    /// Moves partitions of a topic while one subscriber has at least two partitions more than another.
    ///
    /// Terminates: each move reduces the sum of the squared loads.
    private boolean balance(TopicAssignment topic) {
        int minLoad = Integer.MAX_VALUE;
        int maxLoad = 0;
        for (int member : topic.subscribers) {
            minLoad = Math.min(minLoad, load[member]);
            maxLoad = Math.max(maxLoad, load[member]);
        }
        if (maxLoad - minLoad < 2) return false;

        var owned = new TreeMap<Integer, TreeSet<Integer>>();
        for (int partition = 0; partition < topic.owners.length; partition++) {
            owned.computeIfAbsent(topic.owners[partition], _ -> new TreeSet<>()).add(partition);
        }
        var subscribers = byLoad(topic.subscribers);
        var owners = byLoad(owned.keySet());
        boolean moved = false;
        while (!owners.isEmpty() && load[owners.last()] - load[subscribers.first()] >= 2) {
            int source = owners.removeLast();
            int destination = subscribers.removeFirst();
            subscribers.remove(source);
            owners.remove(destination);
            var ownedBySource = owned.computeIfAbsent(source, _ -> new TreeSet<>());
            int partition = partitionToMove(topic, ownedBySource, destination);
            ownedBySource.remove(partition);
            owned.computeIfAbsent(destination, _ -> new TreeSet<>()).add(partition);
            load[source]--;
            assignTo(topic, partition, destination);
            subscribers.add(source);
            subscribers.add(destination);
            owners.add(destination);
            if (!ownedBySource.isEmpty()) owners.add(source);
            moved = true;
        }
        return moved;
    }

    private int partitionToMove(TopicAssignment topic, NavigableSet<Integer> owned, int destination) {
        if (!topic.spec.racks().isEmpty()) {
            for (int partition : owned)
                if (topic.spec.hasReplicaInRack(members.get(destination).rack(), partition)) return partition;
        }
        return owned.last();
    }

    /// Members by ascending load. Remove a member before its load changes, and add it again afterwards.
    private NavigableSet<Integer> byLoad(Iterable<Integer> subset) {
        var sorted = new TreeSet<Integer>(
                Comparator.comparingInt((Integer member) -> load[member]).thenComparingInt(member -> member));
        subset.forEach(sorted::add);
        return sorted;
    }

    private void assignTo(TopicAssignment topic, int partition, int member) {
        topic.owners[partition] = member;
        load[member]++;
    }

    private Map<String, PartitionSet> toAssignment() {
        var assigned = new ArrayList<Map<Uuid, Set<Integer>>>();
        for (var _ : memberIds) assigned.add(new TreeMap<>());
        for (var topic : topics) {
            for (int partition = 0; partition < topic.owners.length; partition++) {
                assigned.get(topic.owners[partition])
                        .computeIfAbsent(topic.id, _ -> new TreeSet<>())
                        .add(partition);
            }
        }
        var assignment = new LinkedHashMap<String, PartitionSet>();
        for (int member = 0; member < memberIds.size(); member++) {
            assignment.put(memberIds.get(member), new PartitionSet(assigned.get(member)));
        }
        return assignment;
    }
}
