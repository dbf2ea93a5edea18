package io.millrace.log.quarantine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovery of acknowledged records that are corrupt or missing.
class QuarantineTest {

    private static final int BATCHES = 12;

    private final LogFixture rig = new LogFixture("segment.bytes", "100000", "index.interval.bytes", "200");

    /// Appends batches of two records and syncs them; returns their bytes.
    private byte[] fill() throws IOException {
        var log = rig.open();
        var all = new ByteArrayOutputStream();
        for (int i = 0; i < BATCHES; i++) {
            var batch = LogFixture.batch(2, 50, i);
            log.append(batch, 1);
            all.writeBytes(LogFixture.bytes(batch));
        }
        log.write();
        rig.work.runCommits();
        assertEquals(2 * BATCHES, log.durableEnd());
        rig.kill();
        // the checkpoints have the durable point, and the write-ahead log is empty, so it cannot repair the
        // damage
        rig.open();
        rig.kill();
        return all.toByteArray();
    }

    private void damage(byte[] bytes, int from, int to) {
        var damaged = bytes.clone();
        for (int at = from; at < to; at++) damaged[at] ^= 0x35;
        rig.disk.replaceContent(rig.file(0, ".log"), damaged);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5, BATCHES - 1})
    void aBatchWithACorruptHeaderIsQuarantinedAndTheOthersAreServed(int which) throws IOException {
        var bytes = fill();
        int size = bytes.length / BATCHES;
        damage(bytes, which * size, (which + 1) * size);
        var log = rig.open();

        assertEquals(List.of(new OffsetRange(2L * which, 2L * which + 2)), log.quarantinedRanges());
        assertEquals(2 * BATCHES, log.endOffset(), "no offset is reused");
        assertArrayEquals(
                Arrays.copyOf(bytes, which * size),
                LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20),
                "up to the damage");
        assertTrue(log.reader()
                .readBlocking(2L * which, Long.MAX_VALUE, 1 << 20, true)
                .isEmpty());
        long behind = 2L * which + 2;
        if (behind < log.endOffset()) {
            var rest = Arrays.copyOfRange(bytes, (which + 1) * size, bytes.length);
            assertArrayEquals(rest, LogFixture.readAll(log, behind, Long.MAX_VALUE, 1 << 20));
        }
        log.append(LogFixture.batch(1, 10, 5), 2);
        log.write();
        assertEquals(2 * BATCHES + 1, log.endOffset());

        rig.kill();
        assertEquals(1, rig.open().quarantinedRanges().size(), "the range is recorded once, and kept");
    }

    @Test
    void theMissingEndOfASegmentIsQuarantined() throws IOException {
        var bytes = fill();
        rig.disk.replaceContent(rig.file(0, ".log"), Arrays.copyOf(bytes, bytes.length / BATCHES * 5 + 20));
        var log = rig.open();
        assertEquals(List.of(new OffsetRange(10, 2 * BATCHES)), log.quarantinedRanges());
        assertEquals(2 * BATCHES, log.endOffset());
        assertArrayEquals(
                Arrays.copyOf(bytes, bytes.length / BATCHES * 5), LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20));
    }

    @Test
    void aMissingSegmentIsQuarantined() throws IOException {
        fill();
        rig.disk.delete(rig.file(0, ".log"));
        var log = rig.open();
        assertEquals(List.of(new OffsetRange(0, 2 * BATCHES)), log.quarantinedRanges());
        assertEquals(2 * BATCHES, log.endOffset());
    }

    @Test
    void deletedAndTruncatedRangesLeaveTheQuarantine() throws IOException {
        var bytes = fill();
        int size = bytes.length / BATCHES;
        damage(bytes, 3 * size, 4 * size);
        var log = rig.open();
        log.advanceStartOffset(7);
        assertEquals(List.of(new OffsetRange(7, 8)), log.quarantinedRanges());
        log.advanceStartOffset(8);
        assertEquals(List.of(), log.quarantinedRanges());
        var gone = rig.file(6, QuarantineFiles.SUFFIX + LogFileNames.DELETED_SUFFIX);
        assertTrue(rig.disk.exists(gone), "it is deleted after a delay, like segments");
        rig.work.runDelayed();
        assertFalse(rig.disk.exists(gone), "it is deleted after the delay");
    }

    /// Corruption that is found later may begin before the first one.
    @Test
    void aRangeThatContainsAnotherIsKeptUntilItsOwnEnd() throws IOException {
        fill();
        var log = rig.open();
        var quarantine = Quarantine.read(log.repairableLog().partitionDir());
        quarantine.addAll(List.of(new OffsetRange(4, 6), new OffsetRange(2, 9)));
        quarantine.truncateFromStart(7);
        assertEquals(List.of(new OffsetRange(7, 9)), quarantine.rangesFrom(7));
        assertTrue(quarantine.contains(8));
    }

    /// Base offset and leader epoch of a batch are not covered by its checksum, and not damaged here.
    @Test
    void afterAnyCorruptionTheLogOpensAndServesTheValidBatches() throws IOException {
        long seed = Long.getLong("millrace.seed", Seeds.any());
        System.out.println("seed " + seed);
        var random = new Random(seed);
        var bytes = fill();
        int size = bytes.length / BATCHES;
        for (int round = 0; round < 200; round++) {
            int which = random.nextInt(BATCHES);
            int from = which * size + (random.nextBoolean() ? 8 + random.nextInt(4) : 16 + random.nextInt(size - 16));
            damage(bytes, from, from + 1);
            rig.disk.delete(rig.dir.resolve(LogFixture.TOPIC + "-0").resolve(Quarantine.FILE));
            rig.disk.delete(rig.dir.resolve(LogFixture.TOPIC + "-0").resolve(Quarantine.FILE + ".backup"));
            var log = rig.open();
            assertEquals(2 * BATCHES, log.endOffset());
            var served = new ByteArrayOutputStream();
            for (long offset = 0; offset < log.endOffset(); offset += 2) {
                if (!log.isQuarantined(offset)) served.writeBytes(readIfIntact(log, offset));
            }
            assertEquals(bytes.length - size, served.size());
            rig.kill();
        }
    }

    /// Recovery does not read all records, so some corruption is found by the first reader.
    private static byte[] readIfIntact(Log log, long offset) {
        try {
            return LogFixture.readAll(log, offset, offset + 2, 1 << 20);
        } catch (IOException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("is corrupt at position"), e::toString);
            return new byte[0];
        }
    }

    @Test
    void theRangesSurviveTheLossOfTheirFile() throws IOException {
        var bytes = fill();
        int size = bytes.length / BATCHES;
        damage(bytes, 3 * size, 4 * size);
        var file = rig.open().dir().resolve(Quarantine.FILE);
        rig.close();
        rig.disk.delete(file);
        assertEquals(List.of(new OffsetRange(6, 8)), rig.open().quarantinedRanges());
    }

    /// Release 0.3 leaves the backup as it is when it clears a range.
    @ParameterizedTest
    @CsvSource({".backup, 0", ".backup, 2", "'', 2"})
    void aClearedRangeDoesNotReturnWithAnEarlierFile(String suffix, int restoredBatches) throws IOException {
        var log = openWithQuarantinedBatch();
        var file = log.dir().resolve(Quarantine.FILE + suffix);
        var earlier = AtomicTextFile.readBytes(rig.disk, file);
        log.truncateTo(6);
        for (int i = 0; i < restoredBatches; i++) log.append(LogFixture.batch(2, 50, i), 1);
        rig.close();
        AtomicTextFile.overwrite(rig.disk, file, earlier);
        assertEquals(List.of(), rig.open().quarantinedRanges());
        assertEquals(6 + 2L * restoredBatches, rig.log().endOffset());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "4 8", "7 8", "6 9"})
    void aRangeWithoutRecordsSurvivesAFileThatLacksIt(String lines) throws IOException {
        var file = openWithQuarantinedBatch().dir().resolve(Quarantine.FILE);
        rig.close();
        CheckpointFile.write(rig.disk, file, lines.lines().toList());
        assertEquals(List.of(new OffsetRange(6, 8)), rig.open().quarantinedRanges());
    }

    @Test
    void aRangeThatAnEarlierReleaseHasAddedIsKept() throws IOException {
        var backup = openWithQuarantinedBatch().dir().resolve(Quarantine.FILE + ".backup");
        rig.close();
        ChecksummedCheckpointFile.replace(rig.disk, backup, List.of("2 4"));
        assertEquals(List.of(new OffsetRange(6, 8)), rig.open().quarantinedRanges());
    }

    /// The batch with the offsets 6 and 7.
    private Log openWithQuarantinedBatch() throws IOException {
        var bytes = fill();
        int size = bytes.length / BATCHES;
        damage(bytes, 3 * size, 4 * size);
        return rig.open();
    }

    @Test
    void theBackupOfAnEmptyQuarantineIsRepairedToo() throws IOException {
        var file = rig.open().dir().resolve(Quarantine.FILE);
        rig.close();
        CheckpointFile.write(rig.disk, file, List.of());
        rig.open();
        rig.close();
        rig.disk.replaceContent(file, new byte[0]);
        assertFalse(rig.open().hasQuarantinedRecords());
    }
}
