package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When delayed records are stored and delivered.
class DelayRuntimeTest extends DelayNodeTest {
    @Test
    void aRecordIsDeliveredWhenItIsDueAndNotBefore() {
        long dueMs = fixture.clock.wallMs() + 60_000;
        var result = assertInstanceOf(Appended.class, append(0, record("a=1", "deliver-after", "1m")));
        assertEquals(new OffsetRange(0, 1), result.offsets());
        fixture.advanceTime(59_999);
        assertEquals(List.of(), visible());
        fixture.advanceTime(1);
        assertEquals(List.of("a=1"), visible());
        var delivered = visibleRecords().getFirst();
        assertEquals(dueMs, delivered.timestampMs());
        assertEquals("deliver-at=" + Instant.ofEpochMilli(dueMs), text(delivered, 0));
    }

    @Test
    void theRestOfTheBatchIsDeliveredAtOnce() {
        append(
                0,
                record("a=1"),
                record("b=2", "deliver-at", Long.toString(fixture.clock.wallMs() + 5_000)),
                record("c=3"));
        append(3, record("d=4"));
        assertEquals(List.of("a=1", "c=3", "d=4"), visible());
        assertEquals(
                List.of(0L, 2L, 3L),
                visibleRecords().stream().map(LogRecord::offset).toList());
        fixture.advanceTime(5_000);
        assertEquals(List.of("a=1", "c=3", "d=4", "b=2"), visible());
    }

    @Test
    void recordsThatAreDueAtTheSameTimeKeepTheirOrder() {
        var at = Long.toString(fixture.clock.wallMs() + 10_000);
        for (int i = 0; i < 30; i++) append(i, record("k=" + i, "deliver-at", at));
        append(30, record("k=first", "deliver-after", "9s"));
        fixture.advanceTime(10_000);
        var expected = new ArrayList<>(List.of("k=first"));
        for (int i = 0; i < 30; i++) expected.add("k=" + i);
        assertEquals(expected, visible());
    }

    /// The topic has the batch, but the node that sent it fails before it knows.
    @Test
    void theNextLeaderDoesNotDeliverTwice() {
        append(0, record("a=1", "deliver-after", "1m"), record("b=2", "deliver-after", "2m"));
        restart();
        lostResponses = 1;
        fixture.advanceTime(60_000);
        assertEquals(List.of("a=1"), visible());
        restart();
        fixture.advanceTime(100);
        assertEquals(List.of("a=1"), visible());
        fixture.advanceTime(60_000);
        assertEquals(List.of("a=1", "b=2"), visible());
        restart();
        fixture.advanceTime(10_000);
        assertEquals(List.of("a=1", "b=2"), visible());
    }

