package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.log.read.ColdLookup;
import io.millrace.log.read.LogReadResult;
import io.millrace.log.read.LogSlice;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/// Reads of records that are not in the page cache: the loop creates a lookup, another thread runs it, and the
/// log may change in between.
class ColdReadTest {

    private static final int BATCHES = 1000;
    private static final long ALL = Long.MAX_VALUE;

    private final LogFixture rig = new LogFixture("segment.bytes", "20000", "index.interval.bytes", "1000");

    /// A log with a thousand batches of one record, all synced. It remembers the positions of the last ones
    /// only.
    private Log filled() throws IOException {
        var log = rig.open();
        for (int i = 0; i < BATCHES; i++) {
            log.append(LogFixture.batch(1, 100, i), 1);
            log.write();
        }
        rig.work.runCommitsAndSyncs();
        return log;
    }

    private static ColdLookup cold(Log log, long offset, int maxBytes) throws IOException {
        return assertInstanceOf(LogReadResult.Cold.class, log.reader().read(offset, ALL, maxBytes, true))
                .lookup();
    }

    private static LogSlice bytes(Log log, long offset, int maxBytes) throws IOException {
        return assertInstanceOf(LogReadResult.Bytes.class, log.reader().read(offset, ALL, maxBytes, true))
                .slice();
    }

    @Test
    void theLoopReadsNoFile() throws IOException {
        var log = filled();
        long read = rig.disk.bytesRead();
        int open = rig.disk.openFiles();
        for (long offset = 0; offset < BATCHES; offset += 17) {
            switch (log.reader().read(offset, ALL, 1000, true)) {
                case LogReadResult.Cold(var lookup) -> lookup.release();
                case LogReadResult.Bytes(var slice) -> slice.fileSlice().release();
                case LogReadResult.Nothing _ -> throw new AssertionError("nothing at " + offset);
            }
        }
        assertEquals(read, rig.disk.bytesRead());

        var lookup = cold(log, 100, 1000);
        lookup.run();
        read = rig.disk.bytesRead();
        log.reader().onLookupDone(lookup);
        var slice = bytes(log, 100, 1000);
        assertEquals(100, slice.firstOffset());
        assertEquals(read, rig.disk.bytesRead());
        slice.fileSlice().release();
        assertEquals(open + 1, rig.disk.openFiles(), "the file of the prefetched range");
        log.close();
        rig.close();
        assertEquals(0, rig.disk.openFiles());
    }

    @Test
    void aSequentialReaderNeedsFewLookups() throws IOException {
        var log = filled();
        int lookups = 0;
        int reads = 0;
        long offset = 0;
        while (true) {
            switch (log.reader().read(offset, ALL, 1000, true)) {
                case LogReadResult.Cold(var lookup) -> {
                    lookups++;
                    lookup.run();
                    log.reader().onLookupDone(lookup);
                }
                case LogReadResult.Bytes(var slice) -> {
                    reads++;
                    offset = endOf(slice, offset);
                }
                case LogReadResult.Nothing _ -> {
                    assertEquals(BATCHES, offset);
                    assertTrue(reads > 100, "reads " + reads);
                    assertTrue(lookups * 3 < reads, lookups + " look-ups for " + reads + " reads");
                    return;
                }
            }
        }
    }

    @Test
    void cachedBytesArePrefetchedForASequentialReader() throws IOException {
        assertEquals(1, lookupsOfASequentialReader(filled()), "only the first is waited for");
        rig.close();
        assertEquals(0, rig.disk.openFiles());
    }

    /// Share groups read up to the last record that a member gets, and look at the header of each batch.
    @Test
    void aReaderMayContinueBeforeTheEndOfWhatItGot() throws IOException {
        var log = filled();
        var first = cold(log, 0, 1000);
        first.run();
        log.reader().onLookupDone(first);
        bytes(log, 0, 1000).fileSlice().release();
        var ahead = log.reader().lookupFor(3, ALL, 2000, false).orElseThrow();
        ahead.run();
        log.reader().onLookupDone(ahead);
        assertTrue(log.reader().lookupFor(3, ALL, 2000, false).isEmpty(), "it is loaded");

        long read = rig.disk.bytesRead();
        var slice = bytes(log, 3, 2000);
        var batches = slice.batches();
        long offset = 3;
        for (; batches.next(); offset++) {
            assertEquals(offset, batches.header().baseOffset());
            assertEquals(offset - 3, batches.positionBytes() / batches.header().sizeBytes());
        }
        assertTrue(offset > 8, "ends at " + offset);
        assertEquals(read, rig.disk.bytesRead());
        slice.fileSlice().release();
        assertTrue(log.reader().lookupFor(BATCHES, ALL, 2000, false).isEmpty(), "there is nothing");
    }

