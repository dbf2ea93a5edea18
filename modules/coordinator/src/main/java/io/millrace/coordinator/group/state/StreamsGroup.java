package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.StreamsGroupMember.HeldTasks;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ComputationSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.HeldTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.InitialDelaySet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ProfileSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ReportsSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ResolvedTopology;
import io.millrace.coordinator.group.state.StreamsGroupRecord.ShutdownRequested;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpoch;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetEpochSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TargetTasksSet;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologyResolved;
import io.millrace.coordinator.group.state.StreamsGroupRecord.TopologySet;
import io.millrace.coordinator.topology.MemberTasks;
import io.millrace.coordinator.topology.StreamsTask;
import io.millrace.coordinator.topology.StreamsTopology;
import io.millrace.coordinator.topology.TopologyLayout;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of one streams group (KIP-1071): a Kafka Streams application whose tasks the server assigns.
/// Epochs work as in a [ServerAssignedGroup]. Only applied records change it.
public final class StreamsGroup implements Group {

    /// Kafka's name of the type and of the protocol.
    public static final String STREAMS = "streams";

    /// Members wait for their first tasks in epoch 1, because epoch 0 means joining.
    private static final Assignment NO_ASSIGNMENT = new Assignment(1, 0);

    private static final int EMPTY_BYTES = 600;
    private static final long TOPOLOGY_NODE_BYTES = 500;
    private static final long TASK_BYTES = 300;

    private final String id;
    private final GroupOffsets offsets;
    private final Map<String, StreamsGroupMember> members = new TreeMap<>();
    private final Map<String, MemberTasks> targets = new HashMap<>();
    private StreamsEpoch epoch = new StreamsEpoch(NO_ASSIGNMENT.epoch(), 0, -1, Map.of());
    private Assignment assignment = NO_ASSIGNMENT;
    private StreamsTopology topology = StreamsTopology.NONE;

    // Derived, so that a heartbeat or a commit need not visit every member or subtopology:
    private final Map<StreamsTask, Set<String>> holders = new HashMap<>();
    private final Map<String, String> subtopologyByInput = new HashMap<>();
    private long memberBytes;
    private long endpointsHash;

    // A new coordinator starts without these:
    private @Nullable ResolvedTopology resolved;
    private GroupTask.@Nullable AssignTasks computation;
    private @Nullable String shutdownRequester;
    private boolean isDelayed;

