package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The messages explain why a data directory cannot be used, and what to do.
class DataDirSetupTest {

    private static final String HINT = "; correct this, or choose another directory with --data";

    @Test
    void missingParentDirectoriesAreCreated(@TempDir Path temp) throws Exception {
        var dir = temp.resolve("a/b/c");
        DataDirSetup.create(dir);
        DataDirSetup.create(dir);
        assertTrue(Files.isDirectory(dir));
    }

    @Test
    void anEmptyDirectoryIsClosedToOthersAndStaysOpenToItsGroup(@TempDir Path dir) throws Exception {
        Files.createDirectory(dir.resolve("lost+found"));
        Files.setAttribute(dir, "unix:mode", 0775);
        DataDirSetup.create(dir);
        assertEquals(0770, (Integer) Files.getAttribute(dir, "unix:mode") & 0777);
    }

    @Test
    void aDirectoryThatOthersMayNeedKeepsItsMode(@TempDir Path dir) throws Exception {
        Files.setAttribute(dir, "unix:mode", 01777);
        DataDirSetup.create(dir);
        assertEquals(0777, (Integer) Files.getAttribute(dir, "unix:mode") & 0777);

        Files.createFile(dir.resolve("index.html"));
        Files.setAttribute(dir, "unix:mode", 0755);
        DataDirSetup.create(dir);
        assertEquals(0755, (Integer) Files.getAttribute(dir, "unix:mode") & 0777);
    }

    @Test
    void aFileIsNotADirectory(@TempDir Path temp) throws IOException {
        var file = Files.writeString(temp.resolve("file"), "");
        assertRefused("data directory " + file + " cannot be used: it is a file" + HINT, file);
        var below = file.resolve("data");
        assertRefused("data directory " + below + " cannot be used: " + below + ": not a directory" + HINT, below);
        var link = Files.createSymbolicLink(temp.resolve("link"), temp.resolve("nowhere"));
        assertRefused("data directory " + link + " cannot be used: it is a dangling symbolic link" + HINT, link);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aParentThatCannotBeWrittenIsNamed() {
        assertRefused(
                "data directory /proc/x cannot be used: nothing can be created in /proc" + HINT, Path.of("/proc/x"));
    }

    /// With constructed exceptions: the real ones need another user or a separate disk.
    @Test
    void errorsOfTheFileSystemAreExplained() {
        var dir = Path.of("/srv/data");
        assertEquals(
                "data directory /srv/data cannot be used: user " + System.getProperty("user.name")
                        + " may not write in /srv" + HINT,
                DataDirSetup.startupException(dir, new AccessDeniedException("/srv/data"))
                        .getMessage());
        assertEquals(
                "data directory /srv/data cannot be used: /srv/data/.lock: read-only file system" + HINT,
                DataDirSetup.startupException(
                                dir, new FileSystemException("/srv/data/.lock", null, "Read-only file system"))
                        .getMessage());
        assertEquals(
                "log directory /srv/data is in use by another process; use --data to choose another directory",
                DataDirSetup.startupException(
                                dir, new IOException("log directory /srv/data is in use by another process"))
                        .getMessage());
    }

    @Test
    void theDataOfApacheKafkaIsRefused(@TempDir Path temp) throws Exception {
        Files.createDirectory(temp.resolve("__cluster_metadata-0"));
        Files.writeString(temp.resolve("meta.properties"), "version=1\n");
        var refused = assertThrows(StartupException.class, () -> DataDirSetup.refuseOtherData(temp));
        assertTrue(String.valueOf(refused.getMessage()).contains("a data directory of Apache Kafka"));
        Files.createFile(temp.resolve("cluster.key"));
        DataDirSetup.refuseOtherData(temp);
    }

    @Test
    void aMetadataLogWithoutAnIdentityIsRefused(@TempDir Path temp) throws Exception {
        Files.createDirectory(temp.resolve("metadata"));
        var refused = assertThrows(StartupException.class, () -> DataDirSetup.refuseOtherData(temp));
        assertTrue(String.valueOf(refused.getMessage()).contains("meta.properties is missing"));
        Files.createFile(temp.resolve("meta.properties.backup"));
        DataDirSetup.refuseOtherData(temp);
    }

    private static void assertRefused(String message, Path dir) {
        var refused = assertThrows(StartupException.class, () -> DataDirSetup.create(dir));
        assertEquals(message, refused.getMessage());
    }
}
