package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// A request to a share coordinator about one partition.
///
/// @param <R>      the part of the response about the partition
/// @param resultIn finds that part in a response
/// @param codeOf   its error code
record PartitionRequest<R>(
        SharePartition partition,
        ApiKeys api,
        int version,
        ApiMessage message,
        Function<ApiMessage, R> resultIn,
        ToIntFunction<R> codeOf) {

    Errors errorOf(R result) {
        return Errors.forCode((short) codeOf.applyAsInt(result));
    }

    static PartitionRequest<InitializeShareGroupStateResponseData.PartitionResult> initialize(
            SharePartition partition, int epoch, long startOffset) {
        var data = new InitializeShareGroupStateRequestData.PartitionData()
                .setPartition(partition.partition())
                .setStateEpoch(epoch)
                .setStartOffset(startOffset);
        var topic = new InitializeShareGroupStateRequestData.InitializeStateData()
                .setTopicId(partition.topicId())
                .setPartitions(List.of(data));
        return new PartitionRequest<>(
                partition,
                ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                0,
                new InitializeShareGroupStateRequestData()
                        .setGroupId(partition.group())
                        .setTopics(List.of(topic)),
                response -> ((InitializeShareGroupStateResponseData) response)
                        .results()
                        .getFirst()
                        .partitions()
                        .getFirst(),
                InitializeShareGroupStateResponseData.PartitionResult::errorCode);
    }

    static PartitionRequest<ReadShareGroupStateResponseData.PartitionResult> read(
            SharePartition partition, int leaderEpoch) {
        var data = new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(partition.partition())
                .setLeaderEpoch(leaderEpoch);
        var topic = new ReadShareGroupStateRequestData.ReadStateData()
                .setTopicId(partition.topicId())
                .setPartitions(List.of(data));
        return new PartitionRequest<>(
                partition,
                ApiKeys.READ_SHARE_GROUP_STATE,
                0,
                new ReadShareGroupStateRequestData()
                        .setGroupId(partition.group())
                        .setTopics(List.of(topic)),
                response -> ((ReadShareGroupStateResponseData) response)
                        .results()
                        .getFirst()
                        .partitions()
                        .getFirst(),
                ReadShareGroupStateResponseData.PartitionResult::errorCode);
    }

    static PartitionRequest<ReadShareGroupStateSummaryResponseData.PartitionResult> readSummary(
            SharePartition partition) {
        var data = new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition.partition());
        var topic = new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                .setTopicId(partition.topicId())
                .setPartitions(List.of(data));
        return new PartitionRequest<>(
                partition,
                ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
                1,
                new ReadShareGroupStateSummaryRequestData()
                        .setGroupId(partition.group())
                        .setTopics(List.of(topic)),
                response -> ((ReadShareGroupStateSummaryResponseData) response)
                        .results()
                        .getFirst()
                        .partitions()
                        .getFirst(),
                ReadShareGroupStateSummaryResponseData.PartitionResult::errorCode);
    }

    static PartitionRequest<DeleteShareGroupStateResponseData.PartitionResult> delete(SharePartition partition) {
        var data = new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition.partition());
        var topic = new DeleteShareGroupStateRequestData.DeleteStateData()
                .setTopicId(partition.topicId())
                .setPartitions(List.of(data));
        return new PartitionRequest<>(
                partition,
                ApiKeys.DELETE_SHARE_GROUP_STATE,
                0,
                new DeleteShareGroupStateRequestData()
                        .setGroupId(partition.group())
                        .setTopics(List.of(topic)),
                response -> ((DeleteShareGroupStateResponseData) response)
                        .results()
                        .getFirst()
                        .partitions()
                        .getFirst(),
                DeleteShareGroupStateResponseData.PartitionResult::errorCode);
    }
}
