package io.millrace.wire.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.RecordScanner;
import io.millrace.model.record.RecordSelector;
import io.millrace.model.record.Selection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Compares the selected records of random batches with a filter over decoded records.
class RecordSelectorTest {

    private static final int MAX_BYTES = 64 << 20;
    private static final List<CompressionType> CODECS = List.of(CompressionType.values());

    private final RecordScanner scanner = new RecordScanner(new KafkaBatchDecompressor());
    private final KafkaRecordReader reader = new KafkaRecordReader(MAX_BYTES);

    private final Set<String> seen = new TreeSet<>();

    @Test
    void aBatchKeepsTheMatchingRecords() throws Exception {
        long seed = System.nanoTime();
        var random = new Random(seed);
        for (int round = 0; round < 400; round++) {
            var codec = CODECS.get(random.nextInt(CODECS.size()));
            var batch = randomBatch(random, codec, round % 20 == 0 ? 100_000 : 200);
            boolean isCompacted = random.nextInt(4) == 0;
            if (isCompacted) batch = withoutSome(random, batch);
            var filters = List.of(RandomFilter.draw(random, 2), RandomFilter.draw(random, 2));
            var selectors =
                    filters.stream().map(filter -> selector(filter.text())).toList();
            if (isCompacted) {
                for (var selector : selectors) assertTrue(scanner.scanStored(batch, MAX_BYTES, selector));
            } else {
                assertTrue(scanner.scan(batch, MAX_BYTES, (_, _, _) -> {}, selectors));
            }
            for (int i = 0; i < filters.size(); i++) {
                if (isCompacted) assertTrue(scanner.scanStored(batch, MAX_BYTES, selectors.get(i)));
                var message = "seed %d, round %d, %s, %s"
                        .formatted(seed, round, codec, filters.get(i).text());
                verify(batch, filters.get(i), selectors.get(i).finish(batch), message);
            }
        }
        assertEquals(Set.of("ALL", "NONE", "PART"), seen, "seed " + seed);
    }

    private void verify(RecordBatch batch, RandomFilter filter, Selection selection, String message)
            throws MalformedRecords {
        var all = read(batch);
        var expected = all.stream().filter(filter.matches()).toList();
        switch (selection) {
            case Selection.Whole.NONE -> assertEquals(List.of(), expected, message);
            case Selection.Whole.ALL -> assertEquals(all, expected, message);
            case Selection.Uncopied _ -> fail("small records are copied: " + message);
            case Selection.Part part -> {
                var rebuilt = part.complete(batch);
                assertEquals(rebuilt.computeCrc(), rebuilt.crc(), message);
                assertEquals(expected, read(rebuilt), message);
                assertEquals(expected.getLast().offset(), rebuilt.lastOffset(), message);
                assertEquals(batch.partitionLeaderEpoch(), rebuilt.partitionLeaderEpoch(), message);
                assertEquals(batch.producerId(), rebuilt.producerId(), message);
                assertEquals(batch.producerEpoch(), rebuilt.producerEpoch(), message);
                assertEquals(batch.baseSequence(), rebuilt.baseSequence(), message);
                assertEquals(batch.isTransactional(), rebuilt.isTransactional(), message);
                assertTrue(expected.size() < all.size() && !expected.isEmpty(), message);
            }
        }
        seen.add(selection instanceof Selection.Whole whole ? whole.name() : "PART");
    }

    private static RecordSelector selector(String text) {
        return new RecordSelector(assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse(text), text)
                .filter());
    }

    private List<LogRecord> read(RecordBatch batch) throws MalformedRecords {
        var records = new ArrayList<LogRecord>();
        reader.read(batch, record -> records.add(copy(record)));
        return records;
    }

    private static LogRecord copy(LogRecord record) {
        return new LogRecord(
                record.offset(), record.timestampMs(), copy(record.key()), copy(record.value()), record.headers());
    }

    private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
        if (bytes == null) return null;
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    private RecordBatch withoutSome(Random random, RecordBatch batch) throws MalformedRecords {
        var kept = new BitSet();
        kept.set(random.nextInt(batch.recordCount()));
        for (int i = 0; i < batch.recordCount(); i++) if (random.nextBoolean()) kept.set(i);
        long horizonMs = random.nextBoolean() ? BatchFilter.NO_DELETE_HORIZON : 1_000_000;
        var bytes = new KafkaBatchFilter(reader).filter(batch, kept, horizonMs);
        return new RecordBatch(direct(bytes), 0);
    }

    private static RecordBatch randomBatch(Random random, CompressionType codec, int maxValueBytes) {
        var sent = new SimpleRecord[1 + random.nextInt(60)];
        for (int i = 0; i < sent.length; i++) {
            var value = new byte[random.nextInt(maxValueBytes)];
            for (int at = 0; at < value.length / 2; at++) value[at] = (byte) random.nextInt();
            var headers = new RecordHeader[random.nextInt(4)];
            for (int h = 0; h < headers.length; h++) headers[h] = header(random);
            sent[i] =
                    new SimpleRecord(random.nextLong(2_000_000_000_000L), new byte[random.nextInt(9)], value, headers);
        }
        var bytes = MemoryRecords.withTransactionalRecords(
                        random.nextLong(1L << 40), Compression.of(codec).build(), 77, (short) 3, 12, 9, sent)
                .buffer();
        return new RecordBatch(direct(bytes), 0);
    }

    private static RecordHeader header(Random random) {
        if (random.nextInt(5) == 0) return new RecordHeader("other" + random.nextInt(3), new byte[300]);
        var name = RandomFilter.NAMES[random.nextInt(RandomFilter.NAMES.length)];
        var value = RandomFilter.VALUES[random.nextInt(RandomFilter.VALUES.length)];
        return new RecordHeader(name, random.nextInt(9) == 0 ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    private static ByteBuffer direct(ByteBuffer bytes) {
        return ByteBuffer.allocateDirect(bytes.remaining())
                .put(bytes.duplicate())
                .flip();
    }
}
