package io.millrace.disk.local;

import static io.millrace.disk.local.GradualDeletion.MAX_BACKLOG_STEPS;
import static io.millrace.disk.local.GradualDeletion.MAX_CLOSINGS;
import static io.millrace.disk.local.GradualDeletion.MAX_FILES;
import static io.millrace.disk.local.GradualDeletion.MIN_STEP_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskPace;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.OpenDescriptors;
import io.millrace.disk.TestClock;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("all local disks share the thread that deletes")
class GradualDeletionTest {

    private static final long STEP = MIN_STEP_BYTES;

    @TempDir
    Path dir;

    private final DiskPace pace = new DiskPace(new TestClock(), new ManualFileIoExecutor(), () -> false);
    private final Queue<Runnable> thread = new ArrayDeque<>();

    /// The bytes of deleted files that were not freed yet, during each pause.
    private final List<Long> heldInPauses = new ArrayList<>();

    /// Measuring lists all descriptors of the process, which is too slow for thousands of pauses.
    private boolean isMeasuring = true;

    private final GradualDeletion deletion = new GradualDeletion(
            thread::add,
            _ -> heldInPauses.add(
                    this.isMeasuring
                            ? heldFiles().stream().mapToLong(File::length).sum()
                            : 0));

    @BeforeEach
    void needsLeases() throws IOException {
        assumeTrue(GradualDeletion.IS_SUPPORTED, "this is not Linux with pages of 4 KiB");
        var type = Files.getFileStore(dir).type();
        assumeTrue(List.of("ext4", "xfs", "btrfs", "tmpfs").contains(type), () -> type + " may have no leases");
    }

    @Test
    void theNameIsRemovedAtOnceAndTheSpaceInAlignedSteps() throws IOException {
        var path = file("segment", 3 * STEP + 5);
        deletion.delete(path, pace);
        assertFalse(Files.exists(path));
        runThread();
        assertEquals(List.of(2 * STEP, STEP, 0L), heldInPauses);
        assertEquals(List.of(), heldFiles());
    }

    @Test
    void aLargeBacklogIsFreedInLargerSteps() throws IOException {
        long bytes = 3 * STEP * MAX_BACKLOG_STEPS;
        isMeasuring = false;
        deletion.delete(file("huge", bytes), pace);
        runThread();
        assertEquals(MAX_BACKLOG_STEPS, heldInPauses.size());

        isMeasuring = true;
        heldInPauses.clear();
        deletion.delete(file("next", 2 * STEP), pace);
        runThread();
        assertEquals(List.of(STEP, 0L), heldInPauses);
    }

    @Test
    void aFileThatIsOpenStaysWhole() throws IOException {
        var path = file("segment", 3 * STEP);
        try (var reader = FileChannel.open(path)) {
            deletion.delete(path, pace);
            runThread();
            assertFalse(Files.exists(path));
            assertEquals(3 * STEP, reader.size());
        }
        assertEquals(List.of(), heldFiles());
    }

    @Test
    void aFileWithAnotherNameStaysWhole() throws IOException {
        var path = file("segment", 3 * STEP);
        var backup = Files.createLink(dir.resolve("backup"), path);
        deletion.delete(Files.createSymbolicLink(dir.resolve("link"), path), pace);
        deletion.delete(path, pace);
        runThread();
        assertFalse(Files.exists(path));
        assertEquals(3 * STEP, Files.size(backup));
        assertEquals(List.of(), heldFiles());
    }

    @Test
    void filesBeyondTheLimitAreFreedAtOnce() throws IOException {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i <= MAX_FILES; i++) deletion.delete(file("segment" + i, 1), pace);
            assertEquals(List.of(), new LocalDisk().list(dir));
            assertEquals(MAX_FILES, heldFiles().size());
            runThread();
        }
    }

    @Test
    void failuresDoNotCountTowardsTheLimit() throws IOException {
        for (int i = 0; i < MAX_FILES; i++)
            assertThrows(NoSuchFileException.class, () -> deletion.delete(dir.resolve("missing"), pace));
        deletion.delete(file("segment", 1), pace);
        assertEquals(1, heldFiles().size());
        runThread();
    }

    @Test
    void theLocalDiskDeletesEveryKindOfFile() throws IOException {
        var disk = new LocalDisk();
        disk.deleteGradually(dir.resolve("missing"), pace);
        disk.deleteGradually(Files.createDirectory(dir.resolve("empty")), pace);
        disk.deleteGradually(file("small", 1), pace);
        disk.deleteGradually(file("large", 5 * STEP), pace);
        assertEquals(List.of(), disk.list(dir));
        var threads = Thread.getAllStackTraces().keySet();
        assertTrue(threads.stream().anyMatch(running -> running.getName().equals("log-delete")));
        long deadlineNs = System.nanoTime() + 20_000_000_000L;
        while (!heldFiles().isEmpty()) assertTrue(System.nanoTime() < deadlineNs, "the space is not freed");
    }

    @Test
    void deletedFilesAreClosedInTheBackgroundUpToTheLimit() throws IOException {
        var unpaused = new GradualDeletion(thread::add, _ -> {});
        var disk = new LocalDisk();
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i <= MAX_CLOSINGS; i++) unpaused.close(disk.openToRead(file("chunk", 1)));
            assertEquals(MAX_CLOSINGS, heldFiles().size());
            runThread();
            assertEquals(List.of(), heldFiles());
        }
    }

    @Test
    void theUserOfAnUnnamedFileDoesNotFreeItsSpace() throws Exception {
        var closingThread = new CompletableFuture<String>();
        var disk = new ForwardingDisk(new LocalDisk()) {
            @Override
            public DiskFile openToAppend(Path path) throws IOException {
                return new ForwardingFile(super.openToAppend(path)) {
                    @Override
                    public void close() throws IOException {
                        super.close();
                        closingThread.complete(Thread.currentThread().getName());
                    }
                };
            }
        };

        disk.openUnnamed(dir.resolve("chunk")).close();

        assertEquals("log-delete", closingThread.get(1, TimeUnit.MINUTES));
        assertEquals(List.of(), heldFiles());
    }

    /// A sparse file.
    private Path file(String name, long sizeBytes) throws IOException {
        var path = dir.resolve(name);
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.setLength(sizeBytes);
        }
        return path;
    }

    private void runThread() {
        while (!thread.isEmpty()) thread.remove().run();
    }

    /// The descriptors that this process has for files of the test.
    private List<File> heldFiles() {
        return OpenDescriptors.below(dir);
    }
}
