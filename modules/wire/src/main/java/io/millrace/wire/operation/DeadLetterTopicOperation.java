package io.millrace.wire.operation;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the cluster to create the dead-letter topic of a share group now, as it would for the first dead letter.
/// The carrier needs the same permissions as rejecting a record. It names the topic that the group reads, without
/// partitions.
public final class DeadLetterTopicOperation
        extends PrivateOperation<
                DeadLetterTopicOperation.Creation,
                Done,
                AlterShareGroupOffsetsRequestData,
                AlterShareGroupOffsetsResponseData> {

    public static final DeadLetterTopicOperation DEAD_LETTER_TOPIC = new DeadLetterTopicOperation();

    /// @param consumed    the topic that the group reads
    /// @param retentionMs of the dead-letter topic
    public record Creation(String group, String consumed, long retentionMs) {}

    private DeadLetterTopicOperation() {
        super(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, PrivateTag.DEAD_LETTER_TOPIC);
    }

    @Override
    public AlterShareGroupOffsetsRequestData request(Creation creation) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(creation.group());
        request.topics().add(new AlterShareGroupOffsetsRequestTopic().setTopicName(creation.consumed()));
        return tag().add(
                        ByteBuffer.allocate(Long.BYTES)
                                .putLong(creation.retentionMs())
                                .array(),
                        request);
    }

    @Override
    public Creation readRequest(AlterShareGroupOffsetsRequestData request, DecodedSize size) {
        return new Creation(
                request.groupId(),
                only(request.topics(), "topic").topicName(),
                contents(request).getLong());
    }

    @Override
    public AlterShareGroupOffsetsResponseData response(AlterShareGroupOffsetsRequestData request, Done answer) {
        return new AlterShareGroupOffsetsResponseData();
    }

    @Override
    public Optional<Done> readResponse(AlterShareGroupOffsetsResponseData response) {
        return Done.unlessError(response.errorCode());
    }

    @Override
    public AlterShareGroupOffsetsResponseData refusal(
            AlterShareGroupOffsetsRequestData request, Errors code, String reason) {
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(code.code())
                .setErrorMessage(reason.isEmpty() ? null : reason);
    }
}
