package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.ConsumerGroupMember.ResolvedRegex;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.CurrentMemberAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.GroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberConnection;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.PartitionMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegexTask;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegularExpression;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RejoinRequested;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The committed state of one consumer group (KIP-848).
///
/// Each member reconciles on its own: it revokes partitions that are not in its target, then gets the others as soon
/// as their previous owners have revoked them. It reaches the assignment's epoch when it has nothing left to revoke.
///
/// Invariants after all records of a decision:
/// 1. `owners` maps each partition to the only member that holds it, assigned or not yet revoked.
/// 2. `staticMembers`, `regexUserCounts`, `protocolSupporters` and `classicMemberCount` are derived from the
///    members; they are kept so that a heartbeat need not visit every member.
public final class ConsumerGroup extends ServerAssignedGroup<ConsumerGroupMember> {

    private final Map<String, ResolvedRegex> resolvedRegexes = new TreeMap<>();
    private final Map<String, String> staticMembers = new HashMap<>();
    private final Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
    private final Map<String, Integer> regexUserCounts = new TreeMap<>();
    private final Map<String, Integer> assignorVotes = new TreeMap<>();
    private final Map<String, Integer> protocolSupporters = new HashMap<>();
    private final Collection<String> rejoinRequested = new TreeSet<>();
    private final Map<String, Long> connections = new HashMap<>();
    private int classicMemberCount;
    private boolean hasPartitionMetadata;
    private boolean isResolvingRegexes;

    public ConsumerGroup(String id, GroupOffsets offsets) {
        super(id, offsets);
    }

    @Override
    public ServerAssignedGroupUpdate<ConsumerGroupMember> newUpdate(ServerAssignedGroupUpdate.Context context) {
        return new ConsumerGroupUpdate(this, context);
    }

    /// The member id of the static member `instanceId`, or null.
    public @Nullable String staticMemberId(String instanceId) {
        return staticMembers.get(instanceId);
    }

    /// The member that holds a partition, or null.
    @Nullable
    String owner(Uuid topic, int partition) {
        return owners.getOrDefault(topic, Map.of()).get(partition);
    }

    /// The topics of which members hold partitions, in no particular order.
    Collection<Uuid> ownedTopics() {
        return Collections.unmodifiableSet(owners.keySet());
    }

    /// The topics of each regular expression that has been resolved.
    Map<String, ResolvedRegex> resolvedRegexes() {
        return Collections.unmodifiableMap(resolvedRegexes);
    }

    /// The number of members that use each regular expression.
    public Map<String, Integer> regexUserCounts() {
        return Collections.unmodifiableMap(regexUserCounts);
    }

    /// The number of members that prefer each assignor.
    Map<String, Integer> assignorVotes() {
        return Collections.unmodifiableMap(assignorVotes);
    }

    /// The number of members that use the classic protocol.
    int classicMemberCount() {
        return classicMemberCount;
    }

    /// Whether a classic member with these options shares a protocol with the other classic members.
    public boolean supportsProtocols(GroupCommand.JoinOptions options) {
        if (!ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE.equals(options.protocolType())) return false;
        for (var protocol : options.protocols()) {
            if (protocolSupporters.getOrDefault(protocol.name(), 0) == classicMemberCount) return true;
        }
        return false;
    }

    public boolean isRejoinRequested(String memberId) {
        return rejoinRequested.contains(memberId);
    }

    /// The connection of the member's latest heartbeat, or -1.
    public long connection(String memberId) {
        return connections.getOrDefault(memberId, -1L);
    }

    boolean hasPartitionMetadata() {
        return hasPartitionMetadata;
    }

    public boolean isResolvingRegexes() {
        return isResolvingRegexes;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        if (super.isSubscribedTo(topic)) return true;
        for (var resolved : resolvedRegexes.values()) if (resolved.topics().contains(topic)) return true;
        return false;
    }

    /// In an empty group, the time of the last assignment is when the last member left.
    @Override
    public OptionalLong unusedSince(CommittedOffset offset) {
        long emptySinceMs = isEmpty() ? assignment().timeMs() : 0;
        return OptionalLong.of(Math.max(offset.commitTimeMs(), emptySinceMs));
    }

    @Override
    public boolean isDeletable() {
        return isEmpty();
    }

    /// In the order in which Kafka's coordinator must read them.
    @Override
    public List<GroupRecord> deletionRecords() {
        var id = id();
        var records = new ArrayList<GroupRecord>();
        for (var memberId : members().keySet()) records.add(new CurrentMemberAssignment(id, memberId, null));
        for (var memberId : members().keySet()) records.add(new TargetAssignmentMember(id, memberId, null));
        records.add(new TargetAssignmentMetadata(id, null));
        for (var memberId : members().keySet()) records.add(new MemberMetadata(id, memberId, null));
        for (var regex : resolvedRegexes.keySet()) records.add(new RegularExpression(id, regex, null));
        if (hasPartitionMetadata) records.add(new PartitionMetadata(id, false));
        records.add(new GroupMetadata(id, null));
        return records;
    }

