package io.millrace.coordinator.group.state;

import java.util.Set;

/// A member of a [ServerAssignedGroup].
sealed interface GroupMember permits ConsumerGroupMember, ShareGroupMember {

    String id();

    /// The topics that it subscribes to by name.
    Set<String> topics();

    /// The approximate memory that its metadata takes.
    long metadataBytes();
}
