package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.producer.ProducerStateTable;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No segment is deleted before the log directory was open for its retention time, regardless of clock changes,
/// record timestamps and restarts.
@Tag("seeds")
class UptimeRetentionTest {

    private static final long TEN_YEARS_MS = TimeUnit.DAYS.toMillis(3650);
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long YEAR_2099_MS = 4_070_908_800_000L;

    private static void append(Log log, long timestampMs) throws IOException {
        log.append(LogFixture.batch(1, 100, timestampMs), 1);
        log.write();
    }

    private static void retainAll(LogFixture rig) throws IOException {
        for (int idle = 0; idle < 2; ) {
            idle = rig.log().applyRetention() == 0 ? idle + 1 : 0;
            rig.work.runEverything();
        }
    }

    @Test
    void aWallClockThatJumpsWhileTheNodeIsDownDeletesNothing() throws IOException {
        for (long jumpMs : List.of(TEN_YEARS_MS, -TEN_YEARS_MS)) {
            var rig = new LogFixture("segment.bytes", "1000");
            var log = rig.open();
            for (int i = 0; i < 30; i++) append(log, i % 2 == 0 ? 0 : YEAR_2099_MS);
            for (int run = 0; run < 3; run++) {
                rig.close();
                rig.clock.jumpWallClock(jumpMs);
                rig.open();
                retainAll(rig);
                assertEquals(0, rig.log().startOffset());
                rig.kill();
                rig.clock.jumpWallClock(jumpMs);
                rig.open();
                retainAll(rig);
                assertEquals(0, rig.log().startOffset());
            }
        }
    }

