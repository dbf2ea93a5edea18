package io.millrace.broker.group.api;

import static io.millrace.request.TestRequests.send;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.broker.group.FirstOffsetsTest;
import io.millrace.broker.group.InMemoryGroupCoordinator;
import io.millrace.model.Promise;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient.VerificationRequest;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class TxnOffsetCommitHandlerTest {

    private static final long PRODUCER_ID = 42;

    private final InMemoryGroupCoordinator shard = new InMemoryGroupCoordinator();
    private final List<VerificationRequest> verifications = new ArrayList<>();
    private Errors verificationResult = Errors.NONE;

    private final TxnOffsetCommitHandler handler = new TxnOffsetCommitHandler(shard, (_, entry) -> {
        verifications.add(entry);
        return Promise.completed(verificationResult);
    });

    private static TxnOffsetCommitRequestData committing(int version, long offset) {
        var known = List.of(
                new TxnOffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(offset),
                new TxnOffsetCommitRequestPartition().setPartitionIndex(9).setCommittedOffset(offset),
                new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(1)
                        .setCommittedOffset(offset)
                        .setCommittedMetadata("x".repeat(5_000)));
        var unknown = List.of(new TxnOffsetCommitRequestPartition().setPartitionIndex(0));
        return new TxnOffsetCommitRequestData()
                .setTransactionalId("annas")
                .setGroupId("g")
                .setProducerId(PRODUCER_ID)
                .setProducerEpoch((short) 3)
                .setTopics(List.of(
                        new TxnOffsetCommitRequestTopic()
                                .setName(version < 6 ? "nowhere" : "")
                                .setTopicId(new Uuid(8, 8))
                                .setPartitions(unknown),
                        new TxnOffsetCommitRequestTopic()
                                .setName(version < 6 ? "orders" : "")
                                .setTopicId(TestRequests.ORDERS)
                                .setPartitions(known)));
    }

    /// One code for each partition.
    private List<Errors> codes(int version, TxnOffsetCommitRequestData request) {
        return send(handler, version, request).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }

    private OffsetFetchResponsePartitions fetched(boolean onlyStable) {
        var group = new OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
        var request = new OffsetFetchRequestData().setRequireStable(onlyStable).setGroups(List.of(group));
        var topics = send(new OffsetFetchHandler(shard, FirstOffsetsTest.NO_LOOKUPS), 9, request)
                .groups()
                .getFirst()
                .topics();
        return topics.getFirst().partitions().getFirst();
    }

    @Test
    void offsetsOfExistingPartitionsAreCommittedInEveryVersion() {
        for (int version = 0; version <= 6; version++) {
            var unknown = version < 6 ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.UNKNOWN_TOPIC_ID;
            assertEquals(
                    List.of(unknown, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.OFFSET_METADATA_TOO_LARGE),
                    codes(version, committing(version, version)));
            var entry = verifications.removeLast();
            assertEquals("annas", entry.transactionalId());
            assertEquals(List.of(PRODUCER_ID, 3L), List.of(entry.producerId(), (long) entry.producerEpoch()));
            assertEquals(version >= 5, entry.mayAddPartition(), "before, AddOffsetsToTxn has added it");
            shard.end(PRODUCER_ID, true);
            assertEquals(version, fetched(true).committedOffset());
        }
    }

    @Test
    void stableFetchesAreRefusedWhileOffsetsArePending() {
        codes(5, committing(5, 1));
        shard.end(PRODUCER_ID, true);
        codes(5, committing(5, 2));
        assertEquals(1, fetched(false).committedOffset());
        assertEquals(Errors.UNSTABLE_OFFSET_COMMIT.code(), fetched(true).errorCode());
        assertEquals(-1, fetched(true).committedOffset());

        var old = new OffsetFetchRequestData()
                .setGroupId("g")
                .setRequireStable(true)
                .setTopics(
                        List.of(new OffsetFetchRequestTopic().setName("orders").setPartitionIndexes(List.of(0))));
        var topics = send(new OffsetFetchHandler(shard, FirstOffsetsTest.NO_LOOKUPS), 7, old)
                .topics();
        assertEquals(
                Errors.UNSTABLE_OFFSET_COMMIT.code(),
                topics.getFirst().partitions().getFirst().errorCode());
    }

    @Test
    void aPartitionOutsideTheTransactionGetsAnErrorThatTheVersionDefines() {
        verificationResult = Errors.TRANSACTION_ABORTABLE;
        assertEquals(Errors.INVALID_TXN_STATE, codes(3, committing(3, 1)).get(1));
        assertEquals(Errors.TRANSACTION_ABORTABLE, codes(4, committing(4, 1)).get(1));
        verificationResult = Errors.NOT_ENOUGH_REPLICAS;
        assertEquals(
                Errors.COORDINATOR_NOT_AVAILABLE, codes(4, committing(4, 1)).get(1));
        assertEquals(
                Errors.INVALID_GROUP_ID,
                codes(4, committing(4, 1).setGroupId("")).get(1));
        verificationResult = Errors.NONE;
        shard.refusal = Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertEquals(
                Errors.COORDINATOR_NOT_AVAILABLE, codes(1, committing(1, 1)).get(1));
        assertEquals(
                Errors.COORDINATOR_LOAD_IN_PROGRESS, codes(2, committing(2, 1)).get(1));
    }

    @Test
    void aMissingGroupGetsAnErrorThatTheVersionDefines() {
        for (int version = 3; version <= 6; version++) {
            var request = committing(version, 1).setGenerationIdOrMemberEpoch(3).setMemberId("m");
            var expected = version < 6 ? Errors.ILLEGAL_GENERATION : Errors.GROUP_ID_NOT_FOUND;
            assertEquals(expected, codes(version, request).get(1));
        }
    }
}
