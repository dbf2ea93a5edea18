package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Deletes old records of random partitions periodically.
public final class DeleteRecordsWorkload extends PeriodicWorkload {

    private static final int DELETE_RECORDS = 2;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int MAX_PAUSE_MS = 10_000;
    private static final int DELETIONS_PER_POWER_FAILURE = 30;

    /// Errors after which the records may have been deleted or not.
    private static final Set<Errors> UNKNOWN_OUTCOME = Set.of(
            Errors.REQUEST_TIMED_OUT,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.OFFSET_OUT_OF_RANGE); // a new leader does not know yet how much is committed

    public DeleteRecordsWorkload(WorkloadContext context, TopicHistory history) {
        this(context, history, MAX_PAUSE_MS);
    }

    public DeleteRecordsWorkload(WorkloadContext context, TopicHistory history, int maxPauseMs) {
        super(context, history, maxPauseMs);
    }

    @Override
    void runOnce() {
        int partition = client.random().nextInt(history.partitions());
        long end = history.endOffset(partition);
        if (end > 0) deleteRecords(partition, client.random().nextLong(end + 1));
        start();
    }

    private void deleteRecords(int partition, long before) {
        setPending(true);
        history.retentionModel().onDeleteRequested(partition, before);
        client.metadata().topic(history.topic()).thenAccept(topic -> {
            var leader = topic.leaderAddress(partition);
            if (leader == null) {
                onResponse(partition, before, null);
                return;
            }
            var part = new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(before);
            var request = new DeleteRecordsRequestData()
                    .setTimeoutMs(REQUEST_TIMEOUT_MS)
                    .setTopics(List.of(
                            new DeleteRecordsTopic().setName(history.topic()).setPartitions(List.of(part))));
            client.<DeleteRecordsResponseData>send(leader, request, DELETE_RECORDS, REQUEST_TIMEOUT_MS)
                    .thenAccept(result -> onResponse(
                            partition,
                            before,
                            result.map(response -> response.topics().iterator().next())
                                    .map(response ->
                                            response.partitions().iterator().next())
                                    .orElse(null)));
        });
    }

    private void onResponse(int partition, long before, @Nullable DeleteRecordsPartitionResult response) {
        setPending(false);
        var code = response == null ? Errors.REQUEST_TIMED_OUT : Errors.forCode(response.errorCode());
        if (response != null && code == Errors.NONE) {
            if (response.lowWatermark() < before)
                throw new InvariantViolation(
                        "P3",
                        "records before offset %d were deleted, but the log starts at %d"
                                .formatted(before, response.lowWatermark()));
            history.onDeleted(partition, before);
            client.simulation().onAcknowledged(client.random(), DELETIONS_PER_POWER_FAILURE);
            return;
        }
        client.metadata().invalidate(history.topic());
        boolean isForbidden = history.spec().isCompacted() && code == Errors.POLICY_VIOLATION;
        if (!isForbidden && !UNKNOWN_OUTCOME.contains(code))
            throw new InvariantViolation(
                    "P3", "deleting records of %s-%d failed with %s".formatted(history.topic(), partition, code));
    }

    @Override
    public String toString() {
        return "deleting records";
    }
}
