package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.ShareCommand;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareResponse;
import io.millrace.coordinator.sharestate.ShareResponse.Done;
import io.millrace.coordinator.sharestate.ShareResponse.Found;
import io.millrace.coordinator.sharestate.ShareResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.ShareCapacityField;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The APIs of the share coordinator: InitializeShareGroupState, ReadShareGroupState and DeleteShareGroupState,
/// version 0, WriteShareGroupState and ReadShareGroupStateSummary, versions 0 and 1. Sent by brokers.
///
/// The partitions of a request may have different coordinators, and are processed independently of each other. As
/// in Kafka, a request without a group gets a response without partitions.
public final class ShareStateHandlers {

    private final ShareCoordinator coordinator;

    public ShareStateHandlers(ShareCoordinator coordinator) {
        this.coordinator = coordinator;
    }

    public Promise<InitializeShareGroupStateResponseData> initialize(
            RequestContext context, InitializeShareGroupStateRequestData request) {
        var results = Promise.allOf(withGroup(request.groupId(), request.topics()), topic -> {
            var result = new InitializeShareGroupStateResponseData.InitializeStateResult().setTopicId(topic.topicId());
            var partitions = Promise.allOf(topic.partitions(), partition -> {
                var id = new SharePartition(request.groupId(), topic.topicId(), partition.partition());
                return initialize(context, id, partition);
            });
            return partitions.map(result::setPartitions);
        });
        return results.map(new InitializeShareGroupStateResponseData()::setResults);
    }

    private Promise<InitializeShareGroupStateResponseData.PartitionResult> initialize(
            RequestContext context, SharePartition id, InitializeShareGroupStateRequestData.PartitionData partition) {
        LongFunction<ShareCommand> command =
                token -> new ShareCommand.Initialize(token, id, partition.stateEpoch(), partition.startOffset());
        return coordinator.submit(context.shard(), id, command).map(result -> {
            var code = errorOf(context, result);
            return new InitializeShareGroupStateResponseData.PartitionResult()
                    .setPartition(id.partition())
                    .setErrorCode(code.code())
                    .setErrorMessage(messageOf(code));
        });
    }

    public Promise<ReadShareGroupStateResponseData> read(
            RequestContext context, ReadShareGroupStateRequestData request) {
        var results = Promise.allOf(withGroup(request.groupId(), request.topics()), topic -> {
            var result = new ReadShareGroupStateResponseData.ReadStateResult().setTopicId(topic.topicId());
            var partitions = Promise.allOf(topic.partitions(), partition -> {
                var id = new SharePartition(request.groupId(), topic.topicId(), partition.partition());
                return read(context, id, partition);
            });
            return partitions.map(result::setPartitions);
        });
        return results.map(new ReadShareGroupStateResponseData()::setResults);
    }

    private Promise<ReadShareGroupStateResponseData.PartitionResult> read(
            RequestContext context, SharePartition id, ReadShareGroupStateRequestData.PartitionData partition) {
        return coordinator
                .submit(context.shard(), id, token -> new ShareCommand.Read(token, id, partition.leaderEpoch()))
                .map(result -> {
                    var code = errorOf(context, result);
                    var answer = new ReadShareGroupStateResponseData.PartitionResult()
                            .setPartition(id.partition())
                            .setErrorCode(code.code())
                            .setErrorMessage(messageOf(code));
                    if (!(result instanceof Found(var state))) return answer;
                    return ProgressFields.with(state.progress(), answer)
                            .setStateEpoch(state.epoch())
                            .setStartOffset(state.startOffset())
                            .setStateBatches(ShareStateMessages.batches(state));
                });
    }

    public Promise<WriteShareGroupStateResponseData> write(
            RequestContext context, WriteShareGroupStateRequestData request) {
        var results = Promise.allOf(withGroup(request.groupId(), request.topics()), topic -> {
            var result = new WriteShareGroupStateResponseData.WriteStateResult().setTopicId(topic.topicId());
            var partitions = Promise.allOf(topic.partitions(), partition -> {
                var id = new SharePartition(request.groupId(), topic.topicId(), partition.partition());
                return write(context, id, partition);
            });
            return partitions.map(result::setPartitions);
        });
        return results.map(new WriteShareGroupStateResponseData()::setResults);
    }

