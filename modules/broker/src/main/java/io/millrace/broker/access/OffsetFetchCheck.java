package io.millrace.broker.access;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/// OffsetFetch needs the right to describe each group and each topic. A request for all offsets of a group gets
/// those of the topics that the client may describe.
///
/// Since version 8 a request has several groups. Older versions have one, in fields of their own.
final class OffsetFetchCheck implements AccessCheck<OffsetFetchRequestData, OffsetFetchResponseData> {

    private static final int FIRST_VERSION_WITH_GROUPS = 8;
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;
    private static final long NO_OFFSET = -1;

    @Override
    public Promise<OffsetFetchResponseData> handle(
            RequestContext context,
            OffsetFetchRequestData request,
            ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> handler) {
        return context.version() < FIRST_VERSION_WITH_GROUPS
                ? handleGroup(context, request, handler)
                : handleGroups(context, request, handler);
    }

    private static Promise<OffsetFetchResponseData> handleGroup(
            RequestContext context,
            OffsetFetchRequestData request,
            ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> handler) {
        if (!GroupChecks.mayDescribe(context, request.groupId()))
            return AccessCheck.refuse(context, Errors.GROUP_AUTHORIZATION_FAILED);
        var topics = request.topics();
        if (topics == null)
            return handler.handle(context, request)
                    .map(response -> response.setTopics(response.topics().stream()
                            .filter(topic -> isVisible(context, topic.name()))
                            .toList()));
        var refused = AccessCheck.removeRefused(topics, topic -> isVisible(context, topic.name()));
        return handler.handle(context, request)
                .map(response -> response.errorCode() == Errors.NONE.code()
                        ? response.setTopics(
                                AccessCheck.joined(response.topics(), refused, topic -> refusal(context, topic)))
                        : response);
    }

    private static Promise<OffsetFetchResponseData> handleGroups(
            RequestContext context,
            OffsetFetchRequestData request,
            ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> handler) {
        var refusedGroups =
                AccessCheck.removeRefused(request.groups(), group -> GroupChecks.mayDescribe(context, group.groupId()));
        var refusedTopics = new HashMap<String, List<OffsetFetchRequestTopics>>();
        for (var group : request.groups()) {
            var topics = group.topics();
            if (topics != null)
                refusedTopics
                        .computeIfAbsent(group.groupId(), _ -> new ArrayList<>())
                        .addAll(AccessCheck.removeRefused(topics, topic -> isVisible(context, topic)));
        }
        return handler.handle(context, request).map(response -> {
            var groups = new ArrayList<OffsetFetchResponseGroup>();
            for (var group : response.groups()) groups.add(withoutHidden(context, group, refusedTopics));
            for (var group : refusedGroups)
                groups.add(new OffsetFetchResponseGroup()
                        .setGroupId(group.groupId())
                        .setErrorCode(GroupChecks.refusedGroup(context)));
            return response.setGroups(groups);
        });
    }

    /// A request may have the same group several times, with and without topics. So every response is filtered, and
    /// the first one gets the errors.
    ///
    /// @param refused the requested topics that the client may not describe, by group
    private static OffsetFetchResponseGroup withoutHidden(
            RequestContext context,
            OffsetFetchResponseGroup group,
            Map<String, List<OffsetFetchRequestTopics>> refused) {
        if (group.errorCode() != Errors.NONE.code()) return group;
        var visible = group.topics().stream()
                .filter(topic -> isVisible(context, topic.name(), topic.topicId()))
                .toList();
        var topics = refused.remove(group.groupId());
        return group.setTopics(
                topics == null ? visible : AccessCheck.joined(visible, topics, topic -> refusal(context, topic)));
    }

    private static boolean isVisible(RequestContext context, OffsetFetchRequestTopics topic) {
        return isVisible(context, topic.name(), topic.topicId());
    }

    private static boolean isVisible(RequestContext context, String name, Uuid id) {
        boolean byId = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        return TopicChecks.isAllowed(context, Operation.DESCRIBE, byId, name, id);
    }

    private static boolean isVisible(RequestContext context, String name) {
        return context.access().allowsForTopic(Operation.DESCRIBE, name);
    }

    private static OffsetFetchResponseTopic refusal(RequestContext context, OffsetFetchRequestTopic topic) {
        return new OffsetFetchResponseTopic()
                .setName(topic.name())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(index -> new OffsetFetchResponsePartition()
                                .setPartitionIndex(index)
                                .setCommittedOffset(NO_OFFSET)
                                .setMetadata("")
                                .setErrorCode(TopicChecks.refusedTopic(context)))
                        .toList());
    }

    private static OffsetFetchResponseTopics refusal(RequestContext context, OffsetFetchRequestTopics topic) {
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(topic.partitionIndexes().stream()
                        .map(index -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(index)
                                .setCommittedOffset(NO_OFFSET)
                                .setMetadata("")
                                .setErrorCode(TopicChecks.refusedTopic(context)))
                        .toList());
    }
}
