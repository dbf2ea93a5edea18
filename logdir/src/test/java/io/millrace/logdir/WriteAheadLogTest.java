package io.millrace.logdir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A log that is deleted or truncated may write an entry after a failure. The next start has to be able to read it.
class WriteAheadLogTest {

    private static final Path DIR = Path.of("/data");
    private static final Uuid SALT = new Uuid(1, 2);
    private static final WalPartition PARTITION = new WalPartition(new Uuid(3, 4), new PartitionName("orders", 0));

    private final MemoryDisk disk = new MemoryDisk(new TestClock());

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

    private WriteAheadLog create() throws IOException {
        disk.createDirectories(DIR);
        return new WriteAheadLog(disk, DIR, GroupCommitConfig.DEFAULT, SALT, List.of(), 1);
    }

    private void assertOnlyTheNextEntryIsRead(WriteAheadLog wal) throws IOException {
        wal.addDeleted(PARTITION.encode());
        wal.sync();
        wal.close();
        var entries = new ArrayList<WalEntry>();
        WalReader.find(disk, DIR, SALT).forEachEntry(entries::add);
        assertEquals(List.of(new WalEntry.Deleted(PARTITION)), entries);
    }
}
