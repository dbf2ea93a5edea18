package io.millrace.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;

/// What a topic is to a share group, as tagged fields of a group in DescribeShareGroupOffsets. Any node answers, also
/// to a user that may not see the settings of the topic. Older nodes ignore the field.
public final class TopicUseField {

    private static final int BYTES = 3 + Long.BYTES;

    /// For a view, the answer is about its source.
    ///
    /// @param isAwaited           whether `retention.consumers` names the group
    /// @param isIgnored           whether the topic deletes what other groups have consumed, without waiting for it
    /// @param hasOtherDeadLetters whether it has dead letters of other groups, or will get them
    /// @param retentionMs         `retention.ms`; [#MISSING] has a value that no topic has
    public record TopicUse(boolean isAwaited, boolean isIgnored, boolean hasOtherDeadLetters, long retentionMs) {

        /// Of a topic that does not exist.
        public static final TopicUse MISSING = new TopicUse(false, false, false, Long.MIN_VALUE);
    }

    private TopicUseField() {}

    public static DescribeShareGroupOffsetsRequestData request(String group, String topic) {
        var wanted =
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(List.of());
        var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(wanted));
        return PrivateTag.TOPIC_USE.add(topic.getBytes(StandardCharsets.UTF_8), request);
    }

    /// Empty for other requests.
    public static Optional<String> topicOf(DescribeShareGroupOffsetsRequestData request) {
        return PrivateTag.TOPIC_USE.findText(request);
    }

    public static void write(TopicUse use, DescribeShareGroupOffsetsResponseGroup group) {
        var content = ByteBuffer.allocate(BYTES);
        for (boolean flag : List.of(use.isAwaited(), use.isIgnored(), use.hasOtherDeadLetters()))
            content.put((byte) (flag ? 1 : 0));
        PrivateTag.TOPIC_USE.add(content.putLong(use.retentionMs()).array(), group);
    }

    /// Empty if the user may not know it, or the node does not know the field.
    public static Optional<TopicUse> read(DescribeShareGroupOffsetsResponseGroup group) {
        return PrivateTag.TOPIC_USE
                .find(group, BYTES)
                .map(in -> new TopicUse(in.get() != 0, in.get() != 0, in.get() != 0, in.getLong()));
    }
}
