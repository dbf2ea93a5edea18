package io.millrace.queue.retention;

import io.millrace.config.TopicSettings;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.OtherReadersOperation;
import io.millrace.wire.operation.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/// Answers an [OtherReadersOperation].
///
/// @param submitToAll submits a command to every group coordinator of this node
public record OtherReadersHandler(
        GroupPositionsHandler.Coordinators coordinators,
        BiFunction<Shard, LongFunction<GroupCommand>, Promise<Map<Integer, GroupResponse>>> submitToAll,
        Shards shards) {

    /// In these states the subscriptions of a classic group may be unknown, so that it is listed for every topic.
    /// What such a group has read is known from its fetches.
    private static final Set<String> STATES_WITHOUT_SUBSCRIPTION = Set.of("Empty", "PreparingRebalance");

    public Promise<Reply<OtherReadersOperation.Answer>> answer(
            RequestContext context, OtherReadersOperation.Question question) {
        int all = context.image()
                .topic(TopicNameRules.CONSUMER_OFFSETS)
                .map(offsets -> offsets.partitions().size())
                .orElse(0);
        var queries = queries(context.image(), question.topic());
        // positions come first, so that a coordinator that is still loading makes the client ask again
        return coordinators.findPositions(context.shard(), queries).flatMap(responses -> {
            var signs = new ArrayList<>(List.of(mayBeFetched(context, question.topic())));
            for (var query : queries)
                signs.add(mayHaveSubscribers(context, query.topic().topic(), question.queue()));
            return Promise.allOf(signs)
                    .map(found -> Reply.of(combine(responses.values(), question.queue(), found.contains(true), all)));
        });
    }

    /// Nodes remember fetches only in memory. A leader knows of all fetches only in the first leader epoch,
    /// because every restart or change of the leader begins another epoch.
    private Promise<Boolean> mayBeFetched(RequestContext context, String name) {
        var topic = context.image().topic(name).orElse(null);
        if (topic == null)
            return Promise.completed(context.image().readableTopic(name).isPresent());
        if (topic.partitions().stream().anyMatch(partition -> partition.leaderEpoch() > 0))
            return Promise.completed(true);
        var byShard = shards.all().stream()
                .map(shard -> shards.call(
                        shard, context.shard(), owner -> Promise.completed(owner.isFetched(topic.id())), () -> true))
                .toList();
        return Promise.allOf(byShard).map(fetched -> fetched.contains(true));
    }

    private Promise<Boolean> mayHaveSubscribers(RequestContext context, String topic, String queue) {
        return submitToAll
                .apply(context.shard(), token -> new GroupCommand.ListAll(token, Set.of(), Set.of(), topic))
                .map(responses ->
                        responses.values().stream().anyMatch(response -> mayHaveSubscribers(response, queue)));
    }

    private static boolean mayHaveSubscribers(GroupResponse response, String queue) {
        if (!(response instanceof GroupResponse.Listed(var groups))) return true;
        return groups.stream()
                .anyMatch(
                        group -> !group.group().equals(queue) && !STATES_WITHOUT_SUBSCRIPTION.contains(group.state()));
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
    private static OtherReadersOperation.Answer combine(
            Collection<GroupResponse> responses, String queue, boolean mayHaveConsumers, int all) {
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
        return new OtherReadersOperation.Answer(hasConsumerGroups, hasQueues, mayHaveConsumers, answered, all);
    }
}
