package io.millrace.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.log.UncompressedRecordReader;
import io.millrace.log.index.TimeIndex;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.Seeds;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeLookupTest {

    private record Written(long offset, long timestampMs, int epoch) {}

    static List<Long> seeds() {
        var random = new Random(Seeds.any());
        var seeds = new ArrayList<Long>();
        for (int i = 0; i < 12; i++) seeds.add(random.nextLong());
        return seeds;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lookupsMatchAListOfRecords(long seed) throws IOException, MalformedRecords {
        System.out.println("seed " + seed);
        var random = new Random(seed);
        var rig = new LogFixture(
                "segment.bytes", Integer.toString(300 + random.nextInt(3000)),
                "index.interval.bytes", Integer.toString(random.nextInt(500)));
        var log = rig.open();
        var written = new ArrayList<Written>();
        for (int i = 0; i < 150; i++) {
            append(log, random, i / 40, written);
            if (random.nextInt(10) == 0) log.write();
            if (random.nextInt(40) == 0) {
                rig.close();
                log = rig.open();
            }
        }
        log.write();
        rig.work.runEverything();
        if (random.nextBoolean()) log.advanceStartOffset(random.nextLong(log.endOffset()));
        for (int i = 0; i < 60; i++) {
            long end = random.nextBoolean() ? Long.MAX_VALUE : batchEnd(log, random);
            long time = random.nextInt(1200);
            long start = log.startOffset();
            var first = written.stream()
                    .filter(r -> r.offset >= start && r.offset < end && r.timestampMs >= time)
                    .findFirst();
            assertEquals(
                    first, find(log.reader().byTime(time, 0, end, new UncompressedRecordReader())), "from " + time);
            var newest = written.stream()
                    .filter(r -> r.offset >= start && r.offset < end)
                    .reduce((a, b) -> b.timestampMs > a.timestampMs ? b : a);
            assertEquals(
                    newest,
                    find(log.reader().byTime(TimeLookup.MAX_TIMESTAMP, 0, end, new UncompressedRecordReader())),
                    "start " + start + " end " + end);
        }
    }

    @Test
    void aSegmentIsSearchedIfAPowerFailureHasLeftZerosInItsTimeIndex() throws IOException, MalformedRecords {
        var rig = new LogFixture("segment.bytes", "300");
        var log = rig.open();
        var random = new Random(1);
        var written = new ArrayList<Written>();
        for (int i = 0; i < 10; i++) append(log, random, 0, written);
        rig.close();
        rig.disk.replaceContent(rig.file(0, LogFileNames.TIME_INDEX_SUFFIX), new byte[TimeIndex.ENTRY_BYTES]);

        var lookup = rig.open().reader().byTime(1, 0, Long.MAX_VALUE, new UncompressedRecordReader());

        assertEquals(Optional.of(written.getFirst()), find(lookup));
    }

    /// The first segment is closed if it has 1,000 bytes, and active otherwise.
    @ParameterizedTest
    @ValueSource(strings = {"1000", "100000"})
    void recordsAreFoundIfAPowerFailureHasShortenedTheTimeIndex(String segmentBytes)
            throws IOException, MalformedRecords {
        var rig = new LogFixture("segment.bytes", segmentBytes, "index.interval.bytes", "150");
        var log = rig.open();
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 50, 100 + i), 0);
        rig.close();
        var index = rig.file(0, LogFileNames.TIME_INDEX_SUFFIX);
        rig.disk.replaceContent(index, Arrays.copyOf(rig.disk.bytes(index), TimeIndex.ENTRY_BYTES));

        var reader = rig.open().reader();

        for (int i = 0; i < 20; i++) {
            var lookup = reader.byTime(100 + i, 0, Long.MAX_VALUE, new UncompressedRecordReader());
            assertEquals(Optional.of(new Written(i, 100 + i, 0)), find(lookup));
        }
    }

    private static Optional<Written> find(TimeLookup lookup) throws IOException, MalformedRecords {
        return lookup.find().map(found -> new Written(found.offset(), found.timestampMs(), found.leaderEpoch()));
    }

    private static void append(Log log, Random random, int epoch, List<Written> written) throws IOException {
        var builder = new BatchBuilder();
        int count = 1 + random.nextInt(4);
        for (int i = 0; i < count; i++) {
            long time = random.nextInt(1000);
            written.add(new Written(log.endOffset() + i, time, epoch));
            builder.add(LogRecord.of(time, null, null));
        }
        log.append(new RecordBatch(builder.build(), 0), epoch);
    }

    /// The end of a random batch, where a high watermark can be.
    private static long batchEnd(Log log, Random random) throws IOException {
        if (log.startOffset() == log.writtenEnd()) return log.writtenEnd();
        long offset = log.startOffset() + random.nextLong(log.writtenEnd() - log.startOffset());
        var slice = log.reader().readBlocking(offset, Long.MAX_VALUE, 1, true).orElseThrow();
        slice.fileSlice().release();
        return slice.firstOffset();
    }

    @Test
    void anEmptyLogHasNoTimes() throws IOException, MalformedRecords {
        var log = new LogFixture().open();
        assertTrue(log.reader()
                .byTime(TimeLookup.MAX_TIMESTAMP, 0, Long.MAX_VALUE, new UncompressedRecordReader())
                .find()
                .isEmpty());
        assertTrue(log.reader()
                .byTime(0, 0, Long.MAX_VALUE, new UncompressedRecordReader())
                .find()
                .isEmpty());
    }

    @Test
    void aSearchGoesOnAfterTheDeletionOfItsSegments() throws IOException, MalformedRecords {
        var rig = new LogFixture("segment.bytes", "300");
        var log = rig.open();
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 50, 100 + i), 1);
        log.write();
        var lookup = log.reader().byTime(100, 0, Long.MAX_VALUE, new UncompressedRecordReader());
        rig.work.runEverything();
        log.advanceStartOffset(10);
        rig.work.runEverything();
        while (log.applyRetention() > 0) rig.work.runDelayed();

        var reader = new UncompressedRecordReader();
        assertEquals(Optional.empty(), lookup.find());
        var found = log.reader()
                .byTime(100, lookup.searchedEnd(), Long.MAX_VALUE, reader)
                .find()
                .orElseThrow();
        assertTrue(found.offset() > 0 && found.offset() <= 10, "found " + found);
    }
}
