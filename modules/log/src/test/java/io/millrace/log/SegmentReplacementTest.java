package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.CompactionFixture.Form;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.read.TimeLookup;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which records and batches remain after a compaction, rule by rule.
class SegmentReplacementTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void theLastRecordOfEveryKeyKeepsItsOffset(int codec) throws IOException {
        var log = new CompactionFixture();
        log.put(Form.packed(codec), "a=1", "b=1", "c=1");
        log.put(Form.packed(codec), "a=2");
        log.roll();
        log.put(Form.packed(codec), "b=2", "d=1");
        log.roll();
        log.put("c=9");
        var result = log.clean();
        assertEquals(Outcome.CLEANED, result.outcome());
        assertEquals(6, result.cleanedEnd());
        assertEquals(List.of("2:c=1", "3:a=2", "4:b=2", "5:d=1", "6:c=9"), log.records());
        var filtered = log.batches().getFirst();
        assertEquals(codec, filtered.codec());
        assertEquals(new OffsetRange(0, 3), new OffsetRange(filtered.baseOffset(), filtered.endOffset()));
        assertEquals(1, filtered.recordCount());
        assertEquals(1, filtered.partitionLeaderEpoch());
    }

    @Test
    void theActiveSegmentIsNotCompacted() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        assertEquals(Outcome.NOTHING_TO_DO, log.clean().outcome());
        assertEquals(List.of("0:a=1", "1:a=2"), log.records());
    }

    @Test
    void recordsAfterTheStableOffsetAreNotCompactedAndReplaceNoOthers() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.roll();
        log.put("a=2");
        log.roll();
        log.put("a=3");
        assertEquals(1, log.rig.log().cleanableLog().backlog(1).end());
        log.clean(1, CompactionFixture.LIMITS);
        assertEquals(List.of("0:a=1", "1:a=2", "2:a=3"), log.records());
        log.clean(2, CompactionFixture.LIMITS);
        assertEquals(List.of("1:a=2", "2:a=3"), log.records());
    }

    @Test
    void unsyncedSegmentsAreNotCompacted() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.rig.log().roll();
        log.put("a=2");
        log.rig.log().roll();
        assertEquals(Outcome.NOTHING_TO_DO, log.clean().outcome());
        log.rig.work.runEverything();
        assertEquals(Outcome.CLEANED, log.clean().outcome());
        assertEquals(List.of("1:a=2"), log.records());
    }

    @Test
    void aTombstoneIsKeptUntilItsDeleteHorizon() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1", "b=1");
        log.put("a=", "c=1");
        log.roll();
        log.clean();
        assertEquals(List.of("1:b=1", "2:a=", "3:c=1"), log.records());
        var marked = log.batches().getLast();
        assertTrue(marked.hasDeleteHorizon());
        assertEquals(log.rig.clock.wallMs() + 1000, marked.deleteHorizonMs());
        assertEquals(log.rig.clock.wallMs() + 1, times(marked).getLast(), "records keep their times");

        log.rig.clock.advance(999);
        log.put("x=1");
        log.roll();
        log.clean();
        assertEquals(List.of("1:b=1", "2:a=", "3:c=1", "4:x=1"), log.records());
        assertEquals(marked.deleteHorizonMs(), log.batches().get(1).deleteHorizonMs(), "a horizon does not move");

        log.rig.clock.advance(1);
        log.put("x=2");
        log.roll();
        log.clean();
        assertEquals(List.of("1:b=1", "3:c=1", "5:x=2"), log.records());
    }

    private static List<Long> times(RecordBatch batch) {
        var times = new ArrayList<Long>();
        CompactionFixture.read(batch, record -> times.add(record.timestampMs()));
        return times;
    }

    @Test
    void aWallClockJumpReachesNoDeleteHorizon() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=");
        log.roll();
        log.clean();
        log.rig.clock.jumpWallClock(315_360_000_000L);
        log.put("b=1");
        log.roll();
        log.clean();
        assertEquals(List.of("1:a=", "2:b=1"), log.records());
    }

    @Test
    void aWallClockJumpWhileTheNodeIsDownReachesNoDeleteHorizon() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=");
        log.roll();
        log.clean();
        log.rig.close();
        log.rig.clock.jumpWallClock(315_360_000_000L);
        log.rig.open();
        log.put("b=1");
        log.roll();
        log.clean();
        assertEquals(List.of("1:a=", "2:b=1"), log.records());

        log.rig.clock.advance(1000);
        log.put("c=1");
        log.roll();
        log.clean();
        assertEquals(List.of("2:b=1", "3:c=1"), log.records());
    }

    @Test
    void aLaterValueReplacesATombstone() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=");
        log.put("a=2");
        log.roll();
        log.clean();
        assertEquals(List.of("2:a=2"), log.records());
    }

    @Test
    void aRecordWithoutAKeyIsRemoved() throws IOException {
        var log = new CompactionFixture();
        log.put("=1", "a=1");
        log.put("=2");
        log.put("b=1");
        log.roll();
        var result = log.clean();
        assertEquals(2, result.keylessRecords());
        assertEquals(List.of("1:a=1", "3:b=1"), log.records());
    }

    @Test
    void theLastBatchOfAKnownProducerIsKeptWithoutRecords() throws IOException {
        var log = new CompactionFixture();
        log.put(Form.of(7, 0), "a=1", "b=1");
        log.put(Form.of(8, 0), "c=1");
        log.put("a=3", "b=3", "c=3");
        log.roll();
        log.clean();
        assertEquals(List.of("1:-", "2:-", "3:a=3", "4:b=3", "5:c=3"), log.records());
        var empty = log.batches().getFirst();
        assertEquals(7, empty.producerId());
        assertEquals(1, empty.lastSequence());
        assertEquals(new OffsetRange(0, 2), new OffsetRange(empty.baseOffset(), empty.endOffset()));

        log.rig.clock.advance(2 * 86_400_000L);
        log.rig.log().applyRetention();
        log.put("d=1");
        log.roll();
        log.clean();
        assertEquals(List.of("3:a=3", "4:b=3", "5:c=3", "6:d=1"), log.records(), "their producers have expired");
    }

    /// A replica that has only the remaining batches must detect retries when it leads.
    @Test
    void allBatchesThatAProducerMayRetryAreKeptWithoutRecords() throws IOException {
        var log = new CompactionFixture();
        for (int i = 0; i < 7; i++) log.put(Form.of(7, i), "a=" + i);
        log.put("a=7");
        log.roll();
        log.clean();
        assertEquals(List.of("1:-", "2:-", "3:-", "4:-", "5:-", "6:-", "7:a=7"), log.records());
    }

    /// The most batches that a producer may have in flight, since a new leader may not have them.
    @Test
    void aProducerIsKnownAfterUncommittedBatchesAreTruncated() throws IOException {
        var log = new CompactionFixture();
        for (int i = 0; i < 7; i++) log.put(Form.of(7, i), "a=" + i);
        log.put("a=7");
        log.roll();
        for (int i = 7; i < 12; i++) log.put(Form.of(7, i), "a=" + i);
        log.clean(8, CompactionFixture.LIMITS);
        log.rig.log().truncateTo(8);
        log.rig.kill();
        for (var name : log.rig.disk.list(log.dir())) {
            if (name.endsWith(".snapshot")) log.rig.disk.delete(log.dir().resolve(name));
        }
        var producers = log.rig.open().producers().activeProducers();
        assertEquals(6, producers.getFirst().lastSequence());
    }

    @Test
    void producersContinueAfterACrashThatLostTheirSnapshots() throws IOException {
        var log = new CompactionFixture();
        log.put(Form.of(7, 0), "a=1");
        log.put(Form.of(7, 1), "a=2", "b=2");
        log.put("a=3", "b=3");
        log.roll();
        log.clean();
        log.rig.kill();
        for (var name : log.rig.disk.list(log.dir())) {
            if (name.endsWith(".snapshot")) log.rig.disk.delete(log.dir().resolve(name));
        }
        log.rig.open();
        var again = CompactionFixture.batch(Form.of(7, 1), 0, "a=2", "b=2");
        var duplicate = assertInstanceOf(
                ProducerStateTable.Check.Duplicate.class,
                log.rig.log().producers().check(again));
        assertEquals(new OffsetRange(1, 3), duplicate.offsets());
    }

    @Test
    void abortedRecordsAreRemovedAndReplaceNoOthers() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1", "b=1");
        log.put(Form.transactional(7, 0), "a=2");
        log.put(Form.transactional(8, 0), "b=2");
        log.append(CompactionFixture.marker(7, false));
        log.append(CompactionFixture.marker(8, true));
        log.put(Form.transactional(7, 1), "c=3");
        log.append(CompactionFixture.marker(7, true));
        log.roll();
        log.clean();
        assertEquals(List.of("0:a=1", "3:b=2", "4:ABORT", "5:COMMIT", "6:c=3", "7:COMMIT"), log.records());
    }

    @Test
    void aMarkerIsRemovedAfterItsRecordsAndItsDeleteHorizon() throws IOException {
        var log = new CompactionFixture();
        log.put(Form.transactional(7, 0), "a=1");
        log.append(CompactionFixture.marker(7, false));
        log.put(Form.transactional(8, 0), "a=2");
        log.append(CompactionFixture.marker(8, true));
        log.put(Form.transactional(7, 1), "a=3");
        log.append(CompactionFixture.marker(7, true));
        log.put(Form.of(8, 1), "b=3");
        log.roll();
        log.clean();
        assertEquals(List.of("1:ABORT", "3:COMMIT", "4:a=3", "5:COMMIT", "6:b=3"), log.records());
        assertFalse(log.batches().getFirst().hasDeleteHorizon(), "its records were there until now");

        log.put("x=1");
        log.roll();
        log.clean();
        assertEquals(List.of("1:ABORT", "3:COMMIT", "4:a=3", "5:COMMIT", "6:b=3", "7:x=1"), log.records());
        assertTrue(log.batches().getFirst().hasDeleteHorizon());
        assertFalse(log.batches().get(3).hasDeleteHorizon(), "its record is still there");

        log.rig.clock.advance(1000);
        log.put("x=2");
        log.roll();
        log.clean();
        assertEquals(List.of("4:a=3", "5:COMMIT", "6:b=3", "8:x=2"), log.records());
    }

    @Test
    void transactionsWithoutAStableMarkerAreNotCompacted() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("b=1");
        log.put("b=2");
        log.put(Form.transactional(7, 0), "a=2");
        log.roll();
        log.put("c=1");
        log.append(CompactionFixture.marker(7, true));
        log.roll();
        log.put("d=1");
        var result = log.clean(4, CompactionFixture.LIMITS);
        assertEquals(3, result.cleanedEnd(), "up to the transaction");
        assertEquals(List.of("0:a=1", "2:b=2", "3:a=2", "4:c=1", "5:COMMIT", "6:d=1"), log.records());
        assertEquals(
                Outcome.NOTHING_TO_DO, log.clean(4, CompactionFixture.LIMITS).outcome());

        log.clean(6, CompactionFixture.LIMITS);
        assertEquals(List.of("2:b=2", "3:a=2", "4:c=1", "5:COMMIT", "6:d=1"), log.records());
    }

    @Test
    void aMarkerIsFoundAfterTheCompactedSegments() throws IOException {
        var log = new CompactionFixture("min.compaction.lag.ms", "500");
        log.put("a=1");
        log.put(Form.transactional(7, 0), "a=2");
        log.roll();
        log.rig.clock.advance(500);
        log.append(CompactionFixture.marker(7, false));
        log.roll();
        var result = log.clean();
        assertEquals(2, result.cleanedEnd());
        assertEquals(List.of("0:a=1", "1:-", "2:ABORT"), log.records());
    }

    @Test
    void whenTheMapIsFullTheNextCompactionContinuesThere() throws IOException {
        var log = new CompactionFixture("segment.bytes", "100000");
        for (int round = 0; round < 3; round++) {
            for (int key = 0; key < 40; key++) log.put("key" + key + "=" + round, "same=" + key);
        }
        log.roll();
        var few = new LogCleaner.Limits(24 * 31, 0.9, Double.MAX_VALUE);
        long reach = 0;
        int rounds = 0;
        while (reach < 240) {
            var result = log.clean(Long.MAX_VALUE, few);
            assertTrue(result.cleanedEnd() > reach, "it stays at " + reach);
            assertTrue(result.keyCount() <= 31);
            reach = result.cleanedEnd();
            rounds++;
        }
        assertTrue(rounds > 3, "rounds: " + rounds);
        var kept = log.records();
        for (int key = 0; key < 40; key++) {
            assertTrue(kept.contains((160 + 2 * key) + ":key" + key + "=2"), kept.toString());
        }
        assertTrue(kept.contains("239:same=39"));
        assertEquals(41, kept.size(), "every key was in a map together with its earlier records");
    }

    @Test
    void segmentsAreMergedUpToTheirSize() throws IOException {
        var log = new CompactionFixture("segment.bytes", "1000");
        for (int i = 0; i < 20; i++) {
            log.put("key" + i + "=" + "v".repeat(100));
            log.put("key" + i + "=" + "w".repeat(100));
            log.roll();
        }
        log.clean();
        log.put("x=1");
        log.roll();
        log.clean();
        assertEquals(21, log.records().size());
        var sizes = logFiles(log);
        assertTrue(sizes.size() <= 6, sizes.toString());
    }

    private static List<String> logFiles(CompactionFixture log) throws IOException {
        return log.rig.disk.list(log.dir()).stream()
                .filter(name -> name.endsWith(".log"))
                .toList();
    }

    @Test
    void oldSegmentsAreDeletedLaterAndRemainReadable() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1", "b=1");
        log.put("a=2");
        log.roll();
        var before = log.rig
                .log()
                .reader()
                .readBlocking(0, 10, 10_000, true)
                .orElseThrow()
                .fileSlice();
        var lookup = log.rig.log().reader().byTime(0, 0, 10, CompactionFixture.READER);
        var done = new AtomicReference<CleaningResult>();
        log.begin(Long.MAX_VALUE, CompactionFixture.LIMITS, done);
        while (!log.rig.disk.exists(log.rig.file(0, ".log.deleted"))) log.rig.work.runDelayed();
        assertEquals(List.of("1:b=1", "2:a=2"), log.records(), "before the new file has its name");
        assertTrue(log.rig.disk.exists(log.rig.file(0, ".log.swap")));
        var read = new RecordBatch(before.readFully(), 0);
        assertEquals(2, read.recordCount());
        before.release();
        assertEquals(0, find(lookup).orElseThrow().offset(), "the lookup was created before");
        while (done.get() == null) log.rig.work.runDelayed();
        assertEquals(List.of("1:b=1", "2:a=2"), log.records());
        log.rig.work.runDelayed();
        assertEquals(
                List.of(),
                log.rig.disk.list(log.dir()).stream()
                        .filter(name -> name.endsWith(".deleted") || name.endsWith(".swap"))
                        .toList());
    }

    private static Optional<TimeLookup.Result> find(TimeLookup lookup) throws IOException {
        try {
            return lookup.find();
        } catch (MalformedRecords e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void lookupsByOffsetAndTimeWorkInACompactedLog() throws IOException {
        var log = new CompactionFixture("segment.bytes", "100000", "index.interval.bytes", "1");
        for (int i = 0; i < 50; i++) log.append(CompactionFixture.batch(Form.PLAIN, 1000 + i, "key" + i % 5 + "=" + i));
        log.roll();
        log.clean();
        assertEquals(5, log.records().size());
        for (int offset = 0; offset < 50; offset++) {
            var slice = log.rig.log().reader().readBlocking(offset, 50, 1, true).orElseThrow();
            assertEquals(Math.max(45, offset), slice.firstOffset());
            slice.fileSlice().release();
            var found = find(log.rig.log().reader().byTime(1000 + offset, 0, 50, CompactionFixture.READER));
            assertEquals(Math.max(45, offset), found.orElseThrow().offset());
        }
        assertEquals(
                49,
                find(log.rig.log().reader().byTime(TimeLookup.MAX_TIMESTAMP, 0, 50, CompactionFixture.READER))
                        .orElseThrow()
                        .offset());
        log.rig.close();
        log.rig.open();
        assertEquals(50, log.rig.log().endOffset());
        assertEquals(5, log.records().size());
        assertEquals(
                47,
                find(log.rig.log().reader().byTime(1047, 0, 50, CompactionFixture.READER))
                        .orElseThrow()
                        .offset());
    }

    @Test
    void aBatchThatEndsASegmentKeepsItsOffsets() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        log.put("a=3");
        log.roll();
        log.clean();
        assertEquals(List.of("2:a=3"), log.records(), "both became one segment");

        var other = new CompactionFixture("segment.bytes", "150");
        other.put("a=1");
        other.put("a=2");
        other.roll();
        other.put("a=3");
        other.roll();
        other.clean();
        assertEquals(List.of("1:-", "2:a=3"), other.records());
    }

    /// Followers learn of epochs from the remaining batches. If a replica has records of an epoch beyond its
    /// true end, these differ from the records of all others.
    @Test
    void theEndOfAnEpochSurvivesItsRecords() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        for (int epoch : new int[] {2, 4}) {
            log.rig.log().append(CompactionFixture.batch(Form.PLAIN, 0, "a=" + epoch), epoch);
            log.rig.log().append(CompactionFixture.batch(Form.PLAIN, 0, "a=" + epoch), epoch);
        }
        log.roll();
        log.clean();
        assertEquals(List.of("1:-", "3:-", "5:a=4"), log.records());

        var copy = new CompactionFixture();
        for (var batch : log.batches()) copy.rig.log().appendAsFollower(batch, null);
        copy.rig.log().write();
        copy.rig.work.runEverything();
        assertEpochsEnd(copy.rig.log());

        copy.rig.close();
        copy.rig.disk.delete(copy.dir().resolve(LogFileNames.LEADER_EPOCH_CHECKPOINT));
        copy.rig.open();
        assertEpochsEnd(copy.rig.log());
    }

    private static void assertEpochsEnd(Log log) {
        assertEquals(new EpochEnd(1, 2), log.epochs().endOffsetFor(1, 6));
        assertEquals(new EpochEnd(2, 4), log.epochs().endOffsetFor(3, 6));
        assertEquals(new EpochEnd(4, 6), log.epochs().endOffsetFor(4, 6));
    }

    @Test
    void aTruncationCancelsACompaction() throws IOException {
        for (int steps = 0; steps < 12; steps++) {
            var log = new CompactionFixture();
            log.put("a=1", "b=1");
            log.put("a=2");
            log.roll();
            log.put("b=2");
            log.roll();
            log.put("c=2");
            var done = new AtomicReference<CleaningResult>();
            log.begin(Long.MAX_VALUE, CompactionFixture.LIMITS, done);
            for (int i = 0; i < steps; i++) log.rig.work.runDelayed();
            log.rig.log().truncateTo(3);
            log.put("z=1");
            log.rig.work.runEverything();
            while (done.get() == null) log.rig.work.runDelayed();
            var kept = log.records();
            assertTrue(kept.getLast().equals("3:z=1") && kept.contains("2:a=2"), steps + ": " + kept);
            log.rig.kill();
            log.rig.open();
            assertEquals(kept, log.records(), "after " + steps + " steps");
        }
    }

    @Test
    void aTruncationDeletesAPublishedSegment() throws IOException {
        for (boolean loopGoesOn : new boolean[] {false, true}) {
            var log = new CompactionFixture();
            log.put("a=1", "b=1");
            log.put("a=2");
            log.roll();
            log.put("c=1");
            var loop = new ArrayDeque<Runnable>();
            var done = new AtomicReference<CleaningResult>();
            var cleaner = log.rig.logDirectory().cleaner();
            assertTrue(cleaner.startCompaction(
                    log.rig.log(),
                    Long.MAX_VALUE,
                    CompactionFixture.LIMITS,
                    CompactionFixture.READER,
                    CompactionFixture.FILTER,
                    loop::add,
                    done::set));
            while (!log.rig.disk.exists(log.rig.file(0, ".log.swap"))) log.rig.work.runDelayed();
            log.rig.log().truncateTo(2);
            log.put("z=1");
            log.rig.work.runCommitsAndSyncs();
            while (loopGoesOn && done.get() == null) {
                for (var task = loop.poll(); task != null; task = loop.poll()) task.run();
                log.rig.work.runDelayed();
            }
            if (loopGoesOn) assertEquals(CleaningResult.of(Outcome.LOG_CHANGED), done.get());
            var expected = List.of("0:a=1", "1:b=1", "2:z=1");
            assertEquals(expected, log.records());
            log.rig.kill();
            log.rig.open();
            assertEquals(expected, log.records());
        }
    }

    @Test
    void aCorruptLogIsNotCompacted() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        var file = log.rig.file(0, ".log");
        var bytes = log.rig.disk.bytes(file);
        bytes[bytes.length - 1] ^= 1;
        log.rig.disk.replaceContent(file, bytes);
        assertEquals(Outcome.UNCLEANABLE, log.clean().outcome());
        assertEquals(CompactionBacklog.NONE, log.rig.logDirectory().cleaner().backlog(log.rig.log(), Long.MAX_VALUE));
        assertArrayEquals(bytes, log.rig.disk.bytes(file));
        assertEquals(List.of("00000000000000000000.log", "00000000000000000002.log"), logFiles(log));
        assertFalse(log.rig.disk.exists(log.rig.file(0, ".log.cleaned")));
    }

    @Test
    void aFailedCompactionIsRetried() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        log.rig.disk.failWrites(path -> path.toString().endsWith(".cleaned"));
        assertEquals(Outcome.FAILED, log.clean().outcome());
        assertFalse(log.rig.disk.exists(log.rig.file(0, ".log.cleaned")));
        log.rig.disk.failWrites(null);
        assertEquals(Outcome.CLEANED, log.clean().outcome());
        assertEquals(List.of("1:a=2"), log.records());
    }

    @Test
    void theRecoveryPointIsSyncedBeforeAnythingIsRemoved() throws Exception {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        var resources = new Cleaner.Resources(
                CompactionFixture.READER,
                CompactionFixture.FILTER,
                CompactionFixture.LIMITS,
                MemoryAccount.UNLIMITED.newReservation(MemoryAccount.Purpose.REQUEST));
        log.rig
                .log()
                .cleanableLog()
                .startCompaction(Long.MAX_VALUE, resources, 0)
                .orElseThrow()
                .step();
        log.rig.kill();
        log.rig.open();
        assertEquals(2, log.rig.log().recoveryPoint());
    }

    @Test
    void theCompletionCallbackMayStartAnotherCompaction() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        log.rig.disk.failWrites(path -> path.toString().endsWith(".cleaned"));
        var outcomes = new ArrayList<Outcome>();
        var cleaner = log.rig.logDirectory().cleaner();
        Consumer<CleaningResult> again = result -> {
            outcomes.add(result.outcome());
            log.rig.disk.failWrites(null);
            assertTrue(log.begin(Long.MAX_VALUE, CompactionFixture.LIMITS, new AtomicReference<>()));
        };
        assertTrue(cleaner.startCompaction(
                log.rig.log(),
                Long.MAX_VALUE,
                CompactionFixture.LIMITS,
                CompactionFixture.READER,
                CompactionFixture.FILTER,
                Runnable::run,
                again));
        for (int i = 0; i < 20; i++) log.rig.work.runDelayed();
        assertEquals(List.of(Outcome.FAILED), outcomes);
        assertEquals(List.of("1:a=2"), log.records());
    }

    @Test
    void compactionContinuesAfterARestart() throws IOException {
        var log = new CompactionFixture();
        log.put("a=1");
        log.put("a=2");
        log.roll();
        log.clean();
        log.rig.close();
        log.rig.open();
        assertEquals(2, log.rig.log().cleanableLog().backlog(Long.MAX_VALUE).firstDirtyOffset());
        log.put("b=1");
        log.roll();
        assertEquals(2, log.clean().firstDirtyOffset());
    }
}
