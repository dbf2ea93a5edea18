package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Too many open files for a moment, or another reason that passes: a log directory is not given up for that.
class TransientFailureTest {

    private final LogFixture rig = new LogFixture("segment.bytes", "1000000");
    private final RefusingDisk disk = new RefusingDisk(rig.disk);

    TransientFailureTest() {
        rig.seenDisk = disk;
    }

    private static void append(Log log, int count, int valueBytes) throws IOException {
        for (int i = 0; i < count; i++) log.append(LogFixture.batch(1, valueBytes, i), 1);
        log.write();
    }

    @Test
    void aCommitIsRepeatedUntilItSucceeds() throws IOException {
        var log = rig.open();
        append(log, 1, 100);
        disk.refused = _ -> true;
        append(log, 1, GroupCommitConfig.DEFAULT.directCommitBytes());
        rig.work.runEverything();
        append(log, 1, 100);
        rig.work.runEverything();
        assertEquals(0, log.durableEnd(), "the name of the segment is not synced");
        assertTrue(log.isUsable());

        disk.refused = _ -> false;
        rig.work.runEverything();
        assertEquals(3, log.durableEnd());
    }

    /// The write-ahead log may be overwritten only when the segments are synced.
    @Test
    void theWriteAheadLogIsKeptWhileSegmentsCannotBeSynced() throws IOException {
        rig.limits = new GroupCommitConfig(4 << 10, 8 << 10, 8 << 10, 2);
        var log = rig.open();
        var other = rig.openOther(1);
        append(other, 3, 100);
        rig.work.runCommitsAndSyncs();
        disk.refused = path -> path.toString().contains("orders-1");
        for (int i = 0; i < 30; i++) {
            append(log, 1, 2_000);
            rig.work.runEverything();
        }
        assertEquals(30, log.durableEnd());

        rig.kill();
        long seed = Seeds.any();
        rig.disk.losePower(new Random(seed));
        disk.refused = _ -> false;
        rig.open();
        assertEquals(3, rig.openOther(1).endOffset(), "seed " + seed);
        assertEquals(30, rig.log().endOffset(), "seed " + seed);
    }

    @Test
    void aLogThatCannotOpenAFileIsReopened() throws IOException {
        var small = new LogFixture("segment.bytes", "1000");
        var smallDisk = new RefusingDisk(small.disk);
        small.seenDisk = smallDisk;
        var log = small.open();
        append(log, 3, 100);
        small.work.runCommitsAndSyncs();
        var other = small.openOther(1);
        var records = LogFixture.readAll(log, 0, Long.MAX_VALUE, 10_000);
        smallDisk.refused = _ -> true;
        assertThrows(TransientDiskException.class, () -> append(log, 20, 100), "it needs a new segment");
        assertInstanceOf(TransientDiskException.class, log.unusableCause());
        assertTrue(other.isUsable());
        log.close();
        assertInstanceOf(LogOpenResult.Failed.class, small.openLog());

        smallDisk.refused = _ -> false;
        assertInstanceOf(LogOpenResult.Ready.class, small.openLog());
        assertArrayEquals(records, LogFixture.readAll(small.log(), 0, 3, 10_000));
        append(small.log(), 20, 100);
        small.work.runCommitsAndSyncs();
        assertEquals(small.log().endOffset(), small.log().durableEnd());
    }

    @Test
    void checkpointsThatCannotBeReadAreNotTakenForCorrupt() throws IOException {
        append(rig.open(), 3, 100);
        rig.close();
        disk.refused = path -> path.toString().endsWith("-checkpoint");
        assertThrows(TransientDiskException.class, rig::openLogDirectory);
        rig.disk.killProcess();

        disk.refused = _ -> false;
        assertEquals(3, rig.open().durableEnd());
        assertFalse(rig.log().hasQuarantinedRecords());
    }
}