    /// Such lookups would delay other requests to the disk.
    @Test
    void bytesOnTheDiskAreNotPrefetched() throws IOException {
        wrapOpenedFiles(file -> new ForwardingDisk.ForwardingFile(file) {
            @Override
            public long loadIntoPageCache(long positionBytes, long lengthBytes) throws IOException {
                rig.clock.advance(1);
                return super.loadIntoPageCache(positionBytes, lengthBytes);
            }
        });
        int lookups = lookupsOfASequentialReader(filled());
        assertTrue(lookups > 20, lookups + " lookups were waited for");
    }

    @Test
    void theSystemReadsAheadOnlyWhileThereAreNoCommits() throws IOException {
        var withoutReadahead = recordSuppressedReadahead();
        var log = filled();
        rig.clock.advance(Duration.ofHours(1).toMillis());
        readAndRelease(log, 0);
        assertEquals(List.of(), withoutReadahead);

        rig.clock.advance(Duration.ofHours(1).toMillis());
        log.append(LogFixture.batch(1, 100, BATCHES), 1);
        log.write();
        rig.work.runCommitsAndSyncs();
        rig.clock.advance(999);
        readAndRelease(log, 0);
        assertEquals(List.of(0L), withoutReadahead);
    }

    /// They could be evicted and read ahead between two lookups, and would then be sent without verification.
    @Test
    void theSystemDoesNotReadAheadIntoBytesThatCountAsVerified() throws IOException {
        var withoutReadahead = recordSuppressedReadahead();
        var log = filledWithMore();
        log.roll();
        rig.work.runCommitsAndSyncs();
        rig.clock.advance(Duration.ofHours(1).toMillis());
        readAndRelease(log, BATCHES / 2);

        readAndRelease(log, 0);
        assertEquals(List.of(0L), withoutReadahead);
    }

    /// The positions of the reads without readahead, from now on. Only the first 5,000 bytes of a segment
    /// are missing in the page cache.
    private List<Long> recordSuppressedReadahead() {
        var positions = new ArrayList<Long>();
        wrapOpenedFiles(file -> new ForwardingDisk.ForwardingFile(file) {
            @Override
            public boolean isInPageCache(long positionBytes, long lengthBytes) {
                return positionBytes > 5_000;
            }

            @Override
            public void suppressReadahead(long positionBytes, long lengthBytes) {
                positions.add(positionBytes);
            }
        });
        return positions;
    }

    /// Wraps the files that logs open for reading.
    private void wrapOpenedFiles(UnaryOperator<DiskFile> wrapper) {
        rig.seenDisk = new ForwardingDisk(rig.disk) {
            @Override
            public DiskFile openToRead(Path file) throws IOException {
                return wrapper.apply(super.openToRead(file));
            }
        };
    }

    private static void readAndRelease(Log log, long offset) throws IOException {
        log.reader()
                .readBlocking(offset, ALL, 1000, true)
                .orElseThrow()
                .fileSlice()
                .release();
    }

    /// How often a reader of the whole log had to wait for a lookup.
    private int lookupsOfASequentialReader(Log log) throws IOException {
        int lookups = 0;
        for (long offset = 0; offset < BATCHES; ) {
            switch (log.reader().read(offset, ALL, 1000, true)) {
                case LogReadResult.Cold(var lookup) -> {
                    lookups++;
                    lookup.run();
                    log.reader().onLookupDone(lookup);
                }
                case LogReadResult.Bytes(var slice) -> {
                    offset = endOf(slice, offset);
                    var ahead = log.reader().nextLookup();
                    assertTrue(log.reader().nextLookup().isEmpty(), "it was returned before");
                    if (ahead.isEmpty()) continue;
                    ahead.get().run();
                    log.reader().onLookupDone(ahead.get());
                }
                case LogReadResult.Nothing _ -> throw new AssertionError("nothing at " + offset);
            }
        }
        return lookups;
    }

