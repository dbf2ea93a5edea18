package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Leave;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Left;
import io.millrace.coordinator.group.state.GroupResponse.LeftMember;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides LeaveGroup requests in classic groups, sent by members or by an administrator.
public final class LeaveGroupRules {

    private LeaveGroupRules() {}

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ClassicGroup group, Leave leave, long nowMs, GroupCoordinatorConfig config) {
        var update = new ClassicGroupUpdate(group, nowMs, config);
        var results = new ArrayList<LeftMember>(leave.members().size());
        for (var memberRef : leave.members()) {
            results.add(new LeftMember(memberRef.memberId(), memberRef.instanceId(), leave(update, memberRef)));
        }
        update.reply(leave.token(), new Left(results));
        boolean hasLeft = results.stream().anyMatch(result -> result.code() == Errors.NONE);
        if (hasLeft && !group.isEmpty()) RebalanceRules.prepareOrComplete(update, "members left");
        return update.decision();
    }

    /// The response for a group that does not exist.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> unknownGroup(Leave leave) {
        var results = leave.members().stream()
                .map(memberRef ->
                        new LeftMember(memberRef.memberId(), memberRef.instanceId(), Errors.UNKNOWN_MEMBER_ID))
                .toList();
        return Decision.reply(leave.token(), new Left(results));
    }

    private static Errors leave(ClassicGroupUpdate update, MemberRef memberRef) {
        if (memberRef.memberId().isEmpty()) {
            var member = memberRef.instanceId() == null ? null : update.staticMember(memberRef.instanceId());
            return leave(update, member);
        }
        if (update.isPendingMember(memberRef.memberId())) {
            update.removePendingMember(memberRef.memberId());
            return Errors.NONE;
        }
        var code = update.group().checkMember(memberRef);
        return code == Errors.NONE ? leave(update, update.member(memberRef.memberId())) : code;
    }

    private static Errors leave(ClassicGroupUpdate update, @Nullable ClassicGroupMember member) {
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        update.remove(member, Errors.UNKNOWN_MEMBER_ID);
        return Errors.NONE;
    }
}
