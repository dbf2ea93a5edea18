package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.TasksAssigned;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.StreamsGroupCommand.StreamsHeartbeat;
import io.millrace.coordinator.group.state.StreamsGroupMember;
import io.millrace.coordinator.group.state.StreamsGroupMember.Profile;
import io.millrace.coordinator.group.state.StreamsGroupMember.Reports;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ShutdownRequested;
import io.millrace.coordinator.group.state.StreamsSizeLimits;
import io.millrace.coordinator.topology.StreamsStatus;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Decides StreamsGroupHeartbeat requests: updates the member, then the group epoch and target assignment, then
/// the member's tasks.
final class StreamsHeartbeatRules {

    private StreamsHeartbeatRules() {}

    /// @param group an empty one if it does not exist
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            StreamsGroup group, StreamsHeartbeat heartbeat, Context context) {
        var update = new StreamsGroupUpdate(group, context);
        var refusal = StreamsHeartbeatValidation.refusal(heartbeat, update);
        if (refusal != null) return Decision.reply(heartbeat.token(), refusal);
        var before = Objects.requireNonNullElseGet(
                group.find(heartbeat.memberRef()),
                () -> StreamsGroupMember.newMember(heartbeat.memberRef().memberId()));
        if (heartbeat.epoch() < 0) {
            StreamsLeaveRules.leave(update, before, heartbeat.epoch());
            noteShutdown(update, heartbeat);
            return update.reply(heartbeat.token(), new GroupResponse.Done());
        }
        var member = merge(before, heartbeat);
        if (!StreamsSizeLimits.fits(member.profile(), context.config()))
            return Decision.reply(heartbeat.token(), RecordSizeLimits.NAMES_TOO_LONG);
        if (!StreamsSizeLimits.fitsGroup(group, member, context.config())) {
            // Tasks can be assigned without offsets, only less well.
            member = member.with(new Reports(heartbeat.report().connection(), false, Map.of(), Map.of()));
            if (!StreamsSizeLimits.fitsGroup(group, member, context.config()))
                return Decision.reply(heartbeat.token(), RecordSizeLimits.groupTooLarge(context.config()));
        }
        return update.reply(heartbeat.token(), accept(update, heartbeat, before, member));
    }

    private static TasksAssigned accept(
            StreamsGroupUpdate update,
            StreamsHeartbeat heartbeat,
            StreamsGroupMember before,
            StreamsGroupMember member) {
        var group = update.group();
        var topology = heartbeat.profile().topology();
        if (topology != null && group.isEmpty() && !topology.equals(group.topology())) update.setTopology(topology);
        boolean isReplacement = !before.id().equals(member.id());
        if (isReplacement) update.remove(before.id());
        update.put(member);
        if (isReplacement) update.setTarget(member.id(), group.target(before.id()));
        update.updateEpoch(affectsAssignment(before.profile(), member.profile())
                || (isReplacement && group.members().containsKey(member.id()))
                || TaskTargetRules.hasWarmedUp(update, member));

        var statuses = new ArrayList<StreamsStatus>();
        TaskTargetRules.assignIfDue(update).ifPresent(statuses::add);
        var after = member.with(
                TaskReconciliationRules.next(update, member, heartbeat.report().owned()));
        update.put(after);
        if (!after.held().equals(before.held())) update.resetRevocationDeadline(after);
        update.startSession(after.id());
        noteShutdown(update, heartbeat);
        addStatuses(update, heartbeat, after.profile(), statuses);
        boolean isStale = after.profile().topologyEpoch() < update.topology().epoch();
        return new TasksAssigned(
                after.held().epoch(),
                update.config(),
                statuses,
                knowsTasks(heartbeat, before, after) ? null : after.held().assigned(),
                QueryRouting.routes(update, heartbeat.report().endpointsEpoch()),
                isStale ? List.of() : update.resolved().layout().missing());
    }

    /// A member that joins owns nothing, and says everything about itself.
    private static StreamsGroupMember merge(StreamsGroupMember before, StreamsHeartbeat heartbeat) {
        var known = heartbeat.isJoining()
                ? StreamsGroupMember.newMember(heartbeat.memberRef().memberId())
                : before;
        var profile = known.profile();
        var sent = heartbeat.profile();
        var report = heartbeat.report();
        return known.with(new Profile(
                        heartbeat.isJoining() ? heartbeat.memberRef().instanceId() : profile.instanceId(),
                        sent.rack() == null ? profile.rack() : sent.rack(),
                        sent.client(),
                        sent.rebalanceTimeoutMs() == -1 ? profile.rebalanceTimeoutMs() : sent.rebalanceTimeoutMs(),
                        sent.topology() == null
                                ? profile.topologyEpoch()
                                : sent.topology().epoch(),
                        Objects.requireNonNullElse(sent.process(), profile.process()),
                        sent.endpoint() == null ? profile.endpoint() : sent.endpoint(),
                        Objects.requireNonNullElse(sent.tags(), profile.tags())))
                .with(new Reports(
                        report.connection(),
                        report.canWarmUp(),
                        Objects.requireNonNullElse(
                                report.offsets(), known.reports().offsets()),
                        Objects.requireNonNullElse(
                                report.endOffsets(), known.reports().endOffsets())));
    }

    /// True for a new member, which had no topology before.
    private static boolean affectsAssignment(Profile before, Profile now) {
        return before.topologyEpoch() != now.topologyEpoch()
                || !before.process().equals(now.process())
                || !before.tags().equals(now.tags())
                || !Objects.equals(before.rack(), now.rack());
    }

    /// False after any sign that the member has missed a response.
    private static boolean knowsTasks(StreamsHeartbeat heartbeat, StreamsGroupMember before, StreamsGroupMember after) {
        var assigned = after.held().assigned();
        var report = heartbeat.report();
        if (heartbeat.isJoining() || !assigned.equals(before.held().assigned())) return false;
        return report.owned() == null
                ? report.connection() == before.reports().connection()
                : report.owned().equals(assigned);
    }

    private static void noteShutdown(StreamsGroupUpdate update, StreamsHeartbeat heartbeat) {
        if (heartbeat.report().wantsShutdown() && update.group().shutdownRequester() == null)
            update.addEphemeral(new ShutdownRequested(
                    heartbeat.group(), heartbeat.memberRef().memberId()));
    }

    private static void addStatuses(
            StreamsGroupUpdate update, StreamsHeartbeat heartbeat, Profile profile, List<StreamsStatus> statuses) {
        int topologyEpoch = update.topology().epoch();
        if (profile.topologyEpoch() < topologyEpoch)
            statuses.add(new StreamsStatus(
                    StreamsStatus.Code.STALE_TOPOLOGY,
                    "The member has topology epoch %d, the group has %d. Upgrade the member."
                            .formatted(profile.topologyEpoch(), topologyEpoch)));
        var obstacle = update.resolved().layout().obstacle();
        if (obstacle != null) statuses.add(obstacle);
        var requester = update.group().shutdownRequester();
        if (requester == null && heartbeat.report().wantsShutdown())
            requester = heartbeat.memberRef().memberId();
        if (requester != null)
            statuses.add(new StreamsStatus(
                    StreamsStatus.Code.SHUTDOWN_APPLICATION,
                    "Member %s has failed, and asks the whole application to stop.".formatted(requester)));
        var missingTags = update.config().rackTags().stream()
                .filter(tag -> !profile.tags().containsKey(tag))
                .map(tag -> "client.tag." + tag)
                .toList();
        if (!missingTags.isEmpty())
            statuses.add(new StreamsStatus(
                    StreamsStatus.Code.MISSING_CLIENT_TAGS,
                    "The group places standby tasks by tags. Set %s.".formatted(String.join(", ", missingTags))));
    }
}
