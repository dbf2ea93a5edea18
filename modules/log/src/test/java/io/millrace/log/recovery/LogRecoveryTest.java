package io.millrace.log.recovery;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.EpochEnd;
import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.log.UncompressedRecordReader;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.quarantine.QuarantineFiles;
import io.millrace.log.read.TimeLookup;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.model.OffsetRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery of a log after crashes and corruption.
class LogRecoveryTest {

    private final LogFixture rig = new LogFixture("segment.bytes", "100000", "index.interval.bytes", "200");

    /// Appends `count` batches of two records; returns their bytes.
    private byte[] fill(Log log, int count) throws IOException {
        var all = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            var batch = LogFixture.batch(2, 20, 1000 + i);
            log.append(batch, 3);
            all.writeBytes(LogFixture.bytes(batch));
        }
        log.write();
        return all.toByteArray();
    }

    @Test
    void aTornTailIsTruncatedAtEveryPosition() throws IOException {
        var whole = fill(rig.open(), 4);
        rig.kill();
        int size = whole.length / 4;
        for (int length = 0; length <= whole.length; length++) {
            rig.disk.replaceContent(rig.file(0, ".log"), Arrays.copyOf(whole, length));
            var log = rig.open();
            int batches = length / size;
            assertEquals(2L * batches, log.endOffset(), "length " + length);
            assertArrayEquals(
                    Arrays.copyOf(whole, batches * size), LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20));
            assertEquals((long) batches * size, rig.disk.sizeBytes(rig.file(0, ".log")));
            rig.kill();
        }
    }

    @Test
    void aCorruptByteTruncatesTheLogBeforeItsBatch() throws IOException {
        var whole = fill(rig.open(), 3);
        rig.kill();
        int size = whole.length / 3;
        for (int at = 0; at < whole.length; at++) {
            var damaged = whole.clone();
            damaged[at] ^= 0x40;
            rig.disk.replaceContent(rig.file(0, ".log"), damaged);
            var log = rig.open();
            // base offset and leader epoch are not covered by the checksum
            boolean covered = at % size >= 16 || (at % size >= 8 && at % size < 12);
            if (covered) assertEquals(2L * (at / size), log.endOffset(), "byte " + at);
            rig.kill();
        }
    }

    /// A crash after the `.log` file of a removed segment was renamed, and before its indexes were.
    @Test
    void indexesWithoutTheirSegmentAreDeleted() throws IOException {
        fill(rig.open(), 3);
        rig.kill();
        for (var suffix : List.of(LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX)) {
            rig.disk.replaceContent(rig.file(100, suffix), new byte[24]);
        }
        assertEquals(6, rig.open().endOffset());
        for (var suffix : List.of(LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX)) {
            assertFalse(rig.disk.exists(rig.file(100, suffix)));
            assertTrue(rig.disk.exists(rig.file(0, suffix)));
        }
    }

    @Test
    void afterACleanShutdownAlmostNothingIsRead() throws IOException {
        var big = new LogFixture("segment.bytes", "1000000", "index.interval.bytes", "4096");
        var log = big.open();
        for (int i = 0; i < 3000; i++) log.append(LogFixture.batch(1, 1000, i), 1);
        big.close();
        long before = big.disk.bytesRead();

        log = big.open();

        assertTrue(big.logDirectory().hadCleanShutdown());
        assertEquals(3000, log.endOffset());
        assertTrue(big.disk.bytesRead() - before < 20_000, "read " + (big.disk.bytesRead() - before));
    }

    @Test
    void afterAKillOnlyWhatWasNotSyncedIsRead() throws IOException {
        var big = new LogFixture("segment.bytes", "1000000", "index.interval.bytes", "4096");
        var log = big.open();
        for (int i = 0; i < 3000; i++) log.append(LogFixture.batch(1, 1000, i), 1);
        log.write();
        big.work.runCommitsAndSyncs();
        big.work.runDelayed();
        big.kill();
        long before = big.disk.bytesRead();

        log = big.open();

        assertFalse(big.logDirectory().hadCleanShutdown());
        assertEquals(3000, log.endOffset());
        assertTrue(big.disk.bytesRead() - before < 1_300_000, "read " + (big.disk.bytesRead() - before));
    }

    @Test
    void corruptionBeforeTheRecoveryPointIsQuarantinedNotTruncated() throws IOException {
        var small = new LogFixture("segment.bytes", "100000", "index.interval.bytes", "1000000");
        var log = small.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(2, 20, i), 1);
        small.close();
        log = small.open();
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(2, 20, i), 1);
        log.write();
        small.kill();
        var bytes = small.disk.bytes(small.file(0, ".log"));
        for (int i = 0; i < bytes.length / 3; i++) bytes[i] = 0;
        small.disk.replaceContent(small.file(0, ".log"), bytes);

        log = small.open();
        assertEquals(40, log.endOffset());
        var damaged = log.quarantinedRanges().getFirst();
        assertEquals(0, damaged.first());
        assertTrue(damaged.end() < 20, "" + damaged);
        assertTrue(log.isQuarantined(0) && !log.isQuarantined(damaged.end()));
        var quarantined = small.disk.bytes(small.file(0, QuarantineFiles.SUFFIX));
        assertArrayEquals(Arrays.copyOf(bytes, quarantined.length), quarantined, "nothing is thrown away");
        var rest = Arrays.copyOfRange(bytes, quarantined.length, bytes.length);
        assertArrayEquals(rest, LogFixture.readAll(log, damaged.end(), Long.MAX_VALUE, 1 << 20));
    }

    @Test
    void corruptionAfterTheDurablePointTruncatesTheLog() throws IOException {
        var small = new LogFixture("segment.bytes", "1000", "index.interval.bytes", "200");
        var log = small.open();
        for (int i = 0; i < 30; i++) log.append(LogFixture.batch(2, 20, i), 1);
        log.write();
        small.kill();
        var bases = bases(small);
        assertTrue(bases.size() > 3);
        var second = small.file(bases.get(1), ".log");
        var bytes = small.disk.bytes(second);
        bytes[bytes.length - 1] ^= 1;
        small.disk.replaceContent(second, bytes);

        log = small.open();

        assertTrue(log.endOffset() > bases.get(1) && log.endOffset() < bases.get(2));
        assertEquals(bases.subList(0, 2), bases(small));
        log.append(LogFixture.batch(1, 10, 5), 2);
        log.write();
        small.work.runDelayed();
        assertEquals(
                2,
                small.disk.list(log.dir()).stream()
                        .filter(n -> n.contains(".log"))
                        .count());
    }

    private static List<Long> bases(LogFixture rig) throws IOException {
        return rig.disk.list(rig.dir.resolve(LogFixture.TOPIC + "-0")).stream()
                .filter(name -> name.endsWith(".log"))
                .map(name -> LogFileNames.parseOffset(name, ".log").orElseThrow())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {".index", ".timeindex"})
    void aMissingShortOrWrongIndexIsRebuilt(String suffix) throws IOException {
        for (var damage : List.of("missing", "short", "zeros", "ones", "odd")) {
            var big = new LogFixture("segment.bytes", "3000000", "index.interval.bytes", "2000");
            var log = big.open();
            for (int i = 0; i < 4000; i++) log.append(LogFixture.batch(1, 1000, i), 1);
            long second = log.endOffset() - 10;
            big.close();
            var file = big.file(0, suffix);
            var bytes = big.disk.bytes(file);
            switch (damage) {
                case "missing" -> big.disk.delete(file);
                case "short" -> big.disk.replaceContent(file, Arrays.copyOf(bytes, 24));
                case "zeros" -> big.disk.replaceContent(file, new byte[bytes.length]);
                case "ones" -> {
                    Arrays.fill(bytes, (byte) 0x7f);
                    big.disk.replaceContent(file, bytes);
                }
                default -> big.disk.replaceContent(file, Arrays.copyOf(bytes, bytes.length - 5));
            }
            log = big.open();
            for (long offset : new long[] {0, 1, 500, 1234, 2500, second}) {
                var slice = log.reader()
                        .readBlocking(offset, Long.MAX_VALUE, 1, true)
                        .orElseThrow();
                assertEquals(offset, slice.firstOffset(), damage);
                slice.fileSlice().release();
            }
            var found =
                    log.reader().byTime(TimeLookup.MAX_TIMESTAMP, 0, Long.MAX_VALUE, new UncompressedRecordReader());
            assertInstanceOf(TimeLookup.class, found);
        }
    }

    @Test
    void everythingIsRecoveredWithoutAnyCheckpoint() throws IOException {
        var small = new LogFixture("segment.bytes", "1000", "index.interval.bytes", "200");
        var log = small.open();
        for (int i = 0; i < 30; i++) log.append(LogFixture.batch(2, 20, i, 7, 0, 2 * i), 1 + i / 10);
        small.close();
        for (var name : List.of(OffsetCheckpoints.RECOVERY_POINTS, OffsetCheckpoints.START_OFFSETS)) {
            small.disk.delete(small.dir.resolve(name));
        }
        small.disk.delete(log.dir().resolve(LogFileNames.LEADER_EPOCH_CHECKPOINT));
        for (var name : small.disk.list(log.dir())) {
            if (name.endsWith(".snapshot") || name.endsWith("index"))
                small.disk.delete(log.dir().resolve(name));
        }

        log = small.open();

        assertEquals(60, log.endOffset());
        assertEquals(3, log.epochs().latest());
        assertEquals(new EpochEnd(1, 20), log.epochs().endOffsetFor(1, 60));
        assertInstanceOf(
                ProducerStateTable.Check.Duplicate.class, log.producers().check(LogFixture.batch(2, 20, 1, 7, 0, 58)));
    }

    /// A replica whose leader has deleted more than it had replicated, when only that is known on the disk.
    @Test
    void anEpochThatWroteOnlyMissingRecordsIsNotReported() throws IOException {
        fill(rig.open(), 2);
        rig.close();
        var starts = "0\n1\norders 0 15\n".getBytes(StandardCharsets.UTF_8);
        rig.disk.replaceContent(rig.dir.resolve(OffsetCheckpoints.START_OFFSETS), starts);

        var log = rig.open();

        assertEquals(15, log.endOffset());
        log.epochs().assign(5, 15);
        assertEquals(
                new EpochEnd(4, 15), log.epochs().endOffsetFor(4, 15), "not that epoch 3 came before, and ended there");
    }

    /// Directory entries reach the disk in any order. None of these records was acknowledged.
    @Test
    void aNewLogThatLostItsFirstSegmentStartsOver() throws IOException {
        var small = new LogFixture("segment.bytes", "1000");
        var log = small.open();
        for (int i = 0; i < 30; i++) log.append(LogFixture.batch(2, 20, i), 1);
        log.write();
        small.kill();
        small.disk.delete(small.file(0, ".log"));

        log = small.open();

        assertEquals(0, log.startOffset(), "its leader has deleted nothing");
        assertEquals(0, log.endOffset());
        log.append(LogFixture.batch(2, 20, 1), 2);
        log.write();
        small.close();
        assertEquals(2, small.open().endOffset());
    }

    /// Fills several segments, closes the log, and removes the last batch of the second one.
    ///
    /// @return the base offset of the third segment
    private static long removeEndOfSecondSegment(LogFixture small) throws IOException {
        var log = small.open();
        for (int i = 0; i < 30; i++) log.append(LogFixture.batch(2, 20, i), 1);
        log.write();
        int batchBytes = LogFixture.batch(2, 20, 0).sizeBytes();
        small.close();
        var second = small.file(bases(small).get(1), ".log");
        var bytes = small.disk.bytes(second);
        small.disk.replaceContent(second, Arrays.copyOf(bytes, bytes.length - batchBytes));
        return bases(small).get(2);
    }

    /// Without the checkpoint it is unknown what was acknowledged.
    @Test
    void aCorruptCheckpointCostsNoSegments() throws IOException {
        var small = new LogFixture("segment.bytes", "1000", "index.interval.bytes", "200");
        long third = removeEndOfSecondSegment(small);
        var checkpoint = small.dir.resolve(OffsetCheckpoints.RECOVERY_POINTS);
        var bytes = small.disk.bytes(checkpoint);
        bytes[0] ^= 1;
        small.disk.replaceContent(checkpoint, bytes);

        var log = small.open();

        assertEquals(60, log.endOffset());
        assertEquals(List.of(new OffsetRange(third - 2, third)), log.quarantinedRanges());
    }

    /// Apache Kafka also removes the last batches of a segment, if all of their records have newer versions.
    @Test
    void compactionMayLeaveGapsBetweenSegments() throws IOException {
        var small = new LogFixture("segment.bytes", "1000", "index.interval.bytes", "200");
        long third = removeEndOfSecondSegment(small);
        small.disk.delete(small.dir.resolve(OffsetCheckpoints.RECOVERY_POINTS));
        small.disk.delete(small.dir.resolve("orders-0").resolve(LogFileNames.SEGMENT_CHECKPOINT));
        var compacted = "0\n1\norders 0 %d\n".formatted(third).getBytes(StandardCharsets.UTF_8);
        small.disk.replaceContent(small.dir.resolve("cleaner-offset-checkpoint"), compacted);

        var log = small.open();

        assertEquals(60, log.endOffset());
        assertFalse(log.hasQuarantinedRecords());
    }

    @Test
    void unknownFilesAreIgnored() throws IOException {
        fill(rig.open(), 2);
        rig.close();
        var strange = rig.dir.resolve("orders-0").resolve("notes.txt");
        rig.disk.replaceContent(strange, new byte[] {1});

        assertEquals(4, rig.open().endOffset());
        assertTrue(rig.disk.exists(strange));
    }
}
