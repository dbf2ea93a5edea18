package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.offset.OffsetCommitRules;
import io.millrace.coordinator.group.offset.OffsetFetchRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Decision;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Removes the offsets that a growth has given to a group that has never committed in the topic. With these
/// offsets, the group would read the children again after each restart.
///
/// Such an offset is provisional: it is stored for as long as the group cannot read the child. Then it becomes an
/// offer to the current assignment, which only a commit of the group makes durable again.
public final class StartOffsetRules {

    private StartOffsetRules() {}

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
                    var id = new PartitionId(topic.id(), partition);
                    var taker = update.progress().offers().get(id);
                    if (owner.assignmentId().equals(taker)) offered.add(id);
                    else if (taker != null) update.add(new SplitRecord.OfferChanged(group.id(), id, null));
                });
                SplitWaitRules.onBegun(update, topic, owners.keySet());
            }
        update.add(OffsetFetchRules.decide(group, fetch, offered));
        return update.decision();
    }

    /// Decides an OffsetCommit.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> commit(
            @Nullable Group group, GroupCommand.CommitOffsets commit, Context context) {
        var marked = commit.isReset() ? ResetRules.markRewound(commit, context.cluster()) : commit;
        var committed = OffsetCommitRules.decide(group, marked, context.nowMs(), context.config());
        if (group == null
                || committed.records().isEmpty()
                || group.offsets().splitProgress().offers().isEmpty()) return committed;
        var update = new SplitUpdate(group, context);
        update.add(committed);
        update.checkAfter(0);
        return update.decision();
    }

    /// Turns provisional offsets into offers, or offers into offsets once the group has shown that it commits.
    static void settle(SplitUpdate update) {
        commitOffers(update);
        if (update.group() instanceof ClassicGroup classic && !(classic.state() instanceof ClassicGroupState.Stable))
            return;
        for (var topic : update.withSplits(update.subscriptions()))
            if (!update.hasCommits(topic)) offerReadable(update, topic);
    }

    private static void offerReadable(SplitUpdate update, ClusterView.Topic topic) {
        var group = update.group().id();
        update.owners(topic).forEach((child, owner) -> {
            if (!update.gate().isProvisional(topic, child) || update.gate().awaits(topic, child)) return;
            update.add(new GroupRecord.OffsetDeleted(group, topic.name(), child));
            update.add(new SplitRecord.OfferChanged(group, new PartitionId(topic.id(), child), owner.assignmentId()));
        });
    }

    private static void commitOffers(SplitUpdate update) {
        for (var child : update.progress().offers().keySet()) {
            var topic = update.context().cluster().topic(child.topicId());
            if (topic != null && !update.hasCommits(topic)) continue;
            if (topic != null) update.startAtZero(topic, child.index(), -1, "");
            update.add(new SplitRecord.OfferChanged(update.group().id(), child, null));
        }
    }
}
