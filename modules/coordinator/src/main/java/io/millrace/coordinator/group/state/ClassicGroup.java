package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.GroupRecord.GroupDeleted;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The committed state of one classic group; only applied records change it.
///
/// Invariants after every record:
/// 1. `staticMembers` maps the instance id of each static member to its member id, and contains nothing else.
/// 2. The counters and `protocolSupporters` are derived from `members`; they are kept so that a join need not
///    visit every member.
/// 3. No id in `pendingMemberIds` is a member's id.
public final class ClassicGroup implements Group {

    private static final int EMPTY_BYTES = 160;

    private final String id;

    // Most groups have no members, and share these empty collections.
    private Map<String, ClassicGroupMember> members = Collections.emptyMap();
    private Map<String, String> staticMembers = Collections.emptyMap();
    private Set<String> pendingMemberIds = Collections.emptySet();
    private Map<String, Integer> protocolSupporters = Collections.emptyMap();

    private final GroupOffsets offsets;
    private ClassicGroupMetadata metadata = ClassicGroupMetadata.EMPTY;
    private int joiningCount;
    private int expectedSyncs;
    private long protocolBytes;
    private long assignmentBytes;

    public ClassicGroup(String id, GroupOffsets offsets) {
        this.id = id;
        this.offsets = offsets;
    }

    @Override
    public String id() {
        return id;
    }

    public ClassicGroupMetadata metadata() {
        return metadata;
    }

    public ClassicGroupState state() {
        return metadata.state();
    }

    @Override
    public boolean isEmpty() {
        return metadata.isEmpty();
    }

    public Collection<ClassicGroupMember> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    public @Nullable ClassicGroupMember member(String memberId) {
        return members.get(memberId);
    }

    /// The member id of the static member `instanceId`, or null.
    public @Nullable String staticMemberId(String instanceId) {
        return staticMembers.get(instanceId);
    }

    public Set<String> pendingMemberIds() {
        return Collections.unmodifiableSet(pendingMemberIds);
    }

    /// The number of members with a pending JoinGroup request.
    public int joiningCount() {
        return joiningCount;
    }

    /// The number of members that joined the generation and have not sent SyncGroup.
    public int expectedSyncs() {
        return expectedSyncs;
    }

    /// The total size of the members' metadata for all protocols.
    public long protocolBytes() {
        return protocolBytes;
    }

    /// The total size of the members' assignments.
    public long assignmentBytes() {
        return assignmentBytes;
    }

    /// `NONE` if `memberRef` is a member that has not been fenced by another one with its instance id.
    public Errors checkMember(GroupCommand.MemberRef memberRef) {
        if (memberRef.instanceId() != null) {
            var currentId = staticMembers.get(memberRef.instanceId());
            if (currentId == null) return Errors.UNKNOWN_MEMBER_ID;
            if (!currentId.equals(memberRef.memberId())) return Errors.FENCED_INSTANCE_ID;
        }
        return members.containsKey(memberRef.memberId()) ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    }

    /// Whether a member with these options shares a protocol with all current members.
    public boolean supportsProtocols(GroupCommand.JoinOptions options) {
        if (isEmpty())
            return !options.protocolType().isEmpty() && !options.protocols().isEmpty();
        if (!options.protocolType().equals(metadata.protocolType())) return false;
        for (var protocol : options.protocols()) {
            if (protocolSupporters.getOrDefault(protocol.name(), 0) == members.size()) return true;
        }
        return false;
    }

    @Override
    public long ownHeapBytes() {
        return EMPTY_BYTES;
    }

    @Override
    public long memberHeapBytes() {
        return (members.size() + pendingMemberIds.size()) * MEMBER_BYTES + protocolBytes + assignmentBytes;
    }

    @Override
    public GroupOffsets offsets() {
        return offsets;
    }

    @Override
    public boolean isSubscribedTo(String topic) {
        return metadata.isSubscribedTo(topic);
    }

