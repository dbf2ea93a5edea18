package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Shortens the Metadata of all topics, which takes tens of megabytes for a million partitions. Each topic then
/// has its number of partitions as a tagged field. Of the partitions, it has only the first, and those that lack a
/// leader or an in-sync replica. Older nodes ignore the field, and send all partitions.
public final class TopicOverviewField {

    private TopicOverviewField() {}

    /// Asks for all topics.
    public static MetadataRequestData request() {
        return PrivateTag.TOPIC_OVERVIEW.add(new MetadataRequestData().setTopics(null));
    }

    public static boolean isRequested(MetadataRequestData request) {
        return PrivateTag.TOPIC_OVERVIEW.isIn(request);
    }

    /// Adds the number of partitions, and returns `topic`.
    public static MetadataResponseTopic withPartitionCount(int count, MetadataResponseTopic topic) {
        return PrivateTag.TOPIC_OVERVIEW.add(
                ByteBuffer.allocate(Integer.BYTES).putInt(count).array(), topic);
    }

    /// The number of partitions of a topic, shortened or not.
    public static int partitionCount(MetadataResponseTopic topic) {
        return PrivateTag.TOPIC_OVERVIEW
                .find(topic, Integer.BYTES)
                .map(ByteBuffer::getInt)
                .orElse(topic.partitions().size());
    }
}
