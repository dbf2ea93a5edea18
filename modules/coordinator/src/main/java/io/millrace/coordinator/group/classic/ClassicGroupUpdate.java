package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The pending changes of one decision to a [ClassicGroup], which itself changes only when records are applied.
///
/// One step often leads to the next: the last member that joins completes the generation. So the rules must see
/// their own changes before any record is applied. An update keeps only the differences to the group. [#decision]
/// turns them into records: durable ones first, then members, then group metadata.
public final class ClassicGroupUpdate {

    private final ClassicGroup group;
    private final long nowMs;
    private final GroupCoordinatorConfig config;
    private final Map<String, ClassicGroupMember> changedMembers = new LinkedHashMap<>();
    private final Set<String> removedMemberIds = new LinkedHashSet<>();
    private final Set<String> newPendingMemberIds = new LinkedHashSet<>();
    private final Set<String> removedPendingMemberIds = new LinkedHashSet<>();
    private final List<GroupRecord> durableRecords = new ArrayList<>();
    private final List<Effect<GroupCommand, GroupResponse>> effects = new ArrayList<>();

    /// The group's metadata after the durable records of this update are applied.
    private ClassicGroupMetadata appliedMetadata;

    private ClassicGroupMetadata metadata;
    private String changeReason = "";
    private int size;
    private int joiningCount;
    private int expectedSyncs;

    public ClassicGroupUpdate(ClassicGroup group, long nowMs, GroupCoordinatorConfig config) {
        this.group = group;
        this.nowMs = nowMs;
        this.config = config;
        appliedMetadata = group.metadata();
        metadata = appliedMetadata;
        size = group.members().size();
        joiningCount = group.joiningCount();
        expectedSyncs = group.expectedSyncs();
    }

    /// The group without the changes of this update.
    ClassicGroup group() {
        return group;
    }

    long nowMs() {
        return nowMs;
    }

    GroupCoordinatorConfig config() {
        return config;
    }

    ClassicGroupMetadata metadata() {
        return metadata;
    }

    int expectedSyncs() {
        return expectedSyncs;
    }

    boolean haveAllJoined() {
        return size == joiningCount && pendingMemberCount() == 0;
    }

    @Nullable
    ClassicGroupMember member(String memberId) {
        if (removedMemberIds.contains(memberId)) return null;
        var changedMember = changedMembers.get(memberId);
        return changedMember != null ? changedMember : group.member(memberId);
    }

    @Nullable
    ClassicGroupMember staticMember(String instanceId) {
        var memberId = group.staticMemberId(instanceId);
        return memberId == null ? null : member(memberId);
    }

    boolean isPendingMember(String memberId) {
        return !removedPendingMemberIds.contains(memberId)
                && group.pendingMemberIds().contains(memberId);
    }

    /// All members, existing ones first; a copy.
    List<ClassicGroupMember> members() {
        var all = new ArrayList<ClassicGroupMember>(size);
        for (var member : group.members()) {
            var current = member(member.id());
            if (current != null) all.add(current);
        }
        for (var member : changedMembers.values()) if (group.member(member.id()) == null) all.add(member);
        return all;
    }

    /// The longest rebalance timeout of all members.
    int rebalanceTimeoutMs() {
        int longest = 0;
        for (var member : members())
            longest = Math.max(longest, member.options().rebalanceTimeoutMs());
        return longest;
    }

    boolean isLeader(ClassicGroupMember member) {
        return member.id().equals(metadata.leader());
    }

    // Changes:

    /// Adds a new member. The first one becomes the leader and sets the protocol type.
    void add(ClassicGroupMember member) {
        if (size == 0) metadata = metadata.withProtocolType(member.options().protocolType());
        if (metadata.leader() == null) metadata = metadata.withLeader(member.id());
        if (group.pendingMemberIds().contains(member.id())) removedPendingMemberIds.add(member.id());
        put(member);
    }

    /// Adds or updates a member.
    void put(ClassicGroupMember member) {
        var before = member(member.id());
        adjustCounts(before, -1);
        adjustCounts(member, 1);
        if (before == null) size++;
        changedMembers.put(member.id(), member);
    }

    /// Removes a member: its pending requests fail with `code`, and its session timer is cancelled.
    void remove(ClassicGroupMember member, Errors code) {
        refusePendingRequests(member, code);
        cancelTimer(TimerKeys.session(group.id(), member.id()));
        discard(member);
        if (isLeader(member)) {
            metadata =
                    metadata.withLeader(size == 0 ? null : members().getFirst().id());
        }
    }

