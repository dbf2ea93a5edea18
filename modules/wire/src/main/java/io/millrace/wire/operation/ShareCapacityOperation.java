package io.millrace.wire.operation;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.ShareCapacityField;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks the coordinator of a share group whether the budgets have capacity for further states of the group, and
/// changes nothing. The refusal is `POLICY_VIOLATION`. The tag is a [ShareCapacityField] in the carrier's only
/// group.
public final class ShareCapacityOperation
        extends PrivateOperation<
                ShareCapacityOperation.Question,
                Done,
                DescribeShareGroupOffsetsRequestData,
                DescribeShareGroupOffsetsResponseData> {

    public static final ShareCapacityOperation SHARE_CAPACITY = new ShareCapacityOperation();

    /// @param partitions in how many further partitions the group would begin; positive
    public record Question(String group, int partitions) {}

    private ShareCapacityOperation() {
        super(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, PrivateTag.SHARE_CAPACITY);
    }

    @Override
    public DescribeShareGroupOffsetsRequestData request(Question question) {
        var group = new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(question.group())
                .setTopics(List.of());
        return new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(ShareCapacityField.with(question.partitions(), group)));
    }

    @Override
    public Question readRequest(DescribeShareGroupOffsetsRequestData request, DecodedSize size) {
        var group = only(request.groups(), "group");
        int partitions = ShareCapacityField.read(group);
        if (partitions == 0) throw new IllegalArgumentException("the number of partitions must be positive");
        return new Question(group.groupId(), partitions);
    }

    @Override
    public DescribeShareGroupOffsetsResponseData response(DescribeShareGroupOffsetsRequestData request, Done answer) {
        return ShareGroupResponses.of(request, Errors.NONE, "");
    }

    @Override
    public Optional<Done> readResponse(DescribeShareGroupOffsetsResponseData response) {
        return response.groups().stream().findFirst().flatMap(group -> Done.unlessError(group.errorCode()));
    }

    @Override
    public DescribeShareGroupOffsetsResponseData refusal(
            DescribeShareGroupOffsetsRequestData request, Errors code, String reason) {
        return ShareGroupResponses.of(request, code, reason);
    }

    @Override
    public boolean isIn(DescribeShareGroupOffsetsRequestData request) {
        return request.groups().size() == 1 && tag().isIn(request.groups().getFirst());
    }
}
