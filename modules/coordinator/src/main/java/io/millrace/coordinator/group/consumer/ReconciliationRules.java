package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupMember.State;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.OwnedPartitions;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Moves a consumer group member from its current partitions to its target assignment.
///
/// ```
///   STABLE --target takes partitions away--> REVOKING --member confirms the revocation--> AWAITING
///      ^                                                                                     |
///      +---------------------- no other member holds its target partitions ------------------+
/// ```
/// The member must first revoke partitions. Until then it stays in its epoch and gets no new ones. Then it gets
/// those that no other member holds, and the rest later. So a partition never has two owners. A partition
/// that the `SplitGate` withholds is awaited in the same way.
public final class ReconciliationRules {

    private ReconciliationRules() {}

    /// The member after its next step, or unchanged.
    ///
    /// @param owned          partitions it reports as owned; null if it reports none
    /// @param isResubscribed whether its subscription has changed
    static ConsumerGroupMember next(
            ConsumerGroupUpdate update,
            ConsumerGroupMember member,
            @Nullable PartitionSet owned,
            boolean isResubscribed) {
        var current = member.currentAssignment();
        if (!isResubscribed && member.isReconciled(update.assignment().epoch())) return member;
        if (current.state() == State.REVOKING && mayStillOwn(owned, current.revoking())) {
            return isResubscribed ? member.with(revokeUnsubscribed(update, member)) : member;
        }
        var next = computeNext(update, member, owned);
        return isSame(current, next) ? member : member.with(next);
    }

    /// A step that changes nothing is skipped: it would overwrite the previous epoch, which the member may still
    /// use.
    private static boolean isSame(CurrentAssignment current, CurrentAssignment next) {
        return current.epoch() == next.epoch()
                && current.state() == next.state()
                && current.assigned().equals(next.assigned())
                && current.revoking().equals(next.revoking());
    }

    private static CurrentAssignment computeNext(
            ConsumerGroupUpdate update, ConsumerGroupMember member, @Nullable PartitionSet owned) {
        var current = member.currentAssignment();
        var target = update.target(member.id()).filterTopics(update.subscribedIds(member));
        var kept = current.assigned().filter(target, true);
        var revoked = current.assigned().filter(target, false);
        if (!revoked.isEmpty() && mayStillOwn(owned, revoked))
            return current.advanceTo(current.epoch(), State.REVOKING, kept, revoked);

        int epoch = update.assignment().epoch();
        var free = new TreeMap<Uuid, Set<Integer>>();
        var withheld = update.withheld(member);
        boolean isComplete = true;
        for (var topic : target.byTopic().entrySet()) {
            var freeOfTopic = new TreeSet<Integer>();
            for (int partition : topic.getValue()) {
                if (kept.holds(topic.getKey(), partition)) continue;
                if (update.isFree(topic.getKey(), partition, member.id())
                        && !withheld.contains(topic.getKey(), partition)) freeOfTopic.add(partition);
                else isComplete = false;
            }
            free.put(topic.getKey(), freeOfTopic);
        }
        var assigned = kept.with(new PartitionSet(free), epoch);
        return current.advanceTo(epoch, isComplete ? State.STABLE : State.AWAITING, assigned, OwnedPartitions.EMPTY);
    }

    /// Adds partitions of topics that the member has just unsubscribed from to those that it must revoke.
    private static CurrentAssignment revokeUnsubscribed(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        var current = member.currentAssignment();
        var topics = update.subscribedIds(member);
        var unsubscribed = current.assigned().filterTopics(topics, false);
        if (unsubscribed.isEmpty()) return current;
        var retained = current.assigned().filterTopics(topics, true);
        return current.advanceTo(
                current.epoch(), State.REVOKING, retained, current.revoking().with(unsubscribed));
    }

    /// Whether the member may still own some of `partitions`. If it does not report what it owns, it may.
    private static boolean mayStillOwn(@Nullable PartitionSet owned, OwnedPartitions partitions) {
        return owned == null || partitions.holdsAny(owned);
    }

    /// Whether all target partitions that a classic member still lacks are free. Withheld partitions do not count,
    /// but it must have something to gain.
    public static boolean isTargetFree(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        var withheld = update.withheld(member);
        var lacking = update.target(member.id())
                .without(member.currentAssignment().assigned().partitions())
                .without(withheld);
        for (var topic : lacking.byTopic().entrySet())
            for (int partition : topic.getValue())
                if (!update.isFree(topic.getKey(), partition, member.id())) return false;
        return withheld.isEmpty() || !lacking.isEmpty();
    }
}
