package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskPace;
import io.millrace.disk.ForwardingDisk;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RetentionPolicyTest {

    private static LogFixture filled(String... settings) throws IOException {
        var rig = new LogFixture(settings);
        var log = rig.open();
        for (int i = 0; i < 40; i++) {
            log.append(LogFixture.batch(1, 100, 1), 1); // records say they are from 1970
            log.write();
            rig.clock.advance(1000);
        }
        rig.work.runEverything();
        return rig;
    }

    private static long retainAll(LogFixture rig) throws IOException {
        long dropped = 0;
        for (int idle = 0; idle < 2; ) {
            long bytes = rig.log().applyRetention();
            rig.work.runEverything();
            dropped += bytes;
            idle = bytes == 0 ? idle + 1 : 0;
        }
        return dropped;
    }

    @Test
    void recordTimestampsDoNotMatter() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "3600000");
        assertEquals(0, retainAll(rig));
        assertEquals(0, rig.log().startOffset());
    }

    @Test
    void segmentsAreDeletedWhenTheirLastAppendIsTooOld() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "20000");
        assertTrue(retainAll(rig) > 0);
        long start = rig.log().startOffset();
        assertTrue(start >= 15 && start <= 20, "starts at " + start);

        rig.clock.advance(60_000);
        retainAll(rig);
        assertEquals(40, rig.log().startOffset());
        assertEquals(40, rig.log().endOffset());
        assertEquals(0, rig.log().sizeBytes());
    }

    /// A follower reports its start offset to the leader when that is on the disk, and may have deleted the
    /// segment as the leader.
    @Test
    void theListenerIsNotifiedWhenTheNewStartOffsetIsOnTheDisk() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "20000");
        var notified = new ArrayList<Long>();
        var log = rig.log();
        log.setDurableListener(() -> notified.add(log.checkpointedStartOffset()));

        retainAll(rig);

        assertTrue(log.startOffset() > 0);
        assertEquals(log.startOffset(), notified.getLast());
    }

    @Test
    void aJumpOfTheWallClockDeletesNothing() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "3600000");
        rig.clock.jumpWallClock(TimeUnit.DAYS.toMillis(3650));
        assertEquals(0, retainAll(rig));
        rig.clock.jumpWallClock(-2 * TimeUnit.DAYS.toMillis(3650));
        assertEquals(0, retainAll(rig));
    }

    @Test
    void theAgeSurvivesARestart() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "3600000");
        rig.clock.advance(1_800_000);
        rig.close();
        rig.open();
        rig.clock.advance(1_700_000);
        assertEquals(0, retainAll(rig));
        rig.clock.advance(200_000);
        retainAll(rig);
        assertEquals(40, rig.log().startOffset());
    }

    @Test
    void segmentsAreDeletedWhenTheLogIsTooLarge() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "-1", "retention.bytes", "3000");
        retainAll(rig);
        long size = rig.log().sizeBytes();
        assertTrue(size >= 3000 && size <= 4000, "size " + size);
    }

    @Test
    void onlySegmentsBeforeTheSafeOffsetAreDeleted() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "-1", "retention.bytes", "0");
        while (rig.log().applyRetention(20) > 0) rig.work.runEverything();
        assertTrue(rig.log().startOffset() > 0 && rig.log().startOffset() <= 20);
    }

    @Test
    void aLogThatIsOnlyCompactedKeepsItsSegments() throws IOException {
        var rig = filled("segment.bytes", "1000", "retention.ms", "1", "cleanup.policy", "compact");
        assertEquals(0, retainAll(rig));
    }

    @Test
    void segmentsBeforeTheStartOffsetAreDeletedAndTheOffsetIsKept() throws IOException {
        var rig = filled("segment.bytes", "1000");
        rig.log().advanceStartOffset(23);
        assertTrue(retainAll(rig) > 0);
        assertEquals(23, rig.log().startOffset());
        rig.work.runDelayed();
        assertTrue(rig.disk.list(rig.log().dir()).stream().noneMatch(name -> name.endsWith(".deleted")));
        rig.close();
        assertEquals(23, rig.open().startOffset());
    }

    /// 40 batches of 170 bytes. The log is rolled when an eighth of a segment is before the start offset.
    @Test
    void aLogThatIsAlwaysNearlyEmptyStaysSmall() throws IOException {
        var rig = filled("segment.bytes", "32000");
        rig.log().advanceStartOffset(20);
        assertFalse(deleteBeforeStart(rig));
        assertFalse(rig.disk.exists(rig.file(40, ".log")), "too little to roll it");

        rig.log().advanceStartOffset(30);
        assertFalse(deleteBeforeStart(rig));
        assertTrue(rig.disk.exists(rig.file(40, ".log")));
        rig.log().append(LogFixture.batch(1, 100, 1), 1);
        rig.log().write();
        rig.work.runEverything();
        rig.log().advanceStartOffset(40);
        assertTrue(deleteBeforeStart(rig));
        assertFalse(deleteBeforeStart(rig));
        assertEquals(40, rig.log().startOffset());
        assertEquals(41, rig.log().endOffset());
        assertTrue(rig.log().sizeBytes() < 200);
    }

    /// A file that is still open would be freed at once, by the thread that closes it.
    @Test
    void segmentsAreClosedAndThenDeletedGradually() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "retention.bytes", "0");
        var deleted = new ArrayList<String>();
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public void deleteGradually(Path file, DiskPace pace) throws IOException {
                deleted.add(String.valueOf(file.getFileName()));
                super.deleteGradually(file, pace);
            }
        };
        var log = rig.open();
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        rig.work.runEverything();
        retainAll(rig);
        assertEquals(2, rig.disk.openFiles(), "the write-ahead log and the active segment");
        rig.work.runDelayed();
        assertTrue(deleted.contains("00000000000000000000.log.deleted"), deleted::toString);

        var active = String.valueOf(rig.file(log.startOffset(), ".log").getFileName());
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.work.runCommitsAndSyncs();
        assertEquals(1, rig.disk.openFiles(), "only the write-ahead log");
        rig.work.runDelayed();
        assertTrue(deleted.contains(active), deleted::toString);
    }

    @Test
    void aFullDiskGetsTheSpaceAtOnce() throws IOException {
        var rig = new LogFixture();
        rig.reserveBytes = Long.MAX_VALUE / 2;
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public void deleteGradually(Path file, DiskPace pace) {
                throw new AssertionError(file + " is deleted gradually");
            }
        };
        rig.open();
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        rig.work.runEverything();
        assertTrue(rig.disk.list(rig.dir).stream().noneMatch(name -> name.startsWith(LogFixture.TOPIC)));
    }

    private static boolean deleteBeforeStart(LogFixture rig) throws IOException {
        boolean hasDeleted = rig.log().deleteBeforeStart();
        rig.work.runEverything();
        return hasDeleted;
    }

    /// Every second batch is flushed, so there are snapshots within each segment.
    @Test
    void noProducerSnapshotsOfDeletedSegmentsRemain() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "retention.bytes", "0", "flush.messages", "2");
        var log = rig.open();
        for (int i = 0; i < 42; i++) {
            log.append(LogFixture.batch(1, 100, 1), 1);
            log.write();
            rig.work.runEverything();
        }
        retainAll(rig);
        rig.work.runEverything();
        var snapshots = rig.disk.list(log.dir()).stream()
                .flatMapToLong(name -> LogFileNames.parseOffset(name, LogFileNames.PRODUCER_SNAPSHOT_SUFFIX).stream())
                .boxed()
                .toList();
        assertEquals(log.startOffset(), snapshots.getFirst(), snapshots::toString);
    }

    @Test
    void aSegmentIsKeptUntilTheProducerSnapshotIsSynced() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "retention.bytes", "0");
        var log = rig.open();
        log.append(LogFixture.batch(1, 100, 1, 7, 0, 0), 1);
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        assertEquals(0, log.applyRetention());

        rig.work.runEverything();
        while (log.applyRetention() > 0) rig.work.runDelayed();
        assertTrue(log.startOffset() > 0);
        rig.kill();
        rig.disk.losePower(new Random(1));

        var check = rig.open().producers().check(LogFixture.batch(1, 100, 1, 7, 0, 0));
        assertInstanceOf(ProducerStateTable.Check.Duplicate.class, check);
    }

    @Test
    void aSegmentIsRolledByItsAge() throws IOException {
        var rig = new LogFixture("segment.ms", "5000");
        var log = rig.open();
        log.append(LogFixture.batch(1, 10, 1), 1);
        rig.clock.advance(4000);
        log.append(LogFixture.batch(1, 10, 1), 1);
        rig.clock.advance(2000);
        log.append(LogFixture.batch(1, 10, 1), 1);
        log.write();
        assertTrue(rig.disk.exists(rig.file(2, ".log")));
        assertTrue(!rig.disk.exists(rig.file(1, ".log")));
    }
}
