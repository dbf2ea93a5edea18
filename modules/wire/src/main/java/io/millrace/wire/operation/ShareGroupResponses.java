package io.millrace.wire.operation;

import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/// Builds the responses of the operations that travel in DescribeShareGroupOffsets, which has an error code only
/// for each group.
final class ShareGroupResponses {

    private ShareGroupResponses() {}

    /// A response with the groups of the request, and no topics. Each group has the code and the reason.
    static DescribeShareGroupOffsetsResponseData of(
            DescribeShareGroupOffsetsRequestData request, Errors code, String reason) {
        var groups = request.groups().stream()
                .map(group -> new DescribeShareGroupOffsetsResponseGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(code.code())
                        .setErrorMessage(reason.isEmpty() ? null : reason))
                .toList();
        return new DescribeShareGroupOffsetsResponseData().setGroups(groups);
    }
}
