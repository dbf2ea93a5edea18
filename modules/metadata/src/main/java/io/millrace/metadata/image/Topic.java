package io.millrace.metadata.image;

import io.millrace.model.Splits;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// A topic and its partitions.
///
/// @param id         random; a topic that is deleted and created again under the same name has another id
/// @param partitions by partition number; never empty in an image
/// @param splits     of its growths in key order
public record Topic(String name, Uuid id, List<PartitionState> partitions, Splits splits) {

    public Topic {
        partitions = List.copyOf(partitions);
    }

    /// A topic that has never grown in key order.
    public Topic(String name, Uuid id, List<PartitionState> partitions) {
        this(name, id, partitions, Splits.NONE);
    }

    public Optional<PartitionState> partition(int index) {
        return index >= 0 && index < partitions.size() ? Optional.of(partitions.get(index)) : Optional.empty();
    }

    /// Whether it is an internal topic, such as `__consumer_offsets`.
    public boolean isInternal() {
        return TopicNameRules.isInternal(name);
    }
}
