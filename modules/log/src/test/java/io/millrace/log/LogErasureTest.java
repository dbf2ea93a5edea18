package io.millrace.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.CrashingDisk;
import io.millrace.log.CompactionFixture.Form;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.logdir.LogSummary;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Deleted records leave the segment that they share with records that stay.
class LogErasureTest {

    private static final List<String> KEPT = List.of("5:c=kept", "6:d=kept");

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void recordsBeforeTheStartLeaveTheActiveSegmentAndTheirBatch(int codec) throws IOException {
        var log = partlyDeleted(newLog(), codec);
        assertTrue(hasDeleted(log));
        assertEquals(Outcome.ERASED, erase(log));
        assertFalse(hasDeleted(log));
        assertIntact(log);
        assertEquals(
                LogSummary.NEVER,
                log.rig.log().idle().summarize(false).compaction().dueMs());

        log.rig.close();
        log.rig.open();
        assertIntact(log);
        assertEquals(Outcome.NOTHING_TO_DO, erase(log), "the segment is not copied again");
        assertEquals(
                LogSummary.NEVER,
                log.rig.log().idle().summarize(false).compaction().dueMs());
    }

    @Test
    void recordsThatOnlyTheObjectStoreServesAreNotErased() throws IOException {
        var log = partlyDeleted(newLog(), 0);
        log.roll();
        log.rig.log().erasure().check(0);
        assertFalse(log.rig.log().erasure().isReady(Long.MAX_VALUE));
    }

    @Test
    void aLargeSegmentIsCopiedRarelyAndWakesADormantLog() throws IOException {
        var log = newLog();
        var records = log.rig.log();
        for (int i = 0; i < 40; i++) log.append(LogFixture.batch(1, 100_000, i));
        log.rig.work.runEverything();
        for (int start = 1; start <= 2; start++) {
            records.advanceStartOffset(start);
            log.rig.work.runEverything();
            records.erasure().check(start);
            long dueMs = records.idle().summarize(false).compaction().dueMs();
            assertEquals(3 * 60_000, dueMs - log.rig.logDirectory().uptimeMs());
            assertFalse(records.erasure().isReady(Long.MAX_VALUE));
            log.rig.clock.advance(3 * 60_000);
            assertEquals(Outcome.ERASED, erase(log));
        }
    }

    @Test
    void aCrashAnywhereLosesNothingAndTheErasureIsRepeated() throws IOException {
        int crashAt = 0;
        for (boolean isComplete = false; !isComplete; crashAt++) {
            for (int seed = 0; seed < 4; seed++) {
                var log = newLog();
                log.rig.close();
                var disk = new CrashingDisk(log.rig.disk);
                log.rig.seenDisk = disk;
                log.rig.open();
                partlyDeleted(log, 0);
                disk.crashAfter(crashAt);
                try {
                    erase(log);
                    isComplete = true;
                } catch (CrashingDisk.Crash _) {
                    // as intended
                }
                log.rig.kill();
                disk.restart(seed == 0 ? null : new Random(seed));
                disk.crashAfter(Integer.MAX_VALUE);
                log.rig.open();
                assertIntact(log);
                erase(log);
                assertIntact(log);
                assertFalse(hasDeleted(log), "crash at " + crashAt);
            }
        }
        assertTrue(crashAt > 10, "only " + crashAt + " writes");
    }

    private static CompactionFixture newLog() throws IOException {
        return new CompactionFixture("cleanup.policy", "delete", "segment.bytes", "100000000");
    }

    /// The log starts in the middle of a batch, after an idempotent producer and an aborted transaction.
    private static CompactionFixture partlyDeleted(CompactionFixture log, int codec) throws IOException {
        log.put(Form.of(7, 0), "a=gone", "b=gone");
        log.put(Form.transactional(8, 0), "a=gone");
        log.append(CompactionFixture.marker(8, false));
        log.put(Form.packed(codec), "b=gone", "c=kept");
        log.put("d=kept");
        log.rig.work.runEverything();
        log.rig.log().advanceStartOffset(5);
        log.rig.work.runEverything();
        return log;
    }

    private static Outcome erase(CompactionFixture log) throws IOException {
        var records = log.rig.log();
        records.erasure().check(records.startOffset());
        log.rig.work.runEverything();
        log.rig.work.runEverything();
        var done = new AtomicReference<CleaningResult>();
        var cleaner = log.rig.logDirectory().cleaner();
        assertTrue(cleaner.startErasure(
                records,
                Long.MAX_VALUE,
                CompactionFixture.LIMITS,
                CompactionFixture.READER,
                CompactionFixture.FILTER,
                Runnable::run,
                done::set));
        while (done.get() == null) log.rig.work.runDelayed();
        log.rig.work.runEverything();
        return done.get().outcome();
    }

    private static void assertIntact(CompactionFixture log) throws IOException {
        var records = log.rig.log();
        assertEquals(
                KEPT,
                log.records().stream().filter(text -> !text.equals("4:b=gone")).toList());
        assertEquals(5, records.startOffset());
        assertFalse(records.hasQuarantinedRecords());
        var retry = CompactionFixture.batch(Form.of(7, 0), 0, "a=gone", "b=gone");
        assertInstanceOf(
                ProducerStateTable.Check.Duplicate.class, records.producers().check(retry));
    }

    private static boolean hasDeleted(CompactionFixture log) throws IOException {
        for (var name : log.rig.disk.list(log.dir()))
            if (new String(log.rig.disk.bytes(log.dir().resolve(name)), ISO_8859_1).contains("gone")) return true;
        return log.records().contains("4:b=gone");
    }
}
