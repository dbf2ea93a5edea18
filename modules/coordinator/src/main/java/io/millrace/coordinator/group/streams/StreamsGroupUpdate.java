package io.millrace.coordinator.group.streams;

import io.millrace.config.StreamsGroupConfig;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.StreamsGroupCommand.TaskRevocationDeadline;
import io.millrace.coordinator.group.state.StreamsGroupMember;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord.HeldTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ProfileSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ReportsSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ResolvedTopology;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpoch;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologyResolved;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologySet;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The pending changes of one decision to a [StreamsGroup]. Each change adds its record, and queries see it.
final class StreamsGroupUpdate {

    private final StreamsGroup group;
    private final Context context;
    private final StreamsGroupConfig config;
    private final Map<String, @Nullable StreamsGroupMember> changedMembers = new TreeMap<>();
    private final Map<String, MemberTasks> changedTargets = new HashMap<>();
    private final List<GroupRecord> records = new ArrayList<>();
    private final List<Effect<GroupCommand, GroupResponse>> effects = new ArrayList<>();
    private StreamsTopology topology;
    private StreamsEpoch epoch;
    private Assignment assignment;
    private @Nullable ResolvedTopology resolved;

    StreamsGroupUpdate(StreamsGroup group, Context context) {
        this.group = group;
        this.context = context;
        config = new StreamsGroupConfig(
                context.config().streams(), context.cluster().settings(group.id()));
        topology = group.topology();
        epoch = group.epoch();
        assignment = group.assignment();
    }

    /// The group without the changes of this update.
    StreamsGroup group() {
        return group;
    }

    Context context() {
        return context;
    }

    StreamsGroupConfig config() {
        return config;
    }

    StreamsTopology topology() {
        return topology;
    }

    StreamsEpoch epoch() {
        return epoch;
    }

    Assignment assignment() {
        return assignment;
    }

    ResolvedTopology resolved() {
        if (resolved == null) {
            resolved = group.resolve(topology, context.cluster());
            if (!resolved.equals(group.resolved())) records.add(new TopologyResolved(group.id(), resolved));
        }
        return resolved;
    }

    @Nullable
    StreamsGroupMember member(String id) {
        return changedMembers.containsKey(id)
                ? changedMembers.get(id)
                : group.members().get(id);
    }

    /// Sorted by id.
    Collection<StreamsGroupMember> members() {
        var all = new TreeMap<>(group.members());
        changedMembers.forEach((id, member) -> all.compute(id, (_, _) -> member));
        return all.values();
    }

    MemberTasks target(String memberId) {
        return changedTargets.getOrDefault(memberId, group.target(memberId));
    }

    long endpointsHash() {
        long hash = group.endpointsHash();
        for (var id : changedMembers.keySet())
            hash += endpointHash(member(id)) - endpointHash(group.members().get(id));
        return hash;
    }

    private static long endpointHash(@Nullable StreamsGroupMember member) {
        return member == null ? 0 : member.endpointHash();
    }

    void setTopology(StreamsTopology next) {
        topology = next;
        resolved = null;
        records.add(new TopologySet(group.id(), next));
    }

    void put(StreamsGroupMember member) {
        var id = member.id();
        var before = Objects.requireNonNullElseGet(member(id), () -> StreamsGroupMember.newMember(id));
        if (member.equals(before)) return;
        changedMembers.put(id, member);
        if (!member.profile().equals(before.profile())) records.add(new ProfileSet(group.id(), id, member.profile()));
        if (!member.held().equals(before.held())) records.add(new HeldTasksSet(group.id(), id, member.held()));
        if (!member.reports().equals(before.reports())) records.add(new ReportsSet(group.id(), id, member.reports()));
    }

    /// Removes a member and cancels its timers.
    void remove(String memberId) {
        changedMembers.put(memberId, null);
        records.add(new HeldTasksSet(group.id(), memberId, null));
        records.add(new TargetTasksSet(group.id(), memberId, null));
        records.add(new ProfileSet(group.id(), memberId, null));
        effects.add(new Effect.CancelTimer<>(TimerKeys.session(group.id(), memberId)));
        effects.add(new Effect.CancelTimer<>(TimerKeys.revocation(group.id(), memberId)));
    }

    /// Increments the group epoch if `needsAssignment`, or if the topics or the settings have changed.
    void updateEpoch(boolean needsAssignment) {
        long hash = resolved().topicsHash();
        int validated = resolved().layout().isReady() ? topology.epoch() : -1;
        var settings = config.assignmentSettings();
        if (!needsAssignment && epoch.equals(new StreamsEpoch(epoch.number(), hash, validated, settings))) return;
        epoch = new StreamsEpoch(epoch.number() + 1, hash, validated, settings);
        records.add(new StreamsEpochSet(group.id(), epoch));
    }

    void setTarget(String memberId, MemberTasks target) {
        if (target.equals(target(memberId))) return;
        changedTargets.put(memberId, target);
        records.add(new TargetTasksSet(group.id(), memberId, target));
    }

    void setTargets(int forEpoch, Map<String, MemberTasks> targets) {
        for (var member : members()) setTarget(member.id(), targets.getOrDefault(member.id(), MemberTasks.NONE));
        assignment = new Assignment(forEpoch, context.nowMs());
        records.add(new TargetEpochSet(group.id(), assignment));
    }

    /// Restarts the member's session timeout.
    void startSession(String memberId) {
        var timeout = new GroupCommand.SessionTimeout(group.id(), memberId);
        effects.add(new Effect.SetTimer<>(TimerKeys.session(group.id(), memberId), config.sessionTimeoutMs(), timeout));
    }

    /// Gives the member its rebalance timeout to revoke tasks, or cancels the deadline if it has none to revoke.
    void resetRevocationDeadline(StreamsGroupMember member) {
        var key = TimerKeys.revocation(group.id(), member.id());
        var deadline = new TaskRevocationDeadline(
                group.id(), member.id(), member.held().epoch());
        effects.add(
                member.held().state() == ConsumerGroupMember.State.REVOKING
                        ? new Effect.SetTimer<>(key, member.profile().rebalanceTimeoutMs(), deadline)
                        : new Effect.CancelTimer<>(key));
    }

    void addEphemeral(StreamsGroupRecord record) {
        records.add(record);
    }

    void addEffect(Effect<GroupCommand, GroupResponse> effect) {
        effects.add(effect);
    }

    Decision<GroupCommand, GroupRecord, GroupResponse> decision() {
        return new Decision<>(records, effects);
    }

    /// The decision, with a reply.
    Decision<GroupCommand, GroupRecord, GroupResponse> reply(long token, GroupResponse response) {
        effects.add(new Effect.Reply<>(token, response));
        return decision();
    }
}
