package io.millrace.wire.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// [RecordScanner] with real codecs, compared with [KafkaRecordReader], which reads as Java consumers do.
class KafkaBatchDecompressorTest {

    private static final int MAX_BYTES = 64 << 20;

    private record Seen(int index, long timestampMs, boolean hasKey) {}

    private final RecordScanner scanner = new RecordScanner(new KafkaBatchDecompressor());
    private final KafkaRecordReader reader = new KafkaRecordReader(MAX_BYTES);

    private List<Seen> scan(RecordBatch batch) throws MalformedRecords, RecordsTooLarge {
        var seen = new ArrayList<Seen>();
        assertTrue(scanner.scan(batch, MAX_BYTES, (index, ms, hasKey) -> seen.add(new Seen(index, ms, hasKey))));
        return seen;
    }

    private List<LogRecord> read(RecordBatch batch) throws MalformedRecords {
        var records = new ArrayList<LogRecord>();
        reader.read(batch, records::add);
        return records;
    }

    private static RecordBatch randomBatch(Random random, CompressionType codec, int records, int maxValueBytes) {
        var sent = new SimpleRecord[records];
        for (int i = 0; i < records; i++) {
            var value = new byte[random.nextInt(maxValueBytes)];
            // half of it compresses well
            for (int at = 0; at < value.length / 2; at++) value[at] = (byte) random.nextInt();
            var headers = new RecordHeader[random.nextInt(3)];
            for (int h = 0; h < headers.length; h++)
                headers[h] = new RecordHeader("h" + h, random.nextBoolean() ? null : new byte[random.nextInt(200)]);
            sent[i] = new SimpleRecord(
                    random.nextLong(2_000_000_000_000L),
                    random.nextBoolean() ? null : new byte[random.nextInt(20)],
                    random.nextInt(5) == 0 ? null : value,
                    headers);
        }
        var bytes =
                MemoryRecords.withRecords(Compression.of(codec).build(), sent).buffer();
        return new RecordBatch(
                ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip(), 0);
    }

    @Test
    void everyRecordOfEveryCodecIsSeen() throws Exception {
        long seed = System.nanoTime();
        var random = new Random(seed);
        for (int round = 0; round < 40; round++) {
            for (var codec : CompressionType.values()) {
                int maxValueBytes = round % 10 == 0 ? 100_000 : 300;
                var batch = randomBatch(random, codec, 1 + random.nextInt(200), maxValueBytes);
                var expected = new ArrayList<Seen>();
                for (var record : read(batch))
                    expected.add(new Seen(expected.size(), record.timestampMs(), record.key() != null));
                assertEquals(expected, scan(batch), "seed %d, %s".formatted(seed, codec));
            }
        }
    }

    @Test
    void aZstdWindowThatConsumersRefuseIsRefused() throws Exception {
        var batch = randomBatch(new Random(1), CompressionType.ZSTD, 1, 40);
        int windowDescriptor = RecordBatch.HEADER_BYTES + 5;
        batch.bytes().put(windowDescriptor, (byte) 0x88);
        assertEquals(read(batch).size(), scan(batch).size());

        batch.bytes().put(windowDescriptor, (byte) 0x89);
        assertThrows(MalformedRecords.class, () -> read(batch));
        assertThrows(MalformedRecords.class, () -> scan(batch));
    }

    /// What a consumer cannot read is refused, and nothing else. The scanner also requires consecutive offsets.
    @Test
    void damagedRecordsAreRefusedIfConsumersCannotReadThem() throws Exception {
        long seed = System.nanoTime();
        var random = new Random(seed);
        for (int round = 0; round < 400; round++) {
            for (var codec : CompressionType.values()) {
                var batch = randomBatch(random, codec, 1 + random.nextInt(5), 40);
                var bytes = batch.bytes();
                int at = RecordBatch.HEADER_BYTES + random.nextInt(bytes.limit() - RecordBatch.HEADER_BYTES);
                bytes.put(at, (byte) (bytes.get(at) ^ 1 << random.nextInt(8)));
                var message = "seed %d, round %d, %s, byte %d".formatted(seed, round, codec, at);
                boolean isReadable = isReadable(batch);
                try {
                    scan(batch);
                    assertTrue(isReadable, message);
                } catch (MalformedRecords e) {
                    // in one step, zstd is stricter: the frame header must not contradict the content
                    if (codec != CompressionType.ZSTD) assertFalse(isReadable, message + ": " + e.getMessage());
                }
            }
        }
    }

    private boolean isReadable(RecordBatch batch) {
        try {
            var records = read(batch);
            for (int i = 0; i < records.size(); i++) if (records.get(i).offset() != i) return false;
            return records.size() == batch.recordCount();
        } catch (MalformedRecords | RuntimeException e) {
            return false;
        }
    }

    @Test
    void aBatchIsDecompressedOnlyUpToTheLimit() throws Exception {
        for (var codec : CompressionType.values()) {
            if (codec == CompressionType.NONE) continue;
            var bomb = MemoryRecords.withRecords(Compression.of(codec).build(), new SimpleRecord(new byte[3_000_000]));
            var batch = new RecordBatch(bomb.buffer(), 0);
            assertThrows(RecordsTooLarge.class, () -> scanner.scan(batch, 500_000, (_, _, _) -> {}), codec.name);
            assertThrows(RecordsTooLarge.class, () -> scanner.scan(batch, 2_000_000, (_, _, _) -> {}), codec.name);
            assertEquals(1, scan(batch).size(), codec.name);
        }
    }
}
