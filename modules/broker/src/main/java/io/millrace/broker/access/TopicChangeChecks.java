package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.forEach;

import io.millrace.broker.admin.DeleteTopicsHandler;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The checks of CreateTopics and DeleteTopics. Who may create or delete topics in the whole cluster needs no
/// right for the single topic.
final class TopicChangeChecks {

    /// The settings of a new topic are only for clients that may describe them.
    static final AccessCheck<CreateTopicsRequestData, CreateTopicsResponseData> CREATE_TOPICS =
            AccessCheck.<CreateTopicsRequestData, CreateTopicsResponseData>hides((context, response) -> {
                        for (var topic : response.topics()) if (!mayDescribeConfigs(context, topic)) hideConfigs(topic);
                    })
                    .then(forEach(
                            CreateTopicsRequestData::topics,
                            (context, topic) -> context.access().allowsInCluster(Operation.CREATE)
                                    || context.access().allowsForTopic(Operation.CREATE, topic.name()),
                            CreateTopicsResponseData::new,
                            (context, response, refused) -> {
                                var prefix =
                                        context.image().accessControl().acls().tenantPrefix(context.client());
                                for (var topic : refused)
                                    if (response.topics().find(topic.name()) == null)
                                        response.topics().add(refusedCreation(context, topic.name(), prefix));
                            }));

    static final AccessCheck<DeleteTopicsRequestData, DeleteTopicsResponseData> DELETE_TOPICS =
            (context, request, handler) -> {
                if (context.access().allowsInCluster(Operation.DELETE)) return handler.handle(context, request);
                var refused = new LinkedHashMap<String, DeletableTopicResult>();
                request.topicNames().removeIf(name -> addRefusal(refused, refusalOfName(context, name)));
                request.topics().removeIf(topic -> addRefusal(refused, refusal(context, topic)));
                if (refused.isEmpty()) return handler.handle(context, request);
                boolean isAnythingLeft =
                        !request.topicNames().isEmpty() || !request.topics().isEmpty();
                var answer = isAnythingLeft
                        ? handler.handle(context, request)
                        : Promise.completed(new DeleteTopicsResponseData());
                return answer.map(response -> response.setResponses(joined(response.responses(), refused.values())));
            };

    private TopicChangeChecks() {}

    private static boolean mayDescribeConfigs(RequestContext context, CreatableTopicResult topic) {
        return topic.errorCode() != Errors.NONE.code()
                || context.access().allowsForTopic(Operation.DESCRIBE_CONFIGS, topic.name());
    }

    private static void hideConfigs(CreatableTopicResult topic) {
        topic.setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1)
                .setConfigs(List.of());
    }

    /// @param ownPrefix that of the client, if it is a tenant
    private static CreatableTopicResult refusedCreation(
            RequestContext context, String name, Optional<String> ownPrefix) {
        var right = context.missingRight(Operation.CREATE, ResourceType.TOPIC, name);
        var message = ownPrefix
                .filter(prefix -> !name.startsWith(prefix))
                .map(right::messageForTenant)
                .orElseGet(right::message);
        return new CreatableTopicResult()
                .setName(name)
                .setErrorCode(TopicChecks.refusedTopic(context))
                .setErrorMessage(message);
    }

    private static DeletableTopicResultCollection joined(
            DeletableTopicResultCollection answered, Collection<DeletableTopicResult> refused) {
        var all = new DeletableTopicResultCollection(KeyedLists.capacityFor(answered.size() + refused.size()));
        // an element can be in one list only
        var moved = List.copyOf(answered);
        answered.removeIf(_ -> true);
        all.addAll(moved);
        all.addAll(refused);
        return all;
    }

    /// A topic is refused once, however often it is named: repeated keys take quadratic time in the response.
    private static boolean addRefusal(
            Map<String, DeletableTopicResult> refused, @Nullable DeletableTopicResult refusal) {
        if (refusal == null) return false;
        refused.putIfAbsent(refusal.topicId() + " " + refusal.name(), refusal);
        return true;
    }

    /// The handler refuses a topic that is identified by both name and id, and answers for unknown ids.
    private static @Nullable DeletableTopicResult refusal(RequestContext context, DeleteTopicState topic) {
        boolean hasId = !topic.topicId().equals(Uuid.ZERO_UUID);
        if (topic.name() != null) return hasId ? null : refusalOfName(context, topic.name());
        var name =
                context.image().readableTopic(topic.topicId()).map(Topic::name).orElse(null);
        if (name == null || context.access().allowsForTopic(Operation.DELETE, name)) return null;
        boolean isVisible = context.access().allowsForTopic(Operation.DESCRIBE, name);
        return DeleteTopicsHandler.result(isVisible ? name : null, topic.topicId())
                .setErrorCode(TopicChecks.refusedTopic(context))
                .setErrorMessage(
                        isVisible
                                ? TopicChecks.refusalMessage(context, Operation.DELETE, name)
                                : Errors.TOPIC_AUTHORIZATION_FAILED.message());
    }

    /// A client that may describe the topic learns that it does not exist. That is decided here and not by the
    /// controller, because another client may create the topic meanwhile.
    private static @Nullable DeletableTopicResult refusalOfName(RequestContext context, String name) {
        if (context.access().allowsForTopic(Operation.DELETE, name)) return null;
        boolean isKnownToBeMissing = context.access().allowsForTopic(Operation.DESCRIBE, name)
                && context.image().readableTopic(name).isEmpty();
        var code = isKnownToBeMissing ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED;
        var message = isKnownToBeMissing ? code.message() : TopicChecks.refusalMessage(context, Operation.DELETE, name);
        return DeleteTopicsHandler.result(name, Uuid.ZERO_UUID)
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(message);
    }
}
