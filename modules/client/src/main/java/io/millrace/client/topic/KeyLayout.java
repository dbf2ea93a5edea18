package io.millrace.client.topic;

import io.millrace.client.FieldNames;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Splits;
import io.millrace.wire.Partitioner;
import io.millrace.wire.SplitsField;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Where the keys of a topic belong. Topics of Kafka and of older releases have neither a partitioner nor splits.
///
/// @param declared null if the topic declares no partitioner
public record KeyLayout(int partitions, @Nullable Partitioner declared, Splits splits) {

    /// @param topic from [TopicMetadata#find]
    public static KeyLayout of(MetadataResponseTopic topic) {
        var field = SplitsField.read(topic).orElse(new SplitsField(null, Splits.NONE));
        return new KeyLayout(topic.partitions().size(), field.partitioner(), field.splits());
    }

    /// The same inside a node.
    public static KeyLayout of(ClusterImage image, Topic topic) {
        var declared = image.config(ConfigResource.topic(topic.name())).get(TopicSettings.PARTITIONER.name());
        return new KeyLayout(
                topic.partitions().size(), Partitioner.named(declared).orElse(null), topic.splits());
    }

    /// The partitioner of Millrace's own producers.
    public Partitioner partitioner() {
        return declared == null ? Partitioner.MURMUR2 : declared;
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
