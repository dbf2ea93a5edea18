package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.disk.FileSlice;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Seeds;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.replica.append.AppendResult;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients who may read a view, but not its source, get no byte of the other records, whatever they request.
class ViewAccessTest {

    private static final int PARTITIONS = 2;
    private static final int ROUNDS = 1_500;
    private static final int[] VERSIONS = {4, 11, 12, 13, 18};
    private static final int[] SIZES = {0, 1, 61, 1_000, 40_000, 1 << 20, Integer.MAX_VALUE};
    private static final Uuid EU = new Uuid(5, 5);

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    /// In which ways records were sent.
    private final Set<String> seen = new TreeSet<>();

    @Test
    void noRequestShowsOtherRecords(@TempDir Path dir) throws IOException {
        try (var fixture = new BrokerFixture(dir, PARTITIONS)) {
            fixture.createOrders(PARTITIONS, "segment.bytes", "1048576", "max.message.bytes", "2000000");
            var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                    .filter();
            fixture.applyRecords(new ViewCreated(new TopicView("orders.eu", EU, BrokerFixture.ORDERS, filter)));
            var handler = new FetchHandler(
                    fixture.shards,
                    new ColdReads(FileTaskRunner.of(fixture.shardContext)),
                    fixture.clock,
                    50 << 20,
                    new SessionLimits(2, 5),
                    new Random(seed),
                    fixture.fetchPauses());
            for (int round = 0; round < ROUNDS; round++) {
                append(fixture);
                if (random.nextBoolean()) fetch(fixture, handler);
            }
        }
        assertEquals(Set.of("file", "memory", "nothing"), seen, this::toString);
    }

    @Override
    public String toString() {
        return "seed " + seed;
    }

    /// Appends a batch with records of one region, or of both.
    private void append(BrokerFixture fixture) {
        int share = List.of(0, 0, 50, 100, 100).get(random.nextInt(5));
        var records = new SimpleRecord[1 + random.nextInt(20)];
        int valueBytes = random.nextInt(random.nextInt(10) == 0 ? 5_000 : 100);
        for (int i = 0; i < records.length; i++) {
            var region = random.nextInt(100) < share ? "EU" : "US";
            var header = new RecordHeader("region", region.getBytes(StandardCharsets.UTF_8));
            records[i] = new SimpleRecord(fixture.clock.wallMs(), null, new byte[valueBytes], new Header[] {header});
        }
        var codec = CompressionType.forId(random.nextInt(5));
        var bytes = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer();
        var direct = ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip();
        var appended = fixture.orders(random.nextInt(PARTITIONS)).append(direct, (short) 1, () -> {});
        fixture.runAll();
        assertInstanceOf(AppendResult.Appended.class, appended.value());
    }

    private void fetch(BrokerFixture fixture, FetchHandler handler) throws IOException {
        int version = VERSIONS[random.nextInt(VERSIONS.length)];
        var topic = new FetchTopic();
        if (version < FetchHandler.FIRST_VERSION_WITH_TOPIC_IDS) topic.setTopic("orders.eu");
        else topic.setTopicId(EU);
        for (int i = 0; i < PARTITIONS; i++) {
            long end = fixture.orders(i).highWatermark();
            topic.partitions()
                    .add(new FetchPartition()
                            .setPartition(i)
                            .setFetchOffset(Math.max(0, end - random.nextInt(1 + (int) Math.min(end, 400))))
                            .setPartitionMaxBytes(size()));
        }
        var request = new FetchRequestData()
                .setSessionEpoch(-1)
                .setMaxBytes(size())
                .setMinBytes(random.nextInt(3_000))
                .setMaxWaitMs(random.nextInt(2) * 100)
                .setIsolationLevel((byte) random.nextInt(2))
                .setTopics(List.of(topic));
        var caller = new TestConnection(fixture.loops.get(random.nextInt(PARTITIONS)));
        var context = fixture.requestContext(ApiKeys.FETCH, version, caller, new TestFrame(ByteBuffer.allocate(0)));
        fixture.files.isFull = random.nextInt(4) == 0;
        var response = handler.handle(context, request);
        response.thenAccept(_ -> context.memory().release()); // as if it had been sent
        fixture.runAll();
        append(fixture);
        fixture.files.isFull = false;
        fixture.advanceTime(100);
        assertTrue(response.isDone(), this::toString);
        for (var partition : response.value().responses().getFirst().partitions()) verify(partition);
    }

    private int size() {
        return SIZES[random.nextInt(SIZES.length)];
    }

    private void verify(PartitionData partition) throws IOException {
        assertEquals(Errors.NONE.code(), partition.errorCode(), this::toString);
        var records = records(partition);
        int bytes = 0;
        for (var batch : records.batches()) {
            batch.ensureValid();
            bytes += batch.sizeInBytes();
            if (batch.isControlBatch()) continue;
            for (var record : batch)
                assertEquals("EU", new String(record.headers()[0].value(), StandardCharsets.UTF_8), this::toString);
        }
        assertEquals(records.sizeInBytes(), bytes, () -> "there is a part of another batch, " + this);
    }

    private MemoryRecords records(PartitionData partition) throws IOException {
        if (partition.records() instanceof MemoryRecords records) {
            seen.add(records.sizeInBytes() > 0 ? "memory" : "nothing");
            return records;
        }
        seen.add("file");
        var slice = (FileSlice)
                assertInstanceOf(ZeroCopyRecords.class, partition.records()).source();
        try {
            return MemoryRecords.readableRecords(slice.readFully());
        } finally {
            slice.release();
        }
    }
}
