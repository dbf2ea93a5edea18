package io.millrace.logdir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.DiskPace;
import io.millrace.disk.DiskSpace;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.RedundantFile;
import io.millrace.disk.TestClock;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DormantCheckpointTest {

    private static final Path DIR = Path.of("/data");
    private static final Path FILE = DIR.resolve(OffsetCheckpoints.DORMANT_OFFSETS);
    private static final PartitionName ORDERS = new PartitionName("orders", 0);
    private static final LogSummary SUMMARY = new LogSummary(
            new OffsetRange(3, 7),
            1,
            2,
            700,
            60,
            new LogSummary.Oldest(5, 400, -30, -20, true),
            new LogSummary.Compaction(9_000, -4),
            false);

    private final MemoryDisk disk = new MemoryDisk(new TestClock());
    private final ManualFileIoExecutor fileIo = new ManualFileIoExecutor();
    private OffsetCheckpoints checkpoints;

    @BeforeEach
    void open() throws IOException {
        disk.createDirectories(DIR);
        checkpoints = new OffsetCheckpoints(
                disk,
                DIR,
                fileIo,
                new DiskSpace(DIR, disk, fileIo, 0),
                new DiskPace(new TestClock(), fileIo, () -> false));
    }

    private void goDormant(long startOffset) throws IOException {
        checkpoints.setStartOffset(ORDERS, startOffset);
        checkpoints.setRecoveryPoint(ORDERS, 7);
        checkpoints.onDormant(ORDERS, Uuid.ONE_UUID, 42, SUMMARY);
        checkpoints.write();
    }

    @Test
    void offsetsAndSummarySurviveARestart() throws IOException {
        goDormant(3);
        open();
        assertEquals(3, checkpoints.writtenStartOffset(ORDERS));
        assertEquals(7, checkpoints.recoveryPoint(ORDERS));
        assertFalse(checkpoints.hasHighWatermark(ORDERS));
        assertEquals(
                SUMMARY,
                Objects.requireNonNull(checkpoints.dormantEntry(ORDERS)).summary());
    }

    @Test
    void theFormatStaysAsItIs() throws IOException {
        goDormant(3);
        var line = "orders 0 3 7 -1 7 -1 -1 0 1 42 3 7 1 2 700 60 5 400 -30 -20 1 9000 -4 0";
        assertEquals(
                List.of("1 90f599e3", line + " " + ChecksummedCheckpointFile.checksum(line)),
                AtomicTextFile.readLines(disk, FILE));
    }

    @Test
    void aTruncationVoidsTheSummaryEvenIfTheLogGrowsBack() throws IOException {
        goDormant(3);
        checkpoints.setRecoveryPoint(ORDERS, 5);
        checkpoints.setRecoveryPoint(ORDERS, 7);
        checkpoints.write();
        open();
        assertNull(checkpoints.dormantEntry(ORDERS));
        assertEquals(3, checkpoints.startOffset(ORDERS));
    }

    @Test
    void anOffsetThatChangesBeforeTheWriteIsKept() throws IOException {
        checkpoints.setStartOffset(ORDERS, 3);
        checkpoints.onDormant(ORDERS, Uuid.ONE_UUID, 42, SUMMARY);
        checkpoints.setStartOffset(ORDERS, 6);
        checkpoints.write();
        open();
        assertEquals(6, checkpoints.startOffset(ORDERS));
    }

    @Test
    void aDeletedPartitionLeavesNothing() throws IOException {
        goDormant(3);
        checkpoints.removeAndWrite(List.of(ORDERS));
        open();
        assertFalse(checkpoints.contains(ORDERS));
    }

    @Test
    void anyDamageToOneFileIsRepairedFromTheOther() throws IOException {
        goDormant(3);
        goDormant(4);
        for (var file : List.of(FILE, RedundantFile.backupOf(FILE))) {
            for (int at = 0; at < disk.sizeBytes(file); at++) {
                var bytes = disk.bytes(file).clone();
                bytes[at] ^= 1;
                AtomicTextFile.overwrite(disk, file, ByteBuffer.wrap(bytes, 0, at % 2 == 0 ? at : bytes.length));
                open();
                assertEquals(4, checkpoints.startOffset(ORDERS));
                checkpoints.write();
                assertArrayEquals(disk.bytes(FILE), disk.bytes(RedundantFile.backupOf(FILE)));
            }
        }
    }

    @Test
    void aJournalThatCannotGrowHoldsUpNoOtherCheckpoint() throws IOException {
        var full = new ForwardingDisk(disk) {
            @Override
            public DiskFile openToAppend(Path file) throws IOException {
                if (file.toString().startsWith(FILE.toString()))
                    throw new DiskFullException("no space", new IOException());
                return super.openToAppend(file);
            }
        };
        checkpoints = new OffsetCheckpoints(
                full,
                DIR,
                fileIo,
                new DiskSpace(DIR, disk, fileIo, 0),
                new DiskPace(new TestClock(), fileIo, () -> false));
        goDormant(3);
        open();
        assertEquals(3, checkpoints.startOffset(ORDERS));
    }

    @Test
    void theFileDoesNotGrowForEver() throws IOException {
        for (int i = 1; i <= 1_100; i++) goDormant(i);
        assertTrue(AtomicTextFile.readLines(disk, FILE).size() < 200);
        open();
        assertEquals(1_100, checkpoints.startOffset(ORDERS));
    }
}
