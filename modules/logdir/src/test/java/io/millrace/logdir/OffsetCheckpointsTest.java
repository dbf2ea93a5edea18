package io.millrace.logdir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.DiskPace;
import io.millrace.disk.DiskSpace;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.RedundantFile;
import io.millrace.disk.TestClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetCheckpointsTest {

    private static final Path DIR = Path.of("/data");
    private static final PartitionName ORDERS = new PartitionName("orders", 0);
    private static final PartitionName PAYMENTS = new PartitionName("payments", 3);

    private final MemoryDisk disk = new MemoryDisk(new TestClock());
    private final ManualFileIoExecutor fileIo = new ManualFileIoExecutor();
    private OffsetCheckpoints checkpoints;

    @BeforeEach
    void open() throws IOException {
        disk.createDirectories(DIR);
        checkpoints = open(disk);
    }

    private OffsetCheckpoints open(Disk seenDisk) throws IOException {
        return new OffsetCheckpoints(
                seenDisk,
                DIR,
                fileIo,
                new DiskSpace(DIR, disk, fileIo, 0),
                new DiskPace(new TestClock(), fileIo, () -> false));
    }

    private String file(String name) throws IOException {
        return new String(disk.bytes(DIR.resolve(name)), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "300, 3000", "5000, 5000"})
    void largeFilesAreWrittenLessOften(int partitions, long delayMs) throws IOException {
        for (int index = 0; index < partitions; index++)
            checkpoints.setRecoveryPoint(new PartitionName("orders", index), 1);
        fileIo.runDelayed();
        checkpoints.setRecoveryPoint(ORDERS, 2);
        assertEquals(delayMs, fileIo.lastSyncDelayMs());
    }

    @Test
    void writesInBetweenStartNoFurtherTimers() throws IOException {
        for (int offset = 1; offset <= 10; offset++) {
            checkpoints.setRecoveryPoint(ORDERS, offset);
            checkpoints.write();
        }
        checkpoints.setRecoveryPoint(ORDERS, 11);
        assertEquals(1, fileIo.delayedCount());

        fileIo.runDelayed();
        assertEquals(11, open(disk).recoveryPoint(ORDERS));
    }

    @Test
    void aFailedWriteOfLargeFilesIsRepeatedAfterASecond() throws IOException {
        for (int index = 0; index < 5000; index++) checkpoints.setRecoveryPoint(new PartitionName("orders", index), 1);
        var isWritten = new AtomicBoolean();
        checkpoints.writeSoon(() -> isWritten.set(true));
        disk.setCapacity(0);

        fileIo.runCommitsAndSyncs();
        assertFalse(isWritten.get());
        assertEquals(1000, fileIo.lastSyncDelayMs());

        disk.setCapacity(Long.MAX_VALUE);
        fileIo.runDelayed();
        assertTrue(isWritten.get());
        assertEquals(1, open(disk).recoveryPoint(ORDERS));
    }

    @Test
    void aPartitionWritesTheFilesOnlyForItsOwnChanges() throws IOException {
        checkpoints.setStartOffset(ORDERS, 7);
        checkpoints.setStartOffset(PAYMENTS, 3);
        checkpoints.write(ORDERS);
        assertEquals(7, open(disk).startOffset(ORDERS));

        checkpoints.setStartOffset(ORDERS, 8);
        checkpoints.write(PAYMENTS);
        assertEquals(3, open(disk).startOffset(PAYMENTS));
        assertEquals(7, open(disk).startOffset(ORDERS));
    }

    @Test
    void onlyWhatIsOnTheDiskCountsAsWritten() throws IOException {
        checkpoints.setRecoveryPoint(ORDERS, 7);
        assertEquals(7, checkpoints.recoveryPoint(ORDERS));
        assertEquals(0, checkpoints.writtenRecoveryPoint(ORDERS));

        checkpoints.write();
        checkpoints.setRecoveryPoint(ORDERS, 9);

        assertEquals(7, checkpoints.writtenRecoveryPoint(ORDERS));
        open();
        assertEquals(7, checkpoints.recoveryPoint(ORDERS));
    }

    @Test
    void aWriteKeepsTheOffsetsThatHaveNotChanged() throws IOException {
        checkpoints.setHighWatermark(ORDERS, 5);
        checkpoints.write();
        checkpoints.setHighWatermark(PAYMENTS, 6);
        checkpoints.write();

        open();

        assertEquals(5, checkpoints.highWatermark(ORDERS));
        assertEquals(6, checkpoints.highWatermark(PAYMENTS));
    }

    @Test
    void aFailedWriteIsRepeatedWithTheNewestOffsets() throws IOException {
        checkpoints.setRecoveryPoint(ORDERS, 7);
        checkpoints.setRecoveryPoint(PAYMENTS, 8);
        disk.failWrites(path -> path.toString().contains(OffsetCheckpoints.RECOVERY_POINTS));
        assertThrows(IOException.class, checkpoints::write);
        assertEquals(0, checkpoints.writtenRecoveryPoint(ORDERS));
        checkpoints.setRecoveryPoint(ORDERS, 10);
        disk.failWrites(null);

        checkpoints.write();

        assertEquals(10, checkpoints.writtenRecoveryPoint(ORDERS));
        assertEquals(8, checkpoints.writtenRecoveryPoint(PAYMENTS));
    }

    @Test
    void aRemovedPartitionIsInNoFileAfterwards() throws IOException {
        checkpoints.setRecoveryPoint(ORDERS, 7);
        checkpoints.setHighWatermark(PAYMENTS, 8);
        checkpoints.write();
        assertTrue(file(OffsetCheckpoints.RECOVERY_POINTS).contains("orders"));

        checkpoints.removeAndWrite(List.of(ORDERS));

        assertFalse(file(OffsetCheckpoints.RECOVERY_POINTS).contains("orders"));
        assertEquals(8, checkpoints.highWatermark(PAYMENTS));
    }

    @Test
    void aPartitionIsRemovedEvenIfOnlyAFailedWriteMayHaveAddedIt() throws IOException {
        var failsAfterReplacing = new AtomicBoolean(true);
        checkpoints = open(new ForwardingDisk(disk) {
            @Override
            public void syncDirectory(Path directory) throws IOException {
                if (failsAfterReplacing.get()) throw new IOException("Input/output error");
                super.syncDirectory(directory);
            }
        });
        checkpoints.setRecoveryPoint(ORDERS, 7);
        assertThrows(IOException.class, checkpoints::write);
        failsAfterReplacing.set(false);
        assertTrue(file(OffsetCheckpoints.RECOVERY_POINTS).contains("orders"));

        checkpoints.removeAndWrite(List.of(ORDERS));

        assertFalse(file(OffsetCheckpoints.RECOVERY_POINTS).contains("orders"));
    }

    @Test
    void noBitOfEitherFileChangesAnOffset() throws IOException {
        checkpoints.setHighWatermark(ORDERS, 1000);
        checkpoints.write();
        var file = DIR.resolve(OffsetCheckpoints.HIGH_WATERMARKS);
        for (var path : List.of(file, RedundantFile.backupOf(file))) {
            var intact = disk.bytes(path);
            for (int bit = 0; bit < 8 * intact.length; bit++) {
                var flipped = intact.clone();
                flipped[bit / 8] ^= (byte) (1 << (bit % 8));
                disk.replaceContent(path, flipped);
                assertEquals(1000, open(disk).highWatermark(ORDERS), path + ", bit " + bit);
            }
            disk.replaceContent(path, intact);
        }
    }

    @Test
    void whatAnEarlierReleaseWritesAfterARollbackCounts() throws IOException {
        checkpoints.setStartOffset(ORDERS, 7);
        checkpoints.write();
        var seal = file(OffsetCheckpoints.START_OFFSETS).lines().toList().getLast();
        CheckpointFile.write(
                disk, DIR.resolve(OffsetCheckpoints.START_OFFSETS), List.of(seal.replace(" 00", " 0"), "orders 0 9"));
        assertEquals(9, open(disk).startOffset(ORDERS));
    }
}
