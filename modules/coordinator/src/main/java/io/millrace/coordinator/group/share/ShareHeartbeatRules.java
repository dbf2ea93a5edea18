package io.millrace.coordinator.group.share;

import io.millrace.config.ConfigValues;
import io.millrace.config.GroupSettings;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupOffsets;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.HeartbeatAccepted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import io.millrace.coordinator.group.state.ShareGroupMember;
import io.millrace.coordinator.group.state.ShareGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ShareGroupMember.Metadata;
import io.millrace.coordinator.group.state.ShareGroupUpdate;
import io.millrace.coordinator.group.state.TargetAssignmentRules;
import io.millrace.model.statemachine.Decision;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides ShareGroupHeartbeat requests, by which members of a share group join, stay and leave. Also removes members
/// whose session has timed out.
public final class ShareHeartbeatRules {

    private static final int ORDERED_HEARTBEAT_MS = 1_000;

    private ShareHeartbeatRules() {}

    /// @param group null if it does not exist
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, ShareGroupHeartbeat heartbeat, Context context) {
        var invalidField = invalidField(heartbeat);
        if (!invalidField.isEmpty())
            return Decision.reply(heartbeat.token(), new Refused(Errors.INVALID_REQUEST, invalidField));
        var tooLarge = RecordSizeLimits.refusal(heartbeat, context.config());
        if (tooLarge != null) return Decision.reply(heartbeat.token(), tooLarge);
        boolean isJoining = heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH;
        if (group == null && isJoining) group = new ShareGroup(heartbeat.group(), new GroupOffsets());
        if (!(group instanceof ShareGroup shareGroup))
            return Decision.reply(heartbeat.token(), ShareGroupRules.notAShareGroup(group, heartbeat.group()));
        var update = new ShareGroupUpdate(shareGroup, context);
        var refusal = heartbeat.epoch() == ConsumerGroupMember.LEAVE_GROUP_EPOCH
                ? leave(update, heartbeat)
                : heartbeat(update, heartbeat);
        return refusal == null ? update.decision() : Decision.reply(heartbeat.token(), refusal);
    }

    /// The session of a member timed out.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            ShareGroup group, GroupCommand.SessionTimeout timeout, Context context) {
        var member = group.member(timeout.memberId());
        if (member == null) return Decision.empty();
        var update = new ShareGroupUpdate(group, context);
        remove(update, member);
        return update.decision();
    }

    /// Names the first field with an invalid value, and says why; empty if there is none.
    private static String invalidField(ShareGroupHeartbeat heartbeat) {
        int epoch = heartbeat.epoch();
        var topics = heartbeat.topics();
        if (heartbeat.memberId().isBlank()) return "MemberId is empty";
        if (heartbeat.group().isBlank()) return "GroupId is empty";
        if (heartbeat.rack() != null && heartbeat.rack().isBlank()) return "RackId is empty (setting client.rack)";
        if (epoch < ConsumerGroupMember.LEAVE_GROUP_EPOCH) return "MemberEpoch is %d".formatted(epoch);
        return epoch == ConsumerGroupMember.JOIN_GROUP_EPOCH && (topics == null || topics.isEmpty())
                ? "SubscribedTopicNames is missing in a request to join"
                : "";
    }

    /// Why the heartbeat is refused, after which `update` must be discarded; null if it is accepted.
    private static @Nullable Refused heartbeat(ShareGroupUpdate update, ShareGroupHeartbeat heartbeat) {
        var known = update.member(heartbeat.memberId());
        int maxMembers = update.context().config().shareGroups().maxMembers();
        if (known == null && update.size() >= maxMembers) {
            return new Refused(
                    Errors.GROUP_MAX_SIZE_REACHED,
                    "the group has %d members, the limit is %d (setting group.share.max.size)"
                            .formatted(update.size(), maxMembers));
        }
        if (known == null && heartbeat.epoch() != ConsumerGroupMember.JOIN_GROUP_EPOCH) return unknownMember(heartbeat);
        if (known != null && !known.acceptsEpoch(heartbeat.epoch())) {
            var reason = "the member sent epoch %d, but is in epoch %d"
                    .formatted(heartbeat.epoch(), known.currentAssignment().epoch());
            return new Refused(Errors.FENCED_MEMBER_EPOCH, reason);
        }
        if (known == null && ShareStateRules.isBeingDeleted(update)) {
            return new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS, "the offsets of the group are being deleted");
        }
        var before = known == null ? ShareGroupMember.newMember(heartbeat.memberId()) : known;
        var subscribed = before.with(mergeMetadata(before.metadata(), heartbeat));
        if (!RecordSizeLimits.fitsGroup(update, before, subscribed))
            return RecordSizeLimits.groupTooLarge(update.context().config());
        update.put(subscribed);
        if (known == null || !subscribed.topics().equals(before.topics())) {
            update.subscribe(subscribed);
            update.updateEpoch(true);
        }
        TargetAssignmentRules.assignIfDue(update);
        var after = subscribed.with(nextAssignment(update, subscribed));
        update.put(after);
        update.startSession(after);
        boolean isFull = heartbeat.topics() != null;
        boolean isReassigned = !partitions(before).equals(partitions(after));
        var assignment = isFull || isReassigned ? partitions(after) : null;
        int intervalMs = heartbeatIntervalMs(update, partitions(after));
        int epoch = after.currentAssignment().epoch();
        update.reply(heartbeat.token(), new HeartbeatAccepted(after.id(), epoch, intervalMs, assignment));
        return null;
    }

    /// Members learn of new partitions only by heartbeats, and keys that have moved there wait meanwhile.
    private static int heartbeatIntervalMs(ShareGroupUpdate update, PartitionSet assigned) {
        boolean isGrowing = assigned.byTopic().keySet().stream()
                .map(update.cluster()::topic)
                .anyMatch(topic -> topic != null && topic.splits().isGrowing());
        int intervalMs = update.times().heartbeatIntervalMs();
        var settings = ConfigValues.of(update.cluster().settings(update.group().id()));
        return isGrowing
                        && settings.get(GroupSettings.SHARE_ORDER).equals("key")
                        && !settings.isSet(GroupSettings.SHARE_HEARTBEAT_MS.name())
                ? Math.min(intervalMs, ORDERED_HEARTBEAT_MS)
                : intervalMs;
    }

    private static PartitionSet partitions(ShareGroupMember member) {
        return member.currentAssignment().partitions();
    }

    private static Metadata mergeMetadata(Metadata before, ShareGroupHeartbeat heartbeat) {
        var topics = heartbeat.topics() == null ? before.topics() : heartbeat.topics();
        return new Metadata(heartbeat.rack() == null ? before.rack() : heartbeat.rack(), heartbeat.client(), topics);
    }

    /// The member's target assignment, without topics from which it has unsubscribed since.
    ///
    /// It gets partitions that are newer than the subscription only when they have state that begins with the first
    /// record. Otherwise a group that begins with new records would skip those that are there already.
    private static CurrentAssignment nextAssignment(ShareGroupUpdate update, ShareGroupMember member) {
        var current = member.currentAssignment();
        int epoch = update.assignment().epoch();
        var target = update.target(member.id()).filterTopics(update.subscribedIds(member));
        var created = update.statePartitions().createdSince(target);
        if (!created.isEmpty()) update.createState();
        var partitions = created.isEmpty() ? target : target.without(created);
        if (epoch == current.epoch()) return new CurrentAssignment(epoch, current.previousEpoch(), partitions);
        return new CurrentAssignment(epoch, current.epoch(), partitions);
    }

    private static @Nullable Refused leave(ShareGroupUpdate update, ShareGroupHeartbeat heartbeat) {
        var member = update.member(heartbeat.memberId());
        if (member == null) return unknownMember(heartbeat);
        remove(update, member);
        update.reply(heartbeat.token(), new HeartbeatAccepted(member.id(), heartbeat.epoch(), 0, null));
        return null;
    }

    private static void remove(ShareGroupUpdate update, ShareGroupMember member) {
        update.remove(member);
        update.updateEpoch(true);
    }

    private static Refused unknownMember(ShareGroupHeartbeat heartbeat) {
        return Refused.unknownMember(heartbeat.group(), heartbeat.memberId());
    }
}
