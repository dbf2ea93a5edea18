package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.RequestContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Metadata, versions 0 to 13: the brokers, and the leader and replicas of each partition.
///
/// Creates a missing topic that is requested by name, if the request and `auto.create.topics.enable` allow it.
public final class MetadataHandler implements ApiHandler<MetadataRequestData, MetadataResponseData> {

    /// From this version on an empty list requests no topics; before, it requests all.
    private static final int FIRST_VERSION_WITH_EMPTY_FOR_NONE = 1;

    /// From this version on the request says whether missing topics may be created.
    private static final int FIRST_VERSION_WITH_AUTO_CREATION = 4;

    /// From this version on topics can be requested by id. The two versions before have the field, but refuse it.
    private static final int FIRST_VERSION_WITH_IDS = 12;

    private final AutoTopicCreator topicCreator;

    public MetadataHandler(AutoTopicCreator topicCreator) {
        this.topicCreator = topicCreator;
    }

    @Override
    public Promise<MetadataResponseData> handle(RequestContext context, MetadataRequestData request) {
        var requested = request.topics();
        boolean wantsAll =
                requested == null || (requested.isEmpty() && context.version() < FIRST_VERSION_WITH_EMPTY_FOR_NONE);
        if (wantsAll) return Promise.completed(new MetadataResponseBuilder(context, request).allTopics());

        if (context.version() < FIRST_VERSION_WITH_IDS && requested.stream().anyMatch(MetadataHandler::isNotByName)) {
            return Promise.completed(invalidRequest(context, requested));
        }
        boolean mayCreate = context.version() < FIRST_VERSION_WITH_AUTO_CREATION || request.allowAutoTopicCreation();
        var missing = mayCreate ? missingTopics(context, requested) : Set.<String>of();
        if (missing.isEmpty())
            return Promise.completed(new MetadataResponseBuilder(context, request).requestedTopics(Map.of()));
        return topicCreator
                .createAllowed(context, missing)
                .map(refused -> new MetadataResponseBuilder(context, request).requestedTopics(refused));
    }

    private static Set<String> missingTopics(RequestContext context, List<MetadataRequestTopic> requested) {
        var missing = new LinkedHashSet<String>();
        for (var topic : requested) {
            if (topic.name() != null
                    && !isById(topic)
                    && context.image().readableTopic(topic.name()).isEmpty()) missing.add(topic.name());
        }
        return missing;
    }

    /// Clients that request a topic by id send an empty name, or null.
    static boolean isById(MetadataRequestTopic requested) {
        return !requested.topicId().equals(Uuid.ZERO_UUID);
    }

    /// Kafka's collection of topics hashes them by name; without names, all of them would collide.
    private static final class TopicWithoutName extends MetadataResponseTopic {

        @Override
        public int hashCode() {
            return topicId().hashCode();
        }
    }

    /// The response for an id whose topic does not exist, or must not be shown.
    public static MetadataResponseTopic topicWithoutName(Uuid id) {
        return new TopicWithoutName().setName(null).setTopicId(id);
    }

    private static boolean isNotByName(MetadataRequestTopic requested) {
        return requested.name() == null || isById(requested);
    }

    /// An error for each requested name, without brokers, as in Kafka.
    private static MetadataResponseData invalidRequest(RequestContext context, List<MetadataRequestTopic> requested) {
        var names = new LinkedHashSet<String>();
        for (var topic : requested) names.add(Objects.requireNonNullElse(topic.name(), ""));
        var response = new MetadataResponseData();
        for (var name : names) {
            response.topics()
                    .add(new MetadataResponseTopic()
                            .setName(name)
                            .setErrorCode(
                                    context.countError(Errors.INVALID_REQUEST).code()));
        }
        return response;
    }
}