    @Test
    void aWeekPassesInManyShortRuns() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "retention.ms", Long.toString(7 * DAY_MS));
        var log = rig.open();
        for (int i = 0; i < 30; i++) append(log, YEAR_2099_MS);
        long openMs = 0;
        while (openMs < 7 * DAY_MS) {
            retainAll(rig);
            assertEquals(0, rig.log().startOffset(), "after " + openMs);
            rig.clock.advance(DAY_MS / 4);
            openMs += DAY_MS / 4;
            rig.close();
            rig.clock.advance(30 * DAY_MS);
            rig.open();
        }
        rig.clock.advance(1);
        retainAll(rig);
        assertEquals(30, rig.log().startOffset());
    }

    @Test
    void runsThatWereKilledCountUpToTheLastCheckpoint() throws IOException {
        var rig = new LogFixture("retention.ms", Long.toString(7 * DAY_MS));
        append(rig.open(), 0);
        for (int i = 0; i < 60; i++) {
            retainAll(rig);
            if (rig.log().startOffset() > 0) break;
            rig.clock.advance(DAY_MS / 4);
            retainAll(rig);
            rig.kill();
            rig.open();
        }
        assertEquals(1, rig.log().startOffset());
    }

    @Test
    void theAgeOfTheFirstAppendSurvivesARestart() throws IOException {
        var rig = new LogFixture("segment.ms", "5000");
        append(rig.open(), 0);
        rig.clock.advance(3000);
        rig.close();
        rig.clock.advance(DAY_MS);
        rig.open();
        append(rig.log(), 0);
        assertTrue(!rig.disk.exists(rig.file(1, ".log")));
        rig.clock.advance(2500);
        append(rig.log(), 0);
        assertTrue(rig.disk.exists(rig.file(2, ".log")));
    }

    @Test
    void aProducerDoesNotExpireWhenTheWallClockJumpsWhileTheNodeIsDown() throws IOException {
        var rig = new LogFixture();
        var batch = LogFixture.batch(1, 100, 1, 7, 0, 0);
        rig.open().append(batch, 1);
        rig.log().write();
        rig.close();
        rig.clock.jumpWallClock(TEN_YEARS_MS);
        rig.open();
        rig.log().applyRetention();
        var again = rig.log().producers().check(LogFixture.batch(1, 100, 1, 7, 0, 0));
        assertInstanceOf(ProducerStateTable.Check.Duplicate.class, again);
    }

    @Test
    void anIdleLogWritesNoAppendTimes() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000");
        for (int i = 0; i < 12; i++) append(i == 0 ? rig.open() : rig.log(), 0);
        rig.close();
        rig.open();
        var file = rig.dir.resolve("orders-0").resolve(LogFileNames.APPEND_TIME_CHECKPOINT);
        long modifiedMs = rig.disk.modifiedMs(file);
        rig.clock.advance(1000);
        retainAll(rig);
        rig.close();
        assertEquals(modifiedMs, rig.disk.modifiedMs(file));
    }

    @Test
    void appendTimesOfRecordsLostInACrashAreIgnored() throws IOException {
        var rig = new LogFixture("retention.ms", "10000", "durability", "page-cache");
        var log = rig.open();
        append(log, 0);
        retainAll(rig);
        rig.kill();
        rig.disk.losePower(new Random(0) {
            @Override
            public int nextInt(int bound) {
                return 0;
            }
        });
        log = rig.open();
        assertEquals(0, log.endOffset());
        rig.clock.advance(9000);
        append(log, 0);
        rig.kill();
        rig.open();
        rig.clock.advance(9000);
        retainAll(rig);
        assertEquals(0, rig.log().startOffset());
    }

    /// Appends, waits, changes the clock, stops and starts at random, and tracks for how long the log directory
    /// was open since each record.
    @Test
    void noSegmentIsDeletedTooEarly() throws IOException {
        long seed = Seeds.any();
        System.out.println("seed " + seed);
        for (int round = 0; round < Seeds.count(300); round++) noSegmentIsDeletedTooEarly(seed + round);
    }

    private static void noSegmentIsDeletedTooEarly(long seed) throws IOException {
        var random = new Random(seed);
        long retentionMs = 100_000;
        var rig = new LogFixture(
                "segment.bytes", "600", "retention.ms", Long.toString(retentionMs), "segment.ms", "50000");
        rig.open();
        long openMs = 0;
        var appendedMs = new ArrayList<Long>();
        for (int step = 0; step < 60; step++) {
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    append(rig.log(), random.nextBoolean() ? 0 : YEAR_2099_MS);
                    while (appendedMs.size() > rig.log().endOffset() - 1) appendedMs.removeLast();
                    appendedMs.add(openMs);
                }
                case 2, 3 -> {
                    int ms = random.nextInt(40_000);
                    rig.clock.advance(ms);
                    openMs += ms;
                }
                case 4 -> rig.clock.jumpWallClock((random.nextBoolean() ? 1 : -1) * TEN_YEARS_MS);
                case 5 -> {
                    rig.work.runEverything();
                    retainAll(rig);
                }
                case 6 -> {
                    rig.close();
                    rig.clock.advance(random.nextInt(1_000_000));
                    rig.open();
                }
                default -> {
                    rig.kill();
                    if (random.nextBoolean()) rig.disk.losePower(random);
                    rig.clock.advance(random.nextInt(1_000_000));
                    rig.open();
                }
            }
            long start = rig.log().startOffset();
            for (int offset = 0; offset < Math.min(start, appendedMs.size()); offset++) {
                long ageMs = openMs - appendedMs.get(offset);
                assertTrue(
                        ageMs > retentionMs,
                        "seed %d, step %d: offset %d is gone after %d ms".formatted(seed, step, offset, ageMs));
            }
        }
    }

    @Test
    void jitterRollsSegmentsEarlier() throws IOException {
        var rig = new LogFixture("segment.ms", "1000", "segment.jitter.ms", "500");
        var log = rig.open();
        for (int i = 0; i < 100; i++) {
            append(log, 0);
            rig.clock.advance(100);
        }
        long segments = LongStream.range(0, 100)
                .map(offset -> log.ages().at(offset).offsets().first())
                .distinct()
                .count();
        assertTrue(segments > 10 && segments <= 20, segments + " segments");
    }
}
