package io.millrace.coordinator.group;

import io.millrace.coordinator.group.consumer.ConsumerHeartbeatRules;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.Leave;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.RevocationDeadline;
import io.millrace.coordinator.group.state.GroupCommand.SessionTimeout;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Left;
import io.millrace.coordinator.group.state.GroupResponse.LeftMember;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OwnedPartitions;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Removes members of a consumer group: they leave, their session times out, or they do not revoke partitions in
/// time. Their partitions are free at once.
final class ConsumerLeaveRules {

    private ConsumerLeaveRules() {}

    /// A heartbeat by which a member leaves, for good or temporarily.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, ConsumerGroupHeartbeat heartbeat, Context context) {
        var update = new ConsumerGroupUpdate(group, context);
        var memberRef = heartbeat.memberRef();
        var member = memberRef.instanceId() == null
                ? update.member(memberRef.memberId())
                : update.staticMember(memberRef.instanceId());
        if (member == null) {
            var refusal = Refused.unknownMember(heartbeat.group(), memberRef.memberId());
            return Decision.reply(heartbeat.token(), refusal);
        }
        if (!member.id().equals(memberRef.memberId())) {
            var refusal = ConsumerHeartbeatRules.otherInstance(Errors.FENCED_INSTANCE_ID, memberRef, member);
            return Decision.reply(heartbeat.token(), refusal);
        }
        update.reply(heartbeat.token(), new HeartbeatAccepted(member.id(), heartbeat.epoch(), 0, null));
        if (heartbeat.epoch() == ConsumerGroupMember.LEAVE_GROUP_EPOCH) return removeMembers(update, List.of(member));

        // It keeps its partitions until its session times out.
        var current = member.currentAssignment();
        var kept = OwnedPartitions.of(current.assigned().partitions(), 0);
        update.put(member.with(new CurrentAssignment(
                ConsumerGroupMember.LEAVE_GROUP_STATIC_EPOCH,
                current.previousEpoch(),
                current.state(),
                kept,
                OwnedPartitions.EMPTY)));
        update.cancelTimer(TimerKeys.revocation(group.id(), member.id()));
        return update.decision();
    }

    /// LeaveGroup, sent by classic members or by an administrator.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, Leave leave, Context context) {
        var update = new ConsumerGroupUpdate(group, context);
        var leaving = new LinkedHashMap<String, ConsumerGroupMember>();
        var results = new ArrayList<LeftMember>(leave.members().size());
        for (var memberRef : leave.members()) {
            var member = memberRef.instanceId() == null
                    ? update.member(memberRef.memberId())
                    : update.staticMember(memberRef.instanceId());
            var code = check(memberRef, member);
            if (member != null && code == Errors.NONE) leaving.put(member.id(), member);
            results.add(new LeftMember(memberRef.memberId(), memberRef.instanceId(), code));
        }
        update.reply(leave.token(), new Left(results));
        return leaving.isEmpty() ? update.decision() : removeMembers(update, leaving.values());
    }

    private static Errors check(MemberRef memberRef, @Nullable ConsumerGroupMember member) {
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        boolean isSame = memberRef.memberId().equals(member.id())
                || (memberRef.memberId().isEmpty() && memberRef.instanceId() != null);
        return isSame ? Errors.NONE : Errors.FENCED_INSTANCE_ID;
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, SessionTimeout timeout, Context context) {
        var member = group.member(timeout.memberId());
        return member == null
                ? Decision.empty()
                : removeMembers(new ConsumerGroupUpdate(group, context), List.of(member));
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, RevocationDeadline deadline, Context context) {
        var member = group.member(deadline.memberId());
        boolean isLate = member != null
                && member.currentAssignment().epoch() == deadline.epoch()
                && member.currentAssignment().state() == ConsumerGroupMember.State.REVOKING;
        return isLate ? removeMembers(new ConsumerGroupUpdate(group, context), List.of(member)) : Decision.empty();
    }

    /// Removes members. If only classic members remain, the group is downgraded to the classic protocol.
    private static Decision<GroupCommand, GroupRecord, GroupResponse> removeMembers(
            ConsumerGroupUpdate update, Collection<ConsumerGroupMember> leaving) {
        for (var member : leaving) update.remove(member);
        if (ProtocolMigrationRules.mayDowngrade(update)) return ProtocolMigrationRules.downgrade(update);
        update.updateEpoch(true);
        if (update.size() == 0) {
            update.setAssignment(
                    new Assignment(update.epoch().number(), update.context().nowMs()));
        }
        return update.decision();
    }
}
