package io.millrace.broker.group.api;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.KeyedLists;
import io.millrace.wire.SkippedEndField;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// AlterShareGroupOffsets, version 0: sets where a share group without members continues. The group is created if
/// it does not exist.
public final class AlterShareGroupOffsetsHandler
        implements ApiHandler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {

    private static final int MAX_RESETS_AT_A_TIME = 64;

    private final BusyWorkers workers;
    private final ShareStateStore states;

    /// @param states the state of share groups
    public AlterShareGroupOffsetsHandler(BusyWorkers workers, ShareStateStore states) {
        this.workers = workers;
        this.states = states;
    }

    /// First the group coordinator learns for which partitions the group has state, so that this state can be
    /// found and deleted later.
    @Override
    public Promise<AlterShareGroupOffsetsResponseData> handle(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        var group = request.groupId();
        if (group.isEmpty()) return Promise.completed(refused(context, new Refused(Errors.INVALID_GROUP_ID)));
        var existing = existingPartitions(context, request);
        var image = context.image();
        boolean isRestore = ConnectionState.isNode(context.connection())
                && existing.byTopic().keySet().stream()
                        .allMatch(id -> ReservedTopics.contains(image, image.sourceId(id)));
        LongFunction<GroupCommand> add = token -> new AddShareState(token, group, existing, isRestore);
        var added = isRestore
                ? workers.groups().submit(context.shard(), group, add)
                : workers.submitIfNone(context.shard(), group, add);
        return added.flatMap(result -> switch (result) {
            case Done _ -> reset(context, request);
            case Refused refused -> Promise.completed(refused(context, refused));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        });
    }

    private static AlterShareGroupOffsetsResponseData refused(RequestContext context, Refused refused) {
        short code = GroupErrorMapping.toClientCode(context, refused.code());
        return new AlterShareGroupOffsetsResponseData()
                .setErrorCode(code)
                .setErrorMessage(GroupErrorMapping.messageOf(code, refused.reason()));
    }

    private static PartitionSet existingPartitions(RequestContext context, AlterShareGroupOffsetsRequestData request) {
        var existing = new TreeMap<Uuid, Set<Integer>>();
        for (var topic : request.topics()) {
            var found = context.image().shareableTopic(topic.topicName());
            if (found.isEmpty()) continue;
            for (var partition : topic.partitions()) {
                if (found.get().partition(partition.partitionIndex()).isPresent())
                    existing.computeIfAbsent(found.get().id(), _ -> new TreeSet<>())
                            .add(partition.partitionIndex());
            }
        }
        return new PartitionSet(existing);
    }

    private Promise<AlterShareGroupOffsetsResponseData> reset(
            RequestContext context, AlterShareGroupOffsetsRequestData request) {
        var limiter = new ConcurrencyLimiter(MAX_RESETS_AT_A_TIME);
        var topics = new ArrayList<Promise<AlterShareGroupOffsetsResponseTopic>>();
        for (var topic : request.topics()) topics.add(reset(context, request.groupId(), topic, limiter));
        return Promise.allOf(topics)
                .map(all -> new AlterShareGroupOffsetsResponseData()
                        .setResponses(KeyedLists.of(all, AlterShareGroupOffsetsResponseTopicCollection::new)));
    }

    private Promise<AlterShareGroupOffsetsResponseTopic> reset(
            RequestContext context,
            String group,
            AlterShareGroupOffsetsRequestTopic topic,
            ConcurrencyLimiter limiter) {
        var response = new AlterShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
        var existing = context.image().shareableTopic(topic.topicName());
        existing.ifPresent(found -> response.setTopicId(found.id()));
        var partitions = new ArrayList<Promise<AlterShareGroupOffsetsResponsePartition>>();
        for (var partition : topic.partitions()) {
            boolean exists = existing.isPresent()
                    && existing.get().partition(partition.partitionIndex()).isPresent();
            var result = exists
                    ? limiter.submit(
                            () -> reset(context, group, existing.get().id(), partition),
                            () -> Errors.COORDINATOR_NOT_AVAILABLE)
                    : Promise.completed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            partitions.add(result.map(code -> new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(context.countError(code).code())
                    .setErrorMessage(messageOf(code))));
        }
        return Promise.allOf(partitions).map(response::setPartitions);
    }

    private static @Nullable String messageOf(Errors code) {
        if (code == Errors.POLICY_VIOLATION) return ClientState.SHARE_STATES_FULL;
        return code == Errors.NONE ? null : code.message();
    }

    private Promise<Errors> reset(
            RequestContext context, String group, Uuid topicId, AlterShareGroupOffsetsRequestPartition partition) {
        var id = new SharePartition(group, topicId, partition.partitionIndex());
        var copy = ConnectionState.isNode(context.connection()) ? ShareStateField.read(partition) : null;
        if (copy != null) return add(context, id, copy);
        // a reset forgets which records the group has skipped, but a restore must not
        long skippedEnd = Math.max(0, Math.min(SkippedEndField.read(partition), partition.startOffset()));
        var progress = new Progress(OffsetSet.EMPTY, skippedEnd);
        return replace(context, id, new ShareState(0, 0, partition.startOffset(), 0, List.of(), progress));
    }

    /// See [ShareStateField].
    private Promise<Errors> add(RequestContext context, SharePartition id, ShareState copy) {
        return states.inspect(context.shard(), id).flatMap(result -> switch (result) {
            case ShareStateStore.ReadResult.Refused(var code) -> Promise.completed(code);
            case ShareStateStore.ReadResult.Found(var stored) -> {
                var union = stored.union(copy);
                yield union.equals(stored) ? Promise.completed(Errors.NONE) : replace(context, id, union);
            }
        });
    }

    /// The reset makes the leader of the partition read the state again.
    private Promise<Errors> replace(RequestContext context, SharePartition id, ShareState wanted) {
        boolean hasMore = !wanted.batches().isEmpty() || !wanted.progress().equals(Progress.NONE);
        return states.reset(context.shard(), id, wanted.startOffset())
                .flatMap(code -> code == Errors.NONE && hasMore ? write(context, id, wanted) : Promise.completed(code));
    }

    private Promise<Errors> write(RequestContext context, SharePartition id, ShareState wanted) {
        return states.summaries(context.shard(), List.of(id)).flatMap(results -> {
            if (!(results.get(id) instanceof ShareStateStore.SummaryResult.Found state))
                return Promise.completed(Errors.COORDINATOR_NOT_AVAILABLE);
            var change = new ShareStateStore.Change(
                    state.epoch(),
                    state.leaderEpoch(),
                    wanted.startOffset(),
                    wanted.completeCount(),
                    wanted.batches(),
                    wanted.progress());
            return states.write(context.shard(), id, change);
        });
    }
}
