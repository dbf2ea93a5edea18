package io.millrace.queue.delivery;

import static io.millrace.queue.delivery.ShareMember.acquired;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A member that gets a small part of a batch is sent only that part. Kafka's classes write and read the batches.
class TrimmedBatchesTest extends DeliveryNodeTest {

    private static final int COUNT = 500;
    private static final byte RECORD_LIMIT = 1;

    @Override
    void start() {
        fixture.metrics.setMemoryAccount(fixture.memory);
        super.start();
    }

    private static SimpleRecord job(long offset) {
        var value = new byte[90];
        new Random(offset).nextBytes(value);
        var key = ("key " + offset).getBytes(StandardCharsets.UTF_8);
        return new SimpleRecord(1_000 + offset, key, value, new Header[] {new RecordHeader("h", key)});
    }

    private void appendJobs(CompressionType codec) {
        var jobs = IntStream.range(0, COUNT).mapToObj(TrimmedBatchesTest::job).toArray(SimpleRecord[]::new);
        appendUnchecked(
                MemoryRecords.withRecords(Compression.of(codec).build(), jobs).buffer());
    }

    private Promise<ShareFetchResponseData> fetch(int count) {
        return a.send(a.request(0).setMaxRecords(count).setShareAcquireMode(RECORD_LIMIT));
    }

    private static BaseRecords bytesOf(Promise<ShareFetchResponseData> response) {
        return response.value()
                .responses()
                .iterator()
                .next()
                .partitions()
                .getFirst()
                .records();
    }

    private static void assertHasExactly(Promise<ShareFetchResponseData> response, long... offsets) {
        var found = new ArrayList<Long>();
        for (var batch :
                assertInstanceOf(MemoryRecords.class, bytesOf(response)).batches()) {
            batch.ensureValid();
            for (var record : batch) {
                assertEquals(job(record.offset()), new SimpleRecord(record));
                found.add(record.offset());
            }
        }
        assertEquals(LongStream.of(offsets).boxed().toList(), found);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aJobCostsItsOwnSizeAndItsBatchIsReadOnce(CompressionType codec) {
        appendJobs(codec);
        assertHasExactly(fetch(1), 0);
        int reads = readCount;
        for (int offset = 1; offset < COUNT; offset++) {
            var response = fetch(1);
            assertHasExactly(response, offset);
            assertTrue(bytesOf(response).sizeInBytes() < 200);
        }
        assertTrue(readCount - reads < 30, "reads beyond the samples of headers: " + (readCount - reads));
        assertEquals(0, fixture.memory.workBytes(), "the batch is dropped with its last record");
    }

    @Test
    void mostOfABatchIsSentFromTheFile() {
        appendJobs(CompressionType.NONE);
        var response = fetch(COUNT / 2);
        assertInstanceOf(ZeroCopyRecords.class, bytesOf(response));
        assertEquals(List.of("0: 0-249 x1"), acquired(response));
    }

    @Test
    void offsetsWithoutRecordsStayMissing() {
        var builder =
                MemoryRecords.builder(ByteBuffer.allocate(100_000), Compression.NONE, TimestampType.CREATE_TIME, 0);
        for (long offset = 0; offset < COUNT; offset++) if (offset != 1) builder.appendWithOffset(offset, job(offset));
        appendUnchecked(builder.build().buffer());
        assertHasExactly(fetch(3), 0, 2, 3);
    }

    @Test
    void theTimeOfTheAppendIsKept() {
        var builder = MemoryRecords.builder(
                ByteBuffer.allocate(100_000), (byte) 2, Compression.NONE, TimestampType.LOG_APPEND_TIME, 0, 77);
        for (long offset = 0; offset < COUNT; offset++) builder.append(job(offset));
        appendUnchecked(builder.build().buffer());
        var batch = Objects.requireNonNull(
                assertInstanceOf(MemoryRecords.class, bytesOf(fetch(1))).firstBatch());
        batch.ensureValid();
        assertEquals(TimestampType.LOG_APPEND_TIME, batch.timestampType());
        assertEquals(77, batch.iterator().next().timestamp());
    }

    /// Its client must notice the wrong checksum.
    @Test
    void aCorruptBatchIsSentAsItIs() throws IOException {
        appendJobs(CompressionType.NONE);
        fixture.flipBit("orders");
        var response = fetch(1);
        assertInstanceOf(ZeroCopyRecords.class, bytesOf(response));
        assertEquals(List.of("0: 0-0 x1"), acquired(response));
    }

    @Test
    void aNodeWithoutMemorySendsTheWholeBatch() {
        appendJobs(CompressionType.NONE);
        try (var all = fixture.memory.newReservation(MemoryAccount.Purpose.OPTIONAL)) {
            all.resize(fixture.memory.availableBytes() / 4);
            var response = fetch(1);
            assertInstanceOf(ZeroCopyRecords.class, bytesOf(response));
            assertEquals(List.of("0: 0-0 x1"), acquired(response));
        }
    }

    @Test
    void anUnusedBatchIsDropped() {
        appendJobs(CompressionType.NONE);
        fetch(1);
        assertTrue(fixture.memory.workBytes() > 0);
        passSeconds(4);
        assertEquals(0, fixture.memory.workBytes());
    }

    /// That is how a quota limits a fetch.
    @Test
    void aMemberWithFewBytesGetsAPartOfALargeBatch() {
        appendJobs(CompressionType.NONE);
        assertHasExactly(a.send(a.request(0).setMaxBytes(400)), 0, 1, 2);
        assertHasExactly(a.send(a.request().setMaxBytes(400)), 3, 4, 5);
    }
}
