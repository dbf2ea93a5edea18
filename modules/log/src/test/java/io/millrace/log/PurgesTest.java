package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.CompactionFixture.Form;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A log knows up to where it may lack tombstones and transaction markers. They expire after a second.
class PurgesTest {

    private final CompactionFixture table = new CompactionFixture();

    PurgesTest() throws IOException {}

    private long purgedEnd() {
        return table.rig.log().purges().point().end();
    }

    /// Lets the tombstones expire that were compacted before, and compacts again.
    private void compact(LogCleaner.Limits limits) throws IOException {
        table.rig.clock.advance(1_001);
        table.put("other=1");
        table.roll();
        table.clean(Long.MAX_VALUE, limits);
    }

    private void compact() throws IOException {
        compact(CompactionFixture.LIMITS);
    }

    @Test
    void thePurgePointPassesATombstoneWhenItExpiresAndSurvivesACrash() throws IOException {
        table.put("a=1");
        table.put("a=");
        compact();
        var before = table.rig.log().purges().point();
        assertEquals(0, before.end(), "a replica that has missed offset 0 has missed nothing");

        compact();
        assertEquals(2, purgedEnd());
        assertNotEquals(before.version(), table.rig.log().purges().point().version());
        table.rig.kill();
        table.rig.open();
        assertEquals(2, purgedEnd());
    }

    @Test
    void thePurgePointPassesAMarkerWhenItExpires() throws IOException {
        table.put(Form.transactional(7, 0), "a=1");
        table.append(CompactionFixture.marker(7, false));
        table.put(Form.transactional(7, 1), "b=1");
        table.append(CompactionFixture.marker(7, true));
        for (int i = 0; i < 3; i++) compact();

        assertEquals(2, purgedEnd());
    }

    @Test
    void nothingIsPurgedBeyondTheLimit() throws IOException {
        table.put("a=");
        table.put("b=");
        compact();
        compact(CompactionFixture.LIMITS.withMaxPurgedEnd(1));

        assertEquals(List.of("1:b=", "3:other=1"), table.records());
        assertEquals(1, purgedEnd());
    }

    /// A reader may just have read the value.
    @Test
    void aCopiedTombstoneIsKeptForItsWholeRetentionAlthoughItsHorizonHasPassed() throws Exception {
        var all = new BitSet();
        all.set(0);
        var tombstone = CompactionFixture.batch(Form.PLAIN, table.rig.clock.wallMs(), "a=");
        table.put("a=1");
        table.append(new RecordBatch(CompactionFixture.FILTER.filter(tombstone, all, 1), 0));
        compact();

        assertEquals(List.of("1:a=", "2:other=1"), table.records());
    }

    @Test
    void allThatAnEarlierReleaseHasCompactedCountsAsPurged() throws IOException {
        table.put("a=1");
        compact();
        table.rig.close();
        table.rig.disk.delete(table.rig.dir.resolve("purge-offset-checkpoint"));
        table.rig.disk.delete(table.rig.dir.resolve("purge-offset-checkpoint.backup"));
        table.rig.open();

        assertEquals(2, purgedEnd());
    }

    @Test
    void aLogThatStartsAnewIsEmptyHasNoOpenTransactionAndCompactsWhatItCopies() throws IOException {
        table.put("a=");
        compact();
        compact();
        table.put(Form.transactional(7, 0), "b=1");
        assertTrue(table.rig.log().producers().hasOpenTransactions());

        table.rig.log().startAnew();
        table.rig.kill();
        var log = table.rig.open();
        assertEquals(0, log.endOffset());
        assertFalse(log.producers().hasOpenTransactions());

        table.put("c=1");
        table.put("c=2");
        compact();
        assertEquals(List.of("1:c=2", "2:other=1"), table.records());
    }
}
