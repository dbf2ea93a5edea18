package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The pending changes of one decision to a [ServerAssignedGroup], which itself changes only when records are
/// applied. [#decision] returns the differences as records.
///
/// @param <M> the type of the group's members
public abstract sealed class ServerAssignedGroupUpdate<M extends GroupMember>
        permits ConsumerGroupUpdate, ShareGroupUpdate {

    /// The epoch in which the members of a new group wait for its first assignment, which has the next epoch, as
    /// in Kafka.
    static final int EMPTY_ASSIGNMENT_EPOCH = 1;

    private final ServerAssignedGroup<M> group;
    private final Context context;
    private final Map<String, @Nullable M> changedMembers = new LinkedHashMap<>();
    private final Map<String, PartitionSet> targets = new LinkedHashMap<>();
    private final List<GroupRecord> ephemeralRecords = new ArrayList<>();
    private final List<Effect<GroupCommand, GroupResponse>> effects = new ArrayList<>();
    private Epoch epoch;
    private Assignment assignment;

    /// What all decisions about these groups depend on besides the group: cluster metadata, configuration and time.
    public record Context(ClusterView cluster, GroupCoordinatorConfig config, long nowMs) {

        public GroupCoordinatorConfig.Consumers consumers() {
            return config.consumers();
        }
    }

    ServerAssignedGroupUpdate(ServerAssignedGroup<M> group, Context context) {
        this.group = group;
        this.context = context;
        epoch = group.epoch();
        assignment = group.assignment();
    }

    /// The group without the changes of this update.
    ServerAssignedGroup<M> group() {
        return group;
    }

    public Context context() {
        return context;
    }

    public ClusterView cluster() {
        return context.cluster();
    }

    /// The group's times, including its own configuration.
    abstract ClusterView.Times times();

    /// The assignor for the next target assignment.
    abstract Assignor assignor();

    /// The topics that a member subscribes to, whether they exist or not.
    abstract Collection<String> subscribedTopics(M member);

    /// A member, as the assignor sees it.
    ///
    /// @param topics the existing topics that it subscribes to
    abstract GroupSpec.Member toSpec(M member, Set<Uuid> topics);

    /// The records of all changes, in the order in which Kafka writes them.
    abstract List<GroupRecord> records();

    public Epoch epoch() {
        return epoch;
    }

    public Assignment assignment() {
        return assignment;
    }

    public @Nullable M member(String memberId) {
        return changedMembers.containsKey(memberId) ? changedMembers.get(memberId) : group.member(memberId);
    }

    public Map<String, M> members() {
        if (changedMembers.isEmpty()) return group.members();
        var all = new TreeMap<>(group.members());
        changedMembers.forEach((id, member) -> {
            if (member == null) all.remove(id);
            else all.put(id, member);
        });
        return all;
    }

    public int size() {
        int size = group.members().size();
        for (var entry : changedMembers.entrySet()) {
            size += (entry.getValue() == null ? 0 : 1) - (group.member(entry.getKey()) == null ? 0 : 1);
        }
        return size;
    }

    public PartitionSet target(String memberId) {
        var changedTarget = targets.get(memberId);
        return changedTarget == null ? group.target(memberId) : changedTarget;
    }

    /// All subscribed topics, whether they exist or not.
    Collection<String> subscribedTopics() {
        return adjustedCounts(group.subscriberCounts(), GroupMember::topics).keySet();
    }

    /// The topic with this name; null if there is none that the group can consume.
    ClusterView.@Nullable Topic topic(String name) {
        return cluster().topic(name);
    }

    /// The ids of the existing topics that a member subscribes to.
    public Set<Uuid> subscribedIds(M member) {
        var ids = new TreeSet<Uuid>();
        for (var name : subscribedTopics(member)) {
            var topic = topic(name);
            if (topic != null) ids.add(topic.id());
        }
        return ids;
    }

    /// Adjusts counts of the committed group by the changed members.
    ///
    /// @param keys what is counted of a member
    Map<String, Integer> adjustedCounts(Map<String, Integer> committedCounts, Function<M, Collection<String>> keys) {
        if (changedMembers.isEmpty()) return committedCounts;
        var counts = new TreeMap<>(committedCounts);
        changedMembers.forEach((id, after) -> {
            var before = group.member(id);
            if (before != null) for (var key : keys.apply(before)) ServerAssignedGroup.adjustCount(counts, key, -1);
            if (after != null) for (var key : keys.apply(after)) ServerAssignedGroup.adjustCount(counts, key, 1);
        });
        return counts;
    }

    // Differences, for the records:

    /// The ids of the members that are added, changed or removed.
    Set<String> changedIds() {
        return changedMembers.keySet();
    }

    /// The members that are added or changed.
    List<M> changedMembers() {
        var changed = new ArrayList<M>();
        for (var member : changedMembers.values()) if (member != null) changed.add(member);
        return changed;
    }

    /// The ids of members that are removed from the group.
    List<String> removedMembers() {
        var removed = new ArrayList<String>();
        changedMembers.forEach((id, after) -> {
            if (after == null && group.member(id) != null) removed.add(id);
        });
        return removed;
    }

    /// The target assignments that change, by member id.
    Map<String, PartitionSet> changedTargets() {
        var changed = new LinkedHashMap<String, PartitionSet>();
        targets.forEach((id, target) -> {
            if (!target.equals(group.target(id))) changed.put(id, target);
        });
        return changed;
    }

    List<GroupRecord> ephemeralRecords() {
        return ephemeralRecords;
    }

    // Changes:

    public void put(M member) {
        if (!member.equals(member(member.id()))) changedMembers.put(member.id(), member);
    }

    /// Removes a member and cancels its timers.
    public void remove(M member) {
        changedMembers.put(member.id(), null);
        targets.remove(member.id());
        for (var key : TimerKeys.ofMember(group.id(), member.id())) cancelTimer(key);
    }

    public void setTarget(String memberId, PartitionSet target) {
        targets.put(memberId, target);
    }

    public void setAssignment(Assignment assignment) {
        this.assignment = assignment;
    }

    /// Increments the group epoch, which leads to a new assignment, if `needsAssignment` or if the metadata of the
    /// subscribed topics has changed.
    public void updateEpoch(boolean needsAssignment) {
        long hash = topicsHash();
        if (needsAssignment || hash != epoch.topicsHash())
            epoch = new Epoch(Math.max(epoch.number(), EMPTY_ASSIGNMENT_EPOCH) + 1, hash);
    }

    public void setEpoch(Epoch epoch) {
        this.epoch = epoch;
    }

    public long topicsHash() {
        long hash = 0;
        for (var name : subscribedTopics()) {
            var topic = topic(name);
            if (topic != null) hash += TopicMetadataHash.of(topic);
        }
        return hash;
    }

    public void addEphemeral(GroupRecord record) {
        ephemeralRecords.add(record);
    }

    // Effects:

    public void reply(long token, GroupResponse response) {
        effects.add(new Effect.Reply<>(token, response));
    }

    public void runTask(GroupTask task) {
        effects.add(new Effect.RunTask<>(task));
    }

    public void setTimer(String key, long delayMs, GroupCommand command) {
        effects.add(new Effect.SetTimer<>(key, delayMs, command));
    }

    public void cancelTimer(String key) {
        effects.add(new Effect.CancelTimer<>(key));
    }

    /// Restarts the member's session timeout.
    public void startSession(M member) {
        var timeout = new GroupCommand.SessionTimeout(group.id(), member.id());
        setTimer(TimerKeys.session(group.id(), member.id()), sessionTimeoutMs(member), timeout);
    }

    /// How long the member stays in the group without a heartbeat.
    int sessionTimeoutMs(M member) {
        return times().sessionTimeoutMs();
    }

    public Decision<GroupCommand, GroupRecord, GroupResponse> decision() {
        return new Decision<>(records(), effects);
    }
}
