package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupCurrentMemberAssignment;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMemberMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupStatePartitionMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMember;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMetadata;
import java.util.List;
import java.util.OptionalLong;

/// The committed state of one share group (KIP-932), whose members share partitions.
///
/// Nothing has to be revoked: the leader of a partition knows which member has which record. So a member gets its
/// new target assignment with its next heartbeat.
///
/// It has no committed offsets. Instead, the share coordinator has a state for each of its partitions.
public final class ShareGroup extends ServerAssignedGroup<ShareGroupMember> {

    /// Kafka's name of the type and of the protocol.
    public static final String SHARE = "share";

    private StatePartitions statePartitions = StatePartitions.NONE;
    private int stateTasks;

    public ShareGroup(String id, GroupOffsets offsets) {
        super(id, offsets);
    }

    @Override
    public ServerAssignedGroupUpdate<ShareGroupMember> newUpdate(Context context) {
        return new ShareGroupUpdate(this, context);
    }

    @Override
    public long ownHeapBytes() {
        long bytes = super.ownHeapBytes();
        for (var topic : statePartitions.topics().values())
            bytes += topic.partitions().size() * PARTITION_BYTES;
        return bytes;
    }

    public StatePartitions statePartitions() {
        return statePartitions;
    }

    /// Whether background tasks create state in further partitions.
    public boolean isCreatingState() {
        return stateTasks > 0;
    }

    @Override
    public OptionalLong unusedSince(CommittedOffset offset) {
        return OptionalLong.empty();
    }

    /// Only on request: without members, the group still has state that says which records are done.
    @Override
    public boolean isDeletable() {
        return false;
    }

    @Override
    public List<GroupRecord> deletionRecords() {
        return List.of(
                new ShareGroupTargetAssignmentMetadata(id(), null),
                new ShareGroupStatePartitionMetadata(id(), null),
                new ShareGroupMetadata(id(), null));
    }

    /// Kafka's name of the group's state.
    public String kafkaState() {
        return isEmpty() ? "Empty" : "Stable";
    }

    // Called when records are applied:

    public void apply(ShareGroupRecord record) {
        switch (record) {
            case ShareGroupMetadata(var _, var epoch) -> setEpoch(epoch);
            case ShareGroupTargetAssignmentMetadata(var _, var assignment) -> setAssignment(assignment);
            case ShareGroupTargetAssignmentMember(var _, var memberId, var target) -> setTarget(memberId, target);
            case ShareGroupMemberMetadata(var _, var memberId, var metadata) -> {
                if (metadata == null) remove(memberId);
                else put(memberOrNew(memberId).with(metadata));
            }
            case ShareGroupCurrentMemberAssignment(var _, var memberId, var currentAssignment) -> {
                if (currentAssignment != null) put(memberOrNew(memberId).with(currentAssignment));
                else if (member(memberId) != null)
                    put(memberOrNew(memberId).with(ShareGroupMember.CurrentAssignment.NONE));
            }
            case ShareGroupStatePartitionMetadata(var _, var partitions) ->
                statePartitions = partitions == null ? StatePartitions.NONE : partitions;
        }
    }

    /// @param hasStarted or else finished
    public void onStateTask(boolean hasStarted) {
        stateTasks += hasStarted ? 1 : -1;
    }

    /// The member, or a new one: compaction may remove one of a member's two records before the other.
    private ShareGroupMember memberOrNew(String memberId) {
        var member = member(memberId);
        return member == null ? ShareGroupMember.newMember(memberId) : member;
    }
}
