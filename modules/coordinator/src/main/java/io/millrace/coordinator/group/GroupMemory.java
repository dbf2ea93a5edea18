package io.millrace.coordinator.group;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.StreamsGroupCommand.StreamsHeartbeat;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Decision;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Counts the heap that the groups of one shard take, and refuses newcomers at the limit. Nothing is evicted, and
/// replay is never refused.
///
/// Groups with their offsets have one budget, and members another, so that abandoned groups cannot lock out the
/// members of others. A large group is on one shard, so members may borrow what the groups do not use.
public final class GroupMemory {

    /// The entry of a group in a map, with an empty id and no offsets.
    private static final int ENTRY_BYTES = 240;

    /// Existing metadata of an offset may always grow to this length.
    private static final int SHORT_METADATA_CHARS = 64;

    /// The members of a group may always grow to this size, so that a full coordinator still rebalances it.
    private static final long SMALL_GROUP_BYTES = 1 << 20;

    /// Larger groups may exceed the budget by a quarter: the last members that it admits need assignments.
    private static final int GROWTH_RESERVE_DIVISOR = 4;

    private static final Refused NO_GROUPS = new Refused(
            Errors.POLICY_VIOLATION,
            "the coordinator has no memory for more groups or offsets; delete unused groups, or give the nodes a larger heap");
    private static final Refused NO_MEMBERS = new Refused(
            Errors.POLICY_VIOLATION,
            "the coordinator has no memory for more members; close unused consumers, or give the nodes a larger heap");

    private final MemoryAccount shared;
    private final long maxGroupBytes;
    private final long maxMemberBytes;

    // Written on the loop of the shard, and read by the threads that collect metrics.
    private volatile long groupBytes;
    private volatile long memberBytes;

    GroupMemory(long heapBytes, MemoryAccount shared) {
        this.shared = shared;
        maxGroupBytes = ClientState.GROUPS.budgetBytes(heapBytes);
        maxMemberBytes = ClientState.GROUP_MEMBERS.budgetBytes(heapBytes);
    }

    /// The refusal of a command that needs more memory than there is; else null.
    @Nullable
    Decision<GroupCommand, GroupRecord, GroupResponse> refusal(GroupCommand command, Map<String, Group> groups) {
        var growthRefusal = growthRefusal(command, groups);
        if (growthRefusal != null) return growthRefusal;
        if (groupsPercent() < 100 && membersPercent() < 100) return null;
        return switch (command) {
            case CommitOffsets commit
            when !mayCommit(groups.get(commit.group()), commit) -> Decision.reply(commit.token(), NO_GROUPS);
            case AddShareState add
            when !add.isRestore() && !groups.containsKey(add.group()) && groupsPercent() >= 100 ->
                Decision.reply(add.token(), NO_GROUPS);
            case Join join -> joinRefusal(join.token(), groups.get(join.group()), join.memberRef());
            case ConsumerGroupHeartbeat join
            when join.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH ->
                joinRefusal(join.token(), groups.get(join.group()), join.memberRef());
            case ShareGroupHeartbeat join
            when join.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH ->
                joinRefusal(join.token(), groups.get(join.group()), new MemberRef(join.memberId(), null));
            case StreamsHeartbeat join
            when join.isJoining() -> joinRefusal(join.token(), groups.get(join.group()), join.memberRef());
            default -> null;
        };
    }

    /// Members that are known already can send larger subscriptions, and their leader assignments of any size.
    private @Nullable Decision<GroupCommand, GroupRecord, GroupResponse> growthRefusal(
            GroupCommand command, Map<String, Group> groups) {
        return switch (command) {
            case Join join
            when !mayGrow(groups.get(join.group()), group -> addedBytes(group, join)) ->
                Decision.reply(join.token(), NO_MEMBERS);
            case Sync sync
            when !mayGrow(groups.get(sync.group()), group -> addedBytes(group, sync)) ->
                Decision.reply(sync.token(), NO_MEMBERS);
            case ConsumerGroupHeartbeat beat
            when !mayGrow(
                    groups.get(beat.group()),
                    group -> addedBytes(
                            group,
                            beat.memberRef().memberId(),
                            beat.memberUpdate().topics())) -> Decision.reply(beat.token(), NO_MEMBERS);
            case ShareGroupHeartbeat beat
            when !mayGrow(groups.get(beat.group()), group -> addedBytes(group, beat.memberId(), beat.topics())) ->
                Decision.reply(beat.token(), NO_MEMBERS);
            default -> null;
        };
    }

    private boolean mayGrow(@Nullable Group group, ToLongFunction<Group> addedBytes) {
        long added = group == null ? 0 : addedBytes.applyAsLong(group);
        if (group == null || added <= 0 || group.memberHeapBytes() + added <= SMALL_GROUP_BYTES) return true;
        long budgetBytes = maxGroupBytes + maxMemberBytes;
        return groupBytes + memberBytes + added <= budgetBytes + budgetBytes / GROWTH_RESERVE_DIVISOR;
    }

