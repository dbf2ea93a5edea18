package io.millrace.log.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.CompactionFixture;
import io.millrace.log.LogCleaner;
import io.millrace.log.ReadCommittedResult;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction index may be replaced while it is being read.
class TransactionIndexFileTest {

    private static final long PRODUCER = 7;
    private static final long DAY_MS = 86_400_000;

    /// The settings with which a compaction processes one key at a time.
    private static final LogCleaner.Limits ONE_KEY = new LogCleaner.Limits(1, 0.1, Double.MAX_VALUE);

    /// Runs another task after some reads of transaction indexes.
    private static final class SharedDisk extends ForwardingDisk {

        private Runnable others = () -> {};
        private int readsLeft;

        SharedDisk(Disk disk) {
            super(disk);
        }

        void afterReads(int reads, Runnable next) {
            readsLeft = reads;
            others = next;
        }

        @Override
        public DiskFile openToRead(Path file) throws IOException {
            var opened = super.openToRead(file);
            return file.toString().endsWith(LogFileNames.TRANSACTION_INDEX_SUFFIX) ? new SharedFile(opened) : opened;
        }

        private final class SharedFile extends ForwardingFile {

            SharedFile(DiskFile file) {
                super(file);
            }

            @Override
            public int read(ByteBuffer target, long positionBytes) throws IOException {
                int read = super.read(target, positionBytes);
                if (--readsLeft == 0) others.run();
                return read;
            }
        }
    }

    private final CompactionFixture rig = new CompactionFixture("segment.bytes", "1000000");
    private final SharedDisk disk = new SharedDisk(rig.rig.disk);
    private final List<OffsetRange> aborted = new ArrayList<>();

    TransactionIndexFileTest() throws IOException {
        rig.rig.close();
        rig.rig.seenDisk = disk;
        rig.rig.open();
    }

    private void abort(int transactions) throws IOException {
        for (int i = 0; i < transactions; i++) {
            long first = rig.rig.log().endOffset();
            rig.put(CompactionFixture.Form.transactional(PRODUCER, aborted.size()), "a=1");
            rig.append(CompactionFixture.marker(PRODUCER, false));
            aborted.add(new OffsetRange(first, rig.rig.log().endOffset()));
        }
    }

    private void check(long offset) throws IOException {
        var read = ReadCommittedResult.of(rig.rig.log(), offset, rig.rig.log().endOffset(), 50_000);
        var needed = read.overlapping(aborted, offset);
        assertTrue(needed.size() > TransactionIndexFile.PAGE_ENTRIES, "more than a page: " + needed.size());
        assertEquals(needed, read.abortedRanges(offset));
    }

    /// The log uses the old segment for a while after its transaction index was replaced.
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aReadIsCompleteWhileCompactionReplacesTheIndexByAShorterOne(int reads) throws IOException {
        abort(50);
        for (var record : List.of("a=1", "b=1", "c=1", "d=1")) rig.put(record);
        abort(950);
        rig.roll();
        rig.clean(Long.MAX_VALUE, ONE_KEY); // takes out the records of the first 50
        rig.clean(Long.MAX_VALUE, ONE_KEY); // from now on their markers have a horizon
        rig.rig.clock.advance(DAY_MS);

        var file = rig.rig.file(0, LogFileNames.TRANSACTION_INDEX_SUFFIX);
        assertEquals(1_000 * TransactionIndexFile.ENTRY_BYTES, disk.sizeBytes(file));
        var loop = new ArrayDeque<Runnable>();
        var done = new AtomicReference<CleaningResult>();
        var cleaner = rig.rig.logDirectory().cleaner();
        cleaner.startCompaction(
                rig.rig.log(),
                Long.MAX_VALUE,
                ONE_KEY,
                CompactionFixture.READER,
                CompactionFixture.FILTER,
                loop::add,
                done::set);
        disk.afterReads(reads, () -> {
            while (loop.isEmpty()) rig.rig.work.runDelayed();
            loop.remove().run(); // raises the purge point
            while (loop.isEmpty()) rig.rig.work.runDelayed();
        });
        long offset = aborted.get(400).first();
        check(offset);
        assertEquals(950 * TransactionIndexFile.ENTRY_BYTES, disk.sizeBytes(file), "published, and not swapped in");
        rig.rig.log().reader().invalidate();
        check(offset);

        while (done.get() == null) {
            while (!loop.isEmpty()) loop.remove().run();
            rig.rig.work.runDelayed();
        }
        assertEquals(CleaningResult.Outcome.CLEANED, done.get().outcome());
        check(offset);
    }

    private static void write(Disk disk, Path path, int entries) throws IOException {
        var writer = new TransactionIndexWriter(disk, path);
        for (long i = 0; i < entries; i++) writer.add(new AbortedTransaction(PRODUCER, 2 * i, 2 * i + 1, 2 * i));
        writer.finish();
        writer.publish();
    }

    @Test
    void aFileThatIsReplacedAndDeletedIsReadToItsEnd(@TempDir Path dir) throws IOException {
        var real = new LocalDisk();
        var path = dir.resolve("some" + LogFileNames.TRANSACTION_INDEX_SUFFIX);
        write(real, path, 1_000);
        try (var file = TransactionIndexFile.open(real, path)) {
            write(real, path, 10);
            assertEquals(700, file.firstIndexFrom(1_400));
            real.delete(path);
            for (int i = 0; i < file.count(); i++)
                assertEquals(2L * i, file.entry(i).firstOffset());
            assertEquals(1_000, file.count());
        }
        assertThrows(NoSuchFileException.class, () -> TransactionIndexFile.open(real, path));
    }

    @Test
    void aBackwardSearchReadsNoPageTwice() throws IOException {
        var path = rig.rig.file(0, LogFileNames.TRANSACTION_INDEX_SUFFIX);
        write(disk, path, 1_000);
        try (var file = TransactionIndexFile.open(disk, path)) {
            long before = rig.rig.disk.bytesRead();
            assertEquals(0, file.firstIndexFrom(0));
            assertEquals(
                    3 * TransactionIndexFile.PAGE_ENTRIES * TransactionIndexFile.ENTRY_BYTES,
                    rig.rig.disk.bytesRead() - before);
        }
    }
}
