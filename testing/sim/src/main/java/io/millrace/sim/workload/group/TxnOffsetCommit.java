package io.millrace.sim.workload.group;

import io.millrace.model.Promise;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.txn.TxnProducer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Commits a consumer group's offset for one partition in a producer's transaction, with the member's identity
/// (KIP-447). Runs on the client's event loop.
///
/// @param generation the generation in which the member was assigned the partition
record TxnOffsetCommit(
        TxnProducer producer, SimGroupMember member, String memberId, int generation, int partition, long offset) {

    private static final int ADD_OFFSETS_TO_TXN = 3;
    private static final int TXN_OFFSET_COMMIT = 5;
    private static final int LEGACY_TXN_OFFSET_COMMIT = 4;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.CONCURRENT_TRANSACTIONS, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_TOPIC_OR_PARTITION);

    /// Completes with the final response of the group coordinator.
    Promise<Errors> commit() {
        return producer.isLegacy()
                ? addOffsetsToTxn().flatMap(code -> code == Errors.NONE ? sendCommit() : Promise.completed(code))
                : sendCommit();
    }

    private Promise<Errors> addOffsetsToTxn() {
        var identity = producer.identity();
        var request = new AddOffsetsToTxnRequestData()
                .setTransactionalId(identity.transactionalId())
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setGroupId(member.group.name());
        return producer.sendToCoordinator(request, ADD_OFFSETS_TO_TXN, AddOffsetsToTxnResponseData::errorCode)
                .map(TxnProducer.CoordinatorResponse::code);
    }

    private Promise<Errors> sendCommit() {
        var response = new Promise<Errors>();
        sendCommit(request(), response);
        return response;
    }

    private TxnOffsetCommitRequestData request() {
        var identity = producer.identity();
        var position = new TxnOffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(-1);
        var topic = new TxnOffsetCommitRequestTopic()
                .setName(member.history.topic())
                .setPartitions(List.of(position));
        return new TxnOffsetCommitRequestData()
                .setTransactionalId(identity.transactionalId())
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setGroupId(member.group.name())
                .setGenerationIdOrMemberEpoch(generation)
                .setMemberId(memberId)
                .setTopics(List.of(topic));
    }

    private void sendCommit(TxnOffsetCommitRequestData request, Promise<Errors> response) {
        boolean wasReplaced = producer.hasOtherOwner();
        member.coordinator
                .<TxnOffsetCommitResponseData>send(
                        request, producer.isLegacy() ? LEGACY_TXN_OFFSET_COMMIT : TXN_OFFSET_COMMIT, REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    var code = result.map(
                                    all -> all.topics().getFirst().partitions().getFirst())
                            .map(committed -> Errors.forCode(committed.errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    boolean isElsewhere = CoordinatorLocator.COORDINATOR_CHANGED.contains(code);
                    if (isElsewhere) member.coordinator.invalidate();
                    if (code == Errors.NONE) producer.onSuccess(wasReplaced, this);
                    if (isElsewhere || RETRIABLE.contains(code))
                        producer.client().loop().schedule(RETRY_DELAY_NS, () -> sendCommit(request, response));
                    else response.complete(code);
                });
    }
}
