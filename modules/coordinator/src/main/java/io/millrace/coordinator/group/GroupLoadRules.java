package io.millrace.coordinator.group;

import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.classic.RebalanceRules;
import io.millrace.coordinator.group.consumer.RegexSubscriptionRules;
import io.millrace.coordinator.group.offset.OffsetExpirationRules;
import io.millrace.coordinator.group.split.GrowthRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.RefreshMetadata;
import io.millrace.coordinator.group.state.GroupCommand.RevocationDeadline;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.ClusterViewChanged;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroup;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand.ResumeStateDeletion;
import io.millrace.coordinator.group.state.ShareGroupUpdate;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.coordinator.group.streams.StreamsGroupRules;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Restarts timers after a coordinator failover or restart, and updates groups when the cluster metadata changes.
/// After a failover every member has its whole session timeout to find the new coordinator.
final class GroupLoadRules {

    private GroupLoadRules() {}

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(Collection<Group> groups, Context context) {
        var records = new ArrayList<GroupRecord>();
        records.add(new ClusterViewChanged(context.cluster()));
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        for (var group : groups) {
            var decision = switch (group) {
                case ClassicGroup classicGroup -> load(classicGroup, context);
                case ConsumerGroup consumerGroup -> load(consumerGroup, context);
                case ShareGroup shareGroup -> load(shareGroup, context);
                case StreamsGroup streamsGroup -> StreamsGroupRules.load(streamsGroup, context);
            };
            records.addAll(decision.records());
            effects.addAll(decision.effects());
        }
        effects.add(OffsetExpirationRules.nextScan(context.config()));
        effects.add(new Effect.SetTimer<>(TimerKeys.REFRESH_METADATA, 0, new RefreshMetadata()));
        return new Decision<>(records, effects);
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> load(ClassicGroup group, Context context) {
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        for (var member : group.members()) effects.add(HeartbeatRules.sessionTimer(group, member));
        boolean isTooLarge = group.members().size() > context.config().sizes().maxMembers();
        boolean hasNoLeader = !group.isEmpty() && group.metadata().leader() == null;
        if (!isTooLarge && !hasNoLeader) return new Decision<>(List.of(), effects);
        var update = new ClassicGroupUpdate(group, context.nowMs(), context.config());
        RebalanceRules.prepare(
                update, isTooLarge ? "the group has more members than the limit" : "the group has no leader");
        var decision = update.decision();
        effects.addAll(decision.effects());
        return new Decision<>(decision.records(), effects);
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> load(ConsumerGroup group, Context context) {
        var update = new ConsumerGroupUpdate(group, context);
        for (var member : group.members().values()) {
            update.startSession(member);
            if (member.isClassic() || member.currentAssignment().state() != ConsumerGroupMember.State.REVOKING)
                continue;
            int epoch = member.currentAssignment().epoch();
            update.setTimer(
                    TimerKeys.revocation(group.id(), member.id()),
                    member.metadata().rebalanceTimeoutMs(),
                    new RevocationDeadline(group.id(), member.id(), epoch));
        }
        return update.decision();
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> load(ShareGroup group, Context context) {
        var update = new ShareGroupUpdate(group, context);
        for (var member : group.members().values()) update.startSession(member);
        if (!group.statePartitions().deleting().isEmpty())
            update.setTimer(TimerKeys.stateDeletion(group.id()), 0, new ResumeStateDeletion(group.id()));
        return update.decision();
    }

    /// Updates all groups, because cluster changes were not tracked for a while.
    static Decision<GroupCommand, GroupRecord, GroupResponse> refreshAll(Collection<Group> groups, Context context) {
        return refresh(groups, context, _ -> true, RegexSubscriptionRules::resolveAll)
                .and(GrowthRules.onLoaded(groups, context));
    }

    /// Updates the groups that read a changed topic. Uses the newest metadata: a change that had to be retried can
    /// arrive after a later one.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            Collection<Group> groups, GroupCommand.MetadataChanged changed, Context before) {
        boolean isStale = before.cluster().version() > changed.cluster().version();
        var context = isStale ? before : new Context(changed.cluster(), before.config(), before.nowMs());
        var topics = changed.topics();
        return refresh(
                        groups,
                        context,
                        group -> (group instanceof ConsumerGroup consumers
                                        && !consumers.regexUserCounts().isEmpty())
                                || topics.stream().anyMatch(group::isSubscribedTo),
                        update -> RegexSubscriptionRules.onTopicsChanged(update, topics))
                .and(GrowthRules.onGrown(groups, changed.grown(), context));
    }

    /// Increments the epoch of groups whose subscribed topics have changed.
    ///
    /// @param isAffected     whether the topics of a group may have changed
    /// @param refreshRegexes resolves a group's regular expressions again
    private static Decision<GroupCommand, GroupRecord, GroupResponse> refresh(
            Collection<Group> groups,
            Context context,
            Predicate<ServerAssignedGroup<?>> isAffected,
            Consumer<ConsumerGroupUpdate> refreshRegexes) {
        var records = new ArrayList<GroupRecord>();
        records.add(new ClusterViewChanged(context.cluster()));
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        for (var group : groups) {
            if (!(group instanceof ServerAssignedGroup<?> assignedGroup)
                    || assignedGroup.isEmpty()
                    || !isAffected.test(assignedGroup)) continue;
            var update = assignedGroup.newUpdate(context);
            if (update instanceof ConsumerGroupUpdate consumers) refreshRegexes.accept(consumers);
            if (update instanceof ShareGroupUpdate shares) shares.createState();
            update.updateEpoch(false);
            var decision = update.decision();
            records.addAll(decision.records());
            effects.addAll(decision.effects());
        }
        return new Decision<>(records, effects);
    }
}
