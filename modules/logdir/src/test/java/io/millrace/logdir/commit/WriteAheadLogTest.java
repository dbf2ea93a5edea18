package io.millrace.logdir.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.logdir.PartitionName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class WriteAheadLogTest {

    private static final Path DIR = Path.of("/data");
    private static final Path FILE = DIR.resolve(WriteAheadLog.FILE_PREFIX + 0);
    private static final Uuid SALT = new Uuid(1, 2);
    private static final WalPartition PARTITION = new WalPartition(new Uuid(3, 4), new PartitionName("orders", 0));

    private final MemoryDisk disk = new MemoryDisk(new TestClock());

    /// A log that is deleted or truncated may write an entry after a failure. The next start has to read it.
    @Test
    void aFailedWriteLeavesNothingInTheNextFrame() throws IOException {
        var wal = create();
        disk.failWrites(_ -> true);
        wal.addSynced(PARTITION.encode(), 7);
        assertThrows(IOException.class, wal::sync);
        disk.failWrites(null);
        assertOnlyTheNextEntryIsRead(wal);
    }

    @Test
    void aFailedReadOfASegmentLeavesNothingInTheNextFrame() throws IOException {
        var wal = create();
        try (var empty = disk.openToAppend(DIR.resolve("segment.log"))) {
            assertThrows(IOException.class, () -> wal.addData(PARTITION.encode(), empty, 0, 0, 100, 1));
        }
        assertOnlyTheNextEntryIsRead(wal);
    }

    @Test
    void mostSmallCommitsDoNotChangeTheFileSize() throws IOException {
        var wal = create();
        var sizes = new HashSet<Long>();
        var expected = new ArrayList<WalEntry>();
        for (int end = 1; end <= 200; end++) {
            commit(wal, end);
            expected.add(new WalEntry.Synced(PARTITION, end));
            sizes.add(disk.sizeBytes(FILE));
        }
        assertEquals(9, sizes.size(), sizes::toString);
        assertEquals(expected, readAll());
    }

    @Test
    void noZerosAreWrittenForLargeCommits() throws IOException {
        var wal = create();
        int bytes = 100 << 10;
        try (var segment = disk.openToAppend(DIR.resolve("segment.log"))) {
            segment.write(ByteBuffer.allocate(bytes), 0);
            for (int end = 1; end <= 10; end++) {
                wal.addData(PARTITION.encode(), segment, 0, 0, bytes, end);
                wal.sync();
            }
        }
        assertEquals(10L * (bytes + WalFrame.BLOCK_BYTES), disk.sizeBytes(FILE));
    }

    @Test
    void aFileThatExistsIsNotFilledWithZerosAgain() throws IOException {
        var first = create();
        for (int end = 1; end <= 20; end++) commit(first, end);
        first.close();
        var before = disk.bytes(FILE);

        var second = new WriteAheadLog(disk, new TestClock(), DIR, GroupCommitConfig.DEFAULT, SALT, List.of(FILE), 21);
        for (int end = 21; end <= 25; end++) commit(second, end);
        var after = disk.bytes(FILE);
        int from = 6 * WalFrame.BLOCK_BYTES;
        assertEquals(-1, Arrays.mismatch(before, from, before.length, after, from, after.length));
    }

    @Test
    void commitsNeedNoSpaceForZeros() throws IOException {
        var wal = create();
        disk.setCapacity(6 * WalFrame.BLOCK_BYTES);
        for (int end = 1; end <= 6; end++) commit(wal, end);
        assertEquals(6, readAll().size());
    }

    private static void commit(WriteAheadLog wal, long endOffset) throws IOException {
        wal.addSynced(PARTITION.encode(), endOffset);
        wal.sync();
    }

    private List<WalEntry> readAll() throws IOException {
        var entries = new ArrayList<WalEntry>();
        WalReader.find(disk, DIR, SALT).forEachEntry(entries::add);
        return entries;
    }

    private WriteAheadLog create() throws IOException {
        disk.createDirectories(DIR);
        return new WriteAheadLog(disk, new TestClock(), DIR, GroupCommitConfig.DEFAULT, SALT, List.of(), 1);
    }

    private void assertOnlyTheNextEntryIsRead(WriteAheadLog wal) throws IOException {
        wal.addDeleted(PARTITION.encode());
        wal.sync();
        wal.close();
        assertEquals(List.of(new WalEntry.Deleted(PARTITION)), readAll());
    }
}
