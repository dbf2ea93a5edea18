package io.millrace.coordinator.group;

import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.classic.JoinGroupRules;
import io.millrace.coordinator.group.consumer.ConsumerHeartbeatRules;
import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.consumer.ReconciliationRules;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ClassicMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.Metadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.State;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RejoinRequested;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Heartbeat;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.SessionTimeout;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.TargetAssignmentRules;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Serves JoinGroup, SyncGroup and Heartbeat requests of classic members in a consumer group. They never wait for
/// other members: their generation is their own member epoch, and the server has already assigned partitions when
/// they join.
final class ClassicProtocolAdapter {

    private ClassicProtocolAdapter() {}

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(ConsumerGroup group, Join join, Context context) {
        var update = new ConsumerGroupUpdate(group, context);
        var memberRef = join.memberRef();
        var previous = memberRef.instanceId() == null ? null : update.staticMember(memberRef.instanceId());
        boolean isKnown = previous != null || update.member(memberRef.memberId()) != null;
        if (context.consumers().migration() == GroupCoordinatorConfig.Migration.DISABLED
                || !group.supportsProtocols(join.options())) {
            return JoinGroupRules.refused(join, Errors.INCONSISTENT_GROUP_PROTOCOL, memberRef.memberId());
        }
        if (!isKnown && update.size() >= context.consumers().maxMembers()) {
            return Decision.reply(
                    join.token(),
                    GroupResponse.JoinRefused.atLimit(
                            "the group has reached the limit of %d members (setting group.consumer.max.size)"
                                    .formatted(context.consumers().maxMembers())));
        }
        boolean hasMemberId = !memberRef.memberId().isEmpty();
        if (!hasMemberId && memberRef.instanceId() == null && join.details().requireKnownMemberId()) {
            return JoinGroupRules.refused(join, Errors.MEMBER_ID_REQUIRED, JoinGroupRules.newMemberId(join));
        }
        if (hasMemberId && memberRef.instanceId() != null) {
            if (previous == null) return JoinGroupRules.refused(join, Errors.UNKNOWN_MEMBER_ID, memberRef.memberId());
            if (!previous.id().equals(memberRef.memberId())) {
                return JoinGroupRules.refused(join, Errors.FENCED_INSTANCE_ID, memberRef.memberId());
            }
        }
        if (!RecordSizeLimits.fits(join.options(), context.config())) {
            return Decision.reply(
                    join.token(),
                    GroupResponse.JoinRefused.atLimit(RecordSizeLimits.subscriptionTooLarge(context.config())));
        }
        var subscription = ConsumerProtocolCodec.parseSubscription(
                join.options().protocols().getFirst().metadata());
        if (subscription == null)
            return JoinGroupRules.refused(join, Errors.INCONSISTENT_GROUP_PROTOCOL, memberRef.memberId());

        // A static member restarted with the classic protocol. If it was the last one with the consumer protocol,
        // the group is downgraded first, and the member joins a classic group.
        if (previous != null && isLastConsumerProtocolMember(update, previous)) {
            update.remove(previous);
            if (update.size() == 0)
                return ProtocolMigrationRules.decideAfter(
                        group.deletionRecords(), update.decision().effects(), join, context);
            if (ProtocolMigrationRules.mayDowngrade(update)) {
                var downgrade = ProtocolMigrationRules.downgrade(update);
                return ProtocolMigrationRules.decideAfter(downgrade.records(), downgrade.effects(), join, context);
            }
            update = new ConsumerGroupUpdate(group, context);
        }
        var memberId = hasMemberId ? memberRef.memberId() : JoinGroupRules.newMemberId(join);
        join(update, join, new MemberRef(memberId, memberRef.instanceId()), subscription);
        return update.decision();
    }

    /// Whether only classic members would remain without `member`, and the policy allows a downgrade.
    private static boolean isLastConsumerProtocolMember(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        return !member.isClassic()
                && update.classicMemberCount() == update.size() - 1
                && update.context().consumers().migration().mayDowngrade();
    }

