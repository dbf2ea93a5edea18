package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.joined;
import static io.millrace.broker.access.AccessCheck.removeRefused;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// DescribeShareGroupOffsets needs the right to describe each group and each topic. A request for all topics of a group
/// gets those that the client may describe.
final class ShareOffsetsDescriptionCheck
        implements AccessCheck<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {

    @Override
    public Promise<DescribeShareGroupOffsetsResponseData> handle(
            RequestContext context,
            DescribeShareGroupOffsetsRequestData request,
            ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> handler) {
        var refusedGroups = removeRefused(request.groups(), group -> GroupChecks.mayDescribe(context, group.groupId()));
        var refusedTopics = new HashMap<String, List<DescribeShareGroupOffsetsRequestTopic>>();
        for (var group : request.groups()) {
            if (group.topics() != null)
                refusedTopics
                        .computeIfAbsent(group.groupId(), _ -> new ArrayList<>())
                        .addAll(removeRefused(group.topics(), topic -> isVisible(context, topic.topicName())));
        }
        var answer = request.groups().isEmpty()
                ? Promise.completed(new DescribeShareGroupOffsetsResponseData())
                : handler.handle(context, request);
        return answer.map(response -> {
            for (var group : response.groups()) limit(context, group, refusedTopics);
            return response.setGroups(joined(
                    response.groups(),
                    refusedGroups,
                    group -> new DescribeShareGroupOffsetsResponseGroup()
                            .setGroupId(group.groupId())
                            .setErrorCode(GroupChecks.refusedGroup(context))
                            .setErrorMessage(Errors.GROUP_AUTHORIZATION_FAILED.message())));
        });
    }

    private static boolean isVisible(RequestContext context, String topic) {
        return context.access().allowsForTopic(Operation.DESCRIBE, topic);
    }

    private static void limit(
            RequestContext context,
            DescribeShareGroupOffsetsResponseGroup group,
            Map<String, List<DescribeShareGroupOffsetsRequestTopic>> refusedTopics) {
        if (group.errorCode() != Errors.NONE.code()) return;
        var visible = group.topics().stream()
                .filter(topic -> isVisible(context, topic.topicName()))
                .toList();
        group.setTopics(joined(
                visible, refusedTopics.getOrDefault(group.groupId(), List.of()), topic -> refusal(context, topic)));
    }

    private static DescribeShareGroupOffsetsResponseTopic refusal(
            RequestContext context, DescribeShareGroupOffsetsRequestTopic topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new DescribeShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition)
                                .setErrorCode(TopicChecks.refusedTopic(context))
                                .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                        .toList());
    }
}
