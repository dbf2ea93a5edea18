package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.MemoryDisk;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Corrupts each byte of each file of a log, whose records are all in the active segment. Readers never get wrong
/// records, and a missing one is reported.
class CorruptFilesTest {

    private static final Path DIR = Path.of("/data");
    private static final Path PARTITION_DIR = DIR.resolve("orders-0");

    /// The files after a clean shutdown.
    private final Map<Path, byte[]> files = new LinkedHashMap<>();

    private byte[] records = new byte[0];
    private List<AbortedTransaction> aborted = List.of();
    private long end;

    @BeforeEach
    void writeLog() throws IOException {
        var rig = new LogFixture("index.interval.bytes", "150");
        var log = rig.open();
        for (int i = 0; i < 4; i++) log.append(LogFixture.batch(2, 20, i, 7, 0, 2 * i), 3);
        log.append(CompactionFixture.batch(CompactionFixture.Form.transactional(9, 0), 5, "k=v"), 3);
        log.append(CompactionFixture.marker(9, false), 4);
        for (int i = 0; i < 4; i++) log.append(LogFixture.batch(2, 20, i, 7, 0, 2 * (4 + i)), 4);
        log.write();
        end = log.endOffset();
        records = LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20);
        aborted = ReadCommittedResult.abortedIn(log);
        assertEquals(1, aborted.size());
        rig.close();
        for (var dir : List.of(DIR, PARTITION_DIR)) {
            for (var name : rig.disk.list(dir)) {
                var path = dir.resolve(name);
                if (!rig.disk.isDirectory(path)) files.put(path, rig.disk.bytes(path));
            }
        }
    }

    private LogFixture restoredWith(Path corrupt, int at, int bits) {
        var rig = new LogFixture("index.interval.bytes", "150");
        restore(rig.disk);
        var bytes = rig.disk.isDirectory(corrupt) ? new byte[0] : files.get(corrupt);
        if (bytes == null) throw new IllegalArgumentException(corrupt + " does not exist");
        var changed = bytes.clone();
        changed[at] ^= (byte) bits;
        rig.disk.replaceContent(corrupt, changed);
        return rig;
    }

    private void restore(MemoryDisk disk) {
        disk.createDirectories(PARTITION_DIR);
        files.forEach(disk::replaceContent);
    }

    @Test
    void readersGetNoWrongRecords() throws IOException {
        var wrong = new ArrayList<String>();
        for (var file : files.keySet()) {
            boolean isOfLog = file.startsWith(PARTITION_DIR) || file.toString().endsWith("-checkpoint");
            if (!isOfLog) continue;
            int size = files.getOrDefault(file, new byte[0]).length;
            for (int at = 0; at < size; at++) {
                if (file.toString().endsWith(".log") && isUnprotected(at)) continue;
                int bits = at % 2 == 0 ? 1 : 0x40;
                var what = "%s, byte %d, bits %x".formatted(file, at, bits);
                var rig = restoredWith(file, at, bits);
                try {
                    checkReads(rig.open(), what);
                } catch (IOException | AssertionError e) {
                    wrong.add(what + ": " + e);
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    private void checkReads(Log log, String what) throws IOException {
        assertEquals(end, log.endOffset(), what);
        var read = new ByteArrayOutputStream();
        long at = 0;
        boolean isReported = false;
        while (at < end && !isReported) {
            try {
                var slice = log.reader().readBlocking(at, Long.MAX_VALUE, 1, true);
                isReported = slice.isEmpty() && log.isQuarantined(at);
                if (isReported) break;
                assertTrue(slice.isPresent(), () -> what + ": records are skipped silently");
                var batch = new RecordBatch(slice.get().fileSlice().readFully(), 0);
                slice.get().fileSlice().release();
                var expected = new RecordBatch(ByteBuffer.wrap(records), read.size());
                // no checksum covers the leader epoch, so a lower one may be overlooked
                assertTrue(batch.partitionLeaderEpoch() <= expected.partitionLeaderEpoch(), what);
                batch.setBaseOffsetAndEpoch(batch.baseOffset(), expected.partitionLeaderEpoch());
                read.writeBytes(LogFixture.bytes(batch));
                at = batch.endOffset();
            } catch (IOException e) {
                isReported = true;
            }
        }
        assertArrayEquals(Arrays.copyOf(records, read.size()), read.toByteArray(), what);
        if (!isReported) assertEquals(aborted, ReadCommittedResult.abortedIn(log), what);
    }

    /// What is corrupt is fetched again from another replica, after a truncation.
    @Test
    void theLogCanBeTruncatedWhereItIsCorrupt() throws IOException {
        var segment = PARTITION_DIR.resolve("00000000000000000000.log");
        var batches = new ArrayList<Integer>();
        for (int at = 0; at < records.length; at += sizeAt(at)) batches.add(at);
        for (int index = 0; index < batches.size(); index++) {
            int batch = batches.get(index);
            for (int at = batch; at < batch + sizeAt(batch); at++) {
                var what = "byte " + at;
                var log = restoredWith(segment, at, 1).open();
                long first = new RecordBatch(ByteBuffer.wrap(records), batch).baseOffset();
                log.truncateTo(first);
                assertEquals(first, log.endOffset(), what);
                assertArrayEquals(
                        Arrays.copyOf(records, batch), LogFixture.readAll(log, 0, Long.MAX_VALUE, 1 << 20), what);
            }
        }
    }

    /// The checksum does not cover the base offset and the leader epoch. What follows shows whether they are
    /// right, but nothing follows the last batch.
    private boolean isUnprotected(int position) {
        int inLast = position - lastBatch();
        return inLast == Long.BYTES - 1 || (inLast >= 12 && inLast < 16);
    }

    private int lastBatch() {
        int at = 0;
        while (at + sizeAt(at) < records.length) at += sizeAt(at);
        return at;
    }

    private int sizeAt(int position) {
        return new RecordBatch(ByteBuffer.wrap(records), position).sizeBytes();
    }
}
