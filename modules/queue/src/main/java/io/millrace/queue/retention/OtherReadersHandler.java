package io.millrace.queue.retention;

import io.millrace.config.TopicSettings;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.OtherReadersField;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/// Answers a ListGroups with an [OtherReadersField].
///
/// @param others handles all other requests
public record OtherReadersHandler(
        ApiHandler<ListGroupsRequestData, ListGroupsResponseData> others,
        GroupPositionsHandler.Coordinators coordinators)
        implements ApiHandler<ListGroupsRequestData, ListGroupsResponseData> {

    @Override
    public Promise<ListGroupsResponseData> handle(RequestContext context, ListGroupsRequestData request) {
        var question = OtherReadersField.question(request).orElse(null);
        if (question == null
                || !context.access().allowsForTopic(Operation.DESCRIBE, question.topic())
                || (!question.queue().isEmpty()
                        && !context.access().allowsForGroup(Operation.DESCRIBE, question.queue())))
            return others.handle(context, request);
        int all = context.image()
                .topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(offsets -> offsets.partitions().size())
                .orElse(0);
        return coordinators
                .findPositions(context.shard(), queries(context.image(), question.topic()))
                .map(responses -> OtherReadersField.response(answer(responses.values(), question.queue(), all)));
    }

    private static List<PositionQuery> queries(ClusterImage image, String name) {
        var topic = image.readableTopic(name).orElse(null);
        if (topic == null) return List.of();
        var partitions = IntStream.range(0, topic.partitions().size()).boxed().toList();
        return new ConsumedTopic(
                        topic, image.viewsOf(topic.id()), List.of(TopicSettings.ALL_CONSUMERS), partitions, List.of())
                .queries();
    }

    /// A coordinator that refuses may be loading, or has been replaced.
    private static OtherReadersField.Answer answer(Collection<GroupResponse> responses, String queue, int all) {
        boolean hasConsumerGroups = false;
        boolean hasQueues = false;
        int answered = 0;
        for (var response : responses) {
            if (!(response instanceof PositionsFound(var topics))) continue;
            answered++;
            for (var found : topics) {
                hasConsumerGroups |= !found.slowest().isEmpty();
                hasQueues |= found.shareGroups().keySet().stream().anyMatch(group -> !group.equals(queue));
            }
        }
        return new OtherReadersField.Answer(hasConsumerGroups, hasQueues, answered, all);
    }
}
