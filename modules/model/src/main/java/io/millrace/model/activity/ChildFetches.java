package io.millrace.model.activity;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// The new partitions of a topic or view whose first records a client wants to fetch.
///
/// @param clientId see [ClientIdentity#shortened]
/// @param offsets  the log start offsets, by partition
/// @param contested the partitions in which one group holds up several readers
public record ChildFetches(Uuid topicId, String clientId, Map<Integer, Long> offsets, Set<Integer> contested) {

    /// A group of the topic that has members with that client id.
    ///
    /// @param addresses of these members
    /// @param awaited   the partitions that the group must not read yet
    public record Candidate(String group, List<String> addresses, Set<Integer> awaited) {}
}
