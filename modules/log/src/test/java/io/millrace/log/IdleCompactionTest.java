package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A compacted log drops its tombstones although nothing is appended. They expire after a second.
class IdleCompactionTest {

    @Test
    void aTombstoneInTheActiveSegmentGoesWithItsValue() throws IOException {
        var log = new CompactionFixture("segment.ms", "5000", "min.cleanable.dirty.ratio", "0.9");
        log.put("a=1", "b=1");
        log.roll();
        log.clean();
        log.put("a=");

        assertEquals(0, log.cleanIfDueAfter(5_000));
        assertEquals(1, log.cleanIfDueAfter(1));
        assertEquals(0, log.cleanIfDueAfter(999));
        assertEquals(List.of("1:b=1", "2:a="), log.records());
        assertEquals(1, log.cleanIfDueAfter(1));
        assertEquals(List.of("1:b=1", "2:-"), log.records());
        assertEquals(0, log.cleanIfDueAfter(1_000_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartCostsACompactionOnlyIfTheCheckpointIsLost(boolean isLost) throws IOException {
        var log = new CompactionFixture();
        log.put("a=", "b=1");
        log.roll();
        log.clean();
        log.rig.close();
        if (isLost) log.rig.disk.delete(log.dir().resolve(LogFileNames.DELETE_HORIZON_CHECKPOINT));
        log.rig.open();

        assertEquals(isLost ? 1 : 0, log.cleanIfDueAfter(999));
        assertEquals(List.of("0:a=", "1:b=1"), log.records());
        assertEquals(1, log.cleanIfDueAfter(1));
        assertEquals(List.of("1:b=1"), log.records());
    }

    @Test
    void aTombstoneThatWasHeldForAFollowerGoesLater() throws IOException {
        var log = new CompactionFixture();
        log.put("a=", "b=1");
        log.roll();
        log.clean();
        log.rig.clock.advance(1_000);
        log.clean(Long.MAX_VALUE, CompactionFixture.LIMITS.withMaxPurgedEnd(0));

        assertEquals(0, log.cleanIfDueAfter(1));
        assertEquals(1, log.cleanIfDueAfter(60_000));
        assertEquals(List.of("1:b=1"), log.records());
    }
}
