package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.GroupCommand.AssignmentComputed;
import io.millrace.coordinator.group.state.GroupRecord.AssignmentTask;
import io.millrace.model.statemachine.Decision;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Computes a new target assignment when the group epoch is ahead of the last one: small ones at once, large ones
/// in a background task, while members keep their partitions.
public final class TargetAssignmentRules {

    /// Up to this estimated cost (see [GroupSpec#estimatedCost]) the event loop computes an assignment itself, in
    /// about a millisecond.
    private static final int MAX_INLINE_COST = 500;

    private TargetAssignmentRules() {}

    public static void assignIfDue(ServerAssignedGroupUpdate<?> update) {
        if (!isDue(update)) return;
        var spec = groupSpec(update);
        var assignor = update.assignor();
        if (spec.estimatedCost() <= MAX_INLINE_COST) {
            setTargets(update, update.epoch().number(), assignor.assign(spec));
        } else {
            if (update.assignment().epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH) publishEmptyAssignment(update);
            var task = new GroupTask.ComputeAssignment(
                    update.group().id(), update.epoch().number(), assignor, spec);
            update.addEphemeral(new AssignmentTask(update.group().id(), task));
            update.runTask(task);
        }
    }

    /// Publishes an empty assignment, so that the first members wait in an epoch above 0. Clients that got epoch
    /// 0 would send it in their next heartbeat, which means joining, and be refused.
    private static void publishEmptyAssignment(ServerAssignedGroupUpdate<?> update) {
        update.setAssignment(new Assignment(ServerAssignedGroupUpdate.EMPTY_ASSIGNMENT_EPOCH, 0));
        update.updateEpoch(update.epoch().number() == update.assignment().epoch());
    }

    /// Whether the group epoch is ahead of the last assignment, and a new one may be computed now. The first
    /// member of an empty group does not wait for the minimum interval.
    public static boolean isDue(ServerAssignedGroupUpdate<?> update) {
        var last = update.assignment();
        if (last.epoch() >= update.epoch().number() || update.group().assignmentTask() != null) return false;
        return update.group().isEmpty() || last.timeMs() == 0 || !isWithinInterval(update);
    }

    /// Whether the minimum interval since the last assignment is not over yet. An assignment from the future does
    /// not count: the clock was set back, or the previous coordinator's was ahead.
    private static boolean isWithinInterval(ServerAssignedGroupUpdate<?> update) {
        long ageMs = update.context().nowMs() - update.assignment().timeMs();
        return ageMs >= 0 && ageMs < update.times().assignmentIntervalMs();
    }

    /// Takes the result of a background task. If members joined in the meantime, another assignment follows.
    /// Results for a deleted group of the same name are ignored.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, AssignmentComputed assigned, ServerAssignedGroupUpdate.Context context) {
        if (!(group instanceof ServerAssignedGroup<?> existing)) return Decision.empty();
        var update = existing.newUpdate(context);
        onAssigned(update, assigned);
        return update.decision();
    }

    private static void onAssigned(ServerAssignedGroupUpdate<?> update, AssignmentComputed assigned) {
        if (!assigned.task().equals(update.group().assignmentTask())) return;
        update.addEphemeral(new AssignmentTask(update.group().id(), null));
        int epoch = assigned.task().epoch();
        if (epoch <= update.assignment().epoch()) return;
        setTargets(update, epoch, assigned.targets());
        boolean coversAllMembers =
                assigned.targets().keySet().containsAll(update.members().keySet());
        update.updateEpoch(!coversAllMembers && epoch == update.epoch().number());
    }

    private static void setTargets(ServerAssignedGroupUpdate<?> update, int epoch, Map<String, PartitionSet> targets) {
        for (var id : update.members().keySet()) update.setTarget(id, targets.getOrDefault(id, PartitionSet.EMPTY));
        update.setAssignment(new Assignment(epoch, update.context().nowMs()));
    }

    @SuppressWarnings("UndefinedEquals") // a list and a set of the same names only miss each other in the cache
    private static <M extends GroupMember> GroupSpec groupSpec(ServerAssignedGroupUpdate<M> update) {
        var members = new TreeMap<String, GroupSpec.Member>();
        var topics = new TreeMap<Uuid, GroupSpec.Topic>();
        var idsByNames = new HashMap<Collection<String>, Set<Uuid>>();
        update.members().forEach((id, member) -> {
            var names = update.subscribedTopics(member);
            var ids = idsByNames.computeIfAbsent(names, _ -> topicIds(update.cluster(), names, topics));
            members.put(id, update.toSpec(member, ids));
        });
        return new GroupSpec(members, topics);
    }

    private static Set<Uuid> topicIds(
            ClusterView cluster, Collection<String> names, Map<Uuid, GroupSpec.Topic> topics) {
        var ids = new TreeSet<Uuid>();
        for (var name : names) {
            var topic = cluster.topic(name);
            if (topic == null) continue;
            ids.add(topic.id());
            topics.put(topic.id(), topic.spec());
        }
        return ids;
    }
}
