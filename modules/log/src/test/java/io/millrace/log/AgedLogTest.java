package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.log.CompactionFixture.Form;
import io.millrace.log.read.TimeLookup;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.HeapSize;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a log costs after it has got many records and segments.
class AgedLogTest {

    private static final long CLOSED_SEGMENT_BYTES = 1_000;

    /// What traffic may add to a log, out of `PartitionMemory.ACTIVE_REPLICA_BYTES`.
    private static final long TRAFFIC_BYTES = 4_500;

    private final LogFixture rig = new LogFixture("index.interval.bytes", "0", "retention.ms", "-1");
    private final List<Path> opened = new ArrayList<>();
    private long checkpointBytes;
    private long timeMs = 1_000;
    private int sequence;

    AgedLogTest() {
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToRead(Path file) throws IOException {
                opened.add(file);
                return super.openToRead(file);
            }

            @Override
            public void rename(Path from, Path to) throws IOException {
                if (to.toString().contains("-checkpoint")) checkpointBytes += sizeBytes(from);
                super.rename(from, to);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosedSegmentTakesAKilobyteAlsoAfterItWasRead(boolean isRestarted) throws IOException, MalformedRecords {
        rig.open();
        long few = heapAfterUse(10, isRestarted);
        long many = heapAfterUse(30, isRestarted);
        HeapSize.assertAtMost(CLOSED_SEGMENT_BYTES, (many - few) / 30, rig.log());
    }

    private long heapAfterUse(int moreSegments, boolean isRestarted) throws IOException, MalformedRecords {
        for (int i = 0; i < moreSegments; i++) {
            append(300);
            abort(20);
            roll();
        }
        if (isRestarted) {
            rig.close();
            rig.open();
        }
        var log = rig.log();
        for (long offset = 0; offset < log.endOffset(); offset += 50) {
            var slice = log.reader().readStableBlocking(offset, log.endOffset(), 100);
            slice.orElseThrow().fileSlice().release();
            find(1_000 + offset / 2);
        }
        rig.clock.advance(TimeUnit.MINUTES.toMillis(1));
        log.idle().flushIfIdle(true);
        return heap();
    }

    @Test
    void trafficAddsLittleToALog() throws IOException {
        rig.open();
        append(1);
        abort(1);
        long before = heap();
        for (int i = 0; i < 5; i++) {
            append(1_000);
            abort(100);
            HeapSize.assertAtMost(TRAFFIC_BYTES, heap() - before, rig.log());
        }
    }

    @Test
    void manyAbortedTransactionsAreCachedWhileAConsumerNeedsThem() throws IOException {
        var log = rig.open();
        abortAndRead(100);
        opened.clear();
        for (int i = 0; i < 3; i++) {
            log.idle().flushIfIdle(true);
            abortAndRead(100);
        }
        assertEquals(List.of(), opened);

        for (int i = 0; i < 6; i++) log.idle().flushIfIdle(true);
        abortAndRead(9);
        assertTrue(opened.contains(rig.file(0, LogFileNames.TRANSACTION_INDEX_SUFFIX)), "the cache has shrunk");
    }

    private void abortAndRead(int transactions) throws IOException {
        var log = rig.log();
        long first = log.endOffset();
        abort(transactions);
        var slice =
                log.reader().readStableBlocking(first, log.endOffset(), 1 << 20).orElseThrow();
        slice.fileSlice().release();
        assertEquals(transactions, slice.abortedTransactions().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSearchByTimeReadsOnlyTheSegmentWithTheRecord(boolean isRestarted) throws IOException, MalformedRecords {
        rig.open();
        addSegments(200);
        if (isRestarted) {
            rig.close();
            rig.open();
        }
        opened.clear();
        assertEquals(150, find(1_150).offset());
        assertEquals(List.of(rig.file(150, LogFileNames.LOG_SUFFIX)), openedSegments());

        opened.clear();
        assertEquals(199, find(TimeLookup.MAX_TIMESTAMP).offset());
        assertTrue(openedSegments().size() <= 3, () -> "it reads " + openedSegments());
    }

    /// The largest timestamp of each segment is not that of its last record, so a start does not trust it.
    @Test
    void theFirstSearchAfterAStartChecksTheSegmentsForAllLaterSearches() throws IOException, MalformedRecords {
        var log = rig.open();
        for (int i = 0; i < 1_100; i++) {
            append(1);
            log.append(LogFixture.batch(1, 1, 5), 0);
            log.roll();
        }
        rig.close();
        rig.open();
        assertEquals(2 * 1_090, find(2_090).offset());
        opened.clear();
        assertEquals(2 * 1_080, find(2_080).offset());
        assertEquals(1, openedSegments().size());
    }

    @Test
    void aRollWritesAFractionOfTheCheckpoints() throws IOException {
        var log = rig.open();
        for (int i = 0; i < 1_000; i++) {
            append(1);
            log.roll();
        }
        rig.work.runEverything();
        checkpointBytes = 0;
        addSegments(100);
        long wholeBytes = rig.disk.sizeBytes(file(LogFileNames.SEGMENT_CHECKPOINT));
        assertTrue(checkpointBytes / 100 < wholeBytes / 8, checkpointBytes / 100 + " bytes of " + wholeBytes);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aCrashLosesNeitherTheChecksumsNorTheAgesOfManySegments(long seed) throws IOException {
        var random = new Random(seed);
        rig.open();
        addSegments(100);
        for (int round = 0; round < 15; round++) {
            var log = rig.log();
            switch (random.nextInt(4)) {
                case 0 -> log.truncateTo(log.endOffset() - random.nextInt(4));
                case 1 -> log.epochs().assign(log.epochs().latest() + 1, log.endOffset());
                default -> {}
            }
            addSegments(1 + random.nextInt(20));
            log.advanceStartOffset(log.startOffset() + random.nextInt(4));
            rig.work.runEverything();
            while (log.applyRetention() > 0) rig.work.runEverything();
            addSegments(1 + random.nextInt(5));
            if (random.nextBoolean()) continue;

            var ages = ages();
            rig.kill();
            opened.clear();
            rig.open();
            assertTrue(openedSegments().size() <= 3, () -> "it reads " + openedSegments());
            assertEquals(ages, ages());
        }
    }

    /// Releases before 0.6 do not read the files with recent changes.
    @Test
    void aLogThatIsClosedHasEachCheckpointInOneFile() throws IOException {
        rig.open();
        addSegments(70);
        var recent = List.of(
                file(LogFileNames.SEGMENT_CHECKPOINT + LogFileNames.RECENT_SUFFIX),
                file(LogFileNames.APPEND_TIME_CHECKPOINT + LogFileNames.RECENT_SUFFIX));
        assertTrue(recent.stream().allMatch(rig.disk::exists));
        rig.close();
        assertFalse(recent.stream().anyMatch(rig.disk::exists));
    }

    @Test
    void recentChangesOfAnotherCheckpointAreIgnored() throws IOException {
        rig.open();
        addSegments(70);
        var recent = file(LogFileNames.APPEND_TIME_CHECKPOINT + LogFileNames.RECENT_SUFFIX);
        var earlier = rig.disk.bytes(recent);
        rig.log().truncateTo(60);
        addSegments(30);
        var ages = ages();
        rig.close();
        rig.disk.replaceContent(recent, earlier);
        rig.open();
        assertEquals(ages, ages());
    }

    /// The time between the last append to each segment and the last append to the log.
    private List<Long> ages() {
        var log = rig.log();
        long newestMs = log.ages().at(log.endOffset() - 1).lastAgeMs();
        var ages = new ArrayList<Long>();
        for (long offset = log.startOffset(); offset < log.endOffset(); offset++)
            ages.add(log.ages().at(offset).lastAgeMs() - newestMs);
        return ages;
    }

    /// Each has one record.
    private void addSegments(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            rig.clock.advance(1_000);
            append(1);
            roll();
        }
    }

    private void append(int batches) throws IOException {
        var log = rig.log();
        for (int i = 0; i < batches; i++) log.append(LogFixture.batch(1, 1, timeMs++), epoch());
        log.write();
    }

    private void abort(int transactions) throws IOException {
        for (int i = 0; i < transactions; i++) {
            rig.log().append(CompactionFixture.batch(Form.transactional(7, sequence++), timeMs++, "k=v"), epoch());
            rig.log().append(CompactionFixture.marker(7, false), epoch());
        }
        rig.log().write();
        // the high watermark passes the markers
        rig.log().firstUnstableOffset(rig.log().endOffset());
    }

    private int epoch() {
        return Math.max(0, rig.log().epochs().latest());
    }

    private void roll() throws IOException {
        rig.log().roll();
        rig.work.runEverything();
    }

    /// Goes on where a lookup has ended, as the node does.
    private TimeLookup.Result find(long timestampMs) throws IOException, MalformedRecords {
        for (long from = 0; ; ) {
            var lookup = rig.log().reader().byTime(timestampMs, from, Long.MAX_VALUE, CompactionFixture.READER);
            var found = lookup.find();
            if (found.isPresent() || lookup.searchedEnd() == Long.MAX_VALUE) return found.orElseThrow();
            from = lookup.searchedEnd();
        }
    }

    private List<Path> openedSegments() {
        return opened.stream()
                .filter(path -> path.toString().endsWith(LogFileNames.LOG_SUFFIX))
                .distinct()
                .toList();
    }

    private Path file(String name) {
        return rig.log().dir().resolve(name);
    }

    /// Without the contents of the files.
    private long heap() {
        rig.work.runEverything();
        opened.clear();
        return HeapSize.of(rig.log(), rig.disk, opened) - HeapSize.of(rig.disk, opened);
    }
}
