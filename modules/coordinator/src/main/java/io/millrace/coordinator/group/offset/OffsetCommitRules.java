package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.PartitionCode;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OwnedPartitions;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.Reply;
import java.util.ArrayList;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides OffsetCommit requests, of members and of clients that use the group only to store offsets.
///
/// In a transaction the producer sends the commit and names the member it consumes for, so a replaced member
/// cannot commit this way either (KIP-447). Such a commit does not extend the member's session.
public final class OffsetCommitRules {

    private OffsetCommitRules() {}

    /// @param group null if it does not exist
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, CommitOffsets commit, long nowMs, GroupCoordinatorConfig config) {
        if (CopiedOffsetRules.isOfLink(commit)) return CopiedOffsetRules.decide(group, commit, nowMs);
        var code = check(group, commit);
        if (code != Errors.NONE) {
            return Decision.reply(commit.token(), new Refused(code));
        }
        var records = new ArrayList<GroupRecord>(commit.offsets().size());
        var codes = new ArrayList<PartitionCode>(commit.offsets().size());
        for (var offsetToCommit : commit.offsets()) {
            var metadata = offsetToCommit.metadata();
            boolean fits = metadata == null
                    || (metadata.length() <= config.sizes().maxMetadataChars() && RecordSizeLimits.fits(metadata));
            if (fits) records.add(toRecord(group, commit, offsetToCommit, nowMs));
            codes.add(new PartitionCode(
                    offsetToCommit.topic(),
                    offsetToCommit.partition(),
                    fits ? Errors.NONE : Errors.OFFSET_METADATA_TOO_LARGE));
        }
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>(2);
        if (group instanceof ClassicGroup classicGroup && commit.producer() == null) {
            var member = classicGroup.member(commit.memberRef().memberId());
            if (member != null) effects.add(HeartbeatRules.sessionTimer(classicGroup, member));
        }
        effects.add(new Reply<>(commit.token(), new Committed(codes)));
        return new Decision<>(records, effects);
    }

    /// Without a generation, any client may commit while the group is empty; otherwise only members may.
    private static Errors check(@Nullable Group group, CommitOffsets commit) {
        if (group == null) return commit.generation() < 0 ? Errors.NONE : commit.unknownGroupError();
        return switch (group) {
            case ShareGroup _ -> Errors.GROUP_ID_NOT_FOUND;
            case Group _ when commit.generation() < 0 && (group.isEmpty() || hasNoMember(commit)) -> Errors.NONE;
            case ClassicGroup classicGroup -> check(classicGroup, commit);
            case ConsumerGroup consumerGroup -> check(consumerGroup, commit);
            case StreamsGroup streamsGroup -> check(streamsGroup, commit);
        };
    }

    /// Old producers send no member metadata.
    private static boolean hasNoMember(CommitOffsets commit) {
        return commit.producer() != null
                && commit.memberRef().memberId().isEmpty()
                && commit.memberRef().instanceId() == null;
    }

    /// The member's epoch must be current, or one since which it has held all these partitions. So a commit in
    /// flight is not refused when the epoch increases, and a previous owner cannot overwrite its successor's
    /// offsets (KIP-1251).
    private static Errors check(ConsumerGroup group, CommitOffsets commit) {
        var member = group.member(commit.memberRef().memberId());
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        // API versions without `GROUP_ID_NOT_FOUND` do not support member epochs either.
        boolean isOldVersion = commit.unknownGroupError() != Errors.GROUP_ID_NOT_FOUND;
        if (isOldVersion && !member.isClassic() && commit.producer() == null) return Errors.UNSUPPORTED_VERSION;
        var currentAssignment = member.currentAssignment();
        if (commit.generation() == currentAssignment.epoch()) return Errors.NONE;
        var staleError = member.isClassic() || isOldVersion ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
        boolean hasHeldAll = commit.generation() < currentAssignment.epoch() && heldAll(currentAssignment, commit);
        return hasHeldAll ? Errors.NONE : staleError;
    }

    /// The same for the partitions of active tasks.
    private static Errors check(StreamsGroup group, CommitOffsets commit) {
        var member = group.members().get(commit.memberRef().memberId());
        if (member == null) return Errors.UNKNOWN_MEMBER_ID;
        boolean isOldVersion = commit.unknownGroupError() != Errors.GROUP_ID_NOT_FOUND;
        if (isOldVersion && commit.producer() == null) return Errors.UNSUPPORTED_VERSION;
        int epoch = commit.generation();
        if (epoch == member.held().epoch()) return Errors.NONE;
        boolean hasHeldAll = epoch < member.held().epoch()
                && commit.offsets().stream()
                        .allMatch(offset -> group.hasProcessed(member, offset.topic(), offset.partition(), epoch));
        if (hasHeldAll) return Errors.NONE;
        return isOldVersion ? Errors.ILLEGAL_GENERATION : Errors.STALE_MEMBER_EPOCH;
    }

    /// Whether the member has held all these partitions since the epoch of its commit.
    private static boolean heldAll(ConsumerGroupMember.CurrentAssignment currentAssignment, CommitOffsets commit) {
        for (var offsetToCommit : commit.offsets()) {
            var partitions = currentAssignment.assigned().holds(offsetToCommit.topicId(), offsetToCommit.partition())
                    ? currentAssignment.assigned()
                    : currentAssignment.revoking();
            int since = partitions.epochOf(offsetToCommit.topicId(), offsetToCommit.partition());
            if (since == OwnedPartitions.NOT_HELD || commit.generation() < since) return false;
        }
        return true;
    }

    /// The member's generation must be current, and the leader must have assigned partitions; a producer need not
    /// wait for that.
    private static Errors check(ClassicGroup group, CommitOffsets commit) {
        var memberRef = commit.memberRef();
        boolean namesMember =
                commit.generation() >= 0 || !memberRef.memberId().isEmpty() || memberRef.instanceId() != null;
        if (!namesMember) return Errors.UNKNOWN_MEMBER_ID;
        var code = group.checkMember(memberRef);
        if (code != Errors.NONE) return code;
        if (isOtherGeneration(group, commit)) return Errors.ILLEGAL_GENERATION;
        return group.state() instanceof ClassicGroupState.CompletingRebalance && commit.producer() == null
                ? Errors.REBALANCE_IN_PROGRESS
                : Errors.NONE;
    }

    private static boolean isOtherGeneration(ClassicGroup group, CommitOffsets commit) {
        return commit.generation() != group.metadata().generation();
    }

    private static GroupRecord toRecord(
            @Nullable Group group, CommitOffsets commit, OffsetToCommit offsetToCommit, long nowMs) {
        var offset = new CommittedOffset(
                offsetToCommit.offset(),
                offsetToCommit.leaderEpoch(),
                offsetToCommit.metadata() == null ? "" : offsetToCommit.metadata(),
                nowMs,
                commit.retentionMs() < 0 ? -1 : nowMs + commit.retentionMs(),
                offsetToCommit.topicId());
        var stored =
                group == null ? null : group.offsets().committed(offsetToCommit.topic(), offsetToCommit.partition());
        offset = DeletedUnreadRules.afterCommit(stored, offset, commit.isReset());
        var committed = new OffsetCommitted(commit.group(), offsetToCommit.topic(), offsetToCommit.partition(), offset);
        return commit.producer() == null ? committed : new OffsetPending(committed, commit.producer());
    }
}
