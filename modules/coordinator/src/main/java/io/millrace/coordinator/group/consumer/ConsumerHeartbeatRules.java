package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupMember.Metadata;
import io.millrace.coordinator.group.state.ConsumerGroupMember.State;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberConnection;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RejoinRequested;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.RevocationDeadline;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitProgress;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.group.state.TargetAssignmentRules;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides ConsumerGroupHeartbeat requests, by which members join, keep their session alive and reconcile their
/// assignment.
public final class ConsumerHeartbeatRules {

    private ConsumerHeartbeatRules() {}

    /// Whether the member has sent a later heartbeat over a newer connection. It has then abandoned this
    /// connection and will not see the response.
    ///
    /// Such a request must be refused. Its list of owned partitions is outdated: the member could lose partitions
    /// that it got since and still consumes, or be assigned others without ever learning of them.
    public static boolean isLate(ConsumerGroup group, ConsumerGroupHeartbeat heartbeat) {
        return heartbeat.connection() < group.connection(heartbeat.memberRef().memberId());
    }

    /// @param group an empty one if it does not exist
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ConsumerGroup group, ConsumerGroupHeartbeat heartbeat, Context context) {
        var update = new ConsumerGroupUpdate(group, context);
        var refusal = heartbeat(update, heartbeat);
        return refusal == null ? update.decision() : Decision.reply(heartbeat.token(), refusal);
    }

    /// Why the heartbeat is refused, after which `update` must be discarded; null if it is accepted.
    private static @Nullable Refused heartbeat(ConsumerGroupUpdate update, ConsumerGroupHeartbeat heartbeat) {
        int maxMembers = update.context().consumers().maxMembers();
        if (update.size() >= maxMembers && !isKnown(update, heartbeat.memberRef())) {
            return new Refused(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "the group has %d members, the limit is %d (setting group.consumer.max.size)"
                            .formatted(update.size(), maxMembers));
        }
        var refusal = check(update, heartbeat);
        if (refusal != null) return refusal;

        var before = heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH
                ? joiningMember(update, heartbeat.memberRef())
                : update.member(heartbeat.memberRef().memberId());
        if (before == null)
            return Refused.unknownMember(
                    heartbeat.group(), heartbeat.memberRef().memberId());
        var metadata = mergeMetadata(before.metadata(), heartbeat);
        boolean isNewPattern = !metadata.regex().equals(before.metadata().regex());
        if (isNewPattern && !metadata.regex().isEmpty()) {
            var mistake = RegexSubscriptionRules.mistake(metadata.regex());
            if (!mistake.isEmpty()) return new Refused(Errors.INVALID_REGULAR_EXPRESSION, mistake);
        }
        if (!RecordSizeLimits.fitsGroup(update, before, before.with(metadata)))
            return RecordSizeLimits.groupTooLarge(update.context().config());
        var after =
                updateMember(update, before, metadata, heartbeat.memberUpdate().owned());

        boolean sendAssignment = heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH
                || heartbeat.memberUpdate().isFull()
                || !before.currentAssignment()
                        .assigned()
                        .equals(after.currentAssignment().assigned());
        update.startSession(after);
        if (heartbeat.connection() != update.group().connection(after.id())) {
            update.addEphemeral(new MemberConnection(update.group().id(), after.id(), heartbeat.connection()));
        }
        var assignment = sendAssignment ? after.currentAssignment().assigned().partitions() : null;
        int intervalMs = update.times().heartbeatIntervalMs();
        var wait = awaitSplits(update, after);
        if (wait != null)
            intervalMs = Math.min(intervalMs, wait.intervalMs(update.context().nowMs()));
        int epoch = after.currentAssignment().epoch();
        update.reply(heartbeat.token(), new HeartbeatAccepted(after.id(), epoch, intervalMs, assignment));
        return null;
    }

    /// The wait of the group, which begins now if necessary; null if nothing is withheld from this member.
    public static SplitProgress.@Nullable Wait awaitSplits(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        if (member.currentAssignment().state() == State.STABLE
                || update.withheld(member).isEmpty()) return null;
        var wait = update.group().offsets().splitProgress().currentWait();
        if (wait != null) return wait;
        var group = update.group().id();
        wait = new SplitProgress.Wait(update.context().nowMs(), Set.of());
        update.addEphemeral(new SplitRecord.WaitChanged(group, wait));
        update.setTimer(TimerKeys.splits(group), 0, new SplitCommand.CheckSplits(group));
        return wait;
    }

    private static boolean isKnown(ConsumerGroupUpdate update, GroupCommand.MemberRef memberRef) {
        return update.member(memberRef.memberId()) != null
                || (memberRef.instanceId() != null && update.staticMember(memberRef.instanceId()) != null);
    }

    /// Checks that the member exists and that its epoch is current.
    private static @Nullable Refused check(ConsumerGroupUpdate update, ConsumerGroupHeartbeat heartbeat) {
        var memberRef = heartbeat.memberRef();
        var member = memberRef.instanceId() == null
                ? update.member(memberRef.memberId())
                : update.staticMember(memberRef.instanceId());
        if (heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH) {
            // The previous member with this instance id must have left, unless it is the same one and its
            // response was lost.
            if (memberRef.instanceId() == null || member == null || member.isClassic()) return null;
            boolean isTaken = !member.id().equals(memberRef.memberId())
                    && member.currentAssignment().epoch() != ConsumerGroupMember.LEAVE_GROUP_STATIC_EPOCH;
            return isTaken ? otherInstance(Errors.UNRELEASED_INSTANCE_ID, memberRef, member) : null;
        }
        if (member == null)
            return Refused.unknownMember(
                    heartbeat.group(), heartbeat.memberRef().memberId());
        if (!member.id().equals(memberRef.memberId())) {
            return otherInstance(Errors.FENCED_INSTANCE_ID, memberRef, member);
        }
        boolean isCurrent =
                member.acceptsEpoch(heartbeat.epoch(), heartbeat.memberUpdate().owned());
        if (isCurrent) return null;
        return new Refused(
                Errors.FENCED_MEMBER_EPOCH,
                "the member sent epoch %d, but is in epoch %d"
                        .formatted(heartbeat.epoch(), member.currentAssignment().epoch()));
    }

    /// @param member the one that uses the instance id now
    public static Refused otherInstance(Errors code, GroupCommand.MemberRef memberRef, ConsumerGroupMember member) {
        return new Refused(code, "member '%s' uses InstanceId '%s'".formatted(member.id(), memberRef.instanceId()));
    }

    /// The joining member: a new one, an existing one that rejoins, or a static one that replaces its previous
    /// instance.
    public static ConsumerGroupMember joiningMember(ConsumerGroupUpdate update, GroupCommand.MemberRef memberRef) {
        var previous = memberRef.instanceId() == null ? null : update.staticMember(memberRef.instanceId());
        if (previous == null || previous.id().equals(memberRef.memberId())) {
            var existing = update.member(memberRef.memberId());
            return existing == null ? ConsumerGroupMember.newMember(memberRef.memberId()) : existing;
        }
        var current = previous.currentAssignment();
        int epoch = ConsumerGroupMember.JOIN_GROUP_EPOCH;
        var rejoined = new CurrentAssignment(epoch, epoch, current.state(), current.assigned(), current.revoking());
        var replacement = new ConsumerGroupMember(memberRef.memberId(), previous.metadata(), rejoined);
        var target = update.target(previous.id());
        update.remove(previous);
        update.put(replacement);
        update.setTarget(replacement.id(), target);
        return replacement;
    }

    private static Metadata mergeMetadata(Metadata before, ConsumerGroupHeartbeat heartbeat) {
        var memberUpdate = heartbeat.memberUpdate();
        boolean hasChanged = memberUpdate.hasMetadata()
                || before.classic() != null
                || !heartbeat.client().equals(before.client());
        if (!hasChanged) return before;
        return new Metadata(
                orElse(heartbeat.memberRef().instanceId(), before.instanceId()),
                orElse(memberUpdate.rack(), before.rack()),
                heartbeat.client(),
                memberUpdate.rebalanceTimeoutMs() == -1
                        ? before.rebalanceTimeoutMs()
                        : memberUpdate.rebalanceTimeoutMs(),
                memberUpdate.topics() == null ? before.topics() : memberUpdate.topics(),
                memberUpdate.regex() == null ? before.regex() : memberUpdate.regex(),
                orElse(memberUpdate.assignor(), before.assignor()),
                null);
    }

    private static @Nullable String orElse(@Nullable String received, @Nullable String before) {
        return received == null ? before : received;
    }

    /// Updates the member's metadata, then the group epoch and target assignment, then reconciles the member.
    public static ConsumerGroupMember updateMember(
            ConsumerGroupUpdate update, ConsumerGroupMember before, Metadata metadata, @Nullable PartitionSet owned) {
        boolean isNew = update.member(before.id()) == null;
        var preferredBefore = update.preferredAssignor();
        update.put(before.with(metadata));
        boolean hasResolvedRegexes = RegexSubscriptionRules.resolveNew(update);
        boolean isResubscribed = !metadata.topics().equals(before.metadata().topics())
                || !metadata.regex().equals(before.metadata().regex());
        boolean needsAssignment = isNew || isResubscribed || !preferredBefore.equals(update.preferredAssignor());
        if (needsAssignment || hasResolvedRegexes) update.updateEpoch(needsAssignment);
        TargetAssignmentRules.assignIfDue(update);

        var after = ReconciliationRules.next(update, before.with(metadata), owned, isResubscribed);
        update.put(after);
        if (!after.currentAssignment().equals(before.currentAssignment())) scheduleRevocationDeadline(update, after);
        if (update.group().isRejoinRequested(after.id())) {
            update.addEphemeral(new RejoinRequested(update.group().id(), after.id(), false));
            update.cancelTimer(TimerKeys.memberRejoin(update.group().id(), after.id()));
        }
        return after;
    }

    /// Starts the deadline for revoking partitions, which is the rebalance timeout. Classic members are asked to
    /// rejoin instead.
    private static void scheduleRevocationDeadline(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        var group = update.group().id();
        var key = TimerKeys.revocation(group, member.id());
        if (member.currentAssignment().state() != State.REVOKING || member.isClassic()) {
            update.cancelTimer(key);
            return;
        }
        int epoch = member.currentAssignment().epoch();
        update.setTimer(key, member.metadata().rebalanceTimeoutMs(), new RevocationDeadline(group, member.id(), epoch));
    }
}
