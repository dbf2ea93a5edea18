package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.errorUnless;
import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.joined;

import io.millrace.config.GroupSettings;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.model.access.Operation;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.DeadLetterTopicOperation;
import java.util.List;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The checks of requests about share groups.
final class ShareGroupChecks {

    static final AccessCheck<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> HEARTBEAT =
            GroupChecks.<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData>ofSubscriber(
                            ShareGroupHeartbeatRequestData::groupId,
                            ShareGroupHeartbeatRequestData::subscribedTopicNames)
                    .then(AccessCheck.requires(ShareGroupChecks::checkQueueSubscription));

    /// A group is not described if one of its members has a topic that the client may not describe.
    static final AccessCheck<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> DESCRIBE =
            AccessCheck.<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData>hides((context, response) ->
                            response.setGroups(response.groups().stream()
                                    .map(group -> hasHiddenTopic(context, group) ? hidden(context, group) : group)
                                    .toList()))
                    .then(forEach(
                            ShareGroupDescribeRequestData::groupIds,
                            GroupChecks::mayDescribe,
                            ShareGroupDescribeResponseData::new,
                            (context, response, refused) -> response.setGroups(joined(
                                    response.groups(),
                                    refused,
                                    group -> new DescribedGroup()
                                            .setGroupId(group)
                                            .setErrorCode(GroupChecks.refusedGroup(context))))));

    static final AccessCheck<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> ALTER_OFFSETS =
            GroupChecks.<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData>ofMember(
                            AlterShareGroupOffsetsRequestData::groupId)
                    .then(AccessCheck.requires(ShareGroupChecks::checkDeadLetterCreation))
                    .then(forEach(
                            AlterShareGroupOffsetsRequestData::topics,
                            (context, topic) -> context.access().allowsForTopic(Operation.READ, topic.topicName()),
                            AlterShareGroupOffsetsResponseData::new,
                            (context, response, refused) -> {
                                // the whole group was refused
                                if (response.errorCode() != Errors.NONE.code()) return;
                                for (var topic : refused) response.responses().add(refusal(context, topic));
                            }));

    static final AccessCheck<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> DELETE_OFFSETS =
            AccessCheck.<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData>requires(
                            (context, request) -> errorUnless(
                                    context.access().allowsForGroup(Operation.DELETE, request.groupId()),
                                    Errors.GROUP_AUTHORIZATION_FAILED))
                    .then(forEach(
                            DeleteShareGroupOffsetsRequestData::topics,
                            (context, topic) -> context.access().allowsForTopic(Operation.READ, topic.topicName()),
                            DeleteShareGroupOffsetsResponseData::new,
                            (context, response, refused) -> {
                                if (response.errorCode() != Errors.NONE.code()) return;
                                response.setResponses(joined(
                                        response.responses(),
                                        refused,
                                        topic -> new DeleteShareGroupOffsetsResponseTopic()
                                                .setTopicName(topic.topicName())
                                                .setErrorCode(TopicChecks.refusedTopic(context))
                                                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message())));
                            }));

    private ShareGroupChecks() {}

    /// Retention waits for the topics of a queue, which only a reader may ask for. That includes a user who could
    /// make a queue of the group after the subscription.
    private static Errors checkQueueSubscription(RequestContext context, ShareGroupHeartbeatRequestData request) {
        var topics = request.subscribedTopicNames();
        var access = context.access();
        if (topics == null || topics.stream().allMatch(topic -> access.allowsForTopic(Operation.READ, topic)))
            return Errors.NONE;
        var settings = context.image().config(ConfigResource.group(request.groupId()));
        boolean mayBeQueue = GroupSettings.isQueue(settings.keySet())
                || access.allowsForGroup(Operation.ALTER_CONFIGS, request.groupId());
        return errorUnless(!mayBeQueue, Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    /// A refused topic has its errors in its partitions. The request that creates a dead-letter topic names no
    /// partitions, so it must be refused as a whole, or the response would look like a success.
    private static Errors checkDeadLetterCreation(RequestContext context, AlterShareGroupOffsetsRequestData request) {
        if (!DeadLetterTopicOperation.DEAD_LETTER_TOPIC.isIn(request)) return Errors.NONE;
        boolean mayRead = request.topics().stream()
                .allMatch(topic -> context.access().allowsForTopic(Operation.READ, topic.topicName()));
        return errorUnless(mayRead, Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private static AlterShareGroupOffsetsResponseTopic refusal(
            RequestContext context, AlterShareGroupOffsetsRequestTopic topic) {
        return new AlterShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(TopicChecks.refusedTopic(context))
                                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                        .toList());
    }

    private static boolean hasHiddenTopic(RequestContext context, DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .anyMatch(topic -> !context.access().allowsForTopic(Operation.DESCRIBE, topic.topicName()));
    }

    private static DescribedGroup hidden(RequestContext context, DescribedGroup group) {
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setErrorCode(TopicChecks.refusedTopic(context))
                .setErrorMessage(GroupChecks.HAS_HIDDEN_TOPIC)
                .setMembers(List.of());
    }
}
