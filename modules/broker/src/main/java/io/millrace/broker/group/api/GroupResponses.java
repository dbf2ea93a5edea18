package io.millrace.broker.group.api;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/// Translates responses of the coordinator for the kinds of groups in which the server assigns. Their APIs have
/// messages of the same shape, but Kafka generates unrelated classes for them. So a handler passes the functions
/// that create its messages.
final class GroupResponses {

    /// Creates the message for a refusal.
    @FunctionalInterface
    interface ErrorMessage<M> {
        M of(short code, String text);
    }

    /// Creates the entry for a topic in an assignment.
    @FunctionalInterface
    interface NamedTopic<T> {
        T of(Uuid id, String name, List<Integer> partitions);
    }

    private GroupResponses() {}

    /// The message for the client. A refusal gets the error code that clients expect, and is counted.
    ///
    /// @param success the type of the response if the command was not refused
    static <R extends GroupResponse, M> M translate(
            RequestContext context,
            GroupResponse response,
            Class<R> success,
            Function<R, M> onSuccess,
            ErrorMessage<M> onRefusal) {
        if (success.isInstance(response)) return onSuccess.apply(success.cast(response));
        if (!(response instanceof Refused refused)) throw GroupErrorMapping.unexpectedResponse(response);
        short code = GroupErrorMapping.toClientCode(context, refused.code());
        return onRefusal.of(code, GroupErrorMapping.messageOf(code, refused.reason()));
    }

    /// An entry for each topic of an assignment, made of its id and its partitions.
    static <T> List<T> topics(PartitionSet assignment, BiFunction<Uuid, List<Integer>, T> entry) {
        var topics = new ArrayList<T>();
        assignment.byTopic().forEach((id, partitions) -> topics.add(entry.apply(id, new ArrayList<>(partitions))));
        return topics;
    }

    /// The same with the names of the topics. Leaves out deleted topics, which have no name any more.
    static <T> List<T> namedTopics(RequestContext context, PartitionSet assignment, NamedTopic<T> entry) {
        var topics = new ArrayList<T>();
        for (var assigned : assignment.byTopic().entrySet()) {
            var topic = context.image().readableTopic(assigned.getKey());
            if (topic.isEmpty()) continue;
            topics.add(entry.of(assigned.getKey(), topic.get().name(), new ArrayList<>(assigned.getValue())));
        }
        return topics;
    }

    /// A message for each entry of a map, in its order.
    static <K, V, T> List<T> entries(Map<K, V> map, BiFunction<K, V, T> message) {
        return map.entrySet().stream()
                .map(entry -> message.apply(entry.getKey(), entry.getValue()))
                .toList();
    }
}
