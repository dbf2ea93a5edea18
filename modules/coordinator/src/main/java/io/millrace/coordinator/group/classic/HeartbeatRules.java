package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Heartbeat;
import io.millrace.coordinator.group.state.GroupCommand.SessionTimeout;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.Reply;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides heartbeats of classic members, and removes members whose session times out.
public final class HeartbeatRules {

    private HeartbeatRules() {}

    /// The most frequent command by far: no record, one timer restarted, one reply.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(ClassicGroup group, Heartbeat heartbeat) {
        var memberId = heartbeat.memberRef().memberId();
        var code = group.checkMember(heartbeat.memberRef());
        if (code != Errors.NONE) return refused(heartbeat, code);
        if (heartbeat.generation() != group.metadata().generation())
            return refused(heartbeat, Errors.ILLEGAL_GENERATION);
        var member = group.member(memberId);
        if (member == null || group.isEmpty()) return refused(heartbeat, Errors.UNKNOWN_MEMBER_ID);

        GroupResponse response = group.state() instanceof ClassicGroupState.PreparingRebalance
                ? new Refused(Errors.REBALANCE_IN_PROGRESS)
                : new Done();
        return new Decision<>(
                List.of(), List.of(sessionTimer(group, member), new Reply<>(heartbeat.token(), response)));
    }

    /// Restarts the member's session timeout.
    public static Effect<GroupCommand, GroupResponse> sessionTimer(ClassicGroup group, ClassicGroupMember member) {
        return new SetTimer<>(
                TimerKeys.session(group.id(), member.id()),
                member.options().sessionTimeoutMs(),
                new SessionTimeout(group.id(), member.id()));
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> refused(Heartbeat heartbeat, Errors code) {
        return Decision.reply(heartbeat.token(), new Refused(code));
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ClassicGroup group, SessionTimeout timeout, long nowMs, GroupCoordinatorConfig config) {
        var update = new ClassicGroupUpdate(group, nowMs, config);
        var member = update.member(timeout.memberId());
        if (member == null) {
            if (!update.isPendingMember(timeout.memberId())) return Decision.empty();
            update.removePendingMember(timeout.memberId());
            RebalanceRules.completeIfAllJoined(update);
            return update.decision();
        }
        if (member.isSessionSuspended()) return Decision.empty();
        update.remove(member, Errors.UNKNOWN_MEMBER_ID);
        RebalanceRules.prepareOrComplete(update, "session of member " + member.id() + " timed out");
        return update.decision();
    }
}
