package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks the error codes of Produce and InitProducerId for invalid batches, sequences and epochs.
@Tag("full")
@Tag("protocol")
@ExtendWith(SharedBroker.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProduceErrorsScenario {

    private static final int CRC_POSITION = 17;
    private static final int RECORD_COUNT_POSITION = 57;
    private static final int ATTRIBUTES_POSITION = 21;
    private static final int CONTROL = 0x20;
    private static final int TRANSACTIONAL = 0x10;

    private static final Set<Errors> UNKNOWN_CODEC_ERRORS =
            Set.of(Errors.UNSUPPORTED_COMPRESSION_TYPE, Errors.INVALID_RECORD, Errors.CORRUPT_MESSAGE);

    private String topic = "";
    private String small = "";
    private String compacted = "";
    private String timeLimited = "";

    @BeforeAll
    void createTopics(BrokerProcess broker) {
        topic = TestTopics.create(broker, "refusing", 1);
        small = TestTopics.create(broker, "small", 1, Map.of("max.message.bytes", "1000"));
        compacted = TestTopics.create(broker, "keyed", 1, Map.of("cleanup.policy", "compact"));
        timeLimited = TestTopics.create(
                broker,
                "time-limited",
                1,
                Map.of("message.timestamp.before.max.ms", "60000", "message.timestamp.after.max.ms", "60000"));
    }

    @TestFactory
    Stream<DynamicTest> produceErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "valid",
                                Errors.NONE,
                                rpc -> produce(rpc, topic, 0, BatchRequests.uncompressed("good"))),
                        ErrorCase.of(
                                "unknown topic",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> produce(rpc, "no-such-topic", 0, BatchRequests.uncompressed("x"))),
                        ErrorCase.of(
                                "unknown partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> produce(rpc, topic, 1, BatchRequests.uncompressed("x"))),
                        ErrorCase.of(
                                "negative partition",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> produce(rpc, topic, -1, BatchRequests.uncompressed("x"))),
                        ErrorCase.of("unknown topic id", Errors.UNKNOWN_TOPIC_ID, this::unknownTopicId),
                        ErrorCase.of("acks=2", Errors.INVALID_REQUIRED_ACKS, rpc -> {
                            var request = BatchRequests.produceRequest(topic, 0, BatchRequests.uncompressed("x"))
                                    .setAcks((short) 2);
                            return produce(rpc, request);
                        }),
                        ErrorCase.of(
                                "acks=2 for an unknown topic",
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                rpc -> produce(
                                        rpc,
                                        BatchRequests.produceRequest(
                                                        "no-such-topic", 0, BatchRequests.uncompressed("x"))
                                                .setAcks((short) 2))),
                        ErrorCase.of(
                                "too large for the topic",
                                Errors.MESSAGE_TOO_LARGE,
                                rpc -> produce(rpc, small, 0, BatchRequests.uncompressed("x".repeat(1_000)))),
                        ErrorCase.of(
                                "just below the size limit",
                                Errors.NONE,
                                rpc -> produce(rpc, small, 0, BatchRequests.uncompressed("x".repeat(900)))),
                        ErrorCase.of(
                                "wrong checksum",
                                Errors.CORRUPT_MESSAGE,
                                rpc -> produce(rpc, topic, 0, corrupted(CRC_POSITION))),
                        ErrorCase.of("changed record", Errors.CORRUPT_MESSAGE, rpc -> {
                            var records = BatchRequests.uncompressed("some text");
                            return produce(rpc, topic, 0, corrupted(records, records.sizeInBytes() - 3));
                        }),
                        ErrorCase.of(
                                "changed attributes",
                                Errors.CORRUPT_MESSAGE,
                                rpc -> produce(rpc, topic, 0, corrupted(ATTRIBUTES_POSITION))),
                        ErrorCase.of(
                                "changed count",
                                Errors.CORRUPT_MESSAGE,
                                rpc -> produce(rpc, topic, 0, corrupted(RECORD_COUNT_POSITION))),
                        ErrorCase.of("old format", Errors.INVALID_RECORD, rpc -> produce(rpc, topic, 0, oldFormat())),
                        ErrorCase.of("two batches", Errors.INVALID_RECORD, rpc -> produce(rpc, topic, 0, twoBatches())),
                        ErrorCase.of(
                                "no batch", Errors.INVALID_RECORD, rpc -> produce(rpc, topic, 0, MemoryRecords.EMPTY)),
                        ErrorCase.of(
                                "no key for a compacted topic",
                                Errors.INVALID_RECORD,
                                rpc -> produce(rpc, compacted, 0, BatchRequests.uncompressed("no key"))),
                        ErrorCase.of(
                                "time too early",
                                Errors.INVALID_TIMESTAMP,
                                rpc -> produce(rpc, timeLimited, 0, withTimestamp(1_000))),
                        ErrorCase.of(
                                "time too late",
                                Errors.INVALID_TIMESTAMP,
                                rpc -> produce(
                                        rpc, timeLimited, 0, withTimestamp(System.currentTimeMillis() + 600_000))),
                        ErrorCase.of(
                                "no transactional id for a batch of a transaction",
                                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                                rpc -> produce(rpc, topic, 0, withAttributes(TRANSACTIONAL))),
                        ErrorCase.of(
                                "zstd before version 7",
                                Errors.UNSUPPORTED_COMPRESSION_TYPE,
                                rpc -> produceZstd(rpc, 6)),
                        ErrorCase.of("zstd in version 7", Errors.NONE, rpc -> produceZstd(rpc, 7)),
                        ErrorCase.of(
                                "control batch",
                                Errors.INVALID_RECORD,
                                rpc -> produce(rpc, topic, 0, withAttributes(CONTROL)))));
    }

    @Test
    @MillraceOnly("Kafka answers UNKNOWN_SERVER_ERROR, which does not name the reason")
    void aBatchWithAnUnknownCodecIsRefused(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            var code = Errors.forCode(produce(rpc, topic, 0, withAttributes(7)));
            assertTrue(UNKNOWN_CODEC_ERRORS.contains(code), code.name());
        }
    }

    /// A refused batch is not in the log.
    @Test
    void refusedBatchesAreNotWritten(BrokerProcess broker) throws Exception {
        var newTopic = TestTopics.create(broker, "clean", 1);
        try (var rpc = RawConnection.connect(broker)) {
            assertEquals(Errors.CORRUPT_MESSAGE.code(), produce(rpc, newTopic, 0, corrupted(CRC_POSITION)));
            assertEquals(Errors.INVALID_RECORD.code(), produce(rpc, newTopic, 0, twoBatches()));
            assertEquals(
                    0,
                    BatchRequests.send(rpc, newTopic, 0, BatchRequests.uncompressed("first"))
                            .baseOffset());
        }
        assertEquals(1, TestTopics.readAll(broker, newTopic).size());
    }

    /// A retried batch is acknowledged with the offset of the original. A sequence gap and an old epoch are
    /// refused.
    @Test
    void producerSequencesAndEpochsAreChecked(BrokerProcess broker) throws Exception {
        var newTopic = TestTopics.create(broker, "sequences", 1);
        try (var rpc = RawConnection.connect(broker)) {
            long id = producerId(rpc);
            for (int sequence = 0; sequence < 6; sequence++) {
                assertEquals(sequence, produceSequence(rpc, newTopic, id, 0, sequence, Errors.NONE));
            }
            for (int sequence = 1; sequence < 6; sequence++) {
                assertEquals(sequence, produceSequence(rpc, newTopic, id, 0, sequence, Errors.NONE));
            }
            var _ = produceSequence(rpc, newTopic, id, 0, 8, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            var _ = produceSequence(rpc, newTopic, id, 1, 5, Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
            assertEquals(6, produceSequence(rpc, newTopic, id, 1, 0, Errors.NONE));
            var _ = produceSequence(rpc, newTopic, id, 0, 6, Errors.INVALID_PRODUCER_EPOCH);
            assertEquals(7, produceSequence(rpc, newTopic, id, 1, 1, Errors.NONE));
        }
        assertEquals(8, TestTopics.readAll(broker, newTopic).size());
    }

    /// The broker remembers the offsets of the last five batches of a producer. Kafka takes an older duplicate for an
    /// error, which producers repeat until they time out. Millrace returns the code that they take for a success.
    @Test
    void aVeryOldDuplicateIsNotAppended(BrokerProcess broker) throws Exception {
        var newTopic = TestTopics.create(broker, "old-duplicate", 1);
        try (var rpc = RawConnection.connect(broker)) {
            long id = producerId(rpc);
            for (int sequence = 0; sequence < 7; sequence++) {
                var _ = produceSequence(rpc, newTopic, id, 0, sequence, Errors.NONE);
            }
            boolean isKafka = BrokerKind.underTest() instanceof ApacheKafka;
            var expected = isKafka ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : Errors.DUPLICATE_SEQUENCE_NUMBER;
            var _ = produceSequence(rpc, newTopic, id, 0, 0, expected);
        }
    }

    @TestFactory
    Stream<DynamicTest> initProducerIdErrors(BrokerProcess broker) {
        return ErrorCase.tests(
                broker,
                List.of(
                        ErrorCase.of(
                                "empty transactional id",
                                Errors.INVALID_REQUEST,
                                rpc -> initProducerId(
                                        rpc, new InitProducerIdRequestData().setTransactionTimeoutMs(60_000))),
                        ErrorCase.of(
                                "an id without its epoch",
                                Errors.INVALID_REQUEST,
                                rpc -> initProducerId(
                                        rpc,
                                        new InitProducerIdRequestData()
                                                .setTransactionalId(null)
                                                .setProducerId(5)))));
    }

    private static short initProducerId(RawConnection rpc, InitProducerIdRequestData request) throws Exception {
        InitProducerIdResponseData response = rpc.call(ApiKeys.INIT_PRODUCER_ID, 4, request);
        return response.errorCode();
    }

    @Test
    void everyProducerGetsAUniqueId(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            long first = producerId(rpc);
            long second = producerId(rpc);
            assertNotEquals(first, second);
        }
    }

    /// Produce with acks=0 has no response, so the next response belongs to the next request.
    @Test
    void acksZeroHasNoResponse(BrokerProcess broker) throws Exception {
        var newTopic = TestTopics.create(broker, "no-acks", 1);
        try (var rpc = RawConnection.connect(broker)) {
            var unacknowledged = BatchRequests.produceRequest(newTopic, 0, BatchRequests.uncompressed("unacknowledged"))
                    .setAcks((short) 0);
            rpc.sendWithoutResponse(ApiKeys.PRODUCE, BatchRequests.PRODUCE_BY_NAME, unacknowledged);
            assertEquals(
                    1,
                    BatchRequests.send(rpc, newTopic, 0, BatchRequests.uncompressed("acknowledged"))
                            .baseOffset());
        }
    }

    /// A refused batch with acks=0 closes the connection, after the responses to earlier requests.
    @Test
    void aRefusedBatchWithAcksZeroClosesTheConnectionAfterEarlierResponses(BrokerProcess broker) throws Exception {
        try (var rpc = RawConnection.connect(broker)) {
            rpc.send(
                    ApiKeys.FETCH,
                    BatchRequests.FETCH_BY_NAME,
                    BatchRequests.fetchRequest(compacted, 0, 0, 300, 1 << 20));
            var refused = BatchRequests.produceRequest("no-such-topic", 0, BatchRequests.uncompressed("x"))
                    .setAcks((short) 0);
            rpc.sendWithoutResponse(ApiKeys.PRODUCE, BatchRequests.PRODUCE_BY_NAME, refused);
            FetchResponseData fetched = rpc.receive();
            assertEquals(0, BatchRequests.onlyPartition(fetched).errorCode());
            assertTrue(rpc.isClosedByPeer(Await.DEFAULT_TIMEOUT));
        }
    }

    @Test
    void ofSeveralBatchesForAPartitionOnlyTheLastCounts(BrokerProcess broker) throws Exception {
        var repeated = TestTopics.create(broker, "repeated", 1);
        var request = BatchRequests.produceRequest(repeated, 0, BatchRequests.uncompressed("first"));
        var last = BatchRequests.produceRequest(repeated, 0, BatchRequests.uncompressed("last", "records"));
        request.topicData()
                .iterator()
                .next()
                .setPartitionData(Stream.of(request, last)
                        .flatMap(one -> one.topicData().iterator().next().partitionData().stream())
                        .toList());
        try (var rpc = RawConnection.connect(broker)) {
            ProduceResponseData response = rpc.call(ApiKeys.PRODUCE, BatchRequests.PRODUCE_BY_NAME, request);
            assertEquals(
                    1,
                    response.responses().iterator().next().partitionResponses().size());
            assertEquals(
                    2,
                    BatchRequests.send(rpc, repeated, 0, BatchRequests.uncompressed("next"))
                            .baseOffset());
        }
    }

    private short unknownTopicId(RawConnection rpc) throws Exception {
        var request = BatchRequests.produceRequest("", 0, BatchRequests.uncompressed("x"));
        request.topicData().iterator().next().setTopicId(Uuid.randomUuid());
        ProduceResponseData response = rpc.call(ApiKeys.PRODUCE, 13, request);
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private static short produce(RawConnection rpc, String topic, int partition, MemoryRecords records)
            throws Exception {
        return BatchRequests.send(rpc, topic, partition, records).errorCode();
    }

    private static short produce(RawConnection rpc, ProduceRequestData request) throws Exception {
        ProduceResponseData response = rpc.call(ApiKeys.PRODUCE, BatchRequests.PRODUCE_BY_NAME, request);
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private short produceZstd(RawConnection rpc, int version) throws Exception {
        var records = MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(new byte[100]));
        ProduceResponseData response =
                rpc.call(ApiKeys.PRODUCE, version, BatchRequests.produceRequest(topic, 0, records));
        return BatchRequests.onlyPartition(response).errorCode();
    }

    private static MemoryRecords corrupted(int at) {
        return corrupted(BatchRequests.uncompressed("some text"), at);
    }

    /// The same batch with one bit changed.
    private static MemoryRecords corrupted(MemoryRecords records, int at) {
        var bytes = records.buffer().duplicate();
        bytes.put(at, (byte) (bytes.get(at) ^ 1));
        return records;
    }

    private static MemoryRecords oldFormat() {
        return MemoryRecords.withRecords(
                (byte) 1, Compression.NONE, new SimpleRecord("old".getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    private static MemoryRecords twoBatches() {
        var one = BatchRequests.uncompressed("one").buffer();
        var two = BatchRequests.uncompressed("two").buffer();
        return MemoryRecords.readableRecords(ByteBuffer.allocate(one.remaining() + two.remaining())
                .put(one)
                .put(two)
                .flip());
    }

    private static MemoryRecords withTimestamp(long timestampMs) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestampMs, new byte[] {1}));
    }

    /// A batch with these attributes and a valid checksum.
    private static MemoryRecords withAttributes(int attributes) {
        var records = BatchRequests.uncompressed("some text");
        var bytes = records.buffer();
        bytes.putShort(ATTRIBUTES_POSITION, (short) attributes);
        var checksum = new CRC32C();
        checksum.update(bytes.slice(ATTRIBUTES_POSITION, bytes.limit() - ATTRIBUTES_POSITION));
        bytes.putInt(CRC_POSITION, (int) checksum.getValue());
        return records;
    }

    private static long producerId(RawConnection rpc) throws Exception {
        var request = new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(60_000);
        return Await.value("a producer id", Await.DEFAULT_TIMEOUT, () -> {
            InitProducerIdResponseData response = rpc.call(ApiKeys.INIT_PRODUCER_ID, 4, request);
            if (response.errorCode() == Errors.COORDINATOR_LOAD_IN_PROGRESS.code()) return Optional.empty();
            assertEquals(Errors.NONE, Errors.forCode(response.errorCode()));
            return Optional.of(response.producerId());
        });
    }

    private static long produceSequence(
            RawConnection rpc, String topic, long id, int epoch, int sequence, Errors expected) throws Exception {
        var records = MemoryRecords.withIdempotentRecords(
                Compression.NONE, id, (short) epoch, sequence, new SimpleRecord(new byte[] {1}));
        var response = BatchRequests.send(rpc, topic, 0, records);
        assertEquals(expected, Errors.forCode(response.errorCode()), "sequence " + sequence + " of epoch " + epoch);
        return response.baseOffset();
    }
}
