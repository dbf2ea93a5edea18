package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.broker.group.PartitionEnds;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareStateFound;
import io.millrace.coordinator.group.state.ShareGroupCommand.FindShareState;
import io.millrace.coordinator.group.state.StatePartitions;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.ReadResult;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.SkippedEndField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// DescribeShareGroupOffsets, versions 0 and 1: how far share groups are in their partitions, and since version 1
/// their lag. The start offset of a partition that the group has never read is -1.
public final class DescribeShareGroupOffsetsHandler
        implements ApiHandler<DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData> {

    private static final long UNKNOWN_LAG = -1;
    private static final int MAX_READS_AT_A_TIME = 64;

    private final GroupCommandRouter groups;
    private final ShareStateStore states;
    private final PartitionEnds ends;

    /// @param states the state of share groups
    /// @param ends   the ends of partitions
    public DescribeShareGroupOffsetsHandler(GroupCommandRouter groups, ShareStateStore states, PartitionEnds ends) {
        this.groups = groups;
        this.states = states;
        this.ends = ends;
    }

    @Override
    public Promise<DescribeShareGroupOffsetsResponseData> handle(
            RequestContext context, DescribeShareGroupOffsetsRequestData request) {
        return IncrementalAnswer.of(
                        context,
                        request.groups(),
                        DescribeShareGroupOffsetsRequestGroup::groupId,
                        group -> describe(context, group),
                        group -> refused(context, group.groupId(), Errors.COORDINATOR_LOAD_IN_PROGRESS))
                .map(all -> new DescribeShareGroupOffsetsResponseData().setGroups(all));
    }

    private Promise<DescribeShareGroupOffsetsResponseGroup> describe(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup request) {
        var group = request.groupId();
        if (group.isEmpty()) return Promise.completed(refused(context, group, Errors.INVALID_GROUP_ID));
        return groups.submit(context.shard(), group, token -> new FindShareState(token, group))
                .flatMap(result -> switch (result) {
                    case ShareStateFound(var partitions) ->
                        describe(context, request, partitions)
                                .flatMap(found -> ShareStateField.isRequested(request)
                                        ? addStates(context, found)
                                        : Promise.completed(found));
                    case Refused(var code, var _) -> Promise.completed(refused(context, group, code));
                    default -> throw GroupErrorMapping.unexpectedResponse(result);
                });
    }

    private static DescribeShareGroupOffsetsResponseGroup refused(RequestContext context, String group, Errors code) {
        short clientCode = GroupErrorMapping.toClientCode(context, code);
        return new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(group)
                .setErrorCode(clientCode)
                .setErrorMessage(Errors.forCode(clientCode).message());
    }

    /// @param withState the partitions in which the group has state
    private Promise<DescribeShareGroupOffsetsResponseGroup> describe(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup request, StatePartitions withState) {
        var group = request.groupId();
        var topics = request.topics() == null ? allTopics(context, withState) : request.topics();
        return readStates(context, group, topics, withState)
                .flatMap(started -> ends.find(context.shard(), started.keySet()).map(found -> {
                    var response = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group);
                    for (var topic : topics) response.topics().add(topic(context, topic, started, found));
                    return response;
                }));
    }

    private Promise<DescribeShareGroupOffsetsResponseGroup> addStates(
            RequestContext context, DescribeShareGroupOffsetsResponseGroup group) {
        var limiter = new ConcurrencyLimiter(MAX_READS_AT_A_TIME);
        var added = new ArrayList<Promise<DescribeShareGroupOffsetsResponsePartition>>();
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                var id = new SharePartition(group.groupId(), topic.topicId(), partition.partitionIndex());
                var read = limiter.submit(
                        () -> states.inspect(context.shard(), id),
                        () -> new ReadResult.Refused(Errors.COORDINATOR_NOT_AVAILABLE));
                added.add(read.map(result -> switch (result) {
                    case ReadResult.Found(var state) ->
                        ShareStateField.with(state, partition).setStartOffset(state.startOffset());
                    case ReadResult.Refused(var code) ->
                        partition.setErrorCode(context.countError(code).code());
                }));
            }
        }
        return Promise.allOf(added).map(_ -> group);
    }

    /// All partitions in which the group has state. Deleted topics are left out.
    private static List<DescribeShareGroupOffsetsRequestTopic> allTopics(
            RequestContext context, StatePartitions withState) {
        var all = new ArrayList<DescribeShareGroupOffsetsRequestTopic>();
        withState
                .topics()
                .forEach((id, state) -> context.image()
                        .readableTopic(id)
                        .ifPresent(topic -> all.add(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic.name())
                                .setPartitions(List.copyOf(state.partitions())))));
        return all;
    }

    /// The state of each partition where the group has a start offset. A state that cannot be read counts as
    /// missing, as in Kafka.
    private Promise<Map<PartitionId, SummaryResult.Found>> readStates(
            RequestContext context,
            String group,
            List<DescribeShareGroupOffsetsRequestTopic> topics,
            StatePartitions withState) {
        var partitions = new ArrayList<SharePartition>();
        for (var topic : topics) {
            var existing = context.image().readableTopic(topic.topicName());
            var state = existing.isEmpty()
                    ? null
                    : withState.topics().get(existing.get().id());
            if (state == null) continue;
            for (int partition : topic.partitions())
                if (state.partitions().contains(partition))
                    partitions.add(new SharePartition(group, existing.get().id(), partition));
        }
        return states.summaries(context.shard(), partitions).map(results -> {
            var started = new HashMap<PartitionId, SummaryResult.Found>();
            results.forEach((partition, result) -> {
                if (result instanceof SummaryResult.Found found && found.startOffset() != ShareState.UNKNOWN_OFFSET)
                    started.put(new PartitionId(partition.topicId(), partition.partition()), found);
            });
            return started;
        });
    }

    private static DescribeShareGroupOffsetsResponseTopic topic(
            RequestContext context,
            DescribeShareGroupOffsetsRequestTopic topic,
            Map<PartitionId, SummaryResult.Found> started,
            Map<PartitionId, PartitionEnds.End> ends) {
        var response = new DescribeShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
        var existing = context.image().readableTopic(topic.topicName());
        existing.ifPresent(known -> response.setTopicId(known.id()));
        for (int partition : topic.partitions()) {
            var described = new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(partition)
                    .setStartOffset(ShareState.UNKNOWN_OFFSET)
                    .setLag(UNKNOWN_LAG);
            response.partitions().add(described);
            if (existing.isEmpty() || partition < 0) continue;
            var id = new PartitionId(existing.get().id(), partition);
            var state = started.get(id);
            if (state != null) describe(context, described, state, ends.get(id));
        }
        return response;
    }

    private static void describe(
            RequestContext context,
            DescribeShareGroupOffsetsResponsePartition partition,
            SummaryResult.Found state,
            PartitionEnds.@Nullable End end) {
        if (end == null || end.code() != Errors.NONE) {
            var code = context.countError(end == null ? Errors.UNKNOWN_SERVER_ERROR : end.code());
            partition.setErrorCode(code.code()).setErrorMessage(code.message());
            return;
        }
        boolean isCounted = state.completeCount() != ShareState.UNKNOWN_COUNT;
        // a new leader may not know yet how far the partition was committed
        long remaining = Math.max(0, end.offset() - state.startOffset() - state.completeCount());
        DeletedUnreadField.with(state.progress().deleted(), partition);
        SkippedEndField.with(state.progress().skippedEnd(), partition)
                .setStartOffset(state.startOffset())
                .setLeaderEpoch(state.leaderEpoch())
                .setLag(isCounted ? remaining : UNKNOWN_LAG);
    }
}
