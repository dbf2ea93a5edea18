package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand.DescribeConsumers;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.ConsumersDescribed;
import io.millrace.coordinator.group.state.GroupResponse.DescribedConsumer;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;

/// ConsumerGroupDescribe, versions 0 and 1: describes groups of the new consumer protocol (KIP-848).
public final class ConsumerGroupDescribeHandler
        implements ApiHandler<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> {

    private static final byte CLASSIC = 0;
    private static final byte CONSUMER = 1;

    private final GroupCommandRouter groups;

    public ConsumerGroupDescribeHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<ConsumerGroupDescribeResponseData> handle(
            RequestContext context, ConsumerGroupDescribeRequestData request) {
        return groups.describeEach(
                        context,
                        request.groupIds(),
                        DescribeConsumers::new,
                        (group, result) -> response(context, group, request.includeAuthorizedOperations(), result))
                .map(all -> new ConsumerGroupDescribeResponseData().setGroups(all));
    }

    private static DescribedGroup response(
            RequestContext context, String group, boolean includeOperations, GroupResponse result) {
        return GroupResponses.translate(
                context,
                result,
                ConsumersDescribed.class,
                described -> described(context, described, includeOperations),
                (code, text) -> new DescribedGroup()
                        .setGroupId(group)
                        .setErrorCode(code)
                        .setErrorMessage(text));
    }

    private static DescribedGroup described(
            RequestContext context, ConsumersDescribed described, boolean includeOperations) {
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

    private static Member member(RequestContext context, DescribedConsumer described) {
        var metadata = described.member().metadata();
        return new Member()
                .setMemberId(described.member().id())
                .setInstanceId(metadata.instanceId())
                .setRackId(metadata.rack())
                .setMemberEpoch(described.member().currentAssignment().epoch())
                .setClientId(metadata.client().id())
                .setClientHost(metadata.client().host())
                .setSubscribedTopicNames(new ArrayList<>(metadata.topics()))
                .setSubscribedTopicRegex(metadata.regex())
                .setAssignment(assignment(context, described.held()))
                .setTargetAssignment(assignment(context, described.target()))
                .setMemberType(metadata.classic() == null ? CONSUMER : CLASSIC);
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
