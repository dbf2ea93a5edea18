package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.Synced;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides SyncGroup requests in classic groups: members fetch their assignment, which the leader sends for all
/// of them.
public final class SyncGroupRules {

    private SyncGroupRules() {}

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ClassicGroup group, Sync sync, long nowMs, GroupCoordinatorConfig config) {
        var code = check(group, sync);
        var update = new ClassicGroupUpdate(group, nowMs, config);
        var member = update.member(sync.memberRef().memberId());
        if (code != Errors.NONE || member == null) {
            update.reply(sync.token(), new Refused(code));
            return update.decision();
        }
        if (member.pendingRequests().isSyncExpected()) {
            update.put(member.withoutExpectedSync());
            if (update.expectedSyncs() == 0) update.cancelTimer(TimerKeys.sync(group.id()));
        }
        switch (group.state()) {
            case ClassicGroupState.Stable _ -> update.reply(sync.token(), syncResponse(update, member));
            case ClassicGroupState.CompletingRebalance _ -> awaitAssignment(update, member, sync);
            case ClassicGroupState.Empty _, ClassicGroupState.PreparingRebalance _ ->
                throw new IllegalStateException("SyncGroup must be refused in state " + group.state());
        }
        return update.decision();
    }

    private static Errors check(ClassicGroup group, Sync sync) {
        if (group.isEmpty()) return Errors.UNKNOWN_MEMBER_ID;
        var code = group.checkMember(sync.memberRef());
        if (code != Errors.NONE) return code;
        var metadata = group.metadata();
        if (sync.generation() != metadata.generation()) return Errors.ILLEGAL_GENERATION;
        if (differ(sync.protocolType(), metadata.protocolType()) || differ(sync.protocol(), metadata.protocol())) {
            return Errors.INCONSISTENT_GROUP_PROTOCOL;
        }
        return metadata.state() instanceof ClassicGroupState.PreparingRebalance
                ? Errors.REBALANCE_IN_PROGRESS
                : Errors.NONE;
    }

    private static boolean differ(@Nullable String requested, @Nullable String actual) {
        return requested != null && actual != null && !requested.equals(actual);
    }

    private static void awaitAssignment(ClassicGroupUpdate update, ClassicGroupMember member, Sync sync) {
        if (member.isSyncing()) {
            update.reply(member.pendingRequests().syncToken(), new Refused(Errors.REBALANCE_IN_PROGRESS));
        }
        update.put(member.withPendingSync(sync.token()));
        if (update.isLeader(member)) storeAssignments(update, sync);
    }

    /// Stores the leader's assignments and answers pending syncs. Members without one get an empty assignment.
    private static void storeAssignments(ClassicGroupUpdate update, Sync sync) {
        for (var member : update.members()) {
            update.put(member.with(sync.assignments().getOrDefault(member.id(), OpaqueBytes.EMPTY)));
        }
        var stored = update.toRecord();
        long maxBytes = update.config().sizes().maxClassicRecordBytes();
        if (RecordSizeLimits.bytes(stored) > maxBytes) {
            var reason = RecordSizeLimits.classicGroupTooLarge("subscriptions and assignments", maxBytes);
            RebalanceRules.discardAssignments(update, new Refused(Errors.GROUP_MAX_SIZE_REACHED, reason));
            RebalanceRules.prepare(update, "the assignment is too large to store");
            return;
        }
        for (var member : update.members()) {
            if (!member.isSyncing()) continue;
            update.reply(member.pendingRequests().syncToken(), syncResponse(update, member));
            update.startSession(member);
            update.put(member.afterSync());
        }
        update.transitionTo(new ClassicGroupState.Stable(), "the leader sent the assignment");
        update.persist(update.toRecord());
    }

    private static Synced syncResponse(ClassicGroupUpdate update, ClassicGroupMember member) {
        var metadata = update.metadata();
        return new Synced(metadata.protocolType(), metadata.protocol(), member.assignment());
    }
}
