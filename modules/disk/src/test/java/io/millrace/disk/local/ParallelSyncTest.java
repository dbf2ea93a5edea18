package io.millrace.disk.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.disk.OpenDescriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParallelSyncTest {

    /// The kernel has no sync for it.
    private static final Path DEVICE = Path.of("/dev/null");

    @TempDir
    Path dir;

    @BeforeEach
    void needsTheKernel() throws IOException {
        assumeTrue(ParallelSync.sync(List.of(file("first"))).isEmpty(), "the system cannot sync files together");
    }

    private Path file(String name) throws IOException {
        return Files.write(dir.resolve(name), new byte[10_000]);
    }

    @Test
    void moreFilesAreSyncedThanFitIntoOneCall() throws IOException {
        var files = new ArrayList<Path>();
        for (int i = 0; i < 2 * ParallelSync.MAX_FILES + 1; i++) files.add(file("file" + i));
        assertEquals(List.of(), ParallelSync.sync(files));
    }

    @Test
    void filesAreReturnedThatTheKernelDoesNotSync() throws IOException {
        var first = file("first");
        var last = file("last");
        var missing = dir.resolve("missing");
        assertEquals(List.of(missing, DEVICE, last), ParallelSync.sync(List.of(first, missing, DEVICE, last)));
        assertEquals(List.of(), ParallelSync.sync(List.of(first, last)), "the queue can be used again");
    }

    @Test
    void descriptorsAreClosed() throws IOException {
        ParallelSync.sync(List.of(file("first"), file("second"), DEVICE, file("not accepted")));
        assertEquals(List.of(), OpenDescriptors.below(dir));
    }

    /// A deleted file needs no sync, but any other failure must reach the caller.
    @Test
    void theDiskSkipsOnlyMissingFiles() throws IOException {
        var disk = new LocalDisk();
        disk.syncFiles(List.of(file("first"), dir.resolve("missing"), file("last")));
        assertThrows(IOException.class, () -> disk.syncFiles(List.of(file("first"), DEVICE)));
    }
}
