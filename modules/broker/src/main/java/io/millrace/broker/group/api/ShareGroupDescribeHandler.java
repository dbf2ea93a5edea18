package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.ShareGroupDescribed;
import io.millrace.coordinator.group.state.ShareGroupCommand.DescribeShareGroup;
import io.millrace.coordinator.group.state.ShareGroupMember;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/// ShareGroupDescribe, version 1: describes share groups and their members (KIP-932).
public final class ShareGroupDescribeHandler
        implements ApiHandler<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> {

    /// The id of the member that stands for all [BusyWorkers] of a group without members.
    private static final String BUSY_WORKERS = "busy-workers";

    private final GroupCommandRouter groups;
    private final BusyWorkers workers;

    public ShareGroupDescribeHandler(GroupCommandRouter groups, BusyWorkers workers) {
        this.groups = groups;
        this.workers = workers;
    }

    @Override
    public Promise<ShareGroupDescribeResponseData> handle(
            RequestContext context, ShareGroupDescribeRequestData request) {
        return groups.describeEach(
                        context,
                        request.groupIds(),
                        DescribeShareGroup::new,
                        (group, result) -> response(context, group, request.includeAuthorizedOperations(), result))
                .flatMap(all -> Promise.allOf(all, group -> withBusyWorkers(context, group)))
                .map(all -> new ShareGroupDescribeResponseData().setGroups(all));
    }

    private Promise<DescribedGroup> withBusyWorkers(RequestContext context, DescribedGroup group) {
        if (group.errorCode() != Errors.NONE.code() || !group.members().isEmpty()) return Promise.completed(group);
        return workers.partitionsOf(context.shard(), group.groupId()).map(partitions -> {
            if (partitions.isEmpty()) return group;
            var assignment = assignment(context, partitions);
            group.members()
                    .add(new Member()
                            .setMemberId(BUSY_WORKERS)
                            .setClientId(BUSY_WORKERS)
                            .setClientHost("(unknown)")
                            .setMemberEpoch(group.groupEpoch())
                            .setSubscribedTopicNames(assignment.topicPartitions().stream()
                                    .map(TopicPartitions::topicName)
                                    .toList())
                            .setAssignment(assignment));
            return group.setGroupState("Stable");
        });
    }

    private static DescribedGroup response(
            RequestContext context, String group, boolean includeOperations, GroupResponse result) {
        return GroupResponses.translate(
                context,
                result,
                ShareGroupDescribed.class,
                described -> described(context, described, includeOperations),
                (code, text) -> new DescribedGroup()
                        .setGroupId(group)
                        .setErrorCode(code)
                        .setErrorMessage(text));
    }

    private static DescribedGroup described(
            RequestContext context, ShareGroupDescribed described, boolean includeOperations) {
        var response = new DescribedGroup()
                .setGroupId(described.group())
                .setGroupState(described.state())
                .setGroupEpoch(described.epoch())
                .setAssignmentEpoch(described.assignmentEpoch())
                .setAssignorName(described.assignor());
        for (var member : described.members()) response.members().add(member(context, member));
        if (includeOperations)
            response.setAuthorizedOperations(AuthorizedOperations.ofGroup(context, described.group()));
        return response;
    }

    private static Member member(RequestContext context, ShareGroupMember member) {
        var metadata = member.metadata();
        return new Member()
                .setMemberId(member.id())
                .setRackId(metadata.rack())
                .setMemberEpoch(member.currentAssignment().epoch())
                .setClientId(metadata.client().id())
                .setClientHost(metadata.client().host())
                .setSubscribedTopicNames(new ArrayList<>(metadata.topics()))
                .setAssignment(assignment(context, member.currentAssignment().partitions()));
    }

    private static Assignment assignment(RequestContext context, PartitionSet assigned) {
        var topics = GroupResponses.namedTopics(
                context,
                assigned,
                (id, name, partitions) ->
                        new TopicPartitions().setTopicId(id).setTopicName(name).setPartitions(partitions));
        return new Assignment().setTopicPartitions(topics);
    }
}
