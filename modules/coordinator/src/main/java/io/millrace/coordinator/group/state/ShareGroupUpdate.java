package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupRecord.ShareStateTask;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupCurrentMemberAssignment;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMemberMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupStatePartitionMetadata;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMember;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupTargetAssignmentMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The pending changes of one decision to a [ShareGroup].
public final class ShareGroupUpdate extends ServerAssignedGroupUpdate<ShareGroupMember> {

    private final ShareGroup group;
    private StatePartitions statePartitions;

    /// Whether background tasks create state.
    private boolean isCreatingState;

    public ShareGroupUpdate(ShareGroup group, Context context) {
        super(group, context);
        this.group = group;
        this.statePartitions = group.statePartitions();
        this.isCreatingState = group.isCreatingState();
    }

    @Override
    public ShareGroup group() {
        return group;
    }

    @Override
    public ClusterView.Times times() {
        return context().config().shareGroups().times(cluster().shareTimes(group.id()));
    }

    @Override
    Assignor assignor() {
        return Assignor.SIMPLE;
    }

    @Override
    Collection<String> subscribedTopics(ShareGroupMember member) {
        return member.topics();
    }

    @Override
    GroupSpec.Member toSpec(ShareGroupMember member, Set<Uuid> topics) {
        return new GroupSpec.Member(
                null, member.metadata().rack(), topics, target(member.id()).filterTopics(topics));
    }

    @Override
    ClusterView.@Nullable Topic topic(String name) {
        return cluster().shareableTopic(name);
    }

    public StatePartitions statePartitions() {
        return statePartitions;
    }

    /// The group subscribes to the topics of a member. It gets all records of those that are still empty, also what is
    /// written before the member fetches for the first time.
    public void subscribe(ShareGroupMember member) {
        var begun = new TreeMap<Uuid, Set<Integer>>();
        for (var name : member.topics()) {
            var topic = topic(name);
            if (topic == null || group.isSubscribedTo(name)) continue;
            if (!statePartitions.topics().containsKey(topic.id())) begun.put(topic.id(), topic.partitions());
        }
        begin(begun);
    }

    private void begin(Map<Uuid, Set<Integer>> begun) {
        if (begun.isEmpty()) return;
        var partitions = new PartitionSet(begun);
        statePartitions = statePartitions.with(partitions, cluster());
        createState(partitions, true);
    }

    /// Has state created in the partitions that were created since the group subscribed to their topics. A new view may
    /// have older records, so the group begins with it as if it subscribed only now.
    public void createState() {
        if (isCreatingState) return;
        var existing = new TreeMap<Uuid, Set<Integer>>();
        var newViews = new TreeMap<Uuid, Set<Integer>>();
        for (var name : subscribedTopics()) {
            var topic = topic(name);
            if (topic == null) continue;
            boolean isNewView = topic.isView() && !statePartitions.topics().containsKey(topic.id());
            (isNewView ? newViews : existing).put(topic.id(), topic.partitions());
        }
        begin(newViews);
        var created = statePartitions.createdSince(new PartitionSet(existing));
        if (!created.isEmpty()) createState(created, false);
    }

    private void createState(PartitionSet partitions, boolean isOnlyForEmpty) {
        isCreatingState = true;
        addEphemeral(new ShareStateTask(group.id(), true));
        runTask(new GroupTask.CreateShareState(group.id(), partitions, isOnlyForEmpty));
    }

    @Override
    List<GroupRecord> records() {
        var id = group.id();
        var records = new ArrayList<GroupRecord>();
        for (var memberId : removedMembers()) {
            records.add(new ShareGroupCurrentMemberAssignment(id, memberId, null));
            records.add(new ShareGroupTargetAssignmentMember(id, memberId, null));
            records.add(new ShareGroupMemberMetadata(id, memberId, null));
        }
        for (var member : changedMembers()) {
            var before = group.member(member.id());
            if (before == null || !before.metadata().equals(member.metadata()))
                records.add(new ShareGroupMemberMetadata(id, member.id(), member.metadata()));
        }
        if (!epoch().equals(group.epoch())) records.add(new ShareGroupMetadata(id, epoch()));
        changedTargets()
                .forEach((memberId, target) -> records.add(new ShareGroupTargetAssignmentMember(id, memberId, target)));
        if (!assignment().equals(group.assignment()))
            records.add(new ShareGroupTargetAssignmentMetadata(id, assignment()));
        for (var member : changedMembers()) {
            var before = group.member(member.id());
            if (before == null || !before.currentAssignment().equals(member.currentAssignment()))
                records.add(new ShareGroupCurrentMemberAssignment(id, member.id(), member.currentAssignment()));
        }
        if (!statePartitions.equals(group.statePartitions()))
            records.add(new ShareGroupStatePartitionMetadata(id, statePartitions));
        records.addAll(ephemeralRecords());
        return records;
    }
}
