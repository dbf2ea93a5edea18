package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.scrub.LogScrubber.Outcome;
import io.millrace.log.scrub.ScrubProgress;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verification of closed segments on the disk, and their repair while the log is in use.
@Tag("seeds")
class ScrubberTest {

    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    @Test
    void validSegmentsAreReadCompletelyAndNotChanged() throws IOException {
        var log = new ScrubFixture().fill();
        long before = log.rig.disk.bytesRead();
        assertTrue(log.isDue());
        assertEquals(Outcome.VERIFIED, log.scrub());
        assertTrue(log.rig.disk.bytesRead() - before >= (long) ScrubFixture.CLOSED * log.batchBytes());
        assertFalse(log.isDue());
        log.check();
    }

    /// The first and the last batch of a segment, of the log, and some between.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 4, 6, 7, 8, 11})
    void aCorruptBatchIsRemovedAndTheOthersAreServed(int which) throws IOException {
        for (int from : List.of(16, 70)) {
            var log = new ScrubFixture().fill();
            log.damage(which, from, from + 1);
            var kept = Arrays.copyOfRange(
                    log.rig.disk.bytes(log.file(which / ScrubFixture.PER_SEGMENT)),
                    which % ScrubFixture.PER_SEGMENT * log.batchBytes(),
                    (which % ScrubFixture.PER_SEGMENT + 1) * log.batchBytes());
            assertEquals(Outcome.VERIFIED, log.scrub());
            log.check(which);
            assertArrayEquals(kept, log.rig.disk.bytes(log.rig.file(2L * which, ".quarantined")));

            log.appendBatch();
            log.rig.work.runDelayed();
            log.check(which);
            log.rig.close();
            log.open();
            log.check(which);
            log.rig.kill();
            log.open();
            log.check(which);
            assertEquals(
                    List.of(new OffsetRange(2L * which, 2L * which + 2)),
                    log.rig.log().quarantinedRanges());
        }
    }

    @Test
    void aRepairedSegmentKeepsItsEndOffsetForRetention() throws IOException {
        var log = new ScrubFixture("retention.ms", "1000").fill();
        log.damage(3, 60, 80);
        log.scrub();
        log.rig.clock.advance(2000);
        assertTrue(log.rig.log().applyRetention() > 0);
        assertEquals(8, log.rig.log().startOffset());
        assertEquals(List.of(), log.rig.log().quarantinedRanges());
    }

    @Test
    void lossesBeforeTheStartOffsetAreNotReported() throws IOException {
        var log = new ScrubFixture().fill();
        log.rig.log().advanceStartOffset(10);
        log.damage(4, 60, 80); // its segment holds offsets 8 to 16
        log.scrub();
        assertEquals(List.of(), log.rig.log().quarantinedRanges());
        assertFalse(log.rig.log().hasQuarantinedRecords());
    }

    /// Another replica restores everything from there on.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 4, 6, 7, 8, 11})
    void aLogCanBeTruncatedWhereItsCorruptionBegins(int which) throws IOException {
        for (int more = 0; more < 4; more++) {
            var log = new ScrubFixture().fill();
            for (int i = which; i <= Math.min(which + more, ScrubFixture.CLOSED - 1); i++) log.damage(i, 60, 80);
            log.scrub();
            log.rig.log().truncateTo(2L * which);
            assertEquals(2L * which, log.rig.log().endOffset());
            assertFalse(log.rig.log().hasQuarantinedRecords());
            log.appendBatch();
            log.rig.work.runDelayed();
            assertFalse(log.rig.disk.exists(log.rig.file(2L * which, ".quarantined")));
            log.rig.kill();
            log.open();
            assertEquals(2L * which + 2, log.rig.log().endOffset());
            assertEquals(List.of(), log.rig.log().quarantinedRanges());
        }
    }

