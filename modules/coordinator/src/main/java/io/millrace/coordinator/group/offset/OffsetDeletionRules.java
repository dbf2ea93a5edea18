package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.share.ShareStateRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Delete;
import io.millrace.coordinator.group.state.GroupCommand.DeleteOffsets;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.OffsetDeleted;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.PartitionCode;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.CancelTimer;
import io.millrace.model.statemachine.Effect.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Deletes committed offsets and groups, on request or because a topic was deleted.
public final class OffsetDeletionRules {

    /// The offsets of a deleted topic go in steps: their records take far more memory than the offsets.
    private static final int MAX_RECORDS_PER_STEP = 4_096;

    private static final long STEP_INTERVAL_MS = 10;

    private OffsetDeletionRules() {}

    /// Offsets of topics that members subscribe to are not deleted.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, DeleteOffsets delete) {
        if (group == null || group instanceof ShareGroup)
            return Decision.reply(delete.token(), new Refused(Errors.GROUP_ID_NOT_FOUND));
        if (group instanceof ClassicGroup classicGroup
                && !group.isEmpty()
                && !classicGroup.metadata().isConsumerProtocol()) {
            return Decision.reply(delete.token(), new Refused(Errors.NON_EMPTY_GROUP));
        }
        var records = new ArrayList<GroupRecord>();
        var codes = new ArrayList<PartitionCode>();
        for (var topic : delete.topics()) {
            boolean isSubscribed = group.isSubscribedTo(topic.topic());
            for (int partition : topic.partitions()) {
                var code = isSubscribed ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE;
                codes.add(new PartitionCode(topic.topic(), partition, code));
                boolean exists = group.offsets().committed(topic.topic(), partition) != null
                        || group.offsets().isPending(topic.topic(), partition);
                if (!isSubscribed && exists) {
                    records.add(new OffsetDeleted(group.id(), topic.topic(), partition));
                }
            }
        }
        return new Decision<>(records, List.of(new Reply<>(delete.token(), new OffsetsDeleted(codes))));
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(@Nullable Group group, Delete delete) {
        if (group == null) return Decision.reply(delete.token(), new Refused(Errors.GROUP_ID_NOT_FOUND));
        if (!group.isEmpty()) return Decision.reply(delete.token(), new Refused(Errors.NON_EMPTY_GROUP));
        if (group instanceof ShareGroup shareGroup) return ShareStateRules.decide(shareGroup, delete);
        var records = new ArrayList<GroupRecord>();
        for (var topic : group.offsets().topics()) {
            for (int partition : group.offsets().partitions(topic)) {
                records.add(new OffsetDeleted(group.id(), topic, partition));
            }
        }
        records.addAll(group.deletionRecords());
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        if (group instanceof ClassicGroup classicGroup) {
            for (var id : classicGroup.pendingMemberIds())
                effects.add(new CancelTimer<>(TimerKeys.session(group.id(), id)));
        }
        effects.add(new Reply<>(delete.token(), new Done()));
        return new Decision<>(records, effects);
    }

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            Collection<Group> groups, TopicDeleted deleted) {
        var records = new ArrayList<GroupRecord>();
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        for (var group : groups) {
            if (records.size() >= MAX_RECORDS_PER_STEP)
                return new Decision<>(
                        records,
                        List.of(new Effect.SetTimer<>(
                                TimerKeys.topicDeletion(deleted.topicId()), STEP_INTERVAL_MS, deleted)));
            for (int partition : group.offsets().partitions(deleted.topic())) {
                if (group.offsets().mayBelongTo(deleted.topicId(), deleted.topic(), partition)) {
                    records.add(new OffsetDeleted(group.id(), deleted.topic(), partition));
                }
            }
        }
        for (var group : groups) {
            if (group instanceof ShareGroup shareGroup) {
                var decision = ShareStateRules.decide(shareGroup, deleted);
                records.addAll(decision.records());
                effects.addAll(decision.effects());
            }
        }
        return new Decision<>(records, effects);
    }
}
