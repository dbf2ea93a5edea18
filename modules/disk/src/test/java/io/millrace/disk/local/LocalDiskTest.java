package io.millrace.disk.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.disk.DiskFullException;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalDiskTest {

    private static final int SIZE = 300_000;

    @TempDir
    Path dir;

    @Test
    void loadingIntoThePageCacheEndsWithTheFile() throws IOException {
        try (var file = new LocalDisk().openToAppend(dir.resolve("some.log"))) {
            file.append(new ByteBuffer[] {ByteBuffer.allocate(SIZE)}, 1);
            assertEquals(SIZE, file.loadIntoPageCache(0, SIZE));
            assertEquals(100, file.loadIntoPageCache(SIZE - 100, 70_000));
            assertEquals(0, file.loadIntoPageCache(SIZE, 1));
        }
    }

    /// Further readahead would delay concurrent syncs.
    @Test
    void withoutReadaheadNothingElseIsLoaded() throws IOException {
        var path = dir.resolve("cold.log");
        writePastThePageCache(path, 16 << 20);
        int chunkBytes = 256 << 10;
        int loadedBytes = 4 * chunkBytes;
        try (var file = new LocalDisk().openToRead(path);
                var channel = FileChannel.open(path)) {
            assumeFalse(isLoaded(channel, 0, loadedBytes), "this file system is in memory only");
            for (int from = 0; from < loadedBytes; from += chunkBytes) {
                file.suppressReadahead(from, chunkBytes);
                assertEquals(chunkBytes, file.loadIntoPageCache(from, chunkBytes));
            }
            assertTrue(isLoaded(channel, 0, loadedBytes), "the requested range");
            assertFalse(isLoaded(channel, loadedBytes, chunkBytes / 4), "the range after it");
        }
    }

    @Test
    void theDiskKnowsWhatIsInThePageCache() throws IOException {
        var path = dir.resolve("partly-cached.log");
        writePastThePageCache(path, 1 << 20);
        try (var file = new LocalDisk().openToRead(path);
                var channel = FileChannel.open(path)) {
            assumeFalse(isLoaded(channel, 0, 1 << 20), "this file system is in memory only");
            assertFalse(file.isInPageCache(0, 1 << 20));
            file.suppressReadahead(256 << 10, 256 << 10);
            file.loadIntoPageCache(256 << 10, 256 << 10);
            assumeTrue(file.isInPageCache(256 << 10, 256 << 10), "this system does not tell");
            assertTrue(file.isInPageCache((256 << 10) + 1, 5000));
            assertFalse(file.isInPageCache(0, 512 << 10));
            assertFalse(file.isInPageCache(512 << 10, 256 << 10));
        }
    }

    private static boolean isLoaded(FileChannel file, int from, int length) throws IOException {
        return file.map(FileChannel.MapMode.READ_ONLY, from, length).isLoaded();
    }

    private static void writePastThePageCache(Path path, int bytes) throws IOException {
        var direct = DirectFile.DIRECT_OPTION;
        if (direct == null) abort("this JDK does not support direct I/O");
        int block = 1 << 16;
        var zeros = ByteBuffer.allocateDirect(2 * block).alignedSlice(block).limit(block);
        try (var channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, direct)) {
            for (long at = 0; at < bytes; at += block) channel.write(zeros.rewind(), at);
        } catch (UnsupportedOperationException | FileSystemException e) {
            abort("this file system does not support direct I/O: " + e);
        }
    }

    @Test
    void theMountPointOfAPathIsFoundEvenIfThePathDoesNotExist() throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "this system has no /proc");
        var disk = new LocalDisk();
        assertEquals(Path.of("/"), disk.mountPoint(Path.of("/")));
        assertEquals(Path.of("/proc"), disk.mountPoint(Path.of("/proc/self")));
        assertEquals(Path.of("/proc"), disk.mountPoint(Path.of("/proc/no/such/directory")));
    }

    /// The caller would take the file for missing, and create it anew.
    @Test
    void aPathThatTheSystemCannotLookUpCountsAsExisting() throws IOException {
        var loop = dir.resolve("loop");
        Files.createSymbolicLink(loop, loop);
        var disk = new LocalDisk();
        assertTrue(disk.exists(loop.resolve("some.log")));
        assertTrue(disk.isDirectory(loop));
        assertFalse(disk.exists(dir.resolve("missing")));
        assertFalse(disk.isDirectory(dir.resolve("missing")));
    }

    @Test
    void filesThatMayNotBeAccessedCauseATransientDiskException() throws IOException {
        var secret = dir.resolve("some.log");
        Files.writeString(secret, "x");
        assumeTrue(secret.toFile().setReadable(false) && !Files.isReadable(secret), "this user may read everything");
        assertThrows(TransientDiskException.class, () -> new LocalDisk().openToRead(secret));
    }

    @Test
    void aFullDiskCausesADiskFullException() throws IOException {
        var full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full), "there is no /dev/full");
        try (var file = new LocalDisk().openToAppend(full)) {
            var bytes = new ByteBuffer[] {ByteBuffer.allocate(10)};
            assertThrows(DiskFullException.class, () -> file.append(bytes, 1));
            assertThrows(DiskFullException.class, () -> file.write(ByteBuffer.allocate(10), 0));
        }
    }

    @Test
    void aWriteInPlaceDoesNotChangeThePositionOfAppends() throws IOException {
        try (var file = new LocalDisk().openToAppend(dir.resolve("some.log"))) {
            file.append(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {1, 2, 3})}, 1);
            file.write(ByteBuffer.wrap(new byte[] {7}), 1);
            file.append(new ByteBuffer[] {ByteBuffer.wrap(new byte[] {4})}, 1);
            file.write(ByteBuffer.wrap(new byte[] {9}), 5);

            var all = ByteBuffer.allocate(10);
            assertEquals(6, file.readFully(all, 0));
            assertArrayEquals(new byte[] {1, 7, 3, 4, 0, 9, 0, 0, 0, 0}, all.array());
        }
    }

    /// Direct I/O needs aligned reads; the caller does not have to care.
    @Test
    void whatTheDiskHoldsCanBeReadFromAnywhere() throws IOException {
        long seed = System.nanoTime();
        var random = new Random(seed);
        var path = dir.resolve("some.log");
        var bytes = new byte[SIZE];
        random.nextBytes(bytes);
        var disk = new LocalDisk();
        // not synced: what was written a moment ago is seen all the same
        try (var file = disk.openToAppend(path)) {
            file.append(new ByteBuffer[] {ByteBuffer.wrap(bytes)}, 1);
        }
        try (var file = disk.openToScrub(path)) {
            assertEquals(SIZE, file.sizeBytes());
            for (int i = 0; i < 200; i++) {
                int from = random.nextInt(SIZE + 5_000);
                var target = ByteBuffer.allocate(1 + random.nextInt(random.nextBoolean() ? SIZE : 100));
                int available = Math.clamp(SIZE - from, 0, target.capacity());
                assertEquals(available, file.readFully(target, from), "seed " + seed);
                int end = Math.min(from, SIZE) + available;
                var expected = Arrays.copyOfRange(bytes, end - available, end);
                assertArrayEquals(expected, Arrays.copyOf(target.array(), available), "seed " + seed);
            }
            assertEquals(-1, file.read(ByteBuffer.allocate(1), SIZE));
            assertThrows(UnsupportedOperationException.class, () -> file.truncate(0));
        }
        assertThrows(NoSuchFileException.class, () -> disk.openToScrub(dir.resolve("no such file")));
    }
}
