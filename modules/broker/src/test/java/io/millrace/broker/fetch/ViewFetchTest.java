package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.disk.FileSlice;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Promise;
import io.millrace.model.Seeds;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendResult;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Consumers of a view of `orders`: they get the matching records, and always know where to go on.
class ViewFetchTest {

    private static final Uuid EU = new Uuid(5, 5);

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private FetchHandler handler;

    /// The records that match, by what the test has sent.
    private final List<String> expected = new ArrayList<>();

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.createOrders(2, "segment.bytes", "1048576", "max.message.bytes", "2000000");
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        fixture.applyRecords(new ViewCreated(new TopicView("orders.eu", EU, BrokerFixture.ORDERS, filter)));
        var coldReads = new ColdReads(FileTaskRunner.of(fixture.shardContext));
        handler = new FetchHandler(
                fixture.shards,
                coldReads,
                fixture.clock,
                50 << 20,
                new SessionLimits(2, 5),
                new Random(1),
                fixture.fetchPauses());
    }

    private Promise<FetchResponseData> fetch(long offset, int minBytes, int maxWaitMs) {
        var response = fetchOnLoops(offset, minBytes, maxWaitMs);
        fixture.runAll();
        return response;
    }

    /// The same without file threads.
    private Promise<FetchResponseData> fetchOnLoops(long offset, int minBytes, int maxWaitMs) {
        var partition =
                new FetchPartition().setPartition(1).setFetchOffset(offset).setPartitionMaxBytes(100_000);
        var request = new FetchRequestData()
                .setSessionEpoch(-1)
                .setMaxBytes(50 << 20)
                .setMinBytes(minBytes)
                .setMaxWaitMs(maxWaitMs)
                .setTopics(List.of(new FetchTopic().setTopicId(EU).setPartitions(List.of(partition))));
        var caller = new TestConnection(fixture.loops.getFirst());
        var context = fixture.requestContext(ApiKeys.FETCH, 18, caller, new TestFrame(ByteBuffer.allocate(0)));
        var response = handler.handle(context, request);
        response.thenAccept(_ -> context.memory().release()); // as if it had been sent
        fixture.runLoops();
        return response;
    }

    private static MemoryRecords records(PartitionData partition) throws IOException {
        if (!(partition.records() instanceof ZeroCopyRecords(int _, Object source)))
            return (MemoryRecords) partition.records();
        var slice = (FileSlice) source;
        try {
            return MemoryRecords.readableRecords(slice.readFully());
        } finally {
            slice.release();
        }
    }

    /// Reads as Kafka's consumer does. Returns where it goes on.
    private static long read(PartitionData partition, long offset, List<String> values) throws IOException {
        assertEquals(Errors.NONE.code(), partition.errorCode());
        long position = offset;
        for (var batch : records(partition).batches()) {
            batch.ensureValid();
            for (var record : batch) {
                if (record.offset() < position) continue;
                if (!batch.isControlBatch()) values.add(record.offset() + " " + record.timestamp());
                position = record.offset() + 1;
            }
            assertTrue(batch.nextOffset() >= position);
            position = batch.nextOffset();
        }
        return position;
    }

    private void append(CompressionType codec, SimpleRecord... records) {
        long first = fixture.orders(1).logEndOffset();
        append(MemoryRecords.withRecords(Compression.of(codec).build(), records).buffer());
        for (int i = 0; i < records.length; i++) {
            if (isInEurope(records[i])) expected.add(first + i + " " + records[i].timestamp());
        }
    }

    private void append(ByteBuffer batch) {
        var direct = ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip();
        var appended = fixture.orders(1).append(direct, (short) 1, () -> {});
        fixture.runAll();
        assertInstanceOf(AppendResult.Appended.class, appended.value(), () -> String.valueOf(appended.value()));
    }

    private static boolean isInEurope(SimpleRecord record) {
        for (Header header : record.headers())
            if (new String(header.value(), StandardCharsets.UTF_8).equals("EU")) return true;
        return false;
    }

    private SimpleRecord record(String region, int valueBytes) {
        var header = new RecordHeader("region", region.getBytes(StandardCharsets.UTF_8));
        return new SimpleRecord(fixture.clock.wallMs(), null, new byte[valueBytes], new Header[] {header});
    }

    /// Returns where the consumer goes on.
    private long read(long offset, List<String> values) throws IOException {
        var response = fetch(offset, 1, 0).value();
        return read(response.responses().getFirst().partitions().getFirst(), offset, values);
    }

    /// One consumer follows the producers, others read old records.
    @ParameterizedTest
    @CsvSource({"producer, CreateTime", "zstd, LogAppendTime"})
    void everyMatchingRecordIsReadOnce(String codec, String timestampType) throws IOException {
        fixture.applyRecords(
                new ConfigSet(ConfigResource.topic("orders"), "compression.type", codec),
                new ConfigSet(ConfigResource.topic("orders"), "message.timestamp.type", timestampType));
        long seed = Seeds.any();
        var random = new Random(seed);
        var followed = new ArrayList<String>();
        long end = 0;
        while (fixture.orders(1).logEndOffset() < 8_000) {
            int share = List.of(0, 1, 50, 100).get(random.nextInt(4));
            int maxBytes = random.nextInt(20) == 0 ? 200_000 : 300;
            var records = new SimpleRecord[1 + random.nextInt(random.nextBoolean() ? 2 : 50)];
            for (int i = 0; i < records.length; i++)
                records[i] =
                        record(random.nextInt(100) < share ? "EU" : "US", random.nextInt(maxBytes) / records.length);
            append(List.of(CompressionType.values()).get(random.nextInt(5)), records);
            fixture.clock.advance(random.nextInt(3));
            while (random.nextInt(3) > 0 && end < fixture.orders(1).highWatermark()) end = read(end, followed);
        }
        while (end < fixture.orders(1).highWatermark()) end = read(end, followed);
        assertEquals(expected, followed, "seed " + seed);
        for (long start : new long[] {0, random.nextInt(8_000)}) {
            var values = new ArrayList<String>();
            long position = start;
            while (position < fixture.orders(1).highWatermark()) {
                long next = read(position, values);
                assertTrue(next > position, "no progress at %d, seed %d".formatted(position, seed));
                position = next;
            }
            var all = expected.stream()
                    .filter(value -> Long.parseLong(value.substring(0, value.indexOf(' '))) >= start)
                    .toList();
            assertEquals(all, values, "from %d, seed %d".formatted(start, seed));
        }
    }

    @Test
    void theEndOfAViewIsReadWithoutALookAtRecords() throws IOException {
        fetch(0, 1, 0);
        append(CompressionType.LZ4, record("US", 10), record("EU", 10), record("US", 10));
        append(CompressionType.GZIP, record("EU", 10), record("EU", 10));
        append(CompressionType.NONE, record("US", 10));
        var fetched = fetchOnLoops(0, 1, 0);
        assertTrue(fetched.isDone());
        var values = new ArrayList<String>();
        assertEquals(6, read(fetched.value().responses().getFirst().partitions().getFirst(), 0, values));
        assertEquals(expected, values);
    }

    @Test
    void otherRecordsDoNotEndTheWait() throws IOException {
        var fetched = fetch(0, 1, 500);
        append(CompressionType.LZ4, record("US", 10), record("US", 10));
        assertFalse(fetched.isDone());
        append(CompressionType.LZ4, record("US", 10), record("EU", 10));
        assertTrue(fetched.isDone());
        var values = new ArrayList<String>();
        assertEquals(4, read(fetched.value().responses().getFirst().partitions().getFirst(), 0, values));
        assertEquals(expected, values);
    }

    @Test
    void aConsumerLearnsHowFarItIsWhenNothingMatches() throws IOException {
        var fetched = fetch(0, 1, 500);
        append(CompressionType.NONE, record("US", 10), record("US", 10));
        fixture.advanceTime(500);
        assertTrue(fetched.isDone());
        var values = new ArrayList<String>();
        assertEquals(2, read(fetched.value().responses().getFirst().partitions().getFirst(), 0, values));
        assertEquals(List.of(), values);
    }

    /// A batch with the matching records waits for more, because the consumer wants more bytes.
    @Test
    void matchingRecordsAreKeptWhileTheFetchWaits() throws IOException {
        append(CompressionType.NONE, record("EU", 10));
        var fetched = fetch(0, 1_000, 500);
        assertFalse(fetched.isDone());
        append(CompressionType.NONE, record("US", 10), record("EU", 100));
        assertFalse(fetched.isDone());
        append(CompressionType.NONE, record("EU", 1_000));
        assertTrue(fetched.isDone());
        var values = new ArrayList<String>();
        assertEquals(4, read(fetched.value().responses().getFirst().partitions().getFirst(), 0, values));
        assertEquals(expected, values);
    }

    @Test
    void aFileThatEndsEarlyIsAnError() throws IOException {
        fetch(0, 1, 0);
        append(CompressionType.NONE, record("US", 10), record("EU", 10));
        append(CompressionType.NONE, record("EU", 2_000));
        var file = dir.resolve("orders-1/00000000000000000000.log").toFile();
        try (var log = new RandomAccessFile(file, "rw")) {
            log.setLength(1_000); // in the second batch
        }
        var response = fetch(0, 1, 0).value();
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR.code(),
                response.responses().getFirst().partitions().getFirst().errorCode());
    }

    /// The limit was lowered after the batch was written. Consumers of the topic can read it.
    @Test
    void aBatchThatIsTooLargeToBeSelectedIsLeftOut() throws IOException {
        append(CompressionType.NONE, record("EU", 10));
        append(CompressionType.GZIP, record("EU", 60_000), record("US", 60_000));
        expected.removeLast();
        append(CompressionType.GZIP, record("EU", 10), record("US", 10));
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "max.decompressed.message.bytes", "100000"));
        fixture.runAll();
        var values = new ArrayList<String>();
        assertEquals(5, read(1, values));
        assertEquals(expected.subList(1, 2), values);
        values.clear();
        assertEquals(5, read(0, values));
        assertEquals(expected, values);
    }

    /// Such a batch is only accepted if its records are not checked.
    @Test
    void aMalformedBatchIsLeftOut() throws IOException {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "record.validation", "header"));
        fixture.runAll();
        appendMalformed();
        append(CompressionType.NONE, record("EU", 10));
        var values = new ArrayList<String>();
        assertEquals(2, read(0, values));
        assertEquals(expected, values);
    }

    /// The length of its record is wrong, and its checksum is right.
    private void appendMalformed() {
        var bytes =
                MemoryRecords.withRecords(Compression.NONE, record("EU", 10)).buffer();
        bytes.put(RecordBatch.HEADER_BYTES, (byte) 2);
        bytes.putInt(DefaultRecordBatch.CRC_OFFSET, new RecordBatch(bytes, 0).computeCrc());
        append(bytes);
    }
}
