package io.millrace.coordinator.group.state;

import java.util.List;
import java.util.OptionalLong;

/// A group of any kind: an id and committed offsets.
public sealed interface Group permits ClassicGroup, ServerAssignedGroup, StreamsGroup {

    /// The heap of a member with its timers, without subscription and assignment.
    long MEMBER_BYTES = 800;

    /// The heap of a partition in an assignment.
    long PARTITION_BYTES = 100;

    String id();

    GroupOffsets offsets();

    /// Whether the group has no members.
    boolean isEmpty();

    /// The approximate memory of the group without its id, offsets and members.
    long ownHeapBytes();

    /// The approximate memory of the members, with their subscriptions and assignments.
    long memberHeapBytes();

    /// Whether a member subscribes to `topic`. If the subscriptions are unknown, consumers are assumed to.
    boolean isSubscribedTo(String topic);

    /// When the retention time of an unused offset began, milliseconds since 1970; empty while it is in use.
    OptionalLong unusedSince(CommittedOffset offset);

    /// Whether the group can be deleted once it has no offsets.
    boolean isDeletable();

    /// The records that delete the group except for its offsets.
    List<GroupRecord> deletionRecords();
}
