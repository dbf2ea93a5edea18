package io.millrace.broker.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.queue.sharestate.ShareStateCapacity;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.ShareCapacityField;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/// Answers a DescribeShareGroupOffsets for one group with a [ShareCapacityField]. All other requests go to the
/// next handler.
public final class ShareCapacityHandler
        implements ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {

    private final ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> next;
    private final GroupCommandRouter groups;
    private final ShareStateCapacity capacity;

    public ShareCapacityHandler(
            ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> next,
            GroupCommandRouter groups,
            ShareStateCapacity capacity) {
        this.next = next;
        this.groups = groups;
        this.capacity = capacity;
    }

    @Override
    public Promise<DescribeShareGroupOffsetsResponseData> handle(
            RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        int partitions = request.groups().size() == 1
                ? ShareCapacityField.read(request.groups().getFirst())
                : 0;
        if (partitions == 0) return next.handle(context, request);
        var group = request.groups().getFirst().groupId();
        var answer = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group);
        // without partitions the command writes nothing, and only tells whether the group could be created
        return groups.submit(
                        context.shard(),
                        group,
                        token -> new AddShareState(token, group, new PartitionSet(Map.of()), false))
                .flatMap(result -> result instanceof Refused refused && refused.code() != Errors.NON_EMPTY_GROUP
                        ? Promise.completed(refuse(context, refused, answer))
                        : checkStates(context, partitions, answer))
                .map(checked -> new DescribeShareGroupOffsetsResponseData().setGroups(List.of(checked)));
    }

    private Promise<DescribeShareGroupOffsetsResponseGroup> checkStates(
            RequestContext context, int partitions, DescribeShareGroupOffsetsResponseGroup answer) {
        var full = new Refused(Errors.POLICY_VIOLATION, ClientState.SHARE_STATES_FULL);
        return capacity.hasCapacity(context.shard(), answer.groupId(), partitions)
                .map(hasCapacity -> hasCapacity ? answer : refuse(context, full, answer));
    }

    private static DescribeShareGroupOffsetsResponseGroup refuse(
            RequestContext context, Refused refused, DescribeShareGroupOffsetsResponseGroup answer) {
        short code = GroupErrorMapping.toClientCode(context, refused.code());
        return answer.setErrorCode(code).setErrorMessage(GroupErrorMapping.messageOf(code, refused.reason()));
    }
}
