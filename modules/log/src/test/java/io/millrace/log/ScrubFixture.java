package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.scrub.LogScrubber;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Test fixture: a log with three closed segments, each with four batches of two records, and an active one.
/// The test runs the scrubber.
final class ScrubFixture {

    static final int PER_SEGMENT = 4;
    static final int SEGMENTS = 3;
    static final int CLOSED = SEGMENTS * PER_SEGMENT;

    final LogFixture rig;

    /// The bytes of every batch by index; its base offset is twice that.
    final List<byte[]> batches = new ArrayList<>();

    ScrubFixture(String... settings) throws IOException {
        var all = new ArrayList<>(List.of("segment.bytes", "100000", "index.interval.bytes", "100"));
        all.addAll(List.of(settings));
        rig = new LogFixture(all.toArray(String[]::new));
    }

    /// Opens the log and fills it.
    ScrubFixture fill() throws IOException {
        open();
        rig.clock.advance(60_000);
        for (int i = 0; i < CLOSED; i++) {
            appendBatch();
            if (i % PER_SEGMENT == PER_SEGMENT - 1) roll();
        }
        appendBatch();
        return this;
    }

    Log open() throws IOException {
        var log = rig.open();
        rig.logDirectory().scrubber().setMaxBytesPerSecond(Long.MAX_VALUE);
        return log;
    }

    /// Appends a batch of two records.
    void appendBatch() throws IOException {
        var batch = LogFixture.batch(2, 50, rig.clock.wallMs());
        rig.log().append(batch, 1);
        batches.add(LogFixture.bytes(batch));
        rig.log().write();
        rig.work.runCommits();
    }

    /// Rolls the log, and syncs everything before the new segment.
    void roll() throws IOException {
        rig.log().roll();
        rig.work.runEverything();
    }

    int batchBytes() {
        return batches.getFirst().length;
    }

    static Path file(LogFixture rig, int segment) {
        return rig.file(2L * PER_SEGMENT * segment, LogFileNames.LOG_SUFFIX);
    }

    Path file(int segment) {
        return file(rig, segment);
    }

    /// Corrupts the bytes `from` to `to` of a batch, on the disk and in the page cache.
    void damage(int batch, int from, int to) throws IOException {
        var path = file(batch / PER_SEGMENT);
        rig.disk.replaceContent(path, damaged(path, batch, from, to));
    }

    /// The same on the disk alone.
    void damageOnDisk(int batch, int from, int to) throws IOException {
        var path = file(batch / PER_SEGMENT);
        rig.disk.setDiskContent(path, damaged(path, batch, from, to));
    }

    private byte[] damaged(Path path, int batch, int from, int to) throws IOException {
        var bytes = rig.disk.bytes(path);
        int begin = batch % PER_SEGMENT * batchBytes();
        for (int at = begin + from; at < begin + to; at++) bytes[at] ^= 0x35;
        return bytes;
    }

    /// Scrubs the log to the end.
    LogScrubber.Outcome scrub() {
        var done = begin();
        for (int i = 0; done.get() == null; i++) {
            assertTrue(i < 1000, "the scrubber does not finish");
            rig.work.runDelayed();
        }
        return result(done);
    }

    AtomicReference<LogScrubber.@Nullable Outcome> begin() {
        var done = new AtomicReference<LogScrubber.@Nullable Outcome>();
        assertTrue(rig.logDirectory().scrubber().scrub(rig.log(), Runnable::run, done::set));
        return done;
    }

    static LogScrubber.Outcome result(AtomicReference<LogScrubber.@Nullable Outcome> done) {
        var outcome = done.get();
        if (outcome == null) throw new AssertionError("it has not ended");
        return outcome;
    }

    boolean isDue() {
        return rig.logDirectory().scrubber().isDue(rig.log());
    }

    /// Checks that every batch is unchanged, except for `lost`, whose offsets are quarantined.
    void check(Integer... lost) throws IOException {
        var log = rig.log();
        var gone = Arrays.asList(lost);
        for (int i = 0; i < batches.size(); i++) {
            long base = 2L * i;
            assertEquals(gone.contains(i), log.isQuarantined(base), "batch " + i);
            assertEquals(gone.contains(i), log.isQuarantined(base + 1), "batch " + i);
            assertEquals(gone.contains(i) ? "" : Arrays.toString(batches.get(i)), read(base), "batch " + i);
        }
        assertEquals(2L * batches.size(), log.endOffset());
        assertEquals(2L * PER_SEGMENT * SEGMENTS, segmentOfTheEnd());
    }

    /// Reads the batch at `base`, and checks that no other is returned with it; empty when it cannot be read.
    String read(long base) throws IOException {
        var bytes = bytes(base);
        if (bytes.length > 0) {
            assertEquals(bytes.length, new RecordBatch(ByteBuffer.wrap(bytes), 0).sizeBytes());
        }
        return bytes.length == 0 ? "" : Arrays.toString(bytes);
    }

    /// Reads this batch, as a consumer would.
    byte[] bytes(long base) throws IOException {
        var slice = rig.log().reader().readBlocking(base, base + 2, 1 << 20, true);
        if (slice.isEmpty()) return new byte[0];
        assertEquals(base, slice.get().firstOffset());
        var bytes = slice.get().fileSlice().readFully();
        slice.get().fileSlice().release();
        var copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    private long segmentOfTheEnd() throws IOException {
        return bases().getLast();
    }

    /// The base offsets of the segments.
    List<Long> bases() throws IOException {
        var bases = new ArrayList<Long>();
        for (var name : rig.disk.list(dir())) {
            LogFileNames.parseOffset(name, LogFileNames.LOG_SUFFIX).ifPresent(bases::add);
        }
        return bases;
    }

    Path dir() {
        return rig.dir.resolve(LogFixture.TOPIC + "-0");
    }
}
