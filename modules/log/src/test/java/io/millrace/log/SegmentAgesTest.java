package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Records that are copied to a new log directory are as old there as in their source.
class SegmentAgesTest {

    private static final String[] RETENTION = {
        "cleanup.policy", "delete", "retention.ms", "100000", "segment.ms", "30000"
    };

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachSegmentExpiresOnTime(boolean isKilled) throws IOException {
        var source = new CompactionFixture(RETENTION);
        source.put("a=1");
        source.rig.clock.advance(40_000);
        source.put("b=1");
        source.rig.clock.advance(40_000);
        var copy = copy(copy(source, new CompactionFixture(RETENTION)), new CompactionFixture(RETENTION));
        if (isKilled) {
            copy.rig.kill();
            copy.rig.open();
        }

        assertEquals(0, startOffsetAfter(copy, 20_000));
        assertEquals(1, startOffsetAfter(copy, 1));
        assertEquals(1, startOffsetAfter(copy, 39_999));
        assertEquals(2, startOffsetAfter(copy, 1));
    }

    @Test
    void theActiveSegmentRollsOnTime() throws IOException {
        var source = new CompactionFixture(RETENTION);
        source.put("a=1");
        source.rig.clock.advance(20_000);
        source.put("b=1");
        var copy = copy(source, new CompactionFixture(RETENTION));
        copy.rig.clock.advance(10_000);
        copy.put("c=1");

        assertEquals(0, startOffsetAfter(copy, 90_000));
        assertEquals(2, startOffsetAfter(copy, 1));
    }

    @Test
    void theCompactionLagGoesOn() throws IOException {
        var source = new CompactionFixture();
        source.put("a=1", "a=2");
        source.rig.clock.advance(4_000);
        var copy =
                copy(source, new CompactionFixture("min.compaction.lag.ms", "5000", "max.compaction.lag.ms", "5000"));

        assertEquals(0, copy.cleanIfDueAfter(1_000));
        assertEquals(1, copy.cleanIfDueAfter(1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 9_000_000})
    void aTombstoneHasTheRestOfItsTimeOnAnotherClock(long uptimeOfCopyMs) throws IOException {
        var source = new CompactionFixture();
        var copy = new CompactionFixture();
        source.rig.clock.advance(1_000_000);
        copy.rig.clock.advance(uptimeOfCopyMs);
        source.put("a=1");
        assertTimeOfTombstone(400, source, copy);
    }

    @Test
    void aTombstoneHasAllItsTimeWhereItsValueCouldStillBeRead() throws IOException {
        var source = new CompactionFixture();
        source.put("a=1");
        assertTimeOfTombstone(1_000, source, copy(source, new CompactionFixture()));
    }

    /// Copies a tombstone that has 400 of its 1,000 ms left.
    private static void assertTimeOfTombstone(long expectedMs, CompactionFixture source, CompactionFixture copy)
            throws IOException {
        source.put("a=", "b=1");
        source.roll();
        source.clean();
        source.put("c=1");
        source.rig.clock.advance(600);
        copy(source, copy).cleanIfDueAfter(0);

        copy.cleanIfDueAfter(expectedMs - 1);
        assertEquals(List.of("1:a=", "2:b=1", "3:c=1"), copy.records());
        copy.cleanIfDueAfter(1);
        assertEquals(List.of("2:b=1", "3:c=1"), copy.records());
    }

    private static CompactionFixture copy(CompactionFixture source, CompactionFixture target) throws IOException {
        var from = source.rig.log();
        var to = target.rig.log();
        for (var batch : source.batches()) {
            if (batch.baseOffset() >= to.endOffset())
                to.appendAsFollower(batch, from.ages().at(batch.baseOffset()));
        }
        to.write();
        target.rig.work.runEverything();
        return target;
    }

    private static long startOffsetAfter(CompactionFixture log, long ms) throws IOException {
        log.rig.clock.advance(ms);
        for (int step = 0; step < 4; step++) {
            log.rig.log().applyRetention();
            log.rig.work.runEverything();
        }
        return log.rig.log().startOffset();
    }
}
