package io.millrace.log.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.CompactionFixture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a log is due for compaction.
class CompactionBacklogTest {

    private static CompactionBacklog of(CompactionFixture log) {
        return log.rig.logDirectory().cleaner().backlog(log.rig.log(), Long.MAX_VALUE);
    }

    @Test
    void aLogThatIsNotCompactedIsNeverDue() throws IOException {
        var log = new CompactionFixture("cleanup.policy", "delete");
        log.put("a=1");
        log.roll();
        assertEquals(CompactionBacklog.NONE, of(log));
    }

    @Test
    void aLogIsDueAboveTheDirtyRatio() throws IOException {
        var log = new CompactionFixture("min.cleanable.dirty.ratio", "0.5", "segment.bytes", "100");
        for (int i = 0; i < 4; i++) {
            log.put("key" + i + "=1");
            log.roll();
        }
        assertTrue(of(log).isDue());
        assertEquals(1.0, of(log).ratio());
        log.clean();
        assertEquals(0.0, of(log).ratio());
        assertFalse(of(log).isDue());
        for (int i = 4; i < 8; i++) {
            log.put("key" + i + "=1");
            log.roll();
        }
        assertEquals(0.5, of(log).ratio());
        assertFalse(of(log).isDue(), "half is not more than half");
        log.put("key8=1");
        log.roll();
        assertTrue(of(log).isDue());
    }

    @ParameterizedTest
    @CsvSource({"0.99, true", "1, false"})
    void manyTinySegmentsAreMergedUnlessTheRatioForbidsCompaction(String ratio, boolean isDue) throws IOException {
        var log = new CompactionFixture("min.cleanable.dirty.ratio", ratio, "segment.bytes", "1000000");
        log.put("table=" + "x".repeat(500));
        log.roll();
        log.clean();
        for (int day = 0; day < 17; day++) {
            assertFalse(of(log).isDue());
            log.put("key" + day + "=1");
            log.roll();
        }
        assertEquals(isDue, of(log).isDue());
    }

    @Test
    void aSegmentYoungerThanTheMinimumLagIsNotCompacted() throws IOException {
        var log = new CompactionFixture("min.compaction.lag.ms", "1000");
        log.put("a=1");
        log.roll();
        log.rig.clock.advance(600);
        log.put("a=2");
        log.roll();
        log.rig.clock.advance(399);
        assertEquals(0, of(log).dirtyBytes());
        log.rig.clock.advance(1);
        assertEquals(1, of(log).end());
        log.rig.clock.advance(600);
        assertEquals(2, of(log).end());
    }

    @Test
    void aWallClockJumpDoesNotAgeSegments() throws IOException {
        var log = new CompactionFixture("min.compaction.lag.ms", "1000", "max.compaction.lag.ms", "5000");
        log.put("a=1");
        log.roll();
        log.rig.clock.jumpWallClock(315_360_000_000L);
        assertEquals(0, of(log).dirtyBytes());
    }

    @Test
    void aSegmentOlderThanTheMaximumLagIsDueWhateverItsSize() throws IOException {
        var log = new CompactionFixture(
                "min.cleanable.dirty.ratio", "0.9", "max.compaction.lag.ms", "1000", "segment.bytes", "100");
        for (int i = 0; i < 10; i++) {
            log.put("key" + i + "=1");
            log.roll();
        }
        log.rig.clock.advance(1001);
        assertTrue(of(log).isDue());
        log.clean();
        log.put("a=2");
        log.roll();
        assertFalse(of(log).isDue());
        log.rig.clock.advance(1001);
        assertTrue(of(log).isDue());
    }

    @Test
    void anOverdueSegmentIsRolledWithoutAnAppend() throws IOException {
        var log = new CompactionFixture("max.compaction.lag.ms", "1000");
        log.put("a=1", "a=2");
        log.rig.clock.advance(1000);
        assertEquals(0, of(log).dirtyBytes());
        log.rig.clock.advance(1);
        assertEquals(0, of(log).dirtyBytes(), "it is not on the disk yet");
        log.rig.work.runEverything();
        assertTrue(of(log).isDue());
        log.clean();
        assertEquals(List.of("1:a=2"), log.records());
        assertEquals(0, of(log).dirtyBytes(), "an empty segment is not closed");
    }
}