    @Test
    void aSegmentWithoutValidBatchesBecomesEmpty() throws IOException {
        var log = new ScrubFixture().fill();
        for (int i = 4; i < 8; i++) log.damage(i, 0, log.batchBytes());
        assertEquals(Outcome.VERIFIED, log.scrub());
        assertEquals(List.of(new OffsetRange(8, 16)), log.rig.log().quarantinedRanges());
        log.check(4, 5, 6, 7);
        log.rig.kill();
        log.open();
        log.check(4, 5, 6, 7);
        log.damage(9, 30, 31);
        log.rig.clock.advance(8 * DAY_MS);
        assertTrue(log.rig.logDirectory().scrubber().beginPass(7 * DAY_MS));
        assertEquals(Outcome.VERIFIED, log.scrub());
        log.check(4, 5, 6, 7, 9);
    }

    @Test
    void corruptionBesideAnEarlierOneIsRemovedToo() throws IOException {
        var log = new ScrubFixture().fill();
        log.damage(5, 60, 80);
        log.scrub();
        var before = log.rig.disk.bytes(log.rig.file(10, ".quarantined"));
        log.rig.kill();
        log.open();
        var bytes = log.rig.disk.bytes(log.file(1));
        bytes[log.batchBytes() + 70] ^= 1; // of batch 6, which follows batch 4 now
        log.rig.disk.replaceContent(log.file(1), bytes);
        log.rig.clock.advance(8 * DAY_MS);
        assertTrue(log.rig.logDirectory().scrubber().beginPass(7 * DAY_MS));
        log.scrub();
        log.check(5, 6);
        assertArrayEquals(before, log.rig.disk.bytes(log.rig.file(10, ".quarantined")));
        assertTrue(log.rig.disk.exists(log.rig.file(12, ".quarantined")));
        assertEquals(
                List.of(new OffsetRange(10, 12), new OffsetRange(12, 14)),
                log.rig.log().quarantinedRanges());
    }