    private static long addedBytes(Group group, Join join) {
        if (group instanceof ConsumerGroup consumers) {
            var known = consumers.member(join.memberRef().memberId());
            return RecordSizeLimits.bytes(join.options()) - (known == null ? 0 : known.metadataBytes());
        }
        if (!(group instanceof ClassicGroup classic)) return 0;
        var instanceId = join.memberRef().instanceId();
        var id = instanceId == null ? join.memberRef().memberId() : classic.staticMemberId(instanceId);
        var member = id == null ? null : classic.member(id);
        return RecordSizeLimits.bytes(join.options()) - (member == null ? 0 : RecordSizeLimits.bytes(member.options()));
    }

    private static long addedBytes(Group group, Sync sync) {
        if (!(group instanceof ClassicGroup classic)) return 0;
        long bytes = -classic.assignmentBytes();
        for (var assignment : sync.assignments().values()) bytes += assignment.sizeBytes();
        return bytes;
    }

    /// @param topics null if they have not changed
    private static long addedBytes(Group group, String memberId, @Nullable Set<String> topics) {
        if (topics == null) return 0;
        var consumer = group instanceof ConsumerGroup consumers ? consumers.member(memberId) : null;
        var worker = group instanceof ShareGroup shares ? shares.member(memberId) : null;
        Set<String> before = Set.of();
        if (consumer != null) before = consumer.topics();
        if (worker != null) before = worker.topics();
        return RecordSizeLimits.bytes(topics) - RecordSizeLimits.bytes(before);
    }

    /// Runs `change`, which may create, change or delete the group `id`, and counts the difference.
    void track(Map<String, Group> groups, String id, Runnable change) {
        var before = groups.get(id);
        long otherGroupBytes = groupBytes - bytesWithoutMembers(before);
        long otherMemberBytes = memberBytes - (before == null ? 0 : before.memberHeapBytes());
        change.run();
        var after = groups.get(id);
        groupBytes = otherGroupBytes + bytesWithoutMembers(after);
        memberBytes = otherMemberBytes + (after == null ? 0 : after.memberHeapBytes());
    }

    /// From 100 on, new groups are refused. Any thread.
    public long groupsPercent() {
        return shared.usedPercent(
                ClientState.GROUPS, (groupBytes + Math.max(0, memberBytes - maxMemberBytes)) * 100 / maxGroupBytes);
    }

    /// From 100 on, new members are refused. Any thread.
    public long membersPercent() {
        long own = memberBytes * 100 / (maxMemberBytes + Math.max(0, maxGroupBytes - groupBytes));
        long withoutBorrowing = Math.min(99, memberBytes * 100 / maxMemberBytes);
        return shared.usedPercent(ClientState.GROUP_MEMBERS, withoutBorrowing) >= 100 ? Math.max(100, own) : own;
    }

    /// The heap of the groups with their offsets. Any thread.
    public long groupBytes() {
        return groupBytes;
    }

    /// The heap of the members. Any thread.
    public long memberBytes() {
        return memberBytes;
    }

    private static long bytesWithoutMembers(@Nullable Group group) {
        if (group == null) return 0;
        return ENTRY_BYTES
                + (long) Character.BYTES * group.id().length()
                + group.ownHeapBytes()
                + group.offsets().heapBytes();
    }

    private boolean mayCommit(@Nullable Group group, CommitOffsets commit) {
        if (group == null) return groupsPercent() < 100;
        if (shared.usedPercent(ClientState.GROUPS, groupBytes * 100 / maxGroupBytes) < ClientState.GROUPS.maxPercent())
            return true;
        for (var offset : commit.offsets()) {
            var current = group.offsets().committed(offset.topic(), offset.partition());
            int chars = offset.metadata() == null ? 0 : offset.metadata().length();
            if (current == null || chars > maxMetadataChars(current)) return false;
        }
        return true;
    }

    private static int maxMetadataChars(CommittedOffset current) {
        return current.metadata().isEmpty()
                ? 0
                : Math.max(SHORT_METADATA_CHARS, current.metadata().length());
    }

    private @Nullable Decision<GroupCommand, GroupRecord, GroupResponse> joinRefusal(
            long token, @Nullable Group group, MemberRef member) {
        if (membersPercent() >= 100 && !isKnown(group, member)) return Decision.reply(token, NO_MEMBERS);
        return group == null ? Decision.reply(token, NO_GROUPS) : null;
    }

    private static boolean isKnown(@Nullable Group group, MemberRef member) {
        var id = member.memberId();
        var instance = member.instanceId();
        return switch (group) {
            case ClassicGroup classic ->
                classic.member(id) != null
                        || classic.pendingMemberIds().contains(id)
                        || (instance != null && classic.staticMemberId(instance) != null);
            case ConsumerGroup consumers ->
                consumers.member(id) != null || (instance != null && consumers.staticMemberId(instance) != null);
            case ShareGroup shares -> shares.member(id) != null;
            case StreamsGroup streams -> streams.find(member) != null;
            case null -> false;
        };
    }
}
