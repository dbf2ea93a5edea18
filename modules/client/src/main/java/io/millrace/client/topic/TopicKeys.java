package io.millrace.client.topic;

import io.millrace.client.FieldNames;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Splits;
import io.millrace.wire.Partitioner;
import io.millrace.wire.SplitsField;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Where the keys of a topic belong. Topics of Kafka and of older releases have neither a partitioner nor splits.
///
/// @param declared null if the topic declares no partitioner
public record TopicKeys(int partitions, @Nullable Partitioner declared, Splits splits) {

    /// @param topic from [TopicMetadata#find]
    public static TopicKeys of(MetadataResponseTopic topic) {
        var field = SplitsField.read(topic).orElse(new SplitsField(null, Splits.NONE));
        return new TopicKeys(topic.partitions().size(), field.partitioner(), field.splits());
    }

    /// The same inside a node.
    public static TopicKeys of(ClusterImage image, Topic topic) {
        var declared = image.ownPolicy(topic.name()).partitioner().flatMap(Partitioner::named);
        return new TopicKeys(topic.partitions().size(), declared.orElse(null), topic.splits());
    }

    /// The partitioner of Millrace's own producers.
    public Partitioner partitioner() {
        return declared == null ? Partitioner.MURMUR2 : declared;
    }

    /// The topic as it was with this number of partitions.
    public TopicKeys withPartitions(int count) {
        return new TopicKeys(count, declared, splits);
    }

    /// The partition of a record, or the descendant to which a later split has moved its key.
    ///
    /// @param candidates the first of them that explains the record's partition counts
    public int descendantOf(ByteBuffer key, int partition, long offset, List<Partitioner> candidates) {
        for (var split : splits.of(partition))
            for (var candidate : candidates)
                if (!split.isPassedAt(offset) && candidate.partitionOf(key, split.from()) == partition)
                    return candidate.partitionOf(key, partitions);
        return partition;
    }

    /// The value of the field `splits`.
    public List<Map<String, @Nullable Object>> splitsToJson(FieldNames names) {
        return splits.all().stream()
                .map(split -> names.object()
                        .put("partition", split.parent())
                        .put("from", split.from())
                        .put("to", split.to())
                        .put("state", split.state().name().toLowerCase(Locale.ROOT))
                        .put("offset", split.isOpen() ? null : split.offset())
                        .put("late_batches", split.lateBatches())
                        .values())
                .toList();
    }
}
