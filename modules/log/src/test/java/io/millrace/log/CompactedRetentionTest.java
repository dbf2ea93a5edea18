package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Retention in a log that is compacted again and again.
class CompactedRetentionTest {

    @Test
    void aKeyThatIsNeverWrittenAgainExpiresWhileOthersChange() throws IOException {
        var log = new CompactionFixture(
                "cleanup.policy", "compact,delete", "retention.ms", "15000", "segment.ms", "2000");
        log.put("former=1");
        for (int seconds = 1; seconds <= 40; seconds++) {
            log.put("regular=" + seconds);
            compactAfter(log, 1000);
            boolean isKept = log.records().contains("0:former=1");
            if (seconds <= 15 || seconds > 17) assertEquals(seconds <= 15, isKept, "after " + seconds + " s");
        }
        assertTrue(segments(log) <= 15 / 2 + 1, "no more segments than without compaction");
    }

    @Test
    void shortSegmentsOfALongRetentionAreStillMerged() throws IOException {
        var log = new CompactionFixture(
                "cleanup.policy",
                "compact,delete",
                "retention.ms",
                "1000000",
                "segment.ms",
                "100",
                "segment.bytes",
                "100000");
        for (int key = 0; key < 50; key++) {
            log.put(key + "=1");
            compactAfter(log, 1000);
        }
        assertEquals(50, log.records().size());
        assertTrue(segments(log) <= 7, "a segment covers a hundredth of the retention");
    }

    private static void compactAfter(CompactionFixture log, long ms) throws IOException {
        log.roll();
        log.clean();
        log.rig.clock.advance(ms);
        while (log.rig.log().applyRetention() > 0) log.rig.work.runEverything();
    }

    private static long segments(CompactionFixture log) throws IOException {
        return log.rig.disk.list(log.dir()).stream()
                .filter(name -> name.endsWith(LogFileNames.LOG_SUFFIX))
                .count();
    }
}
