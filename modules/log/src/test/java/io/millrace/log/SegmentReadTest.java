package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.FileSlice;
import io.millrace.log.read.LogReadResult;
import io.millrace.model.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Reads through slices: their cost, content and lifetime.
class SegmentReadTest {

    @Test
    void readsAtTheEndOfTheLogAccessNoIndex() throws IOException {
        var rig = new LogFixture();
        var log = rig.open();
        for (int i = 0; i < 1000; i++) {
            log.append(LogFixture.batch(1, 100, i), 1);
            log.write();
        }
        long before = rig.disk.bytesRead();
        for (long offset = 800; offset < 1000; offset++) {
            var read = log.reader().read(offset, Long.MAX_VALUE, 1, true);
            var slice = assertInstanceOf(LogReadResult.Bytes.class, read).slice();
            assertEquals(offset, slice.firstOffset());
            slice.fileSlice().release();
        }
        assertEquals(before, rig.disk.bytesRead());
    }

    @Test
    void bufferedBatchesAreNotReadable() throws IOException {
        var log = new LogFixture().open();
        log.append(LogFixture.batch(1, 100, 1), 1);
        assertTrue(log.reader().readBlocking(0, Long.MAX_VALUE, 1000, true).isEmpty());
        log.write();
        assertFalse(log.reader().readBlocking(0, Long.MAX_VALUE, 1000, true).isEmpty());
        assertTrue(log.reader().readBlocking(1, Long.MAX_VALUE, 1000, true).isEmpty());
        assertThrows(IllegalArgumentException.class, () -> log.reader().readBlocking(2, Long.MAX_VALUE, 1000, true));
    }

    /// It follows offsets without records. Some consumers need both in one response, which has one segment.
    @Test
    void aControlRecordOfNoTransactionBeginsNoSegment() throws IOException {
        var log = new LogFixture("segment.bytes", "1000").open();
        var batch = LogFixture.batch(1, 900, 1);
        var marker = TransactionMarker.ofNoTransaction(1);
        assertTrue(batch.sizeBytes() + marker.sizeBytes() > 1000);
        log.append(batch, 1);
        log.append(marker, 1);
        log.write();
        var slice = log.reader().readBlocking(0, Long.MAX_VALUE, 2000, true).orElseThrow();
        assertEquals(batch.sizeBytes() + marker.sizeBytes(), slice.fileSlice().remainingBytes());
        slice.fileSlice().release();
    }

    @Test
    void aFullBufferIsWrittenAutomatically() throws IOException {
        var log = new LogFixture().open();
        for (int i = 0; i < 20; i++) log.append(LogFixture.batch(1, 100_000, 1), 1);
        assertTrue(log.writtenEnd() > 10, "written " + log.writtenEnd());
    }

    @Test
    void aSliceSurvivesTheDeletionOfItsSegment() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000");
        var log = rig.open();
        var first = LogFixture.batch(1, 100, 1);
        log.append(first, 1);
        for (int i = 0; i < 50; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        var slice = log.reader()
                .readBlocking(0, Long.MAX_VALUE, 1, true)
                .orElseThrow()
                .fileSlice();

        rig.work.runEverything();
        log.advanceStartOffset(40);
        rig.work.runCommitsAndSyncs();
        while (log.applyRetention() > 0) rig.work.runDelayed();

        var out = new ByteArrayOutputStream();
        assertEquals(first.sizeBytes(), slice.transferTo(Channels.newChannel(out)));
        assertEquals(0, slice.remainingBytes());
        assertArrayEquals(LogFixture.bytes(first), out.toByteArray());
        slice.release();
        assertThrows(IllegalStateException.class, slice::release);
    }

    @Test
    void aTruncatedSliceFails() throws IOException {
        var log = new LogFixture().open();
        for (int i = 0; i < 5; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        var slice = log.reader()
                .readBlocking(3, Long.MAX_VALUE, 1, true)
                .orElseThrow()
                .fileSlice();
        log.truncateTo(3);
        assertThrows(EOFException.class, () -> slice.transferTo(Channels.newChannel(new ByteArrayOutputStream())));
        assertThrows(EOFException.class, slice::readFully);
        slice.release();
    }

    @Test
    void aFewFilesAreKeptOpenAndClosedLater() throws IOException {
        var rig = new LogFixture("segment.bytes", "1000");
        var log = rig.open();
        int others = rig.disk.openFiles();
        for (int i = 0; i < 200; i++) log.append(LogFixture.batch(1, 100, 1), 1);
        log.write();
        rig.work.runCommitsAndSyncs();
        var slices = new ArrayList<FileSlice>();
        for (long offset = 0; offset < 200; offset += 7) {
            slices.add(log.reader()
                    .readBlocking(offset, Long.MAX_VALUE, 1, true)
                    .orElseThrow()
                    .fileSlice());
        }
        assertTrue(rig.disk.openFiles() > 10);
        slices.forEach(FileSlice::release);
        assertEquals(others + 9, rig.disk.openFiles(), "the active one, and eight that were looked up");
        rig.clock.advance(5_000);
        log.idle().flushIfIdle(false);
        assertEquals(others, rig.disk.openFiles());
        rig.close();
        assertEquals(0, rig.disk.openFiles());
    }
}
