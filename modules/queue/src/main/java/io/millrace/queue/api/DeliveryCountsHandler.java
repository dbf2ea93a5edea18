package io.millrace.queue.api;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.queue.delivery.PartitionDeliveries;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.DeliveryCountsOperation;
import io.millrace.wire.operation.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Answers a [DeliveryCountsOperation] for the partitions that this node leads.
public final class DeliveryCountsHandler {

    private final ShareDeliveries deliveries;
    private final ShareStateStore states;

    public DeliveryCountsHandler(ShareRequests requests, ShareStateStore states) {
        this.deliveries = requests.deliveries();
        this.states = states;
    }

    public Promise<Reply<List<DescribeShareGroupOffsetsResponseGroup>>> answer(
            RequestContext context, List<DescribeShareGroupOffsetsRequestGroup> groups) {
        return IncrementalAnswer.of(
                        context,
                        groups,
                        DescribeShareGroupOffsetsRequestGroup::groupId,
                        group -> describe(context, group),
                        group -> new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(context.countError(Errors.COORDINATOR_LOAD_IN_PROGRESS)
                                        .code()))
                .map(Reply::of);
    }

    private Promise<DescribeShareGroupOffsetsResponseGroup> describe(
            RequestContext context, DescribeShareGroupOffsetsRequestGroup request) {
        var group = new DescribeShareGroupOffsetsResponseGroup().setGroupId(request.groupId());
        if (request.groupId().isEmpty() || request.topics() == null)
            return Promise.completed(group.setErrorCode(
                    context.countError(Errors.INVALID_REQUEST).code()));
        var wanted = new LinkedHashMap<SharePartition, DescribeShareGroupOffsetsResponsePartition>();
        for (var topic : request.topics()) group.topics().add(prepare(context, request.groupId(), topic, wanted));
        // unlike a count, that question decides where a new group begins
        boolean asksIfFinished =
                PrivateTag.FINISHED.isIn(request) && context.access().allowsInCluster(Operation.CLUSTER_ACTION);
        return states.summaries(context.shard(), wanted.keySet())
                .flatMap(stored -> Promise.allOf(
                        wanted.entrySet(),
                        entry -> asksIfFinished
                                ? markIfFinished(context, entry.getKey(), stored.get(entry.getKey()), entry.getValue())
                                : count(context, entry.getKey(), stored.get(entry.getKey()), entry.getValue())))
                .map(_ -> group);
    }

    /// @param wanted gets the partitions that exist, each once
    private static DescribeShareGroupOffsetsResponseTopic prepare(
            RequestContext context,
            String group,
            DescribeShareGroupOffsetsRequestTopic request,
            Map<SharePartition, DescribeShareGroupOffsetsResponsePartition> wanted) {
        var response = new DescribeShareGroupOffsetsResponseTopic().setTopicName(request.topicName());
        var topic = context.image().shareableTopic(request.topicName());
        topic.ifPresent(known -> response.setTopicId(known.id()));
        for (int index : request.partitions()) {
            var partition = new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(index)
                    .setStartOffset(ShareState.UNKNOWN_OFFSET);
            response.partitions().add(partition);
            if (topic.flatMap(known -> known.partition(index)).isEmpty())
                refuse(context, partition, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            else if (wanted.putIfAbsent(new SharePartition(group, response.topicId(), index), partition) != null)
                refuse(context, partition, Errors.INVALID_REQUEST);
        }
        return response;
    }

    private Promise<Boolean> count(
            RequestContext context,
            SharePartition key,
            @Nullable SummaryResult stored,
            DescribeShareGroupOffsetsResponsePartition response) {
        if (!(stored instanceof SummaryResult.Found found)) {
            refuse(context, response, Errors.COORDINATOR_NOT_AVAILABLE);
            return Promise.completed(false);
        }
        return askOwner(context, key, owner -> owner.count(key, found), Optional.<DeliveryCounts>empty())
                .map(counts -> {
                    counts.ifPresentOrElse(
                            known -> DeliveryCountsOperation.write(known, response),
                            () -> refuse(context, response, Errors.NOT_LEADER_OR_FOLLOWER));
                    return counts.isPresent();
                });
    }

    private Promise<Boolean> markIfFinished(
            RequestContext context,
            SharePartition key,
            @Nullable SummaryResult stored,
            DescribeShareGroupOffsetsResponsePartition response) {
        if (!(stored instanceof SummaryResult.Found found)) return Promise.completed(false);
        return askOwner(context, key, owner -> owner.hasFinished(key, found), false)
                .map(isFinished -> {
                    if (isFinished) PrivateTag.FINISHED.add(response);
                    return isFinished;
                });
    }

    /// @param unknown the result if the loop of the partition has ended
    private <T> Promise<T> askOwner(
            RequestContext context, SharePartition key, Function<PartitionDeliveries, Promise<T>> question, T unknown) {
        var shards = deliveries.shards();
        var owner = shards.owner(context.image().sourceId(key.topicId()), key.partition());
        return shards.call(owner, context.shard(), shard -> question.apply(deliveries.of(shard)), () -> unknown);
    }

    private static void refuse(
            RequestContext context, DescribeShareGroupOffsetsResponsePartition partition, Errors code) {
        partition.setErrorCode(context.countError(code).code()).setErrorMessage(code.message());
    }
}
