package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.CrashingDisk;
import io.millrace.log.producer.ProducerStateTable.Check;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The records of a producer are deleted everywhere. A replica whose log begins after them must still recognise
/// retries: it may become the leader.
class CopiedProducerStateTest {

    private final LogFixture leader = new LogFixture();
    private final long seed = Seeds.any();
    private final Random random = new Random(seed);
    private LogFixture replica = new LogFixture();

    /// The snapshot of a leader that has deleted offsets 0 to 2.
    private @Nullable ByteBuffer snapshotOfLeader() throws IOException {
        var log = leader.open();
        log.append(LogFixture.batch(3, 10, 1, 9, 0, 0), 1);
        log.roll();
        leader.work.runCommits();
        log.advanceStartOffset(3);
        assertEquals(3, log.firstStoredOffset());
        return log.readProducerSnapshot(3);
    }

    private Check retry() {
        return replica.log().producers().check(LogFixture.batch(3, 10, 1, 9, 0, 0));
    }

    @Test
    void aRetryIsRecognisedWhereTheRecordsNeverWere() throws IOException {
        replica.open().truncateFullyAndStartAt(3, snapshotOfLeader());
        assertEquals(
                new OffsetRange(0, 3),
                assertInstanceOf(Check.Duplicate.class, retry()).offsets());

        replica.work.runEverything();
        replica.kill();
        replica.open();
        assertEquals(3, replica.log().endOffset());
        assertInstanceOf(Check.Duplicate.class, retry(), "after a crash");
    }

    /// Once the log is at the leader's start offset, it does not ask for the snapshot again.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aCrashAnywhereDoesNotLoseTheState(int oldRecords) throws IOException {
        System.out.println("seed " + seed);
        var snapshot = snapshotOfLeader();
        int restarted = 0;
        int completed = 0;
        for (int crashAt = 0; completed < 6; crashAt++) {
            completed = 0;
            for (int round = 0; round < 6; round++) {
                replica = new LogFixture();
                var disk = new CrashingDisk(replica.disk);
                replica.seenDisk = disk;
                replica.open();
                boolean isFlushed = round % 2 == 0;
                for (int i = 0; i < oldRecords; i++) {
                    replica.log().append(LogFixture.batch(1, 10, 1), 1);
                    if (isFlushed) replica.log().roll();
                }
                if (isFlushed) replica.work.runEverything();
                else replica.work.runCommits();
                disk.crashAfter(crashAt);
                try {
                    replica.log().truncateFullyAndStartAt(3, snapshot);
                    completed++;
                } catch (CrashingDisk.Crash _) {
                    // as intended
                }
                replica.kill();
                disk.restart(round < 2 ? null : random);
                replica.open();
                if (replica.log().startOffset() < 3) continue;
                restarted++;
                assertEquals(3, replica.log().endOffset());
                assertInstanceOf(Check.Duplicate.class, retry(), "crash at " + crashAt + ", round " + round);

                replica.kill();
                disk.restart(round < 2 ? null : random);
                replica.open();
                assertInstanceOf(Check.Duplicate.class, retry(), "second crash after that at " + crashAt);
            }
        }
        assertTrue(restarted > 4, "crashes after the restart of the log");
    }

    /// The directory was copied over an earlier copy.
    @Test
    void anOldSegmentThatIsBackDoesNotReplaceTheState() throws IOException {
        replica.open().append(LogFixture.batch(1, 10, 1), 1);
        replica.log().write();
        replica.work.runCommits();
        var segment = replica.file(0, LogFileNames.LOG_SUFFIX);
        var earlier = replica.disk.bytes(segment);
        replica.log().truncateFullyAndStartAt(3, snapshotOfLeader());
        replica.log().append(LogFixture.batch(1, 10, 1), 1);
        replica.log().write();
        replica.work.runCommits();
        replica.kill();
        replica.disk.replaceContent(segment, earlier);

        assertEquals(4, replica.open().endOffset());
        assertInstanceOf(Check.Duplicate.class, retry());
    }

    @Test
    void anInvalidSnapshotIsIgnored() throws IOException {
        replica.open().truncateFullyAndStartAt(3, ByteBuffer.allocate(20));
        assertEquals(3, replica.log().endOffset());
        assertInstanceOf(Check.Fresh.class, retry());
    }

    @Test
    void aMissingSnapshotIsUnknown() throws IOException {
        assertNull(leader.open().readProducerSnapshot(77));
    }
}
