package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.errorUnless;
import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.hides;
import static io.millrace.broker.access.AccessCheck.joined;
import static io.millrace.broker.access.AccessCheck.requires;

import io.millrace.model.access.Operation;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The checks of requests about groups.
final class GroupChecks {

    static final AccessCheck<DescribeGroupsRequestData, DescribeGroupsResponseData> DESCRIBE_GROUPS = forEach(
            DescribeGroupsRequestData::groups,
            GroupChecks::mayDescribe,
            DescribeGroupsResponseData::new,
            (context, response, refused) -> response.setGroups(joined(
                    response.groups(),
                    refused,
                    group -> new DescribeGroupsResponseData.DescribedGroup()
                            .setGroupId(group)
                            .setErrorCode(refusedGroup(context)))));

    /// Who may describe the cluster sees all groups.
    static final AccessCheck<ListGroupsRequestData, ListGroupsResponseData> LIST_GROUPS = hides((context, response) -> {
        if (context.access().allowsInCluster(Operation.DESCRIBE)) return;
        response.setGroups(response.groups().stream()
                .filter(group -> mayDescribe(context, group.groupId()))
                .toList());
    });

    static final AccessCheck<DeleteGroupsRequestData, DeleteGroupsResponseData> DELETE_GROUPS = forEach(
            DeleteGroupsRequestData::groupsNames,
            (context, group) -> context.access().allowsForGroup(Operation.DELETE, group),
            DeleteGroupsResponseData::new,
            (context, response, refused) -> refused.stream()
                    .distinct()
                    .map(group -> new DeletableGroupResult().setGroupId(group).setErrorCode(refusedGroup(context)))
                    .forEach(response.results()::add));

    /// A member may subscribe to topics that it may describe. Its regular expression may match others too: it gets
    /// no partitions of them, because the Java client fails if it cannot look up a topic.
    static final AccessCheck<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>
            CONSUMER_GROUP_HEARTBEAT =
                    AccessCheck.<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>hides(
                                    GroupChecks::removeHiddenTopics)
                            .then(ofSubscriber(
                                    ConsumerGroupHeartbeatRequestData::groupId,
                                    ConsumerGroupHeartbeatRequestData::subscribedTopicNames));

    /// A group is not described if one of its members has a topic that the client may not describe.
    static final AccessCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
            CONSUMER_GROUP_DESCRIBE =
                    AccessCheck.<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>hides(
                                    (context, response) -> response.setGroups(response.groups().stream()
                                            .map(group -> hasHiddenTopic(context, group)
                                                    ? groupWithHiddenTopic(context, group.groupId())
                                                    : group)
                                            .toList()))
                            .then(forEach(
                                    ConsumerGroupDescribeRequestData::groupIds,
                                    GroupChecks::mayDescribe,
                                    ConsumerGroupDescribeResponseData::new,
                                    (context, response, refused) -> response.setGroups(joined(
                                            response.groups(),
                                            refused,
                                            group -> new ConsumerGroupDescribeResponseData.DescribedGroup()
                                                    .setGroupId(group)
                                                    .setErrorCode(refusedGroup(context))))));

    /// The same text as in Kafka.
    static final String HAS_HIDDEN_TOPIC =
            "The group has described topic(s) that the client is not authorized to describe.";

    private GroupChecks() {}

    /// A member of a group needs the right to read in it.
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> ofMember(Function<Q, String> group) {
        return requires((context, request) -> errorUnless(
                context.access().allowsForGroup(Operation.READ, group.apply(request)),
                Errors.GROUP_AUTHORIZATION_FAILED));
    }

    /// The same for a request that can change the member's subscription: it must be allowed to describe the topics.
    ///
    /// @param topics the names of the topics; null if the subscription does not change
    static <Q extends ApiMessage, R extends ApiMessage> AccessCheck<Q, R> ofSubscriber(
            Function<Q, String> group, Function<Q, @Nullable List<String>> topics) {
        return requires((context, request) -> {
            if (!context.access().allowsForGroup(Operation.READ, group.apply(request)))
                return Errors.GROUP_AUTHORIZATION_FAILED;
            var names = topics.apply(request);
            boolean seesAll = names == null
                    || names.stream().allMatch(topic -> context.access().allowsForTopic(Operation.DESCRIBE, topic));
            return errorUnless(seesAll, Errors.TOPIC_AUTHORIZATION_FAILED);
        });
    }

    static boolean mayDescribe(RequestContext context, String group) {
        return context.access().allowsForGroup(Operation.DESCRIBE, group);
    }

    private static void removeHiddenTopics(RequestContext context, ConsumerGroupHeartbeatResponseData response) {
        var assignment = response.assignment();
        if (assignment == null) return;
        assignment.setTopicPartitions(assignment.topicPartitions().stream()
                .filter(topic -> TopicChecks.isAllowed(context, Operation.DESCRIBE, true, "", topic.topicId()))
                .toList());
    }

    private static boolean hasHiddenTopic(
            RequestContext context, ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .anyMatch(topic -> !context.access().allowsForTopic(Operation.DESCRIBE, topic.topicName()));
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup groupWithHiddenTopic(
            RequestContext context, String group) {
        return new ConsumerGroupDescribeResponseData.DescribedGroup()
                .setGroupId(group)
                .setErrorCode(TopicChecks.refusedTopic(context))
                .setErrorMessage(HAS_HIDDEN_TOPIC)
                .setMembers(List.of());
    }

    static short refusedGroup(RequestContext context) {
        return context.countError(Errors.GROUP_AUTHORIZATION_FAILED).code();
    }
}