    @Test
    void anyCorruptionIsFoundAndNothingElseIsLost() throws IOException {
        long seed = Long.getLong("millrace.seed", Seeds.any());
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int round = 0; round < 100; round++) {
            var log = new ScrubFixture().fill();
            var lost = new TreeSet<Integer>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                int which = random.nextInt(ScrubFixture.CLOSED);
                int from = random.nextBoolean() ? 8 + random.nextInt(4) : 16 + random.nextInt(log.batchBytes() - 16);
                if (lost.add(which)) log.damage(which, from, from + 1);
            }
            assertEquals(Outcome.VERIFIED, log.scrub());
            log.check(lost.toArray(Integer[]::new));
            log.rig.kill();
            log.open();
            log.check(lost.toArray(Integer[]::new));
        }
    }

    /// The base offset is not covered by the checksum.
    @Test
    void aBatchWithAWrongBaseOffsetDoesNotAffectOthers() throws IOException {
        for (int which = 0; which < ScrubFixture.CLOSED; which++) {
            for (int bit = which % Seeds.step(); bit < 63; bit += Seeds.step()) {
                var log = new ScrubFixture().fill();
                var path = log.file(which / ScrubFixture.PER_SEGMENT);
                var bytes = log.rig.disk.bytes(path);
                bytes[which % ScrubFixture.PER_SEGMENT * log.batchBytes() + 7 - bit / 8] ^= (byte) (1 << (bit % 8));
                log.rig.disk.replaceContent(path, bytes);
                log.scrub();
                var quarantinedOffsets = new ArrayList<Long>();
                for (long offset = 0; offset < 2L * ScrubFixture.CLOSED; offset += 2) {
                    if (log.rig.log().isQuarantined(offset)) quarantinedOffsets.add(offset);
                }
                boolean looksLikeAGap = quarantinedOffsets.isEmpty()
                        && which % ScrubFixture.PER_SEGMENT == ScrubFixture.PER_SEGMENT - 1;
                if (!looksLikeAGap) assertEquals(List.of(2L * which), quarantinedOffsets, "bit " + bit);
            }
        }
    }

    @Test
    void unreadableBlocksAffectOnlyTheirBatches() throws IOException {
        var log = new ScrubFixture();
        log.open();
        for (int i = 0; i < 100; i++) log.appendBatch();
        log.roll();
        log.appendBatch();
        int size = log.batchBytes();
        log.rig.disk.failReads(log.file(0), 4096, 4097);
        assertEquals(Outcome.VERIFIED, log.scrub());
        int first = 4096 / size;
        int last = (8192 - 1) / size;
        assertEquals(
                List.of(new OffsetRange(2L * first, 2L * last + 2)),
                log.rig.log().quarantinedRanges());
        assertEquals(Arrays.toString(log.batches.get(first - 1)), log.read(2L * first - 2));
        assertEquals(Arrays.toString(log.batches.get(last + 1)), log.read(2L * last + 2));
        var quarantined = log.rig.disk.bytes(log.rig.file(2L * first, ".quarantined"));
        assertEquals((last - first + 1) * size, quarantined.length);
        int whole = 4096 - first * size;
        assertArrayEquals(Arrays.copyOf(log.batches.get(first), whole), Arrays.copyOf(quarantined, whole));
        assertEquals(0, quarantined[whole]);
        log.appendBatch();
        assertEquals(204, log.rig.log().durableEnd(), "a failed read does not stop writes");
    }

    @Test
    void batchesThatAreIntactInThePageCacheAreRewritten() throws IOException {
        var log = new ScrubFixture().fill();
        log.damageOnDisk(5, 60, 80);
        assertEquals(Outcome.VERIFIED, log.scrub());
        log.check();
        assertEquals(List.of(), log.rig.log().quarantinedRanges());
        log.rig.clock.advance(8 * DAY_MS);
        assertTrue(log.rig.logDirectory().scrubber().beginPass(7 * DAY_MS));
        while (log.rig.disk.list(log.dir()).stream().anyMatch(name -> name.endsWith(LogFileNames.DELETED_SUFFIX))) {
            log.rig.work.runDelayed();
        }
        var files = log.rig.disk.list(log.dir());
        log.scrub();
        assertEquals(files, log.rig.disk.list(log.dir()), "the disk holds it now");
        log.check();
    }

    @Test
    void aSegmentThatIsMisreadOnceIsNotChanged() throws IOException {
        var log = new ScrubFixture().fill();
        log.damageOnDisk(5, 60, 80);
        var done = log.begin();
        var files = log.rig.disk.list(log.dir());
        for (int i = 0; i < 2; i++) log.rig.work.runDelayed();
        log.rig.disk.setDiskContent(log.file(1), null);
        while (done.get() == null) {
            log.rig.work.runDelayed();
            assertEquals(files, log.rig.disk.list(log.dir()));
        }
        assertEquals(files, log.rig.disk.list(log.dir()));
        assertEquals(List.of(), log.rig.log().quarantinedRanges());
        log.check();
    }

    @Test
    void aReadInProgressContinuesWithTheOldFile() throws IOException {
        var log = new ScrubFixture().fill();
        var slice = log.rig.log().reader().readBlocking(8, 16, 1 << 20, true).orElseThrow();
        var before = log.rig.disk.bytes(log.file(1));
        log.damage(5, 60, 80);
        var damaged = log.rig.disk.bytes(log.file(1));
        log.scrub();
        log.check(5);
        assertEquals(before.length, slice.fileSlice().remainingBytes());
        assertEquals(damaged.length, slice.fileSlice().readFully().remaining());
        slice.fileSlice().release();
    }

    @Test
    void logsWithPageCacheDurabilityAreRepairedToo() throws IOException {
        var log = new ScrubFixture("durability", "page-cache").fill();
        log.damage(5, 60, 80);
        assertEquals(Outcome.VERIFIED, log.scrub());
        log.check(5);
    }

    @Test
    void unsyncedSegmentsAreNotScrubbed() throws IOException {
        var log = new ScrubFixture();
        log.open();
        for (int i = 0; i < 4; i++) log.appendBatch();
        log.rig.log().roll();
        assertFalse(log.isDue(), "it is not known to be on the disk");
        log.rig.work.runEverything();
        assertFalse(log.isDue(), "it counts as verified in this pass, and is due in the next");
        log.rig.clock.advance(8 * DAY_MS);
        assertTrue(log.rig.logDirectory().scrubber().beginPass(7 * DAY_MS));
        assertTrue(log.isDue());
    }

    @Test
    void aPassStartsAfterTheIntervalRegardlessOfTheWallClock() throws IOException {
        var log = new ScrubFixture().fill();
        var scrubber = log.rig.logDirectory().scrubber();
        log.scrub();
        log.rig.clock.jumpWallClock(1000 * DAY_MS);
        assertFalse(scrubber.beginPass(7 * DAY_MS));
        log.rig.clock.advance(6 * DAY_MS);
        assertFalse(scrubber.beginPass(7 * DAY_MS));
        assertFalse(log.isDue());
        log.rig.clock.advance(DAY_MS);
        assertTrue(scrubber.beginPass(7 * DAY_MS));
        assertTrue(log.isDue());
        assertFalse(scrubber.beginPass(7 * DAY_MS));
    }

    @Test
    void progressSurvivesARestart() throws IOException {
        var log = new ScrubFixture().fill();
        var done = log.begin();
        for (int i = 0; i < 2; i++) log.rig.work.runDelayed();
        assertEquals(null, done.get());
        log.rig.close();
        log.open();
        long before = log.rig.disk.bytesRead();
        log.scrub();
        long read = log.rig.disk.bytesRead() - before;
        long segment = (long) ScrubFixture.PER_SEGMENT * log.batchBytes();
        assertTrue(read < 3 * segment, "not from the beginning: " + read);
        assertTrue(read > 0);
        log.rig.close();
        log.open();
        assertFalse(log.isDue());
        log.rig.close();
        log.rig.disk.replaceContent(log.rig.dir.resolve(ScrubProgress.FILE), new byte[] {1, 2, 3});
        log.open();
        assertTrue(log.isDue(), "without the progress file everything is verified again");
        log.scrub();
        assertFalse(log.isDue());
    }

    @Test
    void turningScrubbingOffStopsItAtOnce() throws IOException {
        var log = new ScrubFixture().fill();
        log.damage(5, 60, 80);
        var done = log.begin();
        for (int i = 0; i < 6; i++) log.rig.work.runDelayed();
        log.rig.logDirectory().scrubber().setMaxBytesPerSecond(0);
        log.rig.work.runDelayed();
        assertEquals(Outcome.RETRY_LATER, ScrubFixture.result(done));
        assertEquals(List.of(), leftovers(log));
        log.rig.logDirectory().scrubber().setMaxBytesPerSecond(1 << 20);
        assertEquals(Outcome.VERIFIED, log.scrub());
        log.check(5);
    }

    private static List<String> leftovers(ScrubFixture log) throws IOException {
        return log.rig.disk.list(log.dir()).stream()
                .filter(name -> name.endsWith(LogFileNames.CLEANED_SUFFIX) || name.endsWith(LogFileNames.SWAP_SUFFIX))
                .toList();
    }

    /// Changes the log at every step of a repair.
    @ParameterizedTest
    @ValueSource(strings = {"trim", "cut", "cut it", "close", "delete"})
    void truncationAndDeletionCancelARepair(String what) throws IOException {
        for (int steps = 0; steps < 14; steps++) {
            var log = new ScrubFixture("retention.ms", "1000").fill();
            log.damage(5, 60, 80);
            var done = log.begin();
            for (int i = 0; i < steps; i++) log.rig.work.runDelayed();
            long end = switch (what) {
                case "cut" -> 20;
                case "cut it" -> 10;
                default -> 2L * log.batches.size();
            };
            switch (what) {
                case "trim" -> {
                    log.rig.log().advanceStartOffset(10);
                    log.rig.clock.advance(2000);
                    log.rig.log().applyRetention();
                }
                case "cut", "cut it" -> log.rig.log().truncateTo(end);
                case "close" -> log.rig.log().close();
                case "delete" -> log.rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
                default -> throw new AssertionError(what);
            }
            for (int i = 0; i < 30; i++) log.rig.work.runDelayed();
            assertTrue(done.get() != null, what + " at step " + steps);
            if (what.equals("delete")) continue;
            if (what.equals("close")) log.rig.openLog();
            assertEquals(List.of(), leftovers(log), what + " at step " + steps);
            assertEquals(end, log.rig.log().endOffset());
            var lost = what.equals("cut it") ? List.of() : List.of(new OffsetRange(10, 12));
            if (!what.equals("close"))
                assertEquals(lost, log.rig.log().quarantinedRanges(), what + " at step " + steps);
            log.appendBatch();
            for (long offset = log.rig.log().startOffset(); offset < end; offset += 2) {
                if (log.rig.log().isQuarantined(offset) || offset == 10) continue;
                assertEquals(Arrays.toString(log.batches.get((int) offset / 2)), log.read(offset));
            }
            log.rig.kill();
            log.open();
            if (!what.equals("close")) assertEquals(lost, log.rig.log().quarantinedRanges());
        }
    }

    /// The loop does not wait for the end of a step on a file thread.
    @Test
    void aRepairThatIsCancelledDuringAStepIsDiscarded() throws IOException {
        var log = new ScrubFixture().fill();
        log.damage(5, 60, 80);
        var isTruncated = new AtomicBoolean();
        log.rig.disk.failSyncs(path -> {
            if (path.toString().endsWith(LogFileNames.TIME_INDEX_SUFFIX + LogFileNames.CLEANED_SUFFIX)
                    && isTruncated.compareAndSet(false, true)) {
                cut(log, 10);
            }
            return false;
        });
        assertEquals(Outcome.VERIFIED, log.scrub());
        assertTrue(isTruncated.get());
        assertEquals(10, log.rig.log().endOffset());
        assertEquals(List.of(), log.rig.log().quarantinedRanges());
        assertEquals(List.of(), leftovers(log));
        log.rig.log().append(LogFixture.batch(2, 10, 5), 2);
        log.rig.log().write();
        assertFalse(log.read(10).isEmpty());
    }

    private static void cut(ScrubFixture log, long end) {
        try {
            log.rig.log().truncateTo(end);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aFullDiskPostponesARepair() throws IOException {
        var log = new ScrubFixture().fill();
        log.damage(5, 60, 80);
        log.rig.disk.setCapacity(0);
        assertEquals(Outcome.RETRY_LATER, log.scrub());
        assertTrue(log.rig.log().isUsable());
        assertFalse(log.isDue(), "later");
        log.rig.disk.setCapacity(1L << 40);
        log.rig.clock.advance(TimeUnit.MINUTES.toMillis(10));
        assertTrue(log.isDue());
        assertEquals(Outcome.VERIFIED, log.scrub());
        log.check(5);
    }

    @Test
    void aLogIsNeverCompactedAndRepairedAtOnce() throws IOException {
        var compacted = new CompactionFixture();
        compacted.put("a=1", "b=1");
        compacted.roll();
        compacted.put("a=2");
        compacted.roll();
        compacted.put("c=1");
        compacted.roll();
        var scrubber = compacted.rig.logDirectory().scrubber();
        scrubber.setMaxBytesPerSecond(Long.MAX_VALUE);
        var log = compacted.rig.log().repairableLog();
        var first = log.nextClosedSegment(0).orElseThrow();
        log.startRepair(first);
        assertTrue(log.isRepairing(first));
        assertFalse(compacted.rig.log().cleanableLog().isCompacting());
        assertEquals(CleaningResult.Outcome.NOTHING_TO_DO, compacted.clean().outcome());
        log.endRepair(first);

        var done = new AtomicReference<CleaningResult>();
        assertTrue(compacted.begin(Long.MAX_VALUE, CompactionFixture.LIMITS, done));
        log.startRepair(first);
        assertFalse(log.isRepairing(first));
        log.endRepair(first);
        assertTrue(compacted.rig.log().cleanableLog().isCompacting());
        while (done.get() == null) compacted.rig.work.runDelayed();
        assertEquals(CleaningResult.Outcome.CLEANED, done.get().outcome());
        assertFalse(log.contains(first));
    }
}
