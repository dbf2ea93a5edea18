package io.millrace.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.Selection;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/// Record batches as producers send them, compared with what Kafka's client reads from them.
///
/// The first byte of an input is a codec, with which the records of the batch that follows are compressed. Length
/// and checksum are corrected, because a fuzzer does not guess them.
final class BatchTarget implements FuzzTarget {

    private static final int CODECS = 5;
    private static final int MAX_DECOMPRESSED_BYTES = 256 << 10;
    private static final long NOW_MS = 1_800_000_000_000L;

    private static final int LENGTH_OFFSET = 8;
    private static final int CRC_OFFSET = 17;
    private static final int CODEC_OFFSET = 22;
    private static final int CODEC_MASK = 7;

    private final HeaderFilter filter =
            ((HeaderFilter.Result.Valid) HeaderFilter.parse("tag = 'a' OR n > 5 OR EXISTS e")).filter();

    /// The same for all inputs, as on an event loop: what one batch leaves in it must not matter for the next.
    private final RecordScanner scanner = new RecordScanner(new KafkaBatchDecompressor());

    private final KafkaRecordReader reader = new KafkaRecordReader(MAX_DECOMPRESSED_BYTES);
    private final ByteBuffer receiveBuffer = ByteBuffer.allocateDirect(1 << 20);

    @Override
    public void check(byte[] input) throws IOException, MalformedRecords {
        checkBatches(input);
        if (input.length <= RecordBatch.HEADER_BYTES) return;
        checkBatches(complete(Arrays.copyOfRange(input, 1, input.length), Math.floorMod(input[0], CODECS)));
    }

    private void checkBatches(byte[] bytes) throws MalformedRecords {
        var parsed = BatchParser.parse(receiveBuffer.clear().put(bytes).flip());
        if (!(parsed instanceof BatchParser.Parsed.Batches(var batches))) return;
        assertEquals(
                bytes.length, batches.stream().mapToInt(RecordBatch::sizeBytes).sum());
        for (var batch : batches) {
            assertEquals("", BatchParser.validateStored(batch));
            if (!batch.isControl()) checkRecords(batch);
        }
    }

    /// What the scanner lets pass, clients can read. A view gets the records that match its filter.
    private void checkRecords(RecordBatch batch) throws MalformedRecords {
        var selector = new RecordSelector(filter);
        var hasKeys = new ArrayList<Boolean>();
        try {
            assertTrue(scanner.scan(
                    batch, MAX_DECOMPRESSED_BYTES, (_, _, hasKey) -> hasKeys.add(hasKey), List.of(selector)));
        } catch (MalformedRecords | RecordsTooLarge _) {
            readUnchecked(batch);
            return;
        }
        var records = read(batch);
        assertEquals(records.stream().map(record -> record.key() != null).toList(), hasKeys);
        for (var record : records) assertNotNull(DueTime.of(record, 0, NOW_MS));
        var selected = switch (selector.finish(batch)) {
            case Selection.Whole whole -> whole == Selection.Whole.ALL ? records : List.<LogRecord>of();
            case Selection.Uncopied(var kept) ->
                kept.stream().mapToObj(records::get).toList();
            case Selection.Part part -> read(part.complete(batch));
        };
        assertEquals(
                records.stream()
                        .filter(record -> FilterTarget.matches(filter, record.headers()))
                        .toList(),
                selected);
    }

    /// A topic that checks only the headers of batches stores this batch, and compaction reads it.
    private void readUnchecked(RecordBatch batch) {
        try {
            reader.read(batch, _ -> {});
        } catch (MalformedRecords e) {
            assertNotNull(e.getMessage());
        }
    }

    private List<LogRecord> read(RecordBatch batch) throws MalformedRecords {
        var records = new ArrayList<LogRecord>();
        reader.read(batch, record -> records.add(record.copy()));
        return records;
    }

    /// @param codec 0 leaves the records as they are, which may be compressed already
    private static byte[] complete(byte[] batch, int codec) throws IOException {
        var output = new ByteBufferOutputStream(batch.length);
        output.write(batch, 0, RecordBatch.HEADER_BYTES);
        var compression = Compression.of(CompressionType.forId(codec)).build();
        try (var records = compression.wrapForOutput(output, RecordBatch.MAGIC)) {
            records.write(batch, RecordBatch.HEADER_BYTES, batch.length - RecordBatch.HEADER_BYTES);
        }
        var bytes = output.buffer().flip();
        if (codec != 0) bytes.put(CODEC_OFFSET, (byte) ((bytes.get(CODEC_OFFSET) & ~CODEC_MASK) | codec));
        bytes.putInt(LENGTH_OFFSET, bytes.limit() - RecordBatch.PREFIX_BYTES);
        bytes.putInt(CRC_OFFSET, new RecordBatch(bytes, 0).computeCrc());
        return toArray(bytes);
    }

    @Override
    public List<byte[]> seeds() throws IOException {
        var batch = toArray(new BatchBuilder()
                .producer(7, (short) 1, 0)
                .add(record("key", new Header("tag", text("a")), new Header(DueTime.AFTER, text("1h30m"))))
                .add(LogRecord.of(NOW_MS + 300, null, null))
                .add(record("k".repeat(70), new Header("n", text("5.5")), new Header("e", null)))
                .add(record("", new Header(DueTime.AT, text("2027-01-31T18:00:00Z"))))
                .build());
        var seeds = new ArrayList<byte[]>();
        for (int codec = 0; codec < CODECS; codec++) {
            seeds.add(FuzzTarget.withMode(codec, batch));
            seeds.add(FuzzTarget.withMode(0, complete(batch, codec)));
        }
        return seeds;
    }

    private static LogRecord record(String key, Header... headers) {
        return new LogRecord(-1, NOW_MS, text(key), text("value"), List.of(headers));
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    private static byte[] toArray(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
