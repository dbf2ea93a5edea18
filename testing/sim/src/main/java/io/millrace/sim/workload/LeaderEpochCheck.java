package io.millrace.sim.workload;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;

/// The check that a consumer makes before it continues at a new leader (KIP-320): whether the new leader has
/// the last record that the consumer read. That record was committed, so it must be there (R11).
///
/// @param recordEpoch the leader epoch of that record
/// @param nextOffset  the offset after it
record LeaderEpochCheck(SimKafkaClient client, TopicHistory history, int partition, int recordEpoch, long nextOffset) {

    private static final int OFFSET_FOR_LEADER_EPOCH = 4;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int CONSUMER_REPLICA_ID = -1;

    private static final RetriableErrors LEADER_ERRORS = RetriableErrors.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH);

    /// Completes with false when the leader returned a retriable error or nothing.
    Promise<Boolean> send(InetSocketAddress leader, int leaderEpoch) {
        var requested = new OffsetForLeaderPartition()
                .setPartition(partition)
                .setCurrentLeaderEpoch(leaderEpoch)
                .setLeaderEpoch(recordEpoch);
        var topics = new OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderTopic().setTopic(history.topic()).setPartitions(List.of(requested)));
        var request = new OffsetForLeaderEpochRequestData()
                .setReplicaId(CONSUMER_REPLICA_ID)
                .setTopics(topics);
        return client.<OffsetForLeaderEpochResponseData>send(
                        leader, request, OFFSET_FOR_LEADER_EPOCH, REQUEST_TIMEOUT_MS)
                .map(result -> result.map(
                                response -> response.topics().iterator().next())
                        .map(response -> response.partitions().getFirst())
                        .filter(this::checkResponse)
                        .isPresent());
    }

    private boolean checkResponse(EpochEndOffset response) {
        if (LEADER_ERRORS.mustRetry(Errors.forCode(response.errorCode()), "a consumer of " + history.topic()))
            return false;
        boolean mustMatch = !history.isNameShared() && !history.retentionModel().mayDelete();
        if (mustMatch && (response.leaderEpoch() != recordEpoch || response.endOffset() < nextOffset))
            throw new InvariantViolation(
                    "R11",
                    "%s-%d: a consumer has read epoch %d to offset %d, but the new leader ends epoch %d at %d"
                            .formatted(
                                    history.topic(),
                                    partition,
                                    recordEpoch,
                                    nextOffset,
                                    response.leaderEpoch(),
                                    response.endOffset()));
        return true;
    }
}