    @Override
    public OptionalLong unusedSince(CommittedOffset offset) {
        if (metadata.protocolType() == null) return OptionalLong.of(offset.commitTimeMs());
        if (metadata.isEmpty()) {
            return OptionalLong.of(metadata.stateSinceMs() < 0 ? offset.commitTimeMs() : metadata.stateSinceMs());
        }
        // The subscriptions of a stable group of consumers are known, so offsets of other topics are unused.
        boolean areTopicsKnown =
                metadata.state() instanceof ClassicGroupState.Stable && metadata.subscribedTopics() != null;
        return areTopicsKnown && metadata.isConsumerProtocol()
                ? OptionalLong.of(offset.commitTimeMs())
                : OptionalLong.empty();
    }

    @Override
    public boolean isDeletable() {
        return isEmpty() && pendingMemberIds.isEmpty();
    }

    @Override
    public List<GroupRecord> deletionRecords() {
        return List.of(new GroupDeleted(id));
    }

    // Called when records are applied:

    public void setMetadata(ClassicGroupMetadata metadata) {
        this.metadata = metadata;
    }

    public void put(ClassicGroupMember member) {
        if (members.isEmpty()) {
            members = new LinkedHashMap<>();
            staticMembers = new HashMap<>();
            protocolSupporters = new HashMap<>();
        }
        adjustCounts(members.put(member.id(), member), -1);
        adjustCounts(member, 1);
        if (member.instanceId() != null) staticMembers.put(member.instanceId(), member.id());
        removePendingMember(member.id());
    }

    public void remove(String memberId) {
        var removed = members.remove(memberId);
        adjustCounts(removed, -1);
        if (removed != null && removed.instanceId() != null) staticMembers.remove(removed.instanceId(), memberId);
        if (members.isEmpty()) clearMembers();
    }

    public void addPendingMember(String memberId) {
        if (pendingMemberIds.isEmpty()) pendingMemberIds = new LinkedHashSet<>();
        pendingMemberIds.add(memberId);
    }

    public void removePendingMember(String memberId) {
        pendingMemberIds.remove(memberId);
        if (pendingMemberIds.isEmpty()) pendingMemberIds = Collections.emptySet();
    }

    public void restore(GroupStored stored) {
        clearMembers();
        for (var member : stored.members())
            put(ClassicGroupMember.fromRecord(member, stored.protocolType(), stored.protocol()));
        metadata = metadataOf(stored);
    }

    /// The group metadata after loading `stored`.
    public static ClassicGroupMetadata metadataOf(GroupStored stored) {
        var protocolType = stored.protocolType().isEmpty() ? null : stored.protocolType();
        var subscriptions = stored.members().stream()
                .map(GroupRecord.StoredMember::subscription)
                .toList();
        boolean hasSubscriptions = ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE.equals(protocolType)
                && (stored.protocol() != null || subscriptions.isEmpty());
        return new ClassicGroupMetadata(
                subscriptions.isEmpty() ? new ClassicGroupState.Empty() : new ClassicGroupState.Stable(),
                stored.generation(),
                protocolType,
                stored.protocol(),
                stored.leader(),
                stored.stateSinceMs(),
                hasSubscriptions ? SubscriptionParser.parseTopics(subscriptions) : null);
    }

    private void clearMembers() {
        members = Collections.emptyMap();
        staticMembers = Collections.emptyMap();
        protocolSupporters = Collections.emptyMap();
        assignmentBytes = 0;
        joiningCount = 0;
        expectedSyncs = 0;
        protocolBytes = 0;
    }

    private void adjustCounts(@Nullable ClassicGroupMember member, int change) {
        if (member == null) return;
        assignmentBytes += (long) change * member.assignment().sizeBytes();
        if (member.isJoining()) joiningCount += change;
        if (member.pendingRequests().isSyncExpected()) expectedSyncs += change;
        for (var protocol : member.options().protocols()) {
            int supporters = protocolSupporters.getOrDefault(protocol.name(), 0) + change;
            if (supporters == 0) protocolSupporters.remove(protocol.name());
            else protocolSupporters.put(protocol.name(), supporters);
            protocolBytes += (long) change * protocol.metadata().sizeBytes();
        }
    }
}
