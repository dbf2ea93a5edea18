package io.millrace.request.coordinator;

import io.millrace.metadata.image.ClusterImage;
import java.util.Optional;

/// Where a coordinator is.
///
/// @param node      that leads the partition
/// @param partition of the internal topic
public record CoordinatorLocation(int node, int partition) {

    /// Finds the coordinator of a name, such as a transactional id; empty while its partition has no leader or
    /// does not exist.
    ///
    /// @param topic the internal topic of this kind of coordinator
    public static Optional<CoordinatorLocation> find(ClusterImage image, String topic, String name) {
        return image.topic(topic).flatMap(found -> {
            int index = CoordinatorRuntime.partitionOf(name, found.partitions().size());
            return found.partition(index)
                    .filter(state -> state.leader() >= 0)
                    .map(state -> new CoordinatorLocation(state.leader(), index));
        });
    }
}
