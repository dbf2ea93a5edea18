package io.millrace.link.cluster;

import io.millrace.metadata.image.Mirror;
import io.millrace.model.Splits;
import io.millrace.wire.SplitsField;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The topics of a source at one moment.
///
/// @param topics by name
public record SourceMetadata(String clusterId, SortedMap<String, SourceTopic> topics) {

    /// @param partitions by partition number; empty after an error
    /// @param splits     null if the source does not tell
    public record SourceTopic(
            String name,
            Uuid id,
            Errors code,
            boolean isInternal,
            List<PartitionAddress> partitions,
            @Nullable Splits splits) {}

    /// A topic whose partitions are not numbered from 0 without a gap counts as unavailable.
    static SourceMetadata of(MetadataResponseData response) {
        var topics = new TreeMap<String, SourceTopic>();
        for (var topic : response.topics()) {
            if (topic.name() == null) continue;
            var partitions = topic.partitions().stream()
                    .map(partition -> new PartitionAddress(
                            topic.name(),
                            topic.topicId(),
                            partition.partitionIndex(),
                            partition.leaderId(),
                            partition.leaderEpoch()))
                    .sorted(Comparator.comparingInt(PartitionAddress::index))
                    .toList();
            var code = Errors.forCode(topic.errorCode());
            boolean isComplete = !partitions.isEmpty()
                    && IntStream.range(0, partitions.size())
                            .allMatch(index -> partitions.get(index).index() == index);
            if (code == Errors.NONE && !isComplete) code = Errors.LEADER_NOT_AVAILABLE;
            List<PartitionAddress> usable = code == Errors.NONE ? partitions : List.of();
            var splits = SplitsField.read(topic).map(SplitsField::splits).orElse(null);
            topics.put(
                    topic.name(),
                    new SourceTopic(topic.name(), topic.topicId(), code, topic.isInternal(), usable, splits));
        }
        return new SourceMetadata(Objects.requireNonNullElse(response.clusterId(), ""), topics);
    }

    /// The topic that a mirror copies; empty if it is unavailable, or is another topic of the same name.
    public Optional<SourceTopic> find(Mirror.Origin origin) {
        return Optional.ofNullable(topics.get(origin.topic()))
                .filter(topic -> topic.code() == Errors.NONE && origin.mayHaveId(topic.id()));
    }

    /// See [#find(Mirror.Origin)].
    public Optional<PartitionAddress> find(Mirror.Origin origin, int index) {
        return find(origin)
                .filter(topic -> index < topic.partitions().size())
                .map(topic -> topic.partitions().get(index));
    }

    /// The partitions of all topics.
    public List<PartitionAddress> partitions() {
        return topics.values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }
}
