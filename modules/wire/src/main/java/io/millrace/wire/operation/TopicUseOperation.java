package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks what a topic is to a share group. Any node answers, also to a user that may not see the settings of the
/// topic. The response has no answer if the user may not know it.
public final class TopicUseOperation
        extends PrivateOperation<
                TopicUseOperation.Question,
                TopicUseOperation.TopicUse,
                DescribeShareGroupOffsetsRequestData,
                DescribeShareGroupOffsetsResponseData> {

    public static final TopicUseOperation TOPIC_USE = new TopicUseOperation();

    private static final int BYTES = 3 + Long.BYTES;

    /// For a view, the answer is about its source.
    ///
    /// @param isAwaited           whether `retention.consumers` names the group
    /// @param isIgnored           whether the topic deletes what other groups have consumed, without waiting for
    ///     it
    /// @param hasOtherDeadLetters whether it has dead letters of other groups, or will get them
    /// @param retentionMs         `retention.ms`; [#MISSING] has a value that no topic has
    public record TopicUse(boolean isAwaited, boolean isIgnored, boolean hasOtherDeadLetters, long retentionMs) {

        /// Of a topic that does not exist.
        public static final TopicUse MISSING = new TopicUse(false, false, false, Long.MIN_VALUE);
    }

    public record Question(String group, String topic) {}

    private TopicUseOperation() {
        super(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, PrivateTag.TOPIC_USE);
    }

    @Override
    public DescribeShareGroupOffsetsRequestData request(Question question) {
        var group = new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(question.group())
                .setTopics(List.of());
        return tag().add(
                        question.topic().getBytes(UTF_8),
                        new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group)));
    }

    @Override
    public Question readRequest(DescribeShareGroupOffsetsRequestData request, DecodedSize size) {
        return new Question(
                only(request.groups(), "group").groupId(),
                UTF_8.decode(contents(request)).toString());
    }

    @Override
    public DescribeShareGroupOffsetsResponseData response(DescribeShareGroupOffsetsRequestData request, TopicUse use) {
        var contents = ByteBuffer.allocate(BYTES);
        for (boolean flag : List.of(use.isAwaited(), use.isIgnored(), use.hasOtherDeadLetters()))
            contents.put((byte) (flag ? 1 : 0));
        var response = ShareGroupResponses.of(request, Errors.NONE, "");
        tag().add(contents.putLong(use.retentionMs()).array(), response.groups().getFirst());
        return response;
    }

    @Override
    public Optional<TopicUse> readResponse(DescribeShareGroupOffsetsResponseData response) {
        return response.groups().stream()
                .findFirst()
                .flatMap(group -> tag().find(group, BYTES))
                .map(in -> new TopicUse(in.get() != 0, in.get() != 0, in.get() != 0, in.getLong()));
    }

    @Override
    public DescribeShareGroupOffsetsResponseData refusal(
            DescribeShareGroupOffsetsRequestData request, Errors code, String reason) {
        return ShareGroupResponses.of(request, code, reason);
    }
}
