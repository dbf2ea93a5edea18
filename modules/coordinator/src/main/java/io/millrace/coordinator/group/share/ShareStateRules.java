package io.millrace.coordinator.group.share;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Delete;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.ShareStateTask;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareOffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.ShareStateFound;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.DeleteShareOffsets;
import io.millrace.coordinator.group.state.ShareGroupCommand.FindShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.ResumeStateDeletion;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateCreated;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateDeleted;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupStatePartitionMetadata;
import io.millrace.coordinator.group.state.ShareGroupUpdate;
import io.millrace.coordinator.group.state.StatePartitions;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.CancelTimer;
import io.millrace.model.statemachine.Effect.Reply;
import io.millrace.model.statemachine.Effect.RunTask;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides for which partitions a share group has state at the share coordinators, and deletes that state: on request,
/// with the group, or because a topic was deleted.
///
/// First a record marks the topics. Then a background task deletes their state, and last they are forgotten. So the
/// next coordinator finishes what this one has begun. Meanwhile no member can join, because it would create state that
/// the task then deletes. And nothing is deleted while another task creates state, which would remain.
public final class ShareStateRules {

    private static final long RETRY_DELAY_MS = 10_000;

    private ShareStateRules() {}

    /// Whether state in existing topics is being deleted.
    static boolean isBeingDeleted(ShareGroupUpdate update) {
        var deleting = update.group().statePartitions().deleting();
        return deleting.stream().anyMatch(id -> update.cluster().topic(id) != null);
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(@Nullable Group group, FindShareState find) {
        var found = group instanceof ShareGroup shareGroup ? shareGroup.statePartitions() : StatePartitions.NONE;
        return Decision.reply(find.token(), new ShareStateFound(found));
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, AddShareState add, ClusterView cluster) {
        if (group != null && !(add.isRestore() && group instanceof ShareGroup)) {
            var refusal = refusal(group, add.group());
            if (refusal != null) return Decision.reply(add.token(), refusal);
        }
        var before = group instanceof ShareGroup shareGroup ? shareGroup.statePartitions() : StatePartitions.NONE;
        // the caller may know a topic earlier than this coordinator
        boolean isTooEarly = !before.deleting().isEmpty()
                || add.partitions().byTopic().keySet().stream().anyMatch(id -> cluster.topic(id) == null);
        if (isTooEarly) return Decision.reply(add.token(), new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var after = before.with(withOthersOfNewTopics(add.partitions(), before, cluster), cluster);
        List<GroupRecord> records =
                after.equals(before) ? List.of() : List.of(new ShareGroupStatePartitionMetadata(add.group(), after));
        return new Decision<>(records, List.of(new Reply<>(add.token(), new Done())));
    }

    /// The group has subscribed to the topics if it has state in one of their partitions, so the others are not newer.
    private static PartitionSet withOthersOfNewTopics(
            PartitionSet partitions, StatePartitions before, ClusterView cluster) {
        var all = new TreeMap<>(partitions.byTopic());
        all.replaceAll((id, indexes) -> {
            var topic = cluster.topic(id);
            if (topic == null || before.topics().containsKey(id)) return indexes;
            var union = new TreeSet<>(topic.partitions());
            union.addAll(indexes);
            return union;
        });
        return new PartitionSet(all);
    }

    /// The members get the partitions with their next heartbeats, which also try the others again.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, ShareStateCreated created, ClusterView cluster) {
        if (!(group instanceof ShareGroup shareGroup)) return Decision.empty();
        var before = shareGroup.statePartitions();
        var after = before.with(created.partitions(), cluster);
        var records = new ArrayList<GroupRecord>();
        if (!after.equals(before)) records.add(new ShareGroupStatePartitionMetadata(group.id(), after));
        records.add(new ShareStateTask(group.id(), false));
        return new Decision<>(records, List.of());
    }

    /// Deletes a group without members.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(ShareGroup group, Delete delete) {
        if (group.isCreatingState())
            return Decision.reply(delete.token(), new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var topicIds = group.statePartitions().topics().keySet();
        return topicIds.isEmpty() ? deleteGroup(group, delete) : deleteState(group, topicIds, delete);
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(@Nullable Group group, DeleteShareOffsets delete) {
        var refusal = refusal(group, delete.group());
        if (refusal != null || !(group instanceof ShareGroup shareGroup))
            return Decision.reply(delete.token(), refusal == null ? new Refused(Errors.GROUP_ID_NOT_FOUND) : refusal);
        if (shareGroup.isCreatingState())
            return Decision.reply(delete.token(), new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var topicIds = new TreeSet<>(shareGroup.statePartitions().topics().keySet());
        topicIds.retainAll(delete.topicIds());
        return topicIds.isEmpty()
                ? Decision.reply(delete.token(), new ShareOffsetsDeleted(Map.of()))
                : deleteState(shareGroup, topicIds, delete);
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(ShareGroup group, TopicDeleted deleted) {
        return group.statePartitions().topics().containsKey(deleted.topicId())
                ? deleteState(group, List.of(deleted.topicId()), null)
                : Decision.empty();
    }

    /// Tries again to delete the state of all marked topics.
    static Decision<GroupCommand, GroupRecord, GroupResponse> resume(@Nullable Group group) {
        if (!(group instanceof ShareGroup shareGroup)) return Decision.empty();
        var deleting = shareGroup.statePartitions().deleting();
        return deleting.isEmpty() ? Decision.empty() : deleteState(shareGroup, deleting, null);
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(@Nullable Group group, ShareStateDeleted deleted) {
        var request = deleted.task().request();
        if (!(group instanceof ShareGroup shareGroup))
            return new Decision<>(List.of(), replies(request, deleted.codes()));
        var done = new TreeSet<>(shareGroup.statePartitions().deleting());
        done.removeIf(id -> deleted.codes().getOrDefault(id, Errors.UNKNOWN_SERVER_ERROR) != Errors.NONE);
        var remaining = shareGroup.statePartitions().without(done);
        if (request instanceof Delete delete && remaining.topics().isEmpty() && group.isEmpty())
            return deleteGroup(shareGroup, delete);
        var records = new ArrayList<GroupRecord>();
        if (!done.isEmpty()) records.add(new ShareGroupStatePartitionMetadata(group.id(), remaining));
        var effects = new ArrayList<>(replies(request, deleted.codes()));
        if (!remaining.deleting().isEmpty()) {
            effects.add(new SetTimer<>(
                    TimerKeys.stateDeletion(group.id()), RETRY_DELAY_MS, new ResumeStateDeletion(group.id())));
        }
        return new Decision<>(records, effects);
    }

    /// Why the offsets of a group cannot be changed; null if they can.
    private static @Nullable Refused refusal(@Nullable Group group, String id) {
        if (!(group instanceof ShareGroup)) return ShareGroupRules.notAShareGroup(group, id);
        return group.isEmpty() ? null : new Refused(Errors.NON_EMPTY_GROUP);
    }

    /// @param request waits for the deletion; null for none
    private static Decision<GroupCommand, GroupRecord, GroupResponse> deleteState(
            ShareGroup group, Collection<Uuid> topicIds, @Nullable GroupCommand request) {
        var marked = group.statePartitions().withDeleting(topicIds);
        List<GroupRecord> records = marked.equals(group.statePartitions())
                ? List.of()
                : List.of(new ShareGroupStatePartitionMetadata(group.id(), marked));
        var task = new GroupTask.DeleteShareState(group.id(), marked.partitions(topicIds), request);
        return new Decision<>(records, List.of(new RunTask<>(task)));
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> deleteGroup(ShareGroup group, Delete delete) {
        return new Decision<>(
                group.deletionRecords(),
                List.of(
                        new CancelTimer<>(TimerKeys.stateDeletion(group.id())),
                        new Reply<>(delete.token(), new Done())));
    }

    private static List<Effect<GroupCommand, GroupResponse>> replies(
            @Nullable GroupCommand request, Map<Uuid, Errors> codes) {
        return switch (request) {
            case Delete delete -> List.of(new Reply<>(delete.token(), new Refused(firstError(codes))));
            case DeleteShareOffsets delete -> List.of(new Reply<>(delete.token(), new ShareOffsetsDeleted(codes)));
            case null, default -> List.of();
        };
    }

    /// The group has been deleted by another request if there is none.
    private static Errors firstError(Map<Uuid, Errors> codes) {
        return codes.values().stream()
                .filter(code -> code != Errors.NONE)
                .findFirst()
                .orElse(Errors.GROUP_ID_NOT_FOUND);
    }
}