    /// The beginning of a closed segment was read a moment ago from the page cache. That says nothing about the
    /// bytes after it.
    @Test
    void aCachedBeginningDoesNotMeanThatTheRestIsCached() throws IOException {
        var touched = new ArrayList<Long>();
        wrapOpenedFiles(file -> new ForwardingDisk.ForwardingFile(file) {
            @Override
            public long loadIntoPageCache(long positionBytes, long lengthBytes) throws IOException {
                touched.add(positionBytes);
                return super.loadIntoPageCache(positionBytes, lengthBytes);
            }
        });
        var log = filled();
        readAndRelease(log, 0);
        touched.clear();
        readAndRelease(log, 60);
        assertTrue(touched.stream().anyMatch(position -> position > 5_000), touched::toString);
    }

    /// The index allows skipping most batches.
    @Test
    void fewHeadersAreRead() throws IOException {
        var log = filledWithMore();
        long before = rig.disk.bytesRead();
        assertEquals(BATCHES, readOn(log, 512 << 10));
        long read = rig.disk.bytesRead() - before;
        // read once into the page cache, once to verify the batches, and once by this test
        assertTrue(read < 3.6 * log.sizeBytes(), read + " bytes were read of " + log.sizeBytes());
    }

    @Test
    void aWrongIndexIsNotUsed() throws IOException {
        var log = filledWithMore();
        log.roll();
        var index = rig.file(0, ".index");
        var entries = ByteBuffer.wrap(rig.disk.bytes(index).clone());
        for (int at = 4; at < entries.limit(); at += 8) entries.putInt(at, entries.getInt(at) + 7);
        rig.disk.replaceContent(index, entries.array());
        assertEquals(BATCHES, readOn(log, 512 << 10));
    }

    /// The checksum does not cover the base offset. A reader must not wait for offsets after the end of the
    /// segment.
    @Test
    void aBaseOffsetBeyondTheSegmentIsCorruption() throws IOException {
        var log = filledWithMore();
        log.roll();
        var bytes = rig.disk.bytes(rig.file(0, ".log")).clone();
        bytes[3] ^= 0x5a;
        rig.disk.replaceContent(rig.file(0, ".log"), bytes);
        var lookup = cold(log, 0, 1 << 20);
        lookup.run();
        assertThrows(IOException.class, () -> log.reader().onLookupDone(lookup));
    }

    /// Makes `isCached` decide whether files are in the page cache.
    private void simulatePageCache(AtomicBoolean isCached) {
        wrapOpenedFiles(file -> new ForwardingDisk.ForwardingFile(file) {
            @Override
            public boolean isInPageCache(long positionBytes, long lengthBytes) {
                return isCached.get();
            }
        });
    }

    /// The monitor of the lag looks up times, and consumers that read the same records again cause verifications.
    @Test
    void otherLookupsDoNotMakeAReaderVerifyEverythingAgain() throws IOException {
        simulatePageCache(new AtomicBoolean(true));
        var log = filledWithMore();
        log.roll();
        assertTrue(log.reader().batchTime(10).find().isPresent());
        verifyAt(log, 10);
        long before = rig.disk.bytesRead();
        assertEquals(BATCHES, readOn(log, 512 << 10));
        long read = rig.disk.bytesRead() - before;
        assertTrue(read < 1.3 * log.sizeBytes(), read + " bytes were read; this test itself reads " + log.sizeBytes());
    }

    @Test
    void aVerificationFindsCorruptionInThePageCache() throws IOException {
        simulatePageCache(new AtomicBoolean(true));
        var log = filledWithMore();
        log.roll();
        var bytes = rig.disk.bytes(rig.file(0, ".log")).clone();
        bytes[10 * (bytes.length / BATCHES) + 500] ^= 1; // in the record at offset 10
        rig.disk.replaceContent(rig.file(0, ".log"), bytes);
        verifyAt(log, 5);
        assertThrows(IOException.class, () -> readOn(log, 512 << 10));
        assertThrows(IOException.class, () -> verifyAt(log, 10));
    }

    private static void verifyAt(Log log, long offset) throws IOException {
        var lookup = log.reader().verification(offset).orElseThrow();
        lookup.run();
        log.reader().onLookupDone(lookup);
    }

