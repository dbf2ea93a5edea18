package io.millrace.wire.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("sets system properties")
class NativeLibrariesTest {

    private static final List<String> PROPERTIES = List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");

    @TempDir
    private Path temp;

    @AfterEach
    void clear() {
        PROPERTIES.forEach(System::clearProperty);
    }

    @Test
    void theDirectoryForTemporaryFilesIsUsedIfItCanBe() {
        var fallback = temp.resolve("fallback");
        assertTrue(NativeLibraries.unpackWhereTheyCanBeLoaded(temp, fallback));
        assertFalse(Files.exists(fallback));
        for (var name : PROPERTIES) assertNull(System.getProperty(name));
    }

    @Test
    void anotherDirectoryIsUsedIfTheFirstCannotBeWritten() throws IOException {
        var fallback = temp.resolve("fallback");
        assertTrue(NativeLibraries.unpackWhereTheyCanBeLoaded(temp.resolve("missing"), fallback));
        for (var name : PROPERTIES) assertEquals(fallback.toString(), System.getProperty(name));
        try (var files = Files.list(fallback)) {
            assertEquals(0, files.count());
        }
    }

    /// Only on machines where `/dev/shm` is mounted `noexec`, as in most containers.
    @Test
    void aFileSystemWithoutExecutionIsNoticed() throws IOException {
        var shared = Path.of("/dev/shm");
        var mounts = Path.of("/proc/self/mounts");
        assumeTrue(Files.isWritable(shared) && Files.isReadable(mounts));
        assumeTrue(Files.readAllLines(mounts).stream()
                .anyMatch(line -> line.contains(" /dev/shm ") && line.contains("noexec")));
        assertTrue(NativeLibraries.unpackWhereTheyCanBeLoaded(shared, temp));
        assertEquals(temp.toString(), System.getProperty("ZstdTempFolder"));
        clear();
        var unusable = Files.createTempDirectory(shared, "millrace-test");
        try {
            assertFalse(NativeLibraries.unpackWhereTheyCanBeLoaded(shared, unusable));
        } finally {
            Files.delete(unusable);
        }
    }
}