    /// The records were stored, but the producer got an error, and sends the batch again.
    @Test
    void aBatchThatIsSentAgainIsDeliveredOnce() {
        lostResponses = 1;
        var record = record("a=1", "deliver-at", Long.toString(fixture.clock.wallMs() + 1_000));
        var refused = assertInstanceOf(Refused.class, append(0, record));
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, refused.code());
        fixture.advanceTime(2_000);
        assertEquals(List.of("a=1"), visible());
        assertInstanceOf(Appended.class, append(0, record));
        fixture.advanceTime(2_000);
        assertEquals(List.of("a=1"), visible());
    }

    /// Several batches are in flight, and leaders change.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void recordsAreDeliveredOnceThoughRequestsAndResponsesAreLost(long seed) {
        int records = 200;
        long firstDueMs = fixture.clock.wallMs() + 1_000;
        for (int i = 0; i < records; i++) append(i, record("k=" + i, "deliver-at", Long.toString(firstDueMs + i)));
        fixture.advanceTime(999);
        var random = new Random(seed);
        network = new LossyNetwork(random);
        for (int i = 0; i < 2 * records; i++) {
            fixture.advanceTime(1);
            network.deliverSomeResponses();
            if (random.nextInt(100) == 0) restart();
        }
        network = null;
        restart();
        for (int i = 0; i < 10; i++) fixture.advanceTime(1_000);
        assertEquals(IntStream.range(0, records).mapToObj(i -> "k=" + i).toList(), visible());
    }

    @Test
    void aCancelledRecordIsNotDelivered() {
        append(0, record("a=1", "deliver-after", "1m"), record("b=2", "deliver-after", "1m"));
        append(2, record("c=3", "deliver-after", "1s"), record("b=4", "deliver-after", "1s"));
        assertInstanceOf(Appended.class, append(4, record("b=", "deliver-cancel", "")));
        append(5, record("b=5", "deliver-after", "2m"));
        restart();
        fixture.advanceTime(120_000);
        assertEquals(List.of("c=3", "a=1", "b=5"), visible());
    }

    @Test
    void invalidHeadersAreRefused() {
        var refused = assertInstanceOf(
                Refused.class, append(0, record("a=1"), record("b=2", "deliver-after", "half an hour")));
        assertEquals(Errors.INVALID_RECORD, refused.code());
        assertEquals(
                "record 1 cannot be delayed: the header deliver-after is 'half an hour', not a duration such as 30m",
                refused.reason());
        assertEquals(List.of(), visible());
    }

    @Test
    void manyRecordsAreDeliveredThoughFewAreInMemory() {
        var value = "x".repeat(1_000);
        for (int i = 0; i < 400; i++) {
            var records = new LogRecord[20];
            for (int j = 0; j < records.length; j++)
                records[j] = record("k=" + value, "deliver-after", 10 + (i * 7 + j) % 50 + "s");
            append(i * records.length, records);
        }
        fixture.advanceTime(9_000);
        assertEquals(List.of(), visible());
        for (int i = 0; i < 60; i++) fixture.advanceTime(1_000);
        assertEquals(8_000, visible().size());
    }

    @Test
    void aTransactionGoesOnWhileItsFirstRecordsAreBeingStored() {
        var results = IntStream.range(0, 2)
                .mapToObj(sequence -> new BatchBuilder()
                        .producer(PRODUCER, (short) 0, sequence)
                        .transactional()
                        .add(record("a=" + sequence, "deliver-after", "5s"))
                        .build())
                .map(batch ->
                        fixture.orders(0).append(batch, new AppendOptions((short) -1, 10_000, verifier), () -> {}))
                .toList();
        fixture.runAll();
        results.forEach(result -> assertInstanceOf(Appended.class, result.value()));
        endTransaction(1, true);
        fixture.advanceTime(10_000);
        assertEquals(List.of("a=0", "a=1"), visible());
    }

    @Test
    void onlyCommittedTransactionsAreDelivered() {
        writeInTransaction(0, "a=1");
        endTransaction(1, false);
        writeInTransaction(1, "b=2");
        fixture.advanceTime(10_000);
        assertEquals(List.of(), visible());
        restart();
        endTransaction(2, true);
        fixture.advanceTime(100);
        assertEquals(List.of("b=2"), visible());
    }

    /// The marker has the epoch of the transaction, and the version 0.
    @Test
    void recordsOfATransactionThatAnAdministratorAbortedAreNotDelivered() {
        writeInTransaction(0, "a=1");
        endTransaction(new TransactionEnd(PRODUCER, (short) 0, 1, false, 0));
        assertEquals(0, fixture.metrics.value("millrace_delayed_records"));
        endTransaction(1, true);
        fixture.advanceTime(10_000);
        assertEquals(List.of(), visible());
    }

    /// Their leaders would drop what the producer delays later in the same epoch.
    @Test
    void olderReleasesDoNotGetTheMarkerOfAnAdministrator() {
        setLevel(ClusterLevel.DELAYED_RECORDS);
        writeInTransaction(0, "a=1");
        endTransaction(new TransactionEnd(PRODUCER, (short) 0, 1, false, 0));
        assertEquals(1, fixture.metrics.value("millrace_delayed_records"));
        endTransaction(1, false);
        assertEquals(0, fixture.metrics.value("millrace_delayed_records"));
    }

    /// If it was read again, the time would begin anew.
    @Test
    void anInvalidLogIsReadOnce() {
        for (int index = 0; index < 2; index++) {
            var log =
                    Objects.requireNonNull(fixture.shards.owner(DELAYED, index).partitionIfOpen(DELAYED, index));
            var invalid = new BatchBuilder()
                    .add(LogRecord.of(0, bytes("?"), bytes("?")))
                    .build();
            assertTrue(log.append(new RecordBatch(invalid, 0)).isPresent());
        }
        fixture.runAll();
        for (int i = 0; i < 60; i++) fixture.advanceTime(1_000);
        assertEquals(60, fixture.metrics.value("millrace_delayed_records_overdue_seconds"));
        assertInstanceOf(Appended.class, append(0, record("a=1", "deliver-after", "1s")));
    }

    @Test
    void aTransactionThatEndsAfterDelaysWereTurnedOffIsDelivered() {
        writeInTransaction(0, "a=1");
        set("orders", "delivery.delay", "off");
        endTransaction(1, true);
        fixture.advanceTime(10_000);
        assertEquals(List.of("a=1"), visible());
    }

    private void set(String topic, String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic(topic), name, value));
        fixture.runAll();
    }

    @Test
    void recordsWaitAlsoIfTheServerSetsTimestamps() {
        set("__delayed_records", "message.timestamp.type", "LogAppendTime");
        append(0, record("a=1", "deliver-after", "1m"));
        fixture.advanceTime(59_999);
        assertEquals(List.of(), visible());
        fixture.advanceTime(1);
        assertEquals(List.of("a=1"), visible());
    }

    @Test
    void theInternalTopicDoesNotInheritWhatWouldLoseRecords() {
        var configs = TestRequests.configs(
                Map.of("log.message.timestamp.type", "LogAppendTime", "log.durability", "page-cache"));
        var creator = new AutoTopicCreator(fixture.quorum, fixture.shards, configs, Uuid::randomUuid);
        // the shards do not know it yet
        fixture.applyRecords(new TopicDeleted(DELAYED));
        var _ = creator.createInternal(fixture.shard(0), "__delayed_records");
        var settings = fixture.quorum.image().config(ConfigResource.topic("__delayed_records"));
        assertEquals("CreateTime", settings.get("message.timestamp.type"));
        assertEquals("fsync", settings.get("durability"));
        assertEquals("false", settings.get("unclean.leader.election.enable"));
    }

    /// Some consumers do not get past offsets without a record, unless a control record follows.
    @Test
    void aControlRecordFollowsDelayedRecordsAtTheEndOfABatch() throws IOException {
        append(0, record("a=1", "deliver-after", "1m"), record("b=2", "deliver-after", "1m"));
        append(2, record("c=3"), record("d=4", "deliver-after", "1m"));
        append(4, record("e=5", "deliver-after", "1m"), record("f=6"));
        var read = fixture.orders(0).read(new ReadContext.Local(), 0, 1 << 20, true);
        var slice = Objects.requireNonNull(
                assertInstanceOf(ReadResult.Records.class, read).slice());
        var bytes = slice.fileSlice().readFully();
        slice.fileSlice().release();
        var batches = new ArrayList<String>();
        for (int position = 0; position < bytes.limit(); ) {
            var batch = new RecordBatch(bytes, position);
            if (batch.isControl()) assertEquals(fixture.clock.wallMs(), batch.maxTimestampMs());
            batches.add(
                    batch.isControl()
                            ? "control " + batch.baseOffset() + " of " + batch.producerId()
                            : batch.recordCount() + " from " + batch.baseOffset());
            position += batch.sizeBytes();
        }
        assertEquals(List.of("0 from 0", "control 2 of -1", "1 from 3", "control 5 of -1", "1 from 6"), batches);
    }

    @Test
    void onlyTheProducerOfDelayedRecordsWaitsUntilTheyAreStored() {
        isStalled = true;
        var results = new ArrayList<Promise<AppendResult>>();
        for (var batch : List.of(
                new BatchBuilder().producer(PRODUCER, (short) 0, 0).add(record("a=1", "deliver-after", "1m")),
                new BatchBuilder().producer(PRODUCER, (short) 0, 1).add(record("b=2")),
                new BatchBuilder().producer(PRODUCER + 1, (short) 0, 0).add(record("c=3")),
                new BatchBuilder().add(record("d=4"))))
            results.add(fixture.orders(0).append(batch.build(), new AppendOptions((short) -1, 10_000), () -> {}));
        fixture.runAll();
        assertEquals(
                List.of(false, false, true, true),
                results.stream().map(Promise::isDone).toList());
        assertEquals(List.of("c=3", "d=4"), visible());
    }

    /// With a final error, the producer would use the sequence number for another record.
    @Test
    void aQuotaThatIsExceededWhileRecordsAreStoredDoesNotRefuseThem() {
        whenReceived = () -> fixture.applyRecords(new DiskQuotaExceeded("orders", true));
        assertInstanceOf(Appended.class, append(0, record("a=1", "deliver-after", "1s")));
        whenReceived = () -> {};
        var refused = assertInstanceOf(Refused.class, append(1, record("b=2", "deliver-after", "1s")));
        assertEquals(Errors.POLICY_VIOLATION, refused.code());
    }

    /// If records that are due were refused, the quota that they count for would stay exceeded.
    @Test
    void recordsCountForTheQuotaWhileTheyWaitAndAreDeliveredAboveIt() {
        append(0, record("a=" + "x".repeat(100_000), "deliver-after", "1h"), record("b=2", "deliver-after", "1s"));
        fixture.applyRecords(new DiskQuotaExceeded("orders", true));
        fixture.advanceTime(1_000);
        assertEquals(List.of("b=2"), visible());
        assertEquals(94_000, (double) waitingBytes(), 7_000);
        restart();
        assertEquals(94_000, (double) waitingBytes(), 7_000);
        fixture.advanceTime(3_600_000);
        assertEquals(0, waitingBytes());
    }

    @Test
    void theRecordsOfADeletedTopicDoNotWaitUntilTheyAreDue() {
        append(0, record("a=1", "deliver-after", "3000d"));
        assertTrue(waitingBytes() > 0);
        fixture.applyRecords(new TopicDeleted(BrokerFixture.ORDERS));
        for (int i = 0; i < 3; i++) fixture.advanceTime(1_000);
        assertEquals(0, waitingBytes());
    }

    /// Work has half of the heap, and a record counts twice: once more in the batch that stores it.
    @Test
    void theMemoryForRecordsThatAreNotStoredYetIsLimited() {
        fixture.metrics.setMemoryAccount(new MemoryAccount(64 << 20));
        fixture.create("reminders", new Uuid(9, 9), 1, "delivery.delay", "on");
        fixture.runAll();
        var partition =
                Objects.requireNonNull(fixture.shards.owner(new Uuid(9, 9), 0).partitionIfOpen(new Uuid(9, 9), 0));
        isStalled = true;
        var value = "x".repeat(512_000);
        var results = new ArrayList<Promise<AppendResult>>();
        for (int i = 0; i < 40; i++) {
            var batch = new BatchBuilder()
                    .producer(PRODUCER + i, (short) 0, 0)
                    .add(record("k=" + value, "deliver-after", "1m"))
                    .build();
            results.add(partition.append(batch, new AppendOptions((short) -1, 10_000), () -> {}));
            fixture.runAll();
        }
        assertEquals(32, results.stream().filter(result -> !result.isDone()).count());
        var refused = assertInstanceOf(Refused.class, results.getLast().value());
        assertEquals(Errors.NOT_ENOUGH_REPLICAS, refused.code());
    }

    @Test
    void theDefaultDelayIsThatOfTheTopic() {
        fixture.create("reminders", new Uuid(9, 9), 1, "delivery.delay", "on", "delivery.delay.ms", "3000");
        fixture.runAll();
        var partition =
                Objects.requireNonNull(fixture.shards.owner(new Uuid(9, 9), 0).partitionIfOpen(new Uuid(9, 9), 0));
        var batch = new BatchBuilder().add(record("a=1")).build();
        var result = partition.append(batch, (short) 1, () -> {});
        fixture.runAll();
        assertTrue(result.isDone());
        assertEquals(2, partition.highWatermark());
        fixture.advanceTime(2_999);
        assertEquals(2, partition.highWatermark());
        fixture.advanceTime(1);
        assertEquals(3, partition.highWatermark());
        assertFalse(partition.isOffline());
    }
}
