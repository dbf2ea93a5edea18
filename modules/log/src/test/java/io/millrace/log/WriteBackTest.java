package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.logdir.CommitPriority;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.commit.GroupCommitConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Segments are written to the disk as they grow, and other writes keep out of the way of commits.
class WriteBackTest {
    private static final int RANGE_BYTES = CommitPriority.CHUNK_BYTES;

    private long writtenBytes;
    private long writtenBeforeSync = -1;
    private boolean isBroken;
    private final Set<String> writtenRanges = new HashSet<>();
    private final Set<Path> syncedFiles = new HashSet<>();
    private int truncations;

    private LogFixture rig(String... settings) {
        var rig = new LogFixture(settings);
        rig.maxUnwrittenBytes = 16 * RANGE_BYTES;
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToAppend(Path path) throws IOException {
                return new ForwardingFile(super.openToAppend(path)) {
                    @Override
                    public void truncate(long sizeBytes) throws IOException {
                        truncations++;
                        super.truncate(sizeBytes);
                    }
                };
            }

            @Override
            public DiskFile openToRead(Path path) throws IOException {
                return new ForwardingFile(super.openToRead(path)) {
                    @Override
                    public void writeBack(long positionBytes, long lengthBytes, boolean waits) throws IOException {
                        if (isBroken) throw new IOException("the disk is broken");
                        if (!waits || !writtenRanges.add(path + "@" + positionBytes)) return;
                        assertTrue(lengthBytes <= RANGE_BYTES && positionBytes + lengthBytes <= sizeBytes());
                        writtenBytes += lengthBytes;
                    }

                    @Override
                    public void sync() throws IOException {
                        writtenBeforeSync = writtenBytes;
                        syncedFiles.add(path);
                        super.sync();
                    }
                };
            }
        };
        return rig;
    }

    private static void append(LogFixture rig, int ranges) throws IOException {
        for (int i = 0; i < 16 * ranges; i++) {
            rig.log().append(LogFixture.batch(1, RANGE_BYTES / 16, 1), 1);
            rig.log().write();
            rig.work.runCommits();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"fsync", "page-cache"})
    void aFlushHasLessThanARangeLeftToWrite(String durability) throws IOException {
        var rig = rig("durability", durability);
        var log = rig.open();
        append(rig, 3);
        log.roll();
        rig.work.runCommitsAndSyncs();

        assertEquals(log.endOffset(), log.recoveryPoint());
        assertTrue(log.sizeBytes() - writtenBeforeSync < RANGE_BYTES);
    }

    /// The next sync would succeed, and the only copy, in the write-ahead log, would be released.
    @Test
    void aFailedWriteBackTakesTheDirectoryOffline() throws IOException {
        var rig = rig();
        var log = rig.open();
        append(rig, 1);
        isBroken = true;
        rig.work.runCommitsAndSyncs();

        assertTrue(rig.logDirectory().hasFailed());
        rig.kill();
        rig.disk.losePower(new Random(1));
        assertEquals(log.endOffset(), rig.open().endOffset());
    }

    @Test
    void aDiskThatLagsSlowsLargeBatchesFirstAndFollowersLast() throws IOException {
        var rig = rig("durability", "page-cache");
        var log = rig.open();
        append(rig, 7);
        assertEquals(0, log.producerPauseNs(1 << 20));

        append(rig, 5);
        assertTrue(log.producerPauseNs(64 << 10) > 0);
        assertEquals(0, log.producerPauseNs(1 << 10));
        assertFalse(log.pausesFollower(true));

        append(rig, 2);
        assertTrue(log.pausesFollower(false) && !log.pausesFollower(true));

        append(rig, 3);
        assertTrue(log.producerPauseNs(100) > 0 && log.pausesFollower(true));

        rig.work.runCommitsAndSyncs();
        assertEquals(0, log.producerPauseNs(1 << 20));
        assertFalse(log.pausesFollower(true));
    }

    /// Commits go on between the steps, and overwrite the files that have been released.
    @Test
    void aPowerFailureBetweenTheStepsOfAReclaimLosesNothing() throws IOException {
        for (int commits = 30; commits < 150; commits += 7) {
            var rig = new LogFixture();
            rig.limits = new GroupCommitConfig(8 << 10, 16 << 10, 32 << 10, 8);
            var logs = new ArrayList<>(List.of(rig.open()));
            while (logs.size() < 5) logs.add(rig.openOther(logs.size()));
            for (int i = 0; i < commits; i++) {
                var log = logs.get(i % logs.size());
                log.append(LogFixture.batch(1, 100, 1), 1);
                log.write();
                rig.work.runCommits();
                rig.work.runOneSync();
            }
            rig.kill();
            rig.disk.losePower(new Random(commits));

            rig.openLogDirectory();
            for (var log : logs) {
                var recovered = rig.openOther(log.name().partition());
                assertEquals(log.sizeBytes(), recovered.sizeBytes(), "after " + commits);
                assertFalse(recovered.hasQuarantinedRecords());
            }
        }
    }

    /// On a file system with `discard`, the event loop would wait for the disk.
    @Test
    void appendsDoNotTruncateAnIndexThatWasFlushed() throws IOException {
        var rig = rig("index.interval.bytes", "1");
        var log = rig.open();
        for (int i = 0; i < 1_500; i++) {
            log.append(LogFixture.batch(1, 10, i), 1);
            log.write();
            if (i != 100) continue;
            log.idle().flush(false);
            rig.work.runCommitsAndSyncs();
            truncations = 0;
        }
        assertEquals(0, truncations);
        assertTrue(rig.disk.sizeBytes(rig.file(0, LogFileNames.TIME_INDEX_SUFFIX)) > 16_000);
    }

    /// These settings limit what a power failure loses.
    @ParameterizedTest
    @CsvSource({"flush.messages, 64", "flush.ms, 100"})
    void aConfiguredFlushDoesNotWaitForTheBacklog(String setting, String value) throws IOException {
        var rig = rig("durability", "page-cache", setting, value);
        var log = rig.open();
        append(rig, 4);
        log.roll();

        rig.work.runDelayed();
        for (int i = 0; i < 2; i++) rig.work.runOneSync();

        assertEquals(64, log.recoveryPoint());
        assertTrue(log.sizeBytes() - writtenBeforeSync < RANGE_BYTES, "its own records are written in steps");
    }

    /// On a slow disk, that sync would hold up commits for seconds.
    @Test
    void aRollDoesNotSyncTheBacklogOfTheNewSegment() throws IOException {
        var rig = rig("durability", "page-cache");
        var log = rig.open();
        append(rig, 1);
        log.roll();
        append(rig, 4);
        rig.work.runCommitsAndSyncs();

        assertEquals(16, log.recoveryPoint());
        assertFalse(syncedFiles.contains(rig.file(16, LogFileNames.LOG_SUFFIX)));
    }
}
