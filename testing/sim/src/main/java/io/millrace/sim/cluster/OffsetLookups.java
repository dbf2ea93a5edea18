package io.millrace.sim.cluster;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Asks the leader of a tiered partition for offsets: by time, by leader epoch, and where its tiers begin and end.
/// Compares the answers with what was committed (O5). Runs on the client's event loop.
final class OffsetLookups {

    private static final int LIST_OFFSETS = 10;
    private static final int OFFSET_FOR_LEADER_EPOCH = 4;
    private static final int TIMEOUT_MS = 2_000;
    private static final int CONSUMER_REPLICA_ID = -1;

    private final SimKafkaClient client;
    private final SplittableRandom random;

    OffsetLookups(SimKafkaClient client, SplittableRandom random) {
        this.client = client;
        this.random = random;
    }

    /// Makes one look-up; completes with whether it was answered.
    Promise<Boolean> lookUp(TieredPartition partition) {
        long offset = partition.randomOffset(random);
        var found = partition.log().between(offset, offset + 1);
        if (found.isEmpty() || !partition.state().hasLeader()) return Promise.completed(false);
        var batch = found.iterator().next();
        long committedEnd = partition.log().endOffset();
        long timeMs = Math.max(0, batch.maxTimestampMs() + random.nextInt(-1, 2));
        return switch (random.nextInt(8)) {
            case 0 ->
                listOffsets(
                        partition,
                        ListOffsetsRequest.EARLIEST_TIMESTAMP,
                        answer -> checkAtMost(partition, "the start", answer.offset(), partition.startOffset()));
            case 1 ->
                listOffsets(
                        partition,
                        ListOffsetsRequest.LATEST_TIERED_TIMESTAMP,
                        answer -> checkAtMost(
                                partition, "the last tiered offset", answer.offset(), partition.uploadedEnd() - 1));
            case 2, 3 -> findEpoch(partition, batch);
            default -> listOffsets(partition, timeMs, answer -> checkTime(partition, timeMs, answer, committedEnd));
        };
    }

    private Promise<Boolean> listOffsets(
            TieredPartition partition, long timeMs, Consumer<ListOffsetsPartitionResponse> check) {
        var requested = new ListOffsetsPartition()
                .setPartitionIndex(partition.id().index())
                .setCurrentLeaderEpoch(partition.state().leaderEpoch())
                .setTimestamp(timeMs);
        var request = new ListOffsetsRequestData()
                .setReplicaId(CONSUMER_REPLICA_ID)
                .setTimeoutMs(TIMEOUT_MS)
                .setTopics(List.of(
                        new ListOffsetsTopic().setName(partition.topic()).setPartitions(List.of(requested))));
        return client.<ListOffsetsResponseData>send(
                        client.node(partition.state().leader()), request, LIST_OFFSETS, TIMEOUT_MS)
                .map(result -> {
                    var answer = result.map(response ->
                                    response.topics().getFirst().partitions().getFirst())
                            .filter(each -> isAnswer(partition, each.errorCode()));
                    answer.ifPresent(check);
                    return answer.isPresent();
                });
    }

    /// These requests name their topic, so they may reach another topic of that name.
    private static boolean isAnswer(TieredPartition partition, short errorCode) {
        var code = Errors.forCode(errorCode);
        if (code != Errors.NONE && !HistoryReader.RETRIABLE.contains(code))
            throw partition.log().violation("O5", "a look-up", "fails with " + code);
        return code == Errors.NONE && !partition.sharesName();
    }

    private static void checkAtMost(TieredPartition partition, String what, long offset, long limit) {
        if (offset > limit) throw partition.log().violation("O5", what, "is %d, after %d".formatted(offset, limit));
    }

    /// The answer is a record of that time or later, and there is no such record before it.
    ///
    /// @param committedEnd when the request was sent
    private static void checkTime(
            TieredPartition partition, long timeMs, ListOffsetsPartitionResponse answer, long committedEnd) {
        var log = partition.log();
        var where = "the look-up of time %d finds offset %d, and".formatted(timeMs, answer.offset());
        long end = answer.offset() < 0 ? committedEnd : Math.min(committedEnd, answer.offset());
        for (var batch : log.between(partition.startOffset(), Math.min(committedEnd, end + 1))) {
            for (var record : CompactedBatches.records(batch).values()) {
                boolean matches = record.timestampMs() >= timeMs;
                if (record.offset() == answer.offset() && (!matches || record.timestampMs() != answer.timestamp()))
                    throw log.violation("O5", where, "its time is " + record.timestampMs());
                boolean isBefore = record.offset() >= partition.startOffset() && record.offset() < end;
                if (matches && isBefore && !batch.isControl() && !log.isRemovable(batch, record))
                    throw log.violation("O5", where, "misses offset " + record.offset());
            }
        }
    }

    /// The epoch of a committed batch ends after that batch, and before any batch of a later epoch.
    private Promise<Boolean> findEpoch(TieredPartition partition, RecordBatch batch) {
        int epoch = batch.partitionLeaderEpoch();
        long committedEnd = partition.log().endOffset();
        var requested = new OffsetForLeaderPartition()
                .setPartition(partition.id().index())
                .setCurrentLeaderEpoch(partition.state().leaderEpoch())
                .setLeaderEpoch(epoch);
        var topics = new OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderTopic().setTopic(partition.topic()).setPartitions(List.of(requested)));
        var request = new OffsetForLeaderEpochRequestData()
                .setReplicaId(CONSUMER_REPLICA_ID)
                .setTopics(topics);
        return client.<OffsetForLeaderEpochResponseData>send(
                        client.node(partition.state().leader()), request, OFFSET_FOR_LEADER_EPOCH, TIMEOUT_MS)
                .map(result -> {
                    var answer = result.map(response -> response.topics()
                                    .iterator()
                                    .next()
                                    .partitions()
                                    .getFirst())
                            .filter(each -> isAnswer(partition, each.errorCode()));
                    answer.ifPresent(each -> checkEpoch(partition, batch, committedEnd, each));
                    return answer.isPresent();
                });
    }

    /// If the store does not respond, a leader lets an epoch before its local log end where that log starts.
    ///
    /// @param committedEnd when the request was sent
    private static void checkEpoch(
            TieredPartition partition, RecordBatch batch, long committedEnd, EpochEndOffset answer) {
        var log = partition.log();
        // compaction may have removed all batches of an epoch
        if (batch.baseOffset() < partition.startOffset() || log.isCompacted()) return;
        int epoch = batch.partitionLeaderEpoch();
        boolean isTooLate = answer.endOffset() > partition.uploadedEnd()
                && log.between(batch.baseOffset(), Math.min(committedEnd, answer.endOffset())).stream()
                        .anyMatch(each -> each.partitionLeaderEpoch() != epoch);
        if (answer.leaderEpoch() != epoch || answer.endOffset() < batch.endOffset() || isTooLate)
            throw log.violation("O5", "the look-up of the epoch of " + batch, "finds " + answer);
    }
}