    /// A static member rejoined with another member id: fences the old one.
    void replace(ClassicGroupMember previous, ClassicGroupMember replacement) {
        boolean wasLeader = isLeader(previous);
        refusePendingRequests(previous, Errors.FENCED_INSTANCE_ID);
        cancelTimer(TimerKeys.session(group.id(), previous.id()));
        discard(previous);
        if (wasLeader) metadata = metadata.withLeader(replacement.id());
        put(replacement);
    }

    private void discard(ClassicGroupMember member) {
        adjustCounts(member, -1);
        size--;
        changedMembers.remove(member.id());
        if (group.member(member.id()) != null) removedMemberIds.add(member.id());
    }

    private void refusePendingRequests(ClassicGroupMember member, Errors code) {
        if (member.isJoining()) {
            var memberId = code == Errors.FENCED_INSTANCE_ID ? member.id() : "";
            reply(member.pendingRequests().joinToken(), new JoinRefused(code, memberId));
        }
        if (member.isSyncing()) reply(member.pendingRequests().syncToken(), new Refused(code));
    }

    void addPendingMember(String memberId) {
        newPendingMemberIds.add(memberId);
    }

    void removePendingMember(String memberId) {
        removedPendingMemberIds.add(memberId);
        cancelTimer(TimerKeys.session(group.id(), memberId));
    }

    /// Moves the group to another state.
    void transitionTo(ClassicGroupState state, String reason) {
        metadata = metadata.withState(state, nowMs);
        if (!reason.isEmpty()) changeReason = reason;
    }

    void setMetadata(ClassicGroupMetadata metadata, String reason) {
        this.metadata = metadata;
        // a rebalance may begin and complete in one update: keep why it began
        if (!reason.isEmpty()) changeReason = changeReason.isEmpty() ? reason : changeReason + "; " + reason;
    }

    /// The durable record of the group's current state.
    GroupStored toRecord() {
        var protocolType = metadata.protocolType() == null ? "" : metadata.protocolType();
        var storedMembers = members().stream()
                .map(member -> member.toRecord(metadata.protocol()))
                .toList();
        return new GroupStored(
                group.id(),
                protocolType,
                metadata.generation(),
                metadata.protocol(),
                metadata.leader(),
                nowMs,
                storedMembers);
    }

    /// Makes `stored` durable. Applying it resets what it does not contain, pending requests for example, so the
    /// records of all members follow it.
    void persist(GroupStored stored) {
        durableRecords.add(stored);
        appliedMetadata = ClassicGroup.metadataOf(stored);
        for (var member : members()) changedMembers.put(member.id(), member);
    }

    // Effects:

    public void reply(long token, GroupResponse response) {
        effects.add(new Effect.Reply<>(token, response));
    }

    /// Restarts the member's session timeout.
    public void startSession(ClassicGroupMember member) {
        startSession(member.id(), member.options().sessionTimeoutMs());
    }

    void startSession(String memberId, int timeoutMs) {
        var timeout = new GroupCommand.SessionTimeout(group.id(), memberId);
        setTimer(TimerKeys.session(group.id(), memberId), timeoutMs, timeout);
    }

    void setTimer(String key, long delayMs, GroupCommand command) {
        effects.add(new Effect.SetTimer<>(key, delayMs, command));
    }

    void cancelTimer(String key) {
        effects.add(new Effect.CancelTimer<>(key));
    }

    public Decision<GroupCommand, GroupRecord, GroupResponse> decision() {
        var records = new ArrayList<GroupRecord>(durableRecords);
        var groupId = group.id();
        for (var id : removedPendingMemberIds) records.add(new GroupRecord.PendingMemberRemoved(groupId, id));
        for (var id : removedMemberIds) records.add(new GroupRecord.MemberRemoved(groupId, id));
        for (var member : changedMembers.values()) records.add(new GroupRecord.MemberChanged(groupId, member));
        for (var id : newPendingMemberIds) records.add(new GroupRecord.PendingMemberAdded(groupId, id));
        if (!metadata.equals(appliedMetadata))
            records.add(new GroupRecord.StateChanged(groupId, metadata, changeReason));
        return new Decision<>(records, effects);
    }

    private int pendingMemberCount() {
        return group.pendingMemberIds().size() - removedPendingMemberIds.size() + newPendingMemberIds.size();
    }

    private void adjustCounts(@Nullable ClassicGroupMember member, int change) {
        if (member == null) return;
        if (member.isJoining()) joiningCount += change;
        if (member.pendingRequests().isSyncExpected()) expectedSyncs += change;
    }

    /// Changes the details of the rebalance in progress, but not the time at which it began.
    public void continueRebalance(ClassicGroupState.PreparingRebalance state) {
        setMetadata(metadata().withState(state, metadata().stateSinceMs()), "");
    }
}
