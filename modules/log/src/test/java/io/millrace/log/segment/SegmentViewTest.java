package io.millrace.log.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.log.index.OffsetIndex;
import io.millrace.log.index.TimeIndex;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/// A lookup opens the file of a segment later than it was created. By then the file may have been renamed, and
/// may be renamed again at that moment.
class SegmentViewTest {

    private static final Path DIR = Path.of("/data/orders-0");
    private static final Path LOG = LogFileNames.of(DIR, 0, LogFileNames.LOG_SUFFIX);
    private static final Path SWAP = LOG.resolveSibling(LOG.getFileName() + LogFileNames.SWAP_SUFFIX);
    private static final Path DELETED = LOG.resolveSibling(LOG.getFileName() + LogFileNames.DELETED_SUFFIX);
    private static final int SIZE = 10;

    /// Renames a file each time its existence was checked.
    private static final class RenamingDisk extends ForwardingDisk {

        private Path name;
        private final Queue<Path> next;

        RenamingDisk(Path name, List<Path> next) throws IOException {
            super(new MemoryDisk(new TestClock()));
            this.name = name;
            this.next = new ArrayDeque<>(next);
            createDirectories(DIR);
            write(name, SIZE);
        }

        private void write(Path path, int bytes) throws IOException {
            try (var file = openToAppend(path)) {
                file.append(new ByteBuffer[] {ByteBuffer.allocate(bytes)}, 1);
            }
        }

        @Override
        public DiskFile openToRead(Path file) throws IOException {
            if (file.equals(name)) renameNext();
            return super.openToRead(file);
        }

        private void renameNext() throws IOException {
            var to = next.poll();
            if (to == null) return;
            rename(name, to);
            name = to;
        }
    }

    private static SegmentView view(RenamingDisk disk, Path path) {
        var offsets = new OffsetIndex(disk, () -> LogFileNames.of(DIR, 0, LogFileNames.OFFSET_INDEX_SUFFIX), 0, 0);
        var times = new TimeIndex(disk, () -> LogFileNames.of(DIR, 0, LogFileNames.TIME_INDEX_SUFFIX), 0, 0);
        return new SegmentView(disk, path, 0, 5, SIZE, true, offsets, times);
    }

    private static void opens(RenamingDisk disk, Path path) throws IOException {
        try (var file = view(disk, path).open()) {
            assertEquals(SIZE, file.sizeBytes());
        }
    }

    @Test
    void aSegmentThatIsDeletedDuringTheLookupIsFound() throws IOException {
        opens(new RenamingDisk(LOG, List.of(DELETED)), LOG);
    }

    @Test
    void aCompactedSegmentThatIsRenamedAndDeletedDuringTheLookupIsFound() throws IOException {
        opens(new RenamingDisk(SWAP, List.of(LOG, DELETED)), SWAP);
    }

    @Test
    void aNewSegmentWithTheSameNameIsNotConfusedWithIt() throws IOException {
        var disk = new RenamingDisk(LOG, List.of(DELETED));
        disk.renameNext();
        disk.write(LOG, SIZE - 1);
        opens(disk, LOG);
    }

    @Test
    void openingADeletedSegmentFails() throws IOException {
        var disk = new RenamingDisk(LOG, List.of());
        disk.delete(LOG);
        assertThrows(NoSuchFileException.class, () -> view(disk, LOG).open());
    }
}