    private Promise<WriteShareGroupStateResponseData.PartitionResult> write(
            RequestContext context, SharePartition id, WriteShareGroupStateRequestData.PartitionData partition) {
        var response = ShareStateMessages.change(partition)
                .map(change -> coordinator.submit(
                        context.shard(),
                        id,
                        token -> new ShareCommand.Write(
                                token,
                                id,
                                change.epoch(),
                                change.leaderEpoch(),
                                change.startOffset(),
                                change.completeCount(),
                                change.batches(),
                                change.progress())))
                .orElseGet(() -> Promise.completed(new Refused(Errors.INVALID_REQUEST)));
        return response.map(result -> {
            var code = errorOf(context, result);
            return new WriteShareGroupStateResponseData.PartitionResult()
                    .setPartition(id.partition())
                    .setErrorCode(code.code())
                    .setErrorMessage(messageOf(code));
        });
    }

    public Promise<DeleteShareGroupStateResponseData> delete(
            RequestContext context, DeleteShareGroupStateRequestData request) {
        var results = Promise.allOf(withGroup(request.groupId(), request.topics()), topic -> {
            var result = new DeleteShareGroupStateResponseData.DeleteStateResult().setTopicId(topic.topicId());
            var partitions = Promise.allOf(topic.partitions(), partition -> {
                var id = new SharePartition(request.groupId(), topic.topicId(), partition.partition());
                return delete(context, id);
            });
            return partitions.map(result::setPartitions);
        });
        return results.map(new DeleteShareGroupStateResponseData()::setResults);
    }

    private Promise<DeleteShareGroupStateResponseData.PartitionResult> delete(
            RequestContext context, SharePartition id) {
        return coordinator
                .submit(context.shard(), id, token -> new ShareCommand.Delete(token, id))
                .map(result -> {
                    var code = errorOf(context, result);
                    return new DeleteShareGroupStateResponseData.PartitionResult()
                            .setPartition(id.partition())
                            .setErrorCode(code.code())
                            .setErrorMessage(messageOf(code));
                });
    }

    public Promise<ReadShareGroupStateSummaryResponseData> readSummary(
            RequestContext context, ReadShareGroupStateSummaryRequestData request) {
        int states = ShareCapacityField.read(request);
        if (states > 0) {
            var response = new ReadShareGroupStateSummaryResponseData();
            return coordinator
                    .hasCapacity(context.shard(), request.groupId(), states)
                    .map(hasCapacity -> hasCapacity ? response : ShareCapacityField.refuse(response));
        }
        var results = Promise.allOf(withGroup(request.groupId(), request.topics()), topic -> {
            var result =
                    new ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult().setTopicId(topic.topicId());
            var partitions = Promise.allOf(topic.partitions(), partition -> {
                var id = new SharePartition(request.groupId(), topic.topicId(), partition.partition());
                return readSummary(context, id);
            });
            return partitions.map(result::setPartitions);
        });
        return results.map(new ReadShareGroupStateSummaryResponseData()::setResults);
    }

    private Promise<ReadShareGroupStateSummaryResponseData.PartitionResult> readSummary(
            RequestContext context, SharePartition id) {
        return coordinator
                .submit(context.shard(), id, token -> new ShareCommand.ReadSummary(token, id))
                .map(result -> {
                    var code = errorOf(context, result);
                    var answer = new ReadShareGroupStateSummaryResponseData.PartitionResult()
                            .setPartition(id.partition())
                            .setErrorCode(code.code())
                            .setErrorMessage(messageOf(code));
                    if (!(result instanceof Found(var state))) return answer;
                    ProgressFields.with(state.progress().withoutFinished(), answer);
                    return RecordLockField.with(state.lastLock(), answer)
                            .setStateEpoch(state.epoch())
                            .setLeaderEpoch(state.leaderEpoch())
                            .setStartOffset(state.startOffset())
                            .setDeliveryCompleteCount(state.completeCount());
                });
    }

    private static <T> List<T> withGroup(String group, List<T> topics) {
        return group.isEmpty() ? List.of() : topics;
    }

    /// A missing topic is not the coordinator's own, so this error is not mapped.
    private static Errors errorOf(RequestContext context, ShareResponse response) {
        return switch (response) {
            case Done _, Found _ -> Errors.NONE;
            case Refused(var code) ->
                context.countError(
                        code == Errors.UNKNOWN_TOPIC_OR_PARTITION ? code : GroupErrorMapping.toClientError(code));
        };
    }

    private static @Nullable String messageOf(Errors code) {
        return code == Errors.NONE ? null : code.message();
    }
}