    public StreamsGroup(String id, GroupOffsets offsets) {
        this.id = id;
        this.offsets = offsets;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public long ownHeapBytes() {
        return EMPTY_BYTES + (topology.subtopologies().size() + subtopologyByInput.size()) * TOPOLOGY_NODE_BYTES;
    }

    @Override
    public long memberHeapBytes() {
        return members.size() * MEMBER_BYTES + memberBytes + holders.size() * TASK_BYTES;
    }

    @Override
    public GroupOffsets offsets() {
        return offsets;
    }

    @Override
    public boolean isEmpty() {
        return members.isEmpty();
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return !isEmpty() && subtopologyByInput.containsKey(topic);
    }

    /// In an empty group, the time of the last assignment is when the last member left.
    @Override
    public OptionalLong unusedSince(CommittedOffset offset) {
        return OptionalLong.of(Math.max(offset.commitTimeMs(), isEmpty() ? assignment.timeMs() : 0));
    }

    @Override
    public boolean isDeletable() {
        return isEmpty();
    }

    @Override
    public List<GroupRecord> deletionRecords() {
        return List.of(new TargetEpochSet(id, null), new StreamsEpochSet(id, null), new TopologySet(id, null));
    }

    /// Kafka's name of the group's state.
    public String kafkaState() {
        if (isEmpty()) return "Empty";
        if (epoch.validatedTopology() != topology.epoch()) return "NotReady";
        if (epoch.number() > assignment.epoch()) return "Assigning";
        return members.values().stream().allMatch(member -> member.held().isReconciled(assignment.epoch()))
                ? "Stable"
                : "Reconciling";
    }

    public StreamsEpoch epoch() {
        return epoch;
    }

    public Assignment assignment() {
        return assignment;
    }

    public StreamsTopology topology() {
        return topology;
    }

    /// Sorted by member id.
    public Map<String, StreamsGroupMember> members() {
        return Collections.unmodifiableMap(members);
    }

    /// The member with the instance id if there is one in `memberRef`, otherwise that with the member id.
    public @Nullable StreamsGroupMember find(GroupCommand.MemberRef memberRef) {
        var byId = members.get(memberRef.memberId());
        var instanceId = memberRef.instanceId();
        if (instanceId == null
                || (byId != null && instanceId.equals(byId.profile().instanceId()))) return byId;
        return members.values().stream()
                .filter(member -> instanceId.equals(member.profile().instanceId()))
                .findFirst()
                .orElse(null);
    }

    public MemberTasks target(String memberId) {
        return targets.getOrDefault(memberId, MemberTasks.NONE);
    }

    /// The ids of the members that have the task in any role, or are revoking it.
    public Set<String> holders(StreamsTask task) {
        return holders.getOrDefault(task, Set.of());
    }

    /// Whether the member has been processing this partition ever since `sinceEpoch`.
    public boolean hasProcessed(StreamsGroupMember member, String topic, int partition, int sinceEpoch) {
        var subtopology = subtopologyByInput.get(topic);
        var since =
                subtopology == null ? null : member.held().activeSince().get(new StreamsTask(subtopology, partition));
        return since != null && since <= sinceEpoch;
    }

    /// The layout of `wanted` in this cluster. That of the group's topology is usually known already.
    public ResolvedTopology resolve(StreamsTopology wanted, ClusterView cluster) {
        if (resolved != null && resolved.clusterVersion() == cluster.version() && wanted.equals(topology))
            return resolved;
        var existing = new HashMap<String, Integer>();
        long hash = 0;
        for (var name : wanted.topics()) {
            var topic = cluster.topic(name);
            if (topic == null) continue;
            existing.put(name, topic.spec().partitionCount());
            hash += TopicMetadataHash.of(topic);
        }
        return new ResolvedTopology(cluster.version(), hash, TopologyLayout.of(wanted, existing));
    }

    /// The last layout of the group's topology; null for none.
    public @Nullable ResolvedTopology resolved() {
        return resolved;
    }

    /// The sum of all [StreamsGroupMember#endpointHash].
    public long endpointsHash() {
        return endpointsHash;
    }

    /// The background task that computes an assignment; null for none.
    public GroupTask.@Nullable AssignTasks computation() {
        return computation;
    }

    /// The id of the member that wants all members to stop; null for none.
    public @Nullable String shutdownRequester() {
        return shutdownRequester;
    }

    /// Whether the first assignment waits for more members.
    public boolean isDelayed() {
        return isDelayed;
    }

    long memberBytes() {
        return memberBytes;
    }

    /// Changes the group. The caller deletes it after the tombstone of its epoch.
    public void apply(StreamsGroupRecord record) {
        switch (record) {
            case StreamsEpochSet(var _, var value) -> epoch = Objects.requireNonNull(value);
            case TopologySet(var _, var value) -> setTopology(Objects.requireNonNullElse(value, StreamsTopology.NONE));
            case TargetEpochSet(var _, var value) -> assignment = Objects.requireNonNullElse(value, NO_ASSIGNMENT);
            case TargetTasksSet(var _, var memberId, var value) -> targets.compute(memberId, (_, _) -> value);
            case ProfileSet(var _, var memberId, var value) ->
                replace(memberId, value == null ? null : memberOrNew(memberId).with(value));
            case HeldTasksSet(var _, var memberId, var value) -> {
                if (value != null || members.containsKey(memberId))
                    replace(memberId, memberOrNew(memberId).with(Objects.requireNonNullElse(value, HeldTasks.NONE)));
            }
            case ReportsSet(var _, var memberId, var value) ->
                replace(memberId, memberOrNew(memberId).with(value));
            case TopologyResolved(var _, var value) -> resolved = value;
            case InitialDelaySet(var _, var value) -> isDelayed = value;
            case ComputationSet(var _, var value) -> computation = value;
            case ShutdownRequested(var _, var value) -> shutdownRequester = isEmpty() ? null : value;
        }
    }

    private void setTopology(StreamsTopology next) {
        topology = next;
        resolved = null;
        subtopologyByInput.clear();
        for (var subtopology : next.subtopologies())
            for (var topic : subtopology.inputs()) subtopologyByInput.put(topic, subtopology.id());
    }

    /// After compaction, a member's tasks may come before its metadata.
    private StreamsGroupMember memberOrNew(String memberId) {
        return Objects.requireNonNullElseGet(members.get(memberId), () -> StreamsGroupMember.newMember(memberId));
    }

    private void replace(String memberId, @Nullable StreamsGroupMember member) {
        var before = member == null ? members.remove(memberId) : members.put(memberId, member);
        if (before != null) index(before, -1);
        if (member != null) index(member, 1);
        if (isEmpty()) shutdownRequester = null;
    }

    /// @param change 1 if the member is added, -1 if it is removed
    private void index(StreamsGroupMember member, int change) {
        memberBytes += change * StreamsSizeLimits.bytes(member);
        endpointsHash += change * member.endpointHash();
        for (var task : member.held().assigned().plus(member.held().revoking()).all()) {
            var ids = holders.computeIfAbsent(task, _ -> new TreeSet<>());
            if (change > 0) ids.add(member.id());
            else ids.remove(member.id());
            if (ids.isEmpty()) holders.remove(task);
        }
    }
}