    private static void join(
            ConsumerGroupUpdate update,
            Join join,
            MemberRef memberRef,
            ConsumerProtocolCodec.Subscription subscription) {
        var options = join.options();
        var before = ConsumerHeartbeatRules.joiningMember(update, memberRef);
        var metadata = new Metadata(
                memberRef.instanceId(),
                subscription.rack(),
                join.client(),
                options.rebalanceTimeoutMs(),
                subscription.topics(),
                "",
                null,
                new ClassicMetadata(options.sessionTimeoutMs(), options.protocols()));
        var owned = ProtocolMigrationRules.toPartitionSet(update.cluster(), subscription.owned());
        var after = ConsumerHeartbeatRules.updateMember(update, before, metadata, owned);
        update.startSession(after);
        ConsumerHeartbeatRules.awaitSplits(update, after);
        var group = update.group().id();
        var timer = TimerKeys.memberSync(group, after.id());
        update.setTimer(timer, options.rebalanceTimeoutMs(), new SessionTimeout(group, after.id()));
        update.reply(
                join.token(),
                new Joined(
                        after.id(),
                        after.currentAssignment().epoch(),
                        ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE,
                        options.protocols().getFirst().name(),
                        "",
                        false,
                        List.of()));
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(ConsumerGroup group, Sync sync, Context context) {
        var member = group.member(sync.memberRef().memberId());
        var code = check(group, sync.memberRef(), sync.generation());
        if (code != Errors.NONE || member == null || member.metadata().classic() == null) {
            return Decision.reply(sync.token(), new Refused(code));
        }
        var classic = member.metadata().classic();
        var protocol = classic.protocols().getFirst().name();
        boolean isOtherProtocol = (sync.protocolType() != null
                        && !sync.protocolType().equals(ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE))
                || (sync.protocol() != null && !sync.protocol().equals(protocol));
        if (isOtherProtocol) return Decision.reply(sync.token(), new Refused(Errors.INCONSISTENT_GROUP_PROTOCOL));

        var update = new ConsumerGroupUpdate(group, context);
        if (group.assignment().epoch() > member.currentAssignment().epoch()
                && member.currentAssignment().state() != State.REVOKING) {
            requestRejoin(update, member);
            update.reply(sync.token(), new Refused(Errors.REBALANCE_IN_PROGRESS));
            return update.decision();
        }
        update.cancelTimer(TimerKeys.memberSync(group.id(), member.id()));
        update.startSession(member);
        var assigned = member.currentAssignment().assigned().partitions();
        var assignment = ProtocolMigrationRules.encodeAssignment(context.cluster(), classic, assigned);
        update.reply(sync.token(), new Synced(ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE, protocol, assignment));
        return update.decision();
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, Heartbeat heartbeat, Context context) {
        var member = group.member(heartbeat.memberRef().memberId());
        var code = check(group, heartbeat.memberRef(), heartbeat.generation());
        if (code != Errors.NONE || member == null) return HeartbeatRules.refused(heartbeat, code);
        var update = new ConsumerGroupUpdate(group, context);
        update.startSession(member);
        ConsumerHeartbeatRules.awaitSplits(update, member);
        var currentAssignment = member.currentAssignment();
        boolean mustRejoin = currentAssignment.epoch() < group.assignment().epoch()
                || TargetAssignmentRules.isDue(update)
                || currentAssignment.state() == State.REVOKING
                || (currentAssignment.state() == State.AWAITING && ReconciliationRules.isTargetFree(update, member));
        if (mustRejoin) requestRejoin(update, member);
        update.reply(heartbeat.token(), mustRejoin ? new Refused(Errors.REBALANCE_IN_PROGRESS) : new Done());
        return update.decision();
    }

    private static Errors check(ConsumerGroup group, MemberRef memberRef, int generation) {
        var member = group.member(memberRef.memberId());
        if (memberRef.instanceId() != null) {
            var currentId = group.staticMemberId(memberRef.instanceId());
            if (currentId == null) return Errors.UNKNOWN_MEMBER_ID;
            if (!currentId.equals(memberRef.memberId())) return Errors.FENCED_INSTANCE_ID;
        }
        if (member == null || !member.isClassic()) return Errors.UNKNOWN_MEMBER_ID;
        return generation == member.currentAssignment().epoch() ? Errors.NONE : Errors.ILLEGAL_GENERATION;
    }

    /// Records that the member was asked to rejoin, and starts its deadline: the rebalance timeout. Asking again
    /// does not extend the deadline.
    private static void requestRejoin(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        var group = update.group().id();
        if (update.group().isRejoinRequested(member.id())) return;
        update.addEphemeral(new RejoinRequested(group, member.id(), true));
        var timer = TimerKeys.memberRejoin(group, member.id());
        update.setTimer(timer, member.metadata().rebalanceTimeoutMs(), new SessionTimeout(group, member.id()));
    }
}
