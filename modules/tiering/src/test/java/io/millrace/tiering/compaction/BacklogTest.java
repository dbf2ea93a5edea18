package io.millrace.tiering.compaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.config.CompactionConfig;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.model.OffsetRange;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.RemoteObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogTest {

    private static final long NOW_MS = 10_000;
    private static final CompactionConfig CONFIG = new CompactionConfig(true, 0.5, 100, 1_000, 0);

    /// Objects of one record and of the same size. The first is compacted, and offset 3 must not be.
    private static Backlog ofAges(long... agesMs) {
        var backlog = new Backlog(CONFIG, 1, 3, NOW_MS);
        long end = 0;
        for (long ageMs : agesMs) {
            end++;
            var times = new RemoteObject.Times(NOW_MS - ageMs, NOW_MS - ageMs, ManifestSummary.NEVER);
            var chunks = List.of(new Chunk(end, 100, 0, 0, 0));
            backlog.add(new RemoteObject(new ObjectId(0, end), new OffsetRange(end - 1, end), times, false, chunks));
        }
        return backlog;
    }

    @Test
    void compactionIsDueAboveTheDirtyRatioOrTheMaximumLag() {
        assertFalse(ofAges(5_000, 1_000).isDue());
        assertTrue(ofAges(5_000, 1_001).isDue());
        assertTrue(ofAges(5_000, 500, 500).isDue());
    }

    @Test
    void itEndsBeforeAYoungObjectAndAtTheLimit() {
        assertEquals(2, ofAges(500, 100, 99).endOffset());
        assertEquals(3, ofAges(500, 500, 500, 500).endOffset());
    }
}
