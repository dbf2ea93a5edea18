package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A group in which the server assigns partitions: what consumer groups (KIP-848) and share groups (KIP-932) have in
/// common. Only applied records change it.
///
/// The *group epoch* increases with each change that requires a new assignment. The *target assignment* has the
/// epoch for which it was computed.
///
/// @param <M> the type of its members
public abstract sealed class ServerAssignedGroup<M extends GroupMember> implements Group
        permits ConsumerGroup, ShareGroup {

    private static final int EMPTY_BYTES = 600;

    private final String id;
    private final GroupOffsets offsets;
    private final TreeMap<String, M> members = new TreeMap<>();
    private final Map<String, PartitionSet> targets = new TreeMap<>();
    /// Derived from `members`, so that a heartbeat need not visit every member. The same holds for `metadataBytes`.
    private final Map<String, Integer> subscriberCounts = new TreeMap<>();

    private long metadataBytes;
    private long targetCount;
    private Epoch epoch = new Epoch(0, 0);
    private Assignment assignment = new Assignment(0, 0);
    private GroupTask.@Nullable ComputeAssignment assignmentTask;

    ServerAssignedGroup(String id, GroupOffsets offsets) {
        this.id = id;
        this.offsets = offsets;
    }

    /// An update without changes, for one decision.
    public abstract ServerAssignedGroupUpdate<M> newUpdate(ServerAssignedGroupUpdate.Context context);

    @Override
    public String id() {
        return id;
    }

    @Override
    public long ownHeapBytes() {
        return EMPTY_BYTES;
    }

    @Override
    public long memberHeapBytes() {
        return members.size() * MEMBER_BYTES + metadataBytes + targetCount * PARTITION_BYTES;
    }

    @Override
    public GroupOffsets offsets() {
        return offsets;
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    public Epoch epoch() {
        return epoch;
    }

    public Assignment assignment() {
        return assignment;
    }

    /// Sorted by member id.
    public SortedMap<String, M> members() {
        return Collections.unmodifiableSortedMap(members);
    }

    public @Nullable M member(String memberId) {
        return members.get(memberId);
    }

    public PartitionSet target(String memberId) {
        return targets.getOrDefault(memberId, PartitionSet.EMPTY);
    }

    /// The number of members that subscribe to each topic by name.
    Map<String, Integer> subscriberCounts() {
        return Collections.unmodifiableMap(subscriberCounts);
    }

    /// The approximate size of all members' metadata.
    long metadataBytes() {
        return metadataBytes;
    }

    /// The background task that computes an assignment; null for none.
    GroupTask.@Nullable ComputeAssignment assignmentTask() {
        return assignmentTask;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return subscriberCounts.containsKey(topic);
    }

    // Called when records are applied:

    void setEpoch(@Nullable Epoch epoch) {
        this.epoch = epoch == null ? new Epoch(0, 0) : epoch;
    }

    void setAssignment(@Nullable Assignment assignment) {
        this.assignment = assignment == null ? new Assignment(0, 0) : assignment;
    }

    void setTarget(String memberId, @Nullable PartitionSet target) {
        targetCount += (target == null ? 0 : target.count()) - target(memberId).count();
        if (target == null) targets.remove(memberId);
        else targets.put(memberId, target);
    }

    public void setAssignmentTask(GroupTask.@Nullable ComputeAssignment task) {
        assignmentTask = task;
    }

    void put(M member) {
        var before = members.put(member.id(), member);
        if (before != null) adjustCounts(before, -1);
        adjustCounts(member, 1);
    }

    void remove(String memberId) {
        var before = members.remove(memberId);
        if (before != null) adjustCounts(before, -1);
    }

    /// Updates what is derived from the members.
    ///
    /// @param change 1 if the member is added, -1 if it is removed
    void adjustCounts(M member, int change) {
        metadataBytes += change * member.metadataBytes();
        for (var topic : member.topics()) adjustCount(subscriberCounts, topic, change);
    }

    static void adjustCount(Map<String, Integer> counts, String key, int change) {
        if (counts.merge(key, change, Integer::sum) == 0) counts.remove(key);
    }
}