    /// Kafka's name of the group's state.
    public String kafkaState() {
        if (isEmpty()) return "Empty";
        if (epoch().number() > assignment().epoch()) return "Assigning";
        for (var member : members().values())
            if (!member.isReconciled(assignment().epoch())) return "Reconciling";
        return "Stable";
    }

    // Called when records are applied:

    public void apply(ConsumerGroupRecord record) {
        switch (record) {
            case GroupMetadata(var _, var newEpoch) -> setEpoch(newEpoch);
            case TargetAssignmentMetadata(var _, var newAssignment) -> setAssignment(newAssignment);
            case PartitionMetadata(var _, boolean exists) -> hasPartitionMetadata = exists;
            case MemberMetadata(var _, var memberId, var metadata) -> {
                if (metadata == null) remove(memberId);
                else put(memberOrNew(memberId).with(metadata));
            }
            case CurrentMemberAssignment(var _, var memberId, var currentAssignment) -> {
                if (currentAssignment != null) put(memberOrNew(memberId).with(currentAssignment));
                else if (member(memberId) != null)
                    put(memberOrNew(memberId).with(ConsumerGroupMember.CurrentAssignment.NONE));
            }
            case TargetAssignmentMember(var _, var memberId, var target) -> setTarget(memberId, target);
            case RegularExpression(var _, var regex, var resolved) -> {
                if (resolved == null) resolvedRegexes.remove(regex);
                else resolvedRegexes.put(regex, resolved);
            }
            case RegexTask(var _, boolean isRunning) -> isResolvingRegexes = isRunning;
            case RejoinRequested(var _, var memberId, boolean isRequested) -> {
                if (isRequested) rejoinRequested.add(memberId);
                else rejoinRequested.remove(memberId);
            }
            case MemberConnection(var _, var memberId, long connection) -> connections.put(memberId, connection);
        }
    }

    /// The member, or a new one: compaction may remove one of a member's two records before the other.
    private ConsumerGroupMember memberOrNew(String memberId) {
        var member = member(memberId);
        return member == null ? ConsumerGroupMember.newMember(memberId) : member;
    }

    @Override
    void put(ConsumerGroupMember member) {
        super.put(member);
        member.currentAssignment()
                .assigned()
                .epochs()
                .forEach((topic, held) -> addOwner(topic, held.keySet(), member.id()));
        member.currentAssignment()
                .revoking()
                .epochs()
                .forEach((topic, held) -> addOwner(topic, held.keySet(), member.id()));
    }

    @Override
    void remove(String memberId) {
        super.remove(memberId);
        rejoinRequested.remove(memberId);
        connections.remove(memberId);
    }

    private void addOwner(Uuid topic, Collection<Integer> partitions, String memberId) {
        var topicOwners = owners.computeIfAbsent(topic, _ -> new HashMap<>());
        for (int partition : partitions) topicOwners.put(partition, memberId);
    }

    private void removeOwner(Uuid topic, Collection<Integer> partitions, String memberId) {
        var topicOwners = owners.get(topic);
        if (topicOwners == null) return;
        for (int partition : partitions) topicOwners.remove(partition, memberId);
        if (topicOwners.isEmpty()) owners.remove(topic);
    }

    @Override
    void adjustCounts(ConsumerGroupMember member, int change) {
        super.adjustCounts(member, change);
        var metadata = member.metadata();
        if (!metadata.regex().isEmpty()) adjustCount(regexUserCounts, metadata.regex(), change);
        if (metadata.assignor() != null) adjustCount(assignorVotes, metadata.assignor(), change);
        if (metadata.classic() != null) {
            classicMemberCount += change;
            for (var protocol : metadata.classic().protocols())
                adjustCount(protocolSupporters, protocol.name(), change);
        }
        if (metadata.instanceId() != null) {
            if (change > 0) staticMembers.put(metadata.instanceId(), member.id());
            else staticMembers.remove(metadata.instanceId(), member.id());
        }
        if (change < 0) {
            member.currentAssignment()
                    .assigned()
                    .epochs()
                    .forEach((topic, held) -> removeOwner(topic, held.keySet(), member.id()));
            member.currentAssignment()
                    .revoking()
                    .epochs()
                    .forEach((topic, held) -> removeOwner(topic, held.keySet(), member.id()));
        }
    }
}
