package io.millrace.queue.retention;

import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.model.retention.GroupPosition;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.operation.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Tells other nodes how far the groups of this node have consumed topics.
public final class GroupPositionsHandler {

    private static final int MAX_UNKNOWN_PARTITIONS = 500;

    /// Asks the group coordinators of this node.
    @FunctionalInterface
    public interface Coordinators {

        /// @param caller the shard of the calling loop, on which the promise completes
        /// @return the response of each coordinator, by its partition of `__consumer_offsets`
        Promise<Map<Integer, GroupResponse>> findPositions(Shard caller, List<PositionQuery> queries);
    }

    private final Coordinators coordinators;
    private final ShareStateStore shareStates;

    /// @param shareStates the state of share groups
    public GroupPositionsHandler(Coordinators coordinators, ShareStateStore shareStates) {
        this.coordinators = coordinators;
        this.shareStates = shareStates;
    }

    public Promise<Reply<GroupPositions>> answer(RequestContext context, GroupPositionsOperation.Question question) {
        var queries = question.queries();
        if (queries.stream().anyMatch(query -> hasTooManyPartitions(context.image(), query)))
            return Promise.completed(Reply.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, ""));
        return coordinators
                .findPositions(
                        context.shard(), question.skipsHidden() ? skippingHidden(context.image(), queries) : queries)
                .flatMap(responses -> positions(context.shard(), queries, responses))
                .map(Reply::of);
    }

    /// The work for all groups is their number times that of the partitions. If the sender knows more partitions
    /// than this node yet, it asks again later.
    private static boolean hasTooManyPartitions(ClusterImage image, PositionQuery query) {
        int asked = query.topic().partitions().size();
        return query.group() == null
                && asked > MAX_UNKNOWN_PARTITIONS
                && asked
                        > image.readableTopic(query.topic().topicId())
                                .map(topic -> topic.partitions().size())
                                .orElse(0);
    }

    /// A member may not have fetched the offsets that have nothing to read yet. Only in a view does it go on after
    /// their deletion: in a topic it would reset its position, and could skip records.
    private static List<PositionQuery> skippingHidden(ClusterImage image, List<PositionQuery> queries) {
        return queries.stream()
                .map(query -> {
                    var id = query.topic().topicId();
                    return new PositionQuery(
                            query.topic(), query.group(), !image.sourceId(id).equals(id));
                })
                .toList();
    }

    /// The answers of all coordinators together. One that refuses may be loading, or has been replaced.
    private Promise<GroupPositions> positions(
            Shard caller, List<PositionQuery> queries, Map<Integer, GroupResponse> responses) {
        var positions = GroupPositions.none(queries.size());
        var queriesOf = new LinkedHashMap<SharePartition, Integer>();
        responses.forEach((coordinator, response) -> {
            switch (response) {
                case PositionsFound(var topics) -> {
                    positions.coordinators().add(coordinator);
                    for (int i = 0; i < topics.size(); i++) {
                        int query = i;
                        var topicId = queries.get(i).topic().topicId();
                        var found = topics.get(i);
                        found.slowest().forEach((partition, position) -> positions.add(query, partition, position));
                        found.shareGroups().forEach((group, partitions) -> {
                            for (int partition : partitions)
                                queriesOf.put(new SharePartition(group, topicId, partition), query);
                        });
                    }
                }
                case Refused _ -> {}
                default -> throw GroupErrorMapping.unexpectedResponse(response);
            }
        });
        return shareStates.summaries(caller, queriesOf.keySet()).map(results -> {
            queriesOf.forEach((partition, query) -> positions.add(
                    query,
                    partition.partition(),
                    new GroupPosition(partition.group(), startOffset(results.get(partition)))));
            return positions;
        });
    }

    /// All records before it are done. A group whose state cannot be read keeps its records, and so does a group
    /// that began after the first record: skipping is not consuming.
    private static long startOffset(@Nullable SummaryResult result) {
        return result instanceof SummaryResult.Found found && !found.hasSkipped()
                ? found.startOffset()
                : GroupPosition.NOTHING_CONSUMED;
    }
}
