package io.millrace.broker.access;

import io.millrace.broker.admin.MetadataHandler;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// The checks of Metadata and DescribeTopicPartitions, which show a client only the topics that it may describe.
final class MetadataChecks {

    private static final int FIRST_VERSION_WITH_IDS = 12;

    private MetadataChecks() {}

    static Promise<MetadataResponseData> metadata(
            RequestContext context,
            MetadataRequestData request,
            ApiHandler<MetadataRequestData, MetadataResponseData> handler) {
        var topics = request.topics();
        boolean wantsAll = topics == null || (topics.isEmpty() && context.version() == 0);
        if (wantsAll) return handler.handle(context, request).map(response -> hideTopics(context, response));
        if (isInvalid(context, topics)) return handler.handle(context, request);

        var refused = AccessCheck.removeRefused(topics, topic -> isVisible(context, topic));
        if (refused.isEmpty()) return handler.handle(context, request);
        boolean meansAll = topics.isEmpty() && context.version() == 0;
        return handler.handle(context, request).map(response -> {
            if (meansAll) response.topics().clear();
            for (var topic : new HashSet<>(refused)) response.topics().add(refusal(context, topic));
            return response;
        });
    }

    private static MetadataResponseData hideTopics(RequestContext context, MetadataResponseData response) {
        response.topics().removeIf(topic -> !context.access().allowsForTopic(Operation.DESCRIBE, topic.name()));
        return response;
    }

    /// The handler refuses ids in versions that have the field, but do not support it.
    private static boolean isInvalid(RequestContext context, List<MetadataRequestTopic> topics) {
        return context.version() < FIRST_VERSION_WITH_IDS
                && topics.stream().anyMatch(topic -> topic.name() == null || isById(topic));
    }

    private static boolean isById(MetadataRequestTopic topic) {
        return !topic.topicId().equals(Uuid.ZERO_UUID);
    }

    /// The handler answers for unknown ids.
    private static boolean isVisible(RequestContext context, MetadataRequestTopic topic) {
        if (topic.name() == null && !isById(topic)) return true;
        return TopicChecks.isAllowed(context, Operation.DESCRIBE, isById(topic), topic.name(), topic.topicId());
    }

    private static MetadataResponseTopic refusal(RequestContext context, MetadataRequestTopic topic) {
        var response = isById(topic)
                ? MetadataHandler.topicWithoutName(topic.topicId())
                : new MetadataResponseTopic().setName(topic.name());
        return response.setErrorCode(TopicChecks.refusedTopic(context));
    }

    /// The handler gets the names of all topics that the client may describe, also if the client asks for all: so
    /// neither the pages nor the cursor tell of others.
    static Promise<DescribeTopicPartitionsResponseData> describeTopicPartitions(
            RequestContext context,
            DescribeTopicPartitionsRequestData request,
            ApiHandler<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> handler) {
        boolean wantsAll = request.topics().isEmpty();
        var names = new ArrayList<String>();
        if (wantsAll) context.image().readableTopics().stream().map(Topic::name).forEach(names::add);
        else request.topics().forEach(topic -> names.add(topic.name()));

        var cursor = request.cursor();
        if (cursor != null) {
            boolean isInvalid = cursor.partitionIndex() < 0 || !(wantsAll || names.contains(cursor.topicName()));
            if (isInvalid) return handler.handle(context, request);
            names.removeIf(name -> name.compareTo(cursor.topicName()) < 0);
        }
        var refused =
                AccessCheck.removeRefused(names, name -> context.access().allowsForTopic(Operation.DESCRIBE, name));
        if (cursor != null && !names.contains(cursor.topicName())) request.setCursor(null);
        request.setTopics(
                names.stream().map(name -> new TopicRequest().setName(name)).toList());
        var answer = names.isEmpty()
                ? Promise.completed(new DescribeTopicPartitionsResponseData())
                : handler.handle(context, request);
        if (wantsAll) return answer;
        return answer.map(response -> {
            for (var name : new HashSet<>(refused)) response.topics().add(refusal(context, name));
            return response;
        });
    }

    private static DescribeTopicPartitionsResponseTopic refusal(RequestContext context, String name) {
        return new DescribeTopicPartitionsResponseTopic()
                .setName(name)
                .setErrorCode(TopicChecks.refusedTopic(context))
                .setTopicAuthorizedOperations(AuthorizedOperations.NOT_REQUESTED);
    }
}
