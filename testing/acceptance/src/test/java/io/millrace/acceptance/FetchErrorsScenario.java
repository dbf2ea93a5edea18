package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks Fetch, ListOffsets and OffsetForLeaderEpoch, mostly for invalid offsets, epochs and fetch sessions.
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("protocol")
class FetchErrorsScenario {

    private static final int BYTES = 1 << 20;

    private String topic = "";
    private Uuid topicId = Uuid.ZERO_UUID;

    /// Creates a topic with the records 2 to 4.
    @BeforeAll
    void createTopic(BrokerProcess broker) throws Exception {
        topic = TestTopics.create(broker, "read", 1);
        try (var rpc = RawConnection.connect(broker);
                var admin = TestTopics.admin(broker)) {
            assertEquals(
                    0,
                    BatchRequests.send(rpc, topic, 0, BatchRequests.uncompressed("a", "b", "c", "d", "e"))
                            .errorCode());
            var toDelete = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(2));
            TestTopics.get(admin.deleteRecords(toDelete).all());
            topicId = TestTopics.getValue(
                            TestTopics.get(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                    .topicId();
        }
    }

    @TestFactory
    Stream<DynamicTest> fetchErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of("valid", Errors.NONE, rpc -> fetch(rpc, topic, 0, 2)),
                        ErrorCase.of("at the end", Errors.NONE, rpc -> fetch(rpc, topic, 0, 5)),
                        ErrorCase.of("past the end", Errors.OFFSET_OUT_OF_RANGE, rpc -> fetch(rpc, topic, 0, 6)),
                        ErrorCase.of("before the start", Errors.OFFSET_OUT_OF_RANGE, rpc -> fetch(rpc, topic, 0, 1)),
                        ErrorCase.of("negative offset", Errors.OFFSET_OUT_OF_RANGE, rpc -> fetch(rpc, topic, 0, -1)),
                        ErrorCase.of(
                                "unknown topic",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> fetch(rpc, "no-such-topic", 0, 0)),
                        ErrorCase.of(
                                "unknown partition", Errors.UNKNOWN_TOPIC_OR_PARTITION, rpc -> fetch(rpc, topic, 3, 0)),
                        ErrorCase.of("by id", Errors.NONE, rpc -> fetchById(rpc, topicId, 0)),
                        ErrorCase.of(
                                "unknown id", Errors.UNKNOWN_TOPIC_ID, rpc -> fetchById(rpc, Uuid.randomUuid(), 0)),
                        ErrorCase.of(
                                "unknown partition by id",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> fetchById(rpc, topicId, 9)),
                        ErrorCase.of("future epoch", Errors.UNKNOWN_LEADER_EPOCH, rpc -> fetchInEpoch(rpc, 99)),
                        ErrorCase.of(
                                "an unknown session",
                                Errors.FETCH_SESSION_ID_NOT_FOUND,
                                rpc -> fetchInSession(rpc, 123_456, 1).errorCode())));
    }

    /// KIP-320: a consumer that names the epoch of the last record it has read learns that the log was truncated.
    @Test
    void aFetchBehindATruncationReturnsWhereTheLogsDiverge(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(-1, fetchAfterEpoch(rpc, 0, 5).divergingEpoch().epoch());
            var truncated = fetchAfterEpoch(rpc, 0, 9);
            assertEquals(Errors.NONE, Errors.forCode(truncated.errorCode()));
            assertEquals(0, truncated.divergingEpoch().epoch());
            assertEquals(5, truncated.divergingEpoch().endOffset());
            assertEquals(
                    Errors.OFFSET_OUT_OF_RANGE,
                    Errors.forCode(fetchAfterEpoch(rpc, 99, 3).errorCode()));
        }
    }

    private FetchResponseData.PartitionData fetchAfterEpoch(RawConnection rpc, int lastEpoch, long offset)
            throws Exception {
        var request = BatchRequests.fetchRequest(topic, 0, offset, 0, BYTES);
        request.topics().getFirst().partitions().getFirst().setLastFetchedEpoch(lastEpoch);
        FetchResponseData response = rpc.call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, request);
        return BatchRequests.onlyPartition(response);
    }

    /// A fetch session returns changed partitions only, and refuses an unexpected session epoch.
    @Test
    void aFetchSessionReturnsChangedPartitions(BrokerProcess broker) throws Exception {
        var fresh = TestTopics.create(broker, "session", 2);
        try (var rpc = RawConnection.connect(broker)) {
            var first = BatchRequests.fetchRequest(fresh, 0, 0, 0, BYTES).setSessionEpoch(0);
            first.topics().getFirst().setPartitions(List.of(fetchPartition(0), fetchPartition(1)));
            FetchResponseData opened = rpc.call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, first);
            assertEquals(Errors.NONE, Errors.forCode(opened.errorCode()));
            int session = opened.sessionId();
            assertTrue(session != 0);
            assertEquals(2, opened.responses().getFirst().partitions().size());

            assertTrue(fetchInSession(rpc, session, 1).responses().isEmpty());
            var _ = BatchRequests.send(rpc, fresh, 1, BatchRequests.uncompressed("x"));
            var changed = fetchInSession(rpc, session, 2).responses();
            assertEquals(1, changed.size());
            assertEquals(
                    List.of(1),
                    changed.getFirst().partitions().stream()
                            .map(p -> p.partitionIndex())
                            .toList());

            assertEquals(
                    Errors.INVALID_FETCH_SESSION_EPOCH,
                    Errors.forCode(fetchInSession(rpc, session, 9).errorCode()));
            var closed = fetchInSession(rpc, session, -1);
            assertEquals(Errors.NONE, Errors.forCode(closed.errorCode()));
            assertEquals(
                    Errors.FETCH_SESSION_ID_NOT_FOUND,
                    Errors.forCode(fetchInSession(rpc, session, 3).errorCode()));
        }
    }

    @TestFactory
    Stream<DynamicTest> listOffsetsErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "earliest",
                                Errors.NONE,
                                rpc -> listOffsets(rpc, topic, 0, -2, -1).errorCode()),
                        ErrorCase.of(
                                "unknown topic",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> listOffsets(rpc, "no-such-topic", 0, -1, -1)
                                        .errorCode()),
                        ErrorCase.of(
                                "unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> listOffsets(rpc, topic, 4, -1, -1).errorCode()),
                        ErrorCase.of(
                                "future epoch",
                                Errors.UNKNOWN_LEADER_EPOCH,
                                rpc -> listOffsets(rpc, topic, 0, -1, 99).errorCode())));
    }

    @Test
    void listedOffsetsAreThoseOfTheLog(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(2, listOffsets(rpc, topic, 0, -2, -1).offset());
            assertEquals(5, listOffsets(rpc, topic, 0, -1, -1).offset());
        }
    }

    @TestFactory
    Stream<DynamicTest> offsetForLeaderEpochErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "current epoch",
                                Errors.NONE,
                                rpc -> epochEnd(rpc, topic, 0, -1, 0).errorCode()),
                        ErrorCase.of(
                                "unknown topic",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> epochEnd(rpc, "no-such-topic", 0, -1, 0).errorCode()),
                        ErrorCase.of(
                                "unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> epochEnd(rpc, topic, 7, -1, 0).errorCode()),
                        ErrorCase.of(
                                "future epoch",
                                Errors.UNKNOWN_LEADER_EPOCH,
                                rpc -> epochEnd(rpc, topic, 0, 99, 0).errorCode())));
    }

    @Test
    void theCurrentEpochEndsAtTheLogEndOffset(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(5, epochEnd(rpc, topic, 0, -1, 0).endOffset());
            assertEquals(-1, epochEnd(rpc, topic, 0, -1, 50).endOffset());
        }
    }

    /// The first batch is returned whole even if it exceeds the byte limit of the request, so that consumers
    /// progress.
    @Test
    void aLargeFirstBatchIsReturnedWhole(BrokerProcess broker) throws Exception {
        var large = TestTopics.create(broker, "large", 1);
        try (var rpc = RawConnection.connect(broker)) {
            var _ = BatchRequests.send(rpc, large, 0, BatchRequests.uncompressed("x".repeat(50_000)));
            FetchResponseData response = rpc.call(
                    ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, BatchRequests.fetchRequest(large, 0, 0, 0, 100));
            assertTrue(BatchRequests.onlyPartition(response).records().sizeInBytes() > 50_000);
        }
    }

    /// A fetch without records waits for its maximum wait time, or until a record is produced.
    @Test
    void aFetchWaitsForRecords(BrokerProcess broker) throws Exception {
        var quiet = TestTopics.create(broker, "quiet", 1);
        try (var reader = RawConnection.connect(broker);
                var writer = RawConnection.connect(broker)) {
            long startNs = System.nanoTime();
            FetchResponseData empty = reader.call(
                    ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, BatchRequests.fetchRequest(quiet, 0, 0, 400, BYTES));
            assertTrue(System.nanoTime() - startNs >= 390_000_000, "the response came before the maximum wait time");
            assertEquals(0, BatchRequests.onlyPartition(empty).records().sizeInBytes());

            reader.send(
                    ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, BatchRequests.fetchRequest(quiet, 0, 0, 80_000, BYTES));
            var _ = BatchRequests.send(writer, quiet, 0, BatchRequests.uncompressed("at last"));
            FetchResponseData full = reader.receive();
            assertFalse(BatchRequests.onlyPartition(full).records().sizeInBytes() == 0);
        }
    }

    private static FetchRequestData.FetchPartition fetchPartition(int partition) {
        return new FetchRequestData.FetchPartition()
                .setPartition(partition)
                .setFetchOffset(0)
                .setPartitionMaxBytes(BYTES);
    }

    private static FetchResponseData fetchInSession(RawConnection rpc, int session, int epoch) throws Exception {
        var request =
                new FetchRequestData().setMaxBytes(BYTES).setSessionId(session).setSessionEpoch(epoch);
        return rpc.call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, request);
    }

    private static short fetch(RawConnection rpc, String topic, int partition, long offset) throws Exception {
        var request = BatchRequests.fetchRequest(topic, partition, offset, 0, BYTES);
        FetchResponseData response = rpc.call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, request);
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private static short fetchById(RawConnection rpc, Uuid id, int partition) throws Exception {
        var request = BatchRequests.fetchRequest("", partition, 2, 0, BYTES);
        request.topics().getFirst().setTopicId(id);
        FetchResponseData response = rpc.call(ApiKeys.FETCH, 17, request);
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private short fetchInEpoch(RawConnection rpc, int epoch) throws Exception {
        var request = BatchRequests.fetchRequest(topic, 0, 2, 0, BYTES);
        request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(epoch);
        FetchResponseData response = rpc.call(ApiKeys.FETCH, BatchRequests.FETCH_BY_NAME, request);
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private static ListOffsetsResponseData.ListOffsetsPartitionResponse listOffsets(
            RawConnection rpc, String topic, int partition, long timestamp, int epoch) throws Exception {
        var partitionRequest = new ListOffsetsPartition()
                .setPartitionIndex(partition)
                .setTimestamp(timestamp)
                .setCurrentLeaderEpoch(epoch);
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(partitionRequest))));
        ListOffsetsResponseData response = rpc.call(ApiKeys.LIST_OFFSETS, 7, request);
        return response.topics().getFirst().partitions().getFirst();
    }

    private static EpochEndOffset epochEnd(RawConnection rpc, String topic, int partition, int current, int epoch)
            throws Exception {
        var partitionRequest = new OffsetForLeaderPartition()
                .setPartition(partition)
                .setCurrentLeaderEpoch(current)
                .setLeaderEpoch(epoch);
        var topics = new OffsetForLeaderTopicCollection();
        topics.add(new OffsetForLeaderTopic().setTopic(topic).setPartitions(List.of(partitionRequest)));
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1).setTopics(topics);
        OffsetForLeaderEpochResponseData response = rpc.call(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, request);
        return response.topics().iterator().next().partitions().getFirst();
    }
}
