package io.millrace.wire.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.Selection;
import io.millrace.model.record.TimeToLive;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// A record with very many headers takes little more memory than its bytes.
class ManyHeadersTest {

    private static final int HEADERS = 500_000;
    private static final int RECORD_BYTES = 2 * HEADERS;

    private final RecordReader reader = new KafkaRecordReader(64 << 20);

    private RecordBatch compressed(List<Header> headers) throws MalformedRecords {
        var plain = new BatchBuilder()
                .add(new LogRecord(-1, 5, null, null, headers))
                .add(LogRecord.of(7, null, null))
                .build();
        return new RecordBatch(
                LargeBatchCodec.GZIP
                        .compress(plain, new KafkaBatchCompressor(reader))
                        .orElseThrow(),
                0);
    }

    private RecordBatch withEmptyHeaders() throws MalformedRecords {
        return compressed(Collections.nCopies(HEADERS, new Header("", null)));
    }

    private static void assertAllocatesAtMost(long maxBytes, Executable work) throws Throwable {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.execute(); // loads classes
        long before = threads.getCurrentThreadAllocatedBytes();
        work.execute();
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes <= maxBytes, bytes + " bytes");
    }

    @Test
    void aSearchByTimeTakesNoMemoryForTheRecord() throws Throwable {
        var batch = withEmptyHeaders();
        assertAllocatesAtMost(RECORD_BYTES / 4, () -> {
            var timestamps = new ArrayList<Long>();
            reader.readTimestamps(batch, record -> timestamps.add(record.timestampMs()));
            assertEquals(List.of(5L, 7L), timestamps);
        });
    }

    @Test
    void aCompactionKeepsAllHeaders() throws Throwable {
        var batch = withEmptyHeaders();
        var first = BitSet.valueOf(new long[] {1});
        var filter = new KafkaBatchFilter(reader);
        assertAllocatesAtMost(2 * RECORD_BYTES, () -> filter.filter(batch, first, 99));

        var kept = MemoryRecords.readableRecords(filter.filter(batch, first, 99));
        kept.batches().forEach(filtered -> filtered.ensureValid());
        var record = kept.records().iterator().next();
        assertEquals(HEADERS, record.headers().length);
        assertEquals(5, record.timestamp());
    }

    @Test
    void aTimeOfArrivalIsAddedWithoutACopy() throws Throwable {
        var batch = withEmptyHeaders();
        var compressor = new KafkaBatchCompressor(reader);
        assertAllocatesAtMost(2 * RECORD_BYTES, () -> {
            var stamped = compressor.recompress(batch, batch.codec(), 1, record -> TimeToLive.withArrival(record, 9));
            assertTrue(stamped.orElseThrow().remaining() > batch.sizeBytes());
        });
    }

    @Test
    void aViewDoesNotCopyALargeRecord() throws Throwable {
        var large = new LogRecord(
                -1, 5, null, ByteBuffer.allocate(24 << 20), List.of(new Header("a", ByteBuffer.wrap(new byte[] {'1'
                }))));
        var plain =
                new BatchBuilder().add(LogRecord.of(5, null, null)).add(large).build();
        var batch = new RecordBatch(
                LargeBatchCodec.GZIP
                        .compress(plain, new KafkaBatchCompressor(reader))
                        .orElseThrow(),
                0);
        var filter = ((HeaderFilter.Result.Valid) HeaderFilter.parse("a = '1'")).filter();
        var scanner = new RecordScanner(new KafkaBatchDecompressor());
        assertAllocatesAtMost(16 << 20, () -> {
            var selector = new RecordSelector(filter);
            scanner.scanStored(batch, 64 << 20, selector);
            assertEquals(new Selection.Uncopied(BitSet.valueOf(new long[] {2})), selector.finish(batch));
        });
    }

    @Test
    void aCopyCountsItsHeaders() throws Throwable {
        var batch = withEmptyHeaders();
        assertAllocatesAtMost(
                3 * RECORD_BYTES,
                () -> reader.read(
                        batch,
                        record -> assertEquals(
                                record.offset() == 0 ? RECORD_BYTES : 0,
                                record.copy().sizeBytes())));
    }

    @Test
    void manyHeadersBehaveLikeAFew() throws Exception {
        var headers = IntStream.range(0, 100)
                .mapToObj(i -> new Header("é" + i % 40, i % 7 == 0 ? null : ByteBuffer.allocate(i)))
                .toList();
        var plain = new LogRecord(0, 5, null, null, headers);
        var many = first(compressed(headers));
        var more = List.of(new Header("last", ByteBuffer.allocate(1)));

        assertEquals(headers, many.headers());
        assertEquals(headers, many.headers().stream().toList());
        assertEquals(headers.reversed(), many.copy().headers().reversed());
        assertEquals(ByteBuffer.allocate(83), many.lastHeader("é3"));
        assertEquals(headers.subList(1, 100), many.changedHeaders(all -> all.skip(1)));
        var longer = new LogRecord(0, 5, null, null, many.headersPlus(more)).copy();
        var built = new BatchBuilder().add(longer).build();
        var packed = LargeBatchCodec.GZIP.compress(longer).orElseThrow();
        assertEquals(plain.headersPlus(more), first(new RecordBatch(built, 0)).headers());
        assertEquals(plain.headersPlus(more), first(new RecordBatch(packed, 0)).headers());
    }

    private LogRecord first(RecordBatch batch) throws MalformedRecords {
        var records = new ArrayList<LogRecord>();
        reader.read(batch, records::add);
        return records.getFirst();
    }
}
