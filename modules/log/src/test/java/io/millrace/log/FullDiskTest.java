package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.CrashingDisk;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.OffsetIndex;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.model.Seeds;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A full disk, independent of the reserve.
@Tag("seeds")
class FullDiskTest {

    private static final long PLENTY = 1L << 40;

    private static void append(Log log, int count, int valueBytes) throws IOException {
        for (int i = 0; i < count; i++) log.append(LogFixture.batch(1, valueBytes, i), 1);
        log.write();
    }

    private static void fill(LogFixture rig, long leave) {
        rig.disk.setCapacity(PLENTY);
        rig.disk.setCapacity(PLENTY - rig.disk.freeBytes(rig.dir) + leave);
    }

    private static byte[] all(Log log) throws IOException {
        return LogFixture.readAll(log, log.startOffset(), Long.MAX_VALUE, 10_000);
    }

    /// Otherwise the node would tell the cluster that it may have lost records, and could not lead any more.
    @Test
    void aShutdownOnAFullDiskDoesNotCountAsALoss() throws IOException {
        var rig = new LogFixture();
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public String bootId() {
                return "the same";
            }
        };
        var log = rig.open();
        rig.logDirectory().onRegistered();
        append(log, 3, 100);
        rig.work.runCommitsAndSyncs();
        fill(rig, 0);
        rig.close();

