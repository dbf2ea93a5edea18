package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.offset.OffsetCommitRules;
import io.millrace.coordinator.group.offset.OffsetFetchRules;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitProgress;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Decision;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Offers offset 0 in the children to a group that was running at a growth, but had not committed yet.
///
/// With a committed offset, a group that never commits would read the children again after each restart. So an
/// offer holds for one assignment, and only the group's first commit makes it durable. Groups that begin after the
/// growth get no offer: their clients apply `auto.offset.reset`.
public final class StartOffsetRules {

    private StartOffsetRules() {}

    static void offerFirstRecord(SplitUpdate update, PartitionId child) {
        update.add(new SplitRecord.OfferChanged(update.group().id(), child, SplitProgress.NOT_TAKEN));
    }

    /// Decides an OffsetFetch.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> fetch(
            @Nullable Group group, GroupCommand.FetchOffsets fetch, Context context) {
        if (group == null || group.isEmpty() || fetch.topics() == null)
            return OffsetFetchRules.decide(group, fetch, Set.of());
        var update = new SplitUpdate(group, context);
        var offered = new HashSet<PartitionId>();
        for (var asked : fetch.topics())
            for (var topic : update.withSplits(List.of(asked.topic()))) {
                var owners = update.owners(topic);
                owners.keySet().retainAll(new HashSet<>(asked.partitions()));
                owners.forEach((partition, owner) -> {
                    if (takeOffer(update, topic, partition, owner)) offered.add(new PartitionId(topic.id(), partition));
                });
                SplitWaitRules.onBegun(update, topic, owners.keySet());
            }
        update.add(OffsetFetchRules.decide(group, fetch, offered));
        return update.decision();
    }

    /// While the child is awaited, no earlier assignment can have read it.
    private static boolean takeOffer(
            SplitUpdate update, ClusterView.Topic topic, int partition, SplitUpdate.Member owner) {
        var child = new PartitionId(topic.id(), partition);
        var taker = update.progress().offers().get(child);
        if (taker == null) return false;
        boolean holds = taker.equals(SplitProgress.NOT_TAKEN)
                || taker.equals(owner.assignmentId())
                || update.gate().awaits(topic, partition);
        update.add(new SplitRecord.OfferChanged(update.group().id(), child, holds ? owner.assignmentId() : null));
        return holds;
    }

    /// Decides an OffsetCommit.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> commit(
            @Nullable Group group, GroupCommand.CommitOffsets commit, Context context) {
        var committed = OffsetCommitRules.decide(group, commit, context.nowMs(), context.config());
        if (group == null
                || committed.records().isEmpty()
                || group.offsets().splitProgress().offers().isEmpty()) return committed;
        var update = new SplitUpdate(group, context);
        update.add(committed);
        update.checkAfter(0);
        return update.decision();
    }

    /// Turns the offers into offsets, once the group has shown that it commits.
    static void commitOffered(SplitUpdate update) {
        if (update.group().offsets().isEmpty()) return;
        for (var child : update.progress().offers().keySet()) {
            var topic = update.context().cluster().topic(child.topicId());
            if (topic != null) update.commitIfAbsent(topic, child.index(), 0, -1);
            update.add(new SplitRecord.OfferChanged(update.group().id(), child, null));
        }
    }
}
