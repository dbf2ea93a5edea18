package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.OffsetRange;
import io.millrace.queue.sharestate.ShareStateStore.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/// Converts states of share groups to fields of Kafka's requests and responses, and back.
final class ShareStateMessages {

    private ShareStateMessages() {}

    /// The change in a request; empty if it is not valid.
    static Optional<Change> change(WriteShareGroupStateRequestData.PartitionData partition) {
        try {
            var batches = new ArrayList<StateBatch>(partition.stateBatches().size());
            for (var batch : partition.stateBatches()) {
                if (batch.lastOffset() < batch.firstOffset() || batch.lastOffset() == Long.MAX_VALUE)
                    return Optional.empty();
                batches.add(batch(
                        batch.firstOffset(), batch.lastOffset(), batch.deliveryState(), batch.deliveryCount(), batch));
            }
            return Optional.of(new Change(
                    partition.stateEpoch(),
                    partition.leaderEpoch(),
                    partition.startOffset(),
                    partition.deliveryCompleteCount(),
                    List.copyOf(batches),
                    ProgressFields.progress(partition)));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // the sender gets INVALID_REQUEST
        }
    }

    static List<ReadShareGroupStateResponseData.StateBatch> batches(ShareState state) {
        return state.batches().stream()
                .map(batch -> withTags(batch, new ReadShareGroupStateResponseData.StateBatch())
                        .setFirstOffset(batch.offsets().first())
                        .setLastOffset(batch.offsets().end() - 1)
                        .setDeliveryState(batch.state().number())
                        .setDeliveryCount((short) batch.deliveryCount()))
                .toList();
    }

    /// The state in a successful response to a leader.
    static ShareState state(ReadShareGroupStateResponseData.PartitionResult result, int leaderEpoch) {
        var batches = result.stateBatches().stream()
                .map(batch -> batch(
                        batch.firstOffset(), batch.lastOffset(), batch.deliveryState(), batch.deliveryCount(), batch))
                .toList();
        var progress = ProgressFields.progress(result);
        return new ShareState(
                        result.stateEpoch(),
                        leaderEpoch,
                        result.startOffset(),
                        ShareState.UNKNOWN_COUNT,
                        batches,
                        progress)
                .counted();
    }

    /// @param tags the batch with its tagged fields
    private static StateBatch batch(long first, long last, byte state, short deliveryCount, Message tags) {
        var pause = ProgressFields.pause(ProgressFields.in(tags));
        var offsets = new OffsetRange(first, last + 1);
        return new StateBatch(offsets, DeliveryState.of(state), deliveryCount, pause, RecordLockField.read(tags));
    }

    private static <M extends Message> M withTags(StateBatch batch, M message) {
        return RecordLockField.with(batch.lock(), ProgressFields.with(batch.pause(), message));
    }

    /// @param changes by partition, all of the same group
    static WriteShareGroupStateRequestData request(String group, Map<SharePartition, Change> changes) {
        var topics = new LinkedHashMap<Uuid, WriteStateData>();
        changes.forEach((partition, change) -> topics.computeIfAbsent(
                        partition.topicId(), id -> new WriteStateData().setTopicId(id))
                .partitions()
                .add(ProgressFields.with(change.progress(), new WriteShareGroupStateRequestData.PartitionData())
                        .setPartition(partition.partition())
                        .setStateEpoch(change.epoch())
                        .setLeaderEpoch(change.leaderEpoch())
                        .setStartOffset(change.startOffset())
                        .setDeliveryCompleteCount(change.completeCount())
                        .setStateBatches(change.batches().stream()
                                .map(ShareStateMessages::batch)
                                .toList())));
        return new WriteShareGroupStateRequestData().setGroupId(group).setTopics(new ArrayList<>(topics.values()));
    }

    private static WriteShareGroupStateRequestData.StateBatch batch(StateBatch batch) {
        return withTags(batch, new WriteShareGroupStateRequestData.StateBatch())
                .setFirstOffset(batch.offsets().first())
                .setLastOffset(batch.offsets().end() - 1)
                .setDeliveryState(batch.state().number())
                .setDeliveryCount((short) batch.deliveryCount());
    }

    /// The error code of each partition.
    static Map<SharePartition, Errors> errorCodes(String group, WriteShareGroupStateResponseData response) {
        var codes = new HashMap<SharePartition, Errors>();
        for (var topic : response.results()) {
            for (var partition : topic.partitions()) {
                codes.put(
                        new SharePartition(group, topic.topicId(), partition.partition()),
                        Errors.forCode(partition.errorCode()));
            }
        }
        return codes;
    }
}