    @Test
    void recordsAreVerifiedWhenTheyHaveLeftThePageCache() throws IOException {
        var isCached = new AtomicBoolean(true);
        simulatePageCache(isCached);
        var log = filledWithMore();
        log.roll();
        long before = rig.disk.bytesRead();
        assertEquals(BATCHES, readOn(log, 512 << 10));
        long read = rig.disk.bytesRead() - before;
        assertTrue(read < 1.6 * log.sizeBytes(), read + " bytes were read; this test itself reads " + log.sizeBytes());

        var bytes = rig.disk.bytes(rig.file(0, ".log")).clone();
        bytes[bytes.length / 2 + 500] ^= 1; // in a record
        rig.disk.replaceContent(rig.file(0, ".log"), bytes);
        isCached.set(false);
        log.reader().invalidate();
        assertThrows(IOException.class, () -> readOn(log, 512 << 10));
        isCached.set(true); // by the readahead of that read
        assertThrows(IOException.class, () -> readOn(log, 512 << 10));
    }

    /// The disk may return something else than what was written, once the page cache has dropped it. Here that is a
    /// base offset later in the same segment.
    @Test
    void recordsAtTheEndAreVerifiedSomeSecondsAfterTheyWereAppended() throws IOException {
        var log = filledWithMore();
        bytes(log, BATCHES - 200, 1_000).fileSlice().release();
        rig.clock.advance(3_000);
        var bytes = rig.disk.bytes(rig.file(0, ".log")).clone();
        int batchBytes = bytes.length / BATCHES;
        bytes[(BATCHES - 200) * batchBytes + 7] ^= 0x40;
        rig.disk.replaceContent(rig.file(0, ".log"), bytes);
        var lookup = cold(log, BATCHES - 200, 1 << 20);
        lookup.run();
        assertThrows(IOException.class, () -> log.reader().onLookupDone(lookup));
    }

    @Test
    void recordsFromBeforeTheStartAreVerified() throws IOException {
        filledWithMore();
        rig.close();
        var log = rig.open();
        log.append(LogFixture.batch(1, 1_000, BATCHES), 1);
        log.write();
        cold(log, BATCHES - 1, 1_000).release();
        bytes(log, BATCHES, 1_000).fileSlice().release();
    }

    /// A thousand batches of a kilobyte, in one segment.
    private Log filledWithMore() throws IOException {
        rig.config = LogFixture.config("segment.bytes", "4000000", "index.interval.bytes", "4096");
        var log = rig.open();
        for (int i = 0; i < BATCHES; i++) log.append(LogFixture.batch(1, 1_000, i), 1);
        log.write();
        rig.work.runCommitsAndSyncs();
        return log;
    }

    /// Reads everything from the start; returns the offset where it ends.
    private static long readOn(Log log, int maxBytes) throws IOException {
        long offset = 0;
        for (var slice = log.reader().readBlocking(offset, ALL, maxBytes, true);
                slice.isPresent();
                slice = log.reader().readBlocking(offset, ALL, maxBytes, true)) {
            offset = endOf(slice.get(), offset);
        }
        return offset;
    }

    /// Where a reader that was given whole batches continues.
    private static long endOf(LogSlice slice, long from) throws IOException {
        var bytes = slice.fileSlice().readFully();
        slice.fileSlice().release();
        long end = from;
        for (int at = 0; at < bytes.limit(); ) {
            var batch = new RecordBatch(bytes, at);
            if (batch.sizeBytes() > bytes.limit() - at) break;
            assertEquals(end, batch.baseOffset());
            end = batch.endOffset();
            at += batch.sizeBytes();
        }
        return end;
    }

    @Test
    void aLookupResultExpires() throws IOException {
        var log = filled();
        lookUp(log, 100);
        bytes(log, 100, 1000).fileSlice().release();
        rig.clock.advance(5_000);
        lookUp(log, 100);
        bytes(log, 100, 1000).fileSlice().release();
    }

    private static void lookUp(Log log, long offset) throws IOException {
        var lookup = cold(log, offset, 1000);
        lookup.run();
        log.reader().onLookupDone(lookup);
    }

    @Test
    void filesAreClosedWhenReadingStops() throws IOException {
        var log = filled();
        log.idle().flushIfIdle(false);
        int open = rig.disk.openFiles();
        for (long offset = 0; offset < BATCHES / 2; offset += 40) lookUp(log, offset);
        assertTrue(rig.disk.openFiles() > open);
        rig.clock.advance(5_000);
        log.append(LogFixture.batch(1, 100, 5), 1);
        log.write();
        rig.work.runCommitsAndSyncs();
        log.idle().flushIfIdle(false);
        assertEquals(open, rig.disk.openFiles(), "also while others append");
    }

