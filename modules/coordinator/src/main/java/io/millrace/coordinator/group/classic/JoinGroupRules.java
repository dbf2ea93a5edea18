package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMember.PendingRequests;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.SubscriptionParser;
import io.millrace.model.statemachine.Decision;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides JoinGroup requests in classic groups: of new members, of existing ones that rejoin, and of static ones
/// that replace their previous instance.
public final class JoinGroupRules {

    /// Limit of the client id, or instance id, at the beginning of a member id.
    private static final int MAX_ID_PREFIX_CHARS = 255;

    private final ClassicGroupUpdate update;
    private final Join join;

    private JoinGroupRules(ClassicGroupUpdate update, Join join) {
        this.update = update;
        this.join = join;
    }

    /// @param exists whether the group exists; otherwise `group` is an empty one
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ClassicGroup group, boolean exists, Join join, long nowMs, GroupCoordinatorConfig config) {
        var memberId = join.memberRef().memberId();
        if (!exists && !memberId.isEmpty()) return refused(join, Errors.UNKNOWN_MEMBER_ID, memberId);

        var rules = new JoinGroupRules(new ClassicGroupUpdate(group, nowMs, config), join);
        var exceededLimit = rules.exceededLimit();
        if (exceededLimit != null) return rules.refuseForSize(exceededLimit);
        if (!group.supportsProtocols(join.options()))
            return refused(join, Errors.INCONSISTENT_GROUP_PROTOCOL, memberId);
        if (!exists) rules.createGroup();
        if (memberId.isEmpty()) {
            rules.joinWithoutMemberId();
        } else {
            rules.joinWithMemberId();
        }
        return rules.update.decision();
    }

    /// Answers a member of a stable group with the current generation. Its SyncGroup gets the current assignment.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> withoutRebalance(
            ClassicGroupUpdate update, ClassicGroupMember member, Join join) {
        update.startSession(member);
        update.reply(join.token(), RebalanceRules.joinResponse(update, member, false));
        return update.decision();
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> refused(Join join, Errors code, String memberId) {
        return Decision.reply(join.token(), new JoinRefused(code, memberId));
    }

    /// The limit that the group would exceed with this member; null if there is none.
    private @Nullable String exceededLimit() {
        var sizes = update.config().sizes();
        var instanceId = join.memberRef().instanceId();
        var existing =
                instanceId == null ? update.member(join.memberRef().memberId()) : update.staticMember(instanceId);
        long addedBytes = RecordSizeLimits.bytes(join.options())
                - (existing == null ? 0 : RecordSizeLimits.bytes(existing.options()));
        if (update.group().protocolBytes() + addedBytes > sizes.maxClassicBytes())
            return RecordSizeLimits.classicGroupTooLarge("subscriptions", sizes.maxClassicBytes());
        return hasRoomFor(existing)
                ? null
                : "the group has reached the limit of %d members (setting group.max.size)"
                        .formatted(sizes.maxMembers());
    }

    /// During a rebalance only members that have rejoined count: if the limit was lowered, the last ones to rejoin are
    /// refused.
    private boolean hasRoomFor(@Nullable ClassicGroupMember existing) {
        var group = update.group();
        var sizes = update.config().sizes();
        return switch (group.state()) {
            case ClassicGroupState.Empty _ -> !join.memberRef().memberId().isEmpty() || mayIssueMemberId();
            case ClassicGroupState.PreparingRebalance _ -> {
                if (existing != null && existing.isJoining()) yield true;
                yield group.joiningCount() < sizes.maxMembers() && (existing != null || mayIssueMemberId());
            }
            case ClassicGroupState.CompletingRebalance _, ClassicGroupState.Stable _ -> {
                if (existing != null) yield true;
                yield group.members().size() < sizes.maxMembers() && mayIssueMemberId();
            }
        };
    }

    private boolean mayIssueMemberId() {
        var pendingIds = update.group().pendingMemberIds();
        return pendingIds.contains(join.memberRef().memberId())
                || pendingIds.size() < update.config().sizes().maxMembers();
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> refuseForSize(String reason) {
        var existing = update.member(join.memberRef().memberId());
        if (existing != null && update.metadata().state() instanceof ClassicGroupState.PreparingRebalance) {
            update.remove(existing, Errors.UNKNOWN_MEMBER_ID);
            RebalanceRules.completeIfAllJoined(update);
        }
        update.reply(join.token(), JoinRefused.atLimit(reason));
        return update.decision();
    }

    /// Creates the group durably when the first member asks to join, so that the next coordinator knows it.
    private void createGroup() {
        update.transitionTo(new ClassicGroupState.Empty(), "");
        update.persist(update.toRecord());
    }

    private void joinWithoutMemberId() {
        var instanceId = join.memberRef().instanceId();
        var newId = newMemberId(join);
        var previous = instanceId == null ? null : update.staticMember(instanceId);
        if (previous != null) {
            replaceStaticMember(previous, newId);
        } else if (instanceId == null && join.details().requireKnownMemberId()) {
            update.addPendingMember(newId);
            update.startSession(newId, join.options().sessionTimeoutMs());
            update.reply(join.token(), new JoinRefused(Errors.MEMBER_ID_REQUIRED, newId));
        } else {
            addMember(newId);
        }
    }

    /// Creates a member id from the client id or instance id and a random part.
    public static String newMemberId(Join join) {
        var instanceId = join.memberRef().instanceId();
        var name = instanceId == null ? join.client().id() : instanceId;
        var randomId = join.details().randomId();
        return name.substring(0, Math.min(name.length(), MAX_ID_PREFIX_CHARS))
                + '-'
                + new UUID(randomId.getMostSignificantBits(), randomId.getLeastSignificantBits());
    }

    private void joinWithMemberId() {
        var memberId = join.memberRef().memberId();
        if (update.isPendingMember(memberId)) {
            // Only dynamic members get an id before they join.
            if (join.memberRef().instanceId() == null) {
                addMember(memberId);
            } else {
                update.reply(join.token(), new JoinRefused(Errors.UNKNOWN_MEMBER_ID, memberId));
            }
            return;
        }
        var code = update.group().checkMember(join.memberRef());
        var member = update.member(memberId);
        if (code != Errors.NONE || member == null) {
            update.reply(join.token(), new JoinRefused(code, memberId));
            return;
        }
        boolean isUnchanged = member.options().protocols().equals(join.options().protocols());
        switch (update.metadata().state()) {
            case ClassicGroupState.PreparingRebalance _ -> rejoin(member, "");
            case ClassicGroupState.CompletingRebalance _
            when isUnchanged -> update.reply(join.token(), RebalanceRules.joinResponse(update, member, false));
            case ClassicGroupState.CompletingRebalance _ -> rejoin(member, "member " + memberId + " has new metadata");
            // The leader rejoins to trigger a rebalance, for example because partitions were added.
            case ClassicGroupState.Stable _
            when update.isLeader(member) -> rejoin(member, "leader " + memberId + " rejoined");
            case ClassicGroupState.Stable _
            when !isUnchanged -> rejoin(member, "member " + memberId + " has new metadata");
            case ClassicGroupState.Stable _ ->
                update.reply(join.token(), RebalanceRules.joinResponse(update, member, false));
            case ClassicGroupState.Empty _ ->
                update.reply(join.token(), new JoinRefused(Errors.UNKNOWN_MEMBER_ID, memberId));
        }
    }

    private void addMember(String memberId) {
        if (update.metadata().state() instanceof ClassicGroupState.PreparingRebalance preparing
                && preparing.isInitial()) {
            update.continueRebalance(new ClassicGroupState.PreparingRebalance(true, true));
        }
        var pendingRequests = new PendingRequests(join.token(), PendingRequests.NO_TOKEN, true, false);
        update.add(new ClassicGroupMember(
                memberId,
                join.memberRef().instanceId(),
                join.client(),
                join.options(),
                OpaqueBytes.EMPTY,
                pendingRequests));
        // A new member cannot send heartbeats before its first response, so this timeout is longer, but limited.
        update.startSession(memberId, update.config().sessions().newMemberTimeoutMs());
        RebalanceRules.prepareOrComplete(update, "member " + memberId + " joined" + clientReason());
    }

    private void rejoin(ClassicGroupMember member, String reason) {
        awaitJoin(member.with(join.options()));
        RebalanceRules.prepareOrComplete(update, reason + clientReason());
    }

    /// Makes the member wait until the rebalance is complete. Its earlier requests fail: its client has abandoned
    /// them.
    private void awaitJoin(ClassicGroupMember member) {
        if (member.isJoining()) {
            update.reply(
                    member.pendingRequests().joinToken(), new JoinRefused(Errors.REBALANCE_IN_PROGRESS, member.id()));
        }
        if (member.isSyncing())
            update.reply(member.pendingRequests().syncToken(), new Refused(Errors.REBALANCE_IN_PROGRESS));
        update.put(member.withPendingJoin(join.token()));
    }

    /// A static member restarted. If the group is stable and the restart changes neither its protocol nor the member's
    /// topics, the new instance takes over the member's assignment without a rebalance.
    private void replaceStaticMember(ClassicGroupMember previous, String newId) {
        var formerLeader = RebalanceRules.leaderId(update.metadata());
        boolean isSyncExpected = previous.pendingRequests().isSyncExpected();
        var pendingRequests =
                new PendingRequests(PendingRequests.NO_TOKEN, PendingRequests.NO_TOKEN, false, isSyncExpected);
        var replacement = previous.withId(newId).with(join.options()).with(pendingRequests);
        boolean isStable = update.metadata().state() instanceof ClassicGroupState.Stable;
        update.replace(previous, replacement);
        update.startSession(replacement);
        boolean hasOtherTopics = isStable && !Objects.equals(topicsOf(previous), topicsOf(replacement));
        if (isStable
                && !hasOtherTopics
                && RebalanceRules.selectProtocol(update.members())
                        .equals(update.metadata().protocol())) {
            var stored = update.toRecord();
            if (RecordSizeLimits.bytes(stored) <= update.config().sizes().maxClassicRecordBytes()) {
                update.persist(stored);
                update.reply(join.token(), joinedWithoutRebalance(replacement, formerLeader));
                return;
            }
        }
        awaitJoin(replacement);
        RebalanceRules.prepareOrComplete(
                update,
                "static member " + previous.instanceId() + " restarted" + (hasOtherTopics ? " with other topics" : "")
                        + clientReason());
    }

    /// Null if they are unknown. The rest of a subscription, such as the owned partitions, differs after every restart.
    private @Nullable Set<String> topicsOf(ClassicGroupMember member) {
        var metadata = update.metadata();
        return metadata.isConsumerProtocol()
                ? SubscriptionParser.parseTopics(List.of(member.metadata(metadata.protocol())))
                : null;
    }

    private GroupResponse joinedWithoutRebalance(ClassicGroupMember member, String formerLeader) {
        if (join.details().supportsSkippingAssignment()) {
            return RebalanceRules.joinResponse(update, member, update.isLeader(member));
        }
        // A client without support for `skipAssignment` must not see itself as the leader, or it would assign
        // partitions again.
        return RebalanceRules.joinResponse(update.metadata(), member, formerLeader, false, List.of());
    }

    private String clientReason() {
        var reason = join.details().reason();
        return reason.isEmpty() ? "" : " (" + reason + ")";
    }
}
