package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;

/// Asks the cluster to create the dead-letter topic of a share group now, as it would for the first dead letter. It is
/// a tagged field of AlterShareGroupOffsets, which needs the same rights as rejecting a record. The request names the
/// topic that the group reads, without partitions. Older nodes ignore the field.
public final class DeadLetterTopicField {

    private DeadLetterTopicField() {}

    public static AlterShareGroupOffsetsRequestData request(String group, String consumed, long retentionMs) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().add(new AlterShareGroupOffsetsRequestTopic().setTopicName(consumed));
        var content = ByteBuffer.allocate(Long.BYTES).putLong(retentionMs);
        return PrivateTag.DEAD_LETTER_TOPIC.add(content.array(), request);
    }

    /// The retention of the new topic; empty for other requests.
    public static Optional<Long> retentionMs(AlterShareGroupOffsetsRequestData request) {
        return PrivateTag.DEAD_LETTER_TOPIC.find(request, Long.BYTES).map(ByteBuffer::getLong);
    }
}