    @Test
    void lookupsFromBeforeATruncationAreDiscarded() throws IOException {
        var log = filled();
        var early = cold(log, 100, 1000);
        var late = cold(log, 600, 1000);
        early.run();
        log.truncateTo(300);
        late.run();
        log.reader().onLookupDone(early);
        log.reader().onLookupDone(late);
        assertThrows(IllegalArgumentException.class, () -> log.reader().read(600, ALL, 1000, true));
        for (int i = 300; i < BATCHES; i++) log.append(LogFixture.batch(1, 100, 7), 2);
        log.write();
        assertArrayEqualsToTheLog(log);
    }

    private void assertArrayEqualsToTheLog(Log log) throws IOException {
        var all = LogFixture.readAll(log, log.startOffset(), ALL, 900);
        assertEquals((BATCHES - log.startOffset()) * LogFixture.batch(1, 100, 5).sizeBytes(), all.length);
    }

    @Test
    void aSegmentDeletedDuringALookupIsNotAnError() throws IOException {
        var log = filled();
        var before = cold(log, 0, 1000);
        var after = cold(log, 1, 1000);
        before.run();
        log.advanceStartOffset(500);
        rig.work.runCommitsAndSyncs();
        for (int i = 0; i < 100; i++) {
            log.applyRetention();
            rig.work.runEverything();
        }
        after.run();
        assertNotNull(after.failure(), "the file is gone");
        log.reader().onLookupDone(before);
        log.reader().onLookupDone(after);
        assertThrows(IllegalArgumentException.class, () -> log.reader().read(0, ALL, 1000, true));
        assertTrue(log.startOffset() >= 500);
    }

    @Test
    void aReadFailureIsReported() throws IOException {
        var log = filled();
        var lookup = cold(log, 0, 1000);
        rig.disk.delete(rig.file(0, ".log"));
        lookup.run();
        assertThrows(IOException.class, () -> log.reader().onLookupDone(lookup));
        assertTrue(log.isUsable());
        lookUp(log, 500);
        bytes(log, 500, 1000).fileSlice().release();
    }

    @Test
    void missingIndexesAreRebuiltInTemporaryFiles() throws IOException {
        var log = filled();
        rig.disk.delete(rig.file(0, ".index"));
        var one = cold(log, 50, 1000);
        var two = cold(log, 60, 1000);
        var unwanted = cold(log, 70, 1000);
        one.run();
        two.run();
        unwanted.run();
        assertFalse(rig.disk.exists(rig.file(0, ".index")), "the log's own files are the loop's");
        log.reader().onLookupDone(one);
        assertTrue(rig.disk.exists(rig.file(0, ".index")));
        log.reader().onLookupDone(two);
        unwanted.release();
        assertTrue(
                rig.disk.list(rig.dir.resolve("orders-0")).stream().noneMatch(name -> name.endsWith(".tmp")),
                "nothing is left over");
        long read = rig.disk.bytesRead();
        lookUp(log, 100);
        assertTrue(rig.disk.bytesRead() - read < 12_000, "only the batches after an index entry are read");
        assertArrayEqualsToTheLog(log);
    }

    @Test
    void aBatchThatCrossesTheEndOffsetIsNotReturned() throws IOException {
        var log = filled();
        log.append(LogFixture.batch(10, 100, 5), 1);
        for (int i = 0; i < 400; i++) log.append(LogFixture.batch(1, 100, 5), 1);
        log.write();
        var inside = BATCHES + 5;
        var lookup = assertInstanceOf(LogReadResult.Cold.class, log.reader().read(BATCHES, inside, 1000, true))
                .lookup();
        lookup.run();
        log.reader().onLookupDone(lookup);
        assertInstanceOf(LogReadResult.Nothing.class, log.reader().read(BATCHES, inside, 1000, true));
        lookUp(log, BATCHES);
        bytes(log, BATCHES, 1000).fileSlice().release();
    }

    @Test
    void aReadWithTooSmallALimitNeedsNoLookup() throws IOException {
        var log = filled();
        assertInstanceOf(LogReadResult.Nothing.class, log.reader().read(0, ALL, 10, false));
        lookUp(log, 0);
        assertInstanceOf(LogReadResult.Nothing.class, log.reader().read(0, ALL, 100, false), "the batch is larger");
    }
}