        rig.disk.setCapacity(PLENTY);
        assertEquals(3, rig.open().endOffset());
        assertFalse(rig.logDirectory().hadCleanShutdown());
        assertTrue(rig.logDirectory().hasLostNothing());
    }

    @Test
    void aWriteToAFullDiskFailsOnlyItsLog() throws IOException {
        var rig = new LogFixture();
        var log = rig.open();
        append(log, 3, 100);
        rig.work.runCommitsAndSyncs();
        var bytes = all(log);
        var other = rig.openOther(1);

        fill(rig, 50);
        log.append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, log::write);
        assertFalse(log.isUsable());
        assertFalse(log.takesRecords());
        assertThrows(DiskFullException.class, log::write, "later calls report that it may be opened again");
        assertInstanceOf(DiskFullException.class, log.unusableCause());
        assertTrue(other.isUsable());
        log.close();

        rig.disk.setCapacity(PLENTY);
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
        assertArrayEquals(bytes, all(rig.log()));
        assertEquals(3, rig.log().durableEnd());
        rig.work.runDelayed();
        assertTrue(rig.log().takesRecords());
        append(rig.log(), 1, 1000);
        append(other, 1, 100);
        rig.work.runCommitsAndSyncs();
        assertEquals(4, rig.log().durableEnd());
        assertEquals(1, other.durableEnd());

        rig.close();
        assertEquals(4, rig.open().endOffset());
        assertTrue(rig.logDirectory().hadCleanShutdown());
    }

    /// Another program has taken even the reserve, so recovery cannot write the indexes that it has rebuilt.
    @ParameterizedTest
    @CsvSource({"1000000", "20000"})
    void aLogIsOpenedAgainWithoutAnyFreeSpace(String segmentBytes) throws IOException {
        for (int batches = 1; batches < 250; batches += Seeds.step()) {
            var rig = new LogFixture("index.interval.bytes", "100", "segment.bytes", segmentBytes);
            var log = rig.open();
            append(log, batches, 200);
            rig.work.runCommits();
            var bytes = all(log);
            fill(rig, 0);
            assertThrows(DiskFullException.class, () -> append(log, 1, 200));
            log.close();

            fill(rig, 0);
            assertInstanceOf(LogOpenResult.Ready.class, rig.openLog(), "after " + batches);
            assertArrayEquals(bytes, all(rig.log()), "after " + batches);

            rig.disk.setCapacity(PLENTY);
            append(rig.log(), 150, 200);
            rig.work.runEverything();
            bytes = all(rig.log());
            rig.close();
            assertArrayEquals(bytes, all(rig.open()), "after " + batches);
            assertEquals(batches + 150, sizesIn(rig.log(), batches + 150).size());
        }
    }

    /// The log has aborted transactions, and segments after its recovery point. Another program takes at once
    /// whatever space recovery frees.
    @ParameterizedTest
    @CsvSource({"nothing", ".index", ".timeindex", ".snapshot"})
    void aLogCanBeReadAndDeletedWhileNoFileCanGrow(String lostFiles) throws IOException {
        for (int seed = 0; seed < 60; seed++) {
            var what = "seed " + seed;
            var rig = new LogFixture("segment.bytes", "3000", "index.interval.bytes", "100");
            appendTransactions(rig, rig.open(), new Random(seed));
            var bytes = all(rig.log());
            var aborted = ReadCommittedResult.abortedIn(rig.log());
            rig.disk.setCapacity(1);
            assertThrows(DiskFullException.class, () -> append(rig.log(), 1, 200), what);
            rig.log().close();
            deleteFiles(rig, lostFiles);

            if (rig.openLog() instanceof LogOpenResult.Failed(var cause)) throw new AssertionError(what, cause);
            assertArrayEquals(bytes, all(rig.log()), what);
            assertEquals(aborted, ReadCommittedResult.abortedIn(rig.log()), what);
            assertEquals(1, rig.log().producers().activeProducers().size(), what);
            if (seed % 2 == 0) assertDeletable(rig, what);
            else assertIntactAfterARestart(rig, bytes, aborted, what);
        }
    }

    @Test
    void deletedRecordsLeaveALogThatWasOpenedWhileNoFileCanGrow() throws IOException {
        var rig = new LogFixture("segment.bytes", "3000");
        rig.reserveBytes = 1 << 20;
        append(rig.open(), 40, 200);
        for (int i = 0; i < 3; i++) rig.work.runEverything();
        append(rig.log(), 40, 200);
        // a flush would have to write this epoch
        rig.log().append(LogFixture.batch(1, 200, 1), 2);
        rig.log().write();
        rig.work.runCommits();
        rig.disk.setCapacity(1);
        rig.log().append(LogFixture.batch(1, 200, 1), 2);
        assertThrows(DiskFullException.class, rig.log()::write);
        rig.log().close();
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());

        rig.log().advanceStartOffset(30);
        for (int i = 0; i < 10; i++) {
            rig.log().applyRetention();
            rig.work.runEverything();
        }
        assertFalse(rig.disk.list(rig.dir.resolve("orders-0")).stream()
                .anyMatch(name -> name.startsWith("00000000000000000000.log")));
    }

    private static void assertDeletable(LogFixture rig, String what) throws IOException {
        rig.logDirectory().delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        for (int i = 0; i < 3; i++) rig.work.runEverything();
        for (var name : rig.disk.list(rig.dir))
            if (name.startsWith("orders-0")) assertEquals(List.of(), rig.disk.list(rig.dir.resolve(name)), what);
    }

    private static void assertIntactAfterARestart(
            LogFixture rig, byte[] bytes, List<AbortedTransaction> aborted, String what) throws IOException {
        rig.disk.setCapacity(PLENTY);
        rig.work.runEverything();
        rig.close();
        assertArrayEquals(bytes, all(rig.open()), what);
        assertEquals(aborted, ReadCommittedResult.abortedIn(rig.log()), what);
        assertEquals(1, rig.log().producers().activeProducers().size(), what);
    }

    private static void deleteFiles(LogFixture rig, String suffix) throws IOException {
        var dir = rig.dir.resolve("orders-0");
        for (var name : rig.disk.list(dir)) if (name.endsWith(suffix)) rig.disk.delete(dir.resolve(name));
    }

    private static void appendTransactions(LogFixture rig, Log log, Random random) throws IOException {
        int sequence = 0;
        for (int step = random.nextInt(60); step >= 0; step--) {
            var batch = new BatchBuilder().producer(7, (short) 0, sequence++).transactional();
            log.append(
                    new RecordBatch(
                            batch.add(LogRecord.of(step, null, ByteBuffer.allocate(200)))
                                    .build(),
                            0),
                    1);
            if (random.nextInt(3) == 0) log.append(CompactionFixture.marker(7, random.nextBoolean()), 1);
            log.write();
            if (random.nextInt(20) == 0) rig.work.runEverything();
        }
        rig.work.runCommits();
    }

    /// Lookups in a gap would read all its batches, for as long as the segment exists.
    @Test
    void anIndexThatIsRebuiltWithoutSpaceHasNoGap() throws IOException {
        var rig = new LogFixture("index.interval.bytes", "100");
        append(rig.open(), 1_000, 200);
        rig.work.runCommits();
        fill(rig, 0);
        assertThrows(DiskFullException.class, () -> append(rig.log(), 1, 200));
        rig.log().close();
        var index = rig.dir.resolve("orders-0/00000000000000000000.index");
        rig.disk.delete(index);
        fill(rig, 0);
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());

        rig.disk.setCapacity(PLENTY);
        rig.log().roll();
        assertEquals(999 * OffsetIndex.ENTRY_BYTES, rig.disk.bytes(index).length);
    }

    /// A follower would otherwise fail and open its log again without a pause.
    @Test
    void internalRecordsAreTriedAgainAfterAPause() throws IOException {
        var rig = new LogFixture();
        var log = rig.open();
        var other = rig.openOther(1);
        fill(rig, 50);
        assertTrue(other.takesInternalRecords(), "the reserve is for them");
        log.append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, log::write);
        assertFalse(other.takesInternalRecords());
        rig.work.runDelayed();
        assertTrue(other.takesInternalRecords());
    }

    @Test
    void aShutdownWithAFailedLogIsNotClean() throws IOException {
        var rig = new LogFixture();
        var log = rig.open();
        append(log, 3, 100);
        rig.work.runCommitsAndSyncs();
        fill(rig, 50);
        log.append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, log::write);
        rig.disk.setCapacity(PLENTY);
        rig.close();
        assertEquals(3, rig.open().endOffset());
        assertFalse(rig.logDirectory().hadCleanShutdown());
    }

    @Test
    void aFailedLogThatWasDeletedDoesNotPreventACleanShutdown() throws IOException {
        var rig = new LogFixture();
        rig.open();
        fill(rig, 50);
        rig.log().append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, rig.log()::write);
        rig.log().close();
        rig.disk.setCapacity(PLENTY);
        rig.logDirectory().deleteUnopened(rig.logDirectory().storedPartitions().getFirst());
        rig.close();
        assertTrue(rig.openLogDirectory().hadCleanShutdown());
    }

    /// Its records are synced only in the write-ahead log, and recovery does not replay them before the recovery
    /// point.
    @Test
    void aLaterSyncDoesNotOvertakeAPostponedOne() throws IOException {
        for (boolean isOrderly : List.of(false, true)) {
            var isFull = new AtomicBoolean();
            var rig = new LogFixture("segment.bytes", "1000", "flush.ms", "500");
            rig.newWork = () -> new ManualFileIoExecutor() {
                @Override
                public void runOnSyncThreadLater(long delayMs, Runnable work) {
                    // the postponed sync never runs
                    if (!isFull.get()) super.runOnSyncThreadLater(delayMs, work);
                }
            };
            append(rig.open(), 8, 100);
            rig.work.runCommits();
            isFull.set(true);
            fill(rig, 0);
            rig.work.runDelayed();
            rig.work.runCommitsAndSyncs();
            rig.disk.setCapacity(PLENTY);
            isFull.set(false);
            append(rig.log(), 1, 100);
            rig.work.runCommits();
            assertEquals(9, rig.log().durableEnd());
            rig.work.runEverything();
            rig.openOther(1).close(); // has the checkpoints written
            var bytes = all(rig.log());
            if (isOrderly) rig.close();
            else rig.kill();
            losePower(rig);
            assertArrayEquals(bytes, all(rig.open()));
        }
    }

    private static void losePower(LogFixture rig) {
        rig.disk.losePower(new Random(0) {
            @Override
            public int nextInt(int bound) {
                return 0;
            }
        });
    }

    @Test
    void segmentsAreSyncedWhenTheWriteAheadLogHasNoSpace() throws IOException {
        var rig = new LogFixture();
        var logs = new ArrayList<Log>();
        logs.add(rig.open());
        for (int i = 1; i < 5; i++) logs.add(rig.openOther(i));
        for (var log : logs) append(log, 2, 100);
        fill(rig, 10);
        rig.work.runCommitsAndSyncs();
        for (var log : logs) {
            assertTrue(log.isUsable());
            assertEquals(2, log.durableEnd());
        }
        rig.kill();
        losePower(rig);
        rig.disk.setCapacity(PLENTY);
        assertEquals(2, rig.open().endOffset());
        for (int i = 1; i < 5; i++) assertEquals(2, rig.openOther(i).endOffset());
    }

    @Test
    void checkpointsAreWrittenOnceThereIsSpaceAgain() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "flush.messages", "2");
        var log = rig.open();
        append(log, 20, 100);
        fill(rig, 0);
        rig.work.runEverything();
        assertTrue(log.isUsable());
        rig.disk.setCapacity(PLENTY);
        for (int i = 0; i < 3; i++) rig.work.runEverything();
        var file = rig.dir.resolve(OffsetCheckpoints.RECOVERY_POINTS);
        assertTrue(new String(rig.disk.bytes(file), java.nio.charset.StandardCharsets.UTF_8).contains("orders 0 20"));
    }

    /// A truncation writes to the write-ahead log twice: before and after the files are truncated.
    @Test
    void aTruncationWithoutSpaceFailsOnlyItsLog() throws IOException {
        for (int leave = 0; leave < 12_000; leave += 500) {
            var rig = new LogFixture();
            var log = rig.open();
            var other = rig.openOther(1);
            append(log, 10, 100);
            rig.work.runCommits();
            fill(rig, leave);
            try {
                log.truncateTo(5);
            } catch (DiskFullException e) {
                assertFalse(log.isUsable());
                log.close();
            }
            rig.disk.setCapacity(PLENTY);
            if (!log.isUsable()) assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
            long end = rig.log().endOffset();
            append(rig.log(), 1, 300_000);
            append(other, 1, 100);
            rig.work.runCommits();
            assertEquals(end + 1, rig.log().durableEnd(), "with " + leave);
            assertEquals(1, other.durableEnd(), "with " + leave);
            rig.kill();
            rig.disk.losePower(new Random(leave));
            assertEquals(end + 1, rig.open().endOffset(), "with " + leave);
        }
    }

    /// Later writes are not in the write-ahead log, so replaying the truncation would remove them too.
    @Test
    void aFailedTruncationIsNotReplayed() throws IOException {
        for (long leave = 0; leave < 9_000; leave += 10L * Seeds.step()) {
            var rig = new LogFixture("durability", "page-cache");
            append(rig.open(), 10, 100);
            rig.work.runEverything();
            fill(rig, leave);
            try {
                rig.log().truncateFullyAndStartAt(59, null);
            } catch (DiskFullException e) {
                rig.log().close();
            }
            rig.disk.setCapacity(PLENTY);
            if (!rig.log().isUsable()) assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
            append(rig.log(), 5, 100);
            long end = rig.log().endOffset();
            rig.kill();
            assertEquals(end, rig.open().endOffset(), "with " + leave + " bytes left");
        }
    }

    /// Its frames in the write-ahead log are moved to the segments later, and then no longer record where the
    /// log ends.
    @Test
    void aReopenedLogRecordsItsTruncationInTheWriteAheadLog() throws IOException {
        var rig = new LogFixture();
        rig.limits = new GroupCommitConfig(2 << 10, 8 << 10, 16 << 10, 2);
        append(rig.open(), 5, 100);
        var other = rig.openOther(1);
        rig.work.runCommits();
        fill(rig, 50);
        rig.log().append(LogFixture.batch(1, 1000, 1), 1);
        assertThrows(DiskFullException.class, rig.log()::write);
        rig.log().close();
        rig.disk.setCapacity(PLENTY);
        assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
        for (int i = 0; i < 4; i++) {
            append(other, 1, 1500);
            rig.work.runCommits();
        }
        rig.log().truncateTo(2);
        rig.work.runEverything();
        rig.close();
        assertEquals(2, rig.open().endOffset());
    }

    /// Producer state from before the restart at a new offset would be outdated.
    @Test
    void withoutSpaceAFullTruncationHappensCompletelyOrNotAtAll() throws IOException {
        int began = 0;
        for (long leave = 0; leave < 8_000; leave += 20) {
            var rig = new LogFixture();
            var log = rig.open();
            log.append(LogFixture.batch(1, 100, 1, 7, 0, 0), 1);
            log.write();
            rig.work.runEverything();
            fill(rig, leave);
            try {
                log.truncateFullyAndStartAt(59, null);
            } catch (DiskFullException e) {
                assertFalse(log.isUsable());
            }
            log.close();
            rig.disk.setCapacity(PLENTY);
            assertInstanceOf(LogOpenResult.Ready.class, rig.openLog());
            boolean hasBegun = rig.log().endOffset() == 59;
            if (hasBegun) began++;
            assertEquals(hasBegun ? 59 : 1, rig.log().endOffset());
            assertEquals(
                    hasBegun ? 0 : 1, rig.log().producers().activeProducers().size(), "with " + leave + " bytes left");
        }
        assertTrue(began > 0);
    }

    @Test
    void belowTheReserveOnlyProducersAreRefused() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000", "retention.bytes", "0");
        rig.reserveBytes = 1 << 20;
        var log = rig.open();
        append(log, 20, 100);
        fill(rig, 1 << 19);
        rig.work.runEverything();
        assertFalse(log.takesRecords());
        append(log, 1, 100); // the node's own
        rig.work.runEverything();
        assertEquals(21, log.durableEnd());
        while (log.applyRetention() > 0) rig.work.runEverything();
        assertTrue(log.startOffset() > 0);
        rig.disk.setCapacity(PLENTY);
        rig.work.runDelayed();
        assertTrue(log.takesRecords());
    }

    /// There is no space to write the start offset, and after a power failure only some of the renames survive.
    /// Segments before the start offset on the disk are deleted without a sync of their directory.
    @ParameterizedTest
    @CsvSource({"0, 20", "7, 3"})
    void segmentsDeletedToFreeSpaceLeaveNoGapWhenTheyReappear(int checkpointedStart, int steps) throws IOException {
        var starts = new TreeSet<Long>();
        for (int seed = 0; seed < 100; seed++) {
            var rig = new LogFixture("segment.bytes", "1000", "flush.messages", "2");
            var disk = new CrashingDisk(rig.disk);
            rig.seenDisk = disk;
            var log = rig.open();
            append(log, 40, 100);
            rig.work.runEverything();
            log.advanceStartOffset(checkpointedStart);
            rig.work.runEverything();
            fill(rig, 0);
            log.advanceStartOffset(35);
            rig.work.runEverything();
            assertEquals(checkpointedStart, log.checkpointedStartOffset());
            for (int step = 0; step < steps; step++) {
                log.applyRetention();
                if (step % 5 == seed % 5) rig.work.runCommitsAndSyncs();
            }
            rig.kill();
            disk.restart(new Random(seed));
            rig.disk.setCapacity(PLENTY);
            log = rig.open();
            starts.add(log.startOffset());
            assertEquals(40 - log.startOffset(), sizesIn(log, 40).size(), "seed " + seed);
        }
        assertTrue(starts.first() > 0, "nothing was deleted");
        assertTrue(starts.first() < 30, "nothing reappeared");
    }

    /// The disk fills up and gets space again at random, the process is killed, the power fails. Acknowledged
    /// records survive, and in the end everything works.
    @Test
    void noAcknowledgedRecordIsLost() throws IOException {
        long seed = Seeds.any();
        System.out.println("seed " + seed);
        for (int round = 0; round < Seeds.count(1_000); round++) noAcknowledgedRecordIsLost(seed + round);
    }

    private static void noAcknowledgedRecordIsLost(long seed) throws IOException {
        var random = new Random(seed);
        var rig = new LogFixture("segment.bytes", "3000", "index.interval.bytes", "100");
        rig.limits = new GroupCommitConfig(2 << 10, 8 << 10, 16 << 10, 2);
        rig.open();
        var acknowledged = new ArrayList<Integer>();
        var sizes = new ArrayList<Integer>();
        for (int step = 0; step < 80; step++) {
            var what = "seed %d, step %d".formatted(seed, step);
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> appendSome(rig, random, sizes);
                case 3 -> fill(rig, random.nextInt(6_000));
                case 4 -> rig.disk.setCapacity(PLENTY);
                case 5 -> rig.work.runEverything();
                case 6 -> rig.work.runCommits();
                default -> {
                    rig.disk.setCapacity(PLENTY);
                    if (random.nextInt(3) == 0) {
                        rig.close();
                    } else {
                        rig.kill();
                        if (random.nextBoolean()) rig.disk.losePower(random);
                    }
                    rig.open();
                }
            }
            if (!rig.log().isUsable()) {
                rig.log().close();
                if (rig.openLog() instanceof LogOpenResult.Failed(var cause)) {
                    assertInstanceOf(DiskFullException.class, cause, what);
                    rig.disk.setCapacity(PLENTY);
                    assertInstanceOf(LogOpenResult.Ready.class, rig.openLog(), what);
                }
            }
            var log = rig.log();
            assertTrue(log.endOffset() >= acknowledged.size(), what + ": ends at " + log.endOffset());
            while (sizes.size() > log.endOffset()) sizes.removeLast();
            acknowledged = new ArrayList<>(sizes.subList(0, (int) log.durableEnd()));
        }
        rig.disk.setCapacity(PLENTY);
        rig.work.runEverything();
        if (!rig.log().isUsable()) return;
        append(rig.log(), 1, 10);
        rig.work.runEverything();
        assertEquals(rig.log().endOffset(), rig.log().durableEnd(), "seed " + seed);
        assertEquals(List.copyOf(sizes), sizesIn(rig.log(), sizes.size()), "seed " + seed);
    }

    private static void appendSome(LogFixture rig, Random random, List<Integer> sizes) {
        try {
            for (int i = random.nextInt(5); i >= 0; i--) {
                int size = random.nextInt(10) == 0 ? 2500 : random.nextInt(300);
                var batch = LogFixture.batch(1, size, 1);
                int bytes = batch.sizeBytes();
                while (sizes.size() > rig.log().endOffset()) sizes.removeLast();
                rig.log().append(batch, 1);
                sizes.add(bytes);
            }
            rig.log().write();
        } catch (DiskFullException e) {
            // the log is opened again
        } catch (IOException e) {
            throw new AssertionError("only the space was missing", e);
        }
    }

    private static List<Integer> sizesIn(Log log, int count) throws IOException {
        var sizes = new ArrayList<Integer>();
        var bytes = java.nio.ByteBuffer.wrap(all(log));
        for (int at = 0; at < bytes.limit() && sizes.size() < count; ) {
            var batch = new io.millrace.model.record.RecordBatch(bytes, at);
            sizes.add(batch.sizeBytes());
            at += batch.sizeBytes();
        }
        return sizes;
    }
}
