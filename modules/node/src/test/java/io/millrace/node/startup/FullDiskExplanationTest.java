package io.millrace.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The last line of a start that failed because of a full disk. Whether a disk counts as full depends on the space
/// that the tests demand.
class FullDiskExplanationTest {

    private static final long MORE_THAN_ANY_DISK = Long.MAX_VALUE;

    private final StartupException full = new StartupException(
            "the metadata log cannot be opened", new IOException("it failed: No space left on device"));

    @TempDir
    Path dir;

    @Test
    void theDiskAndTheMissingSpaceAreNamed() {
        for (var logDir : List.of(dir, dir.resolve("not/created/yet"))) {
            var explained = FullDiskExplanation.explain(List.of(logDir), full, MORE_THAN_ANY_DISK);
            var message = String.valueOf(explained.getMessage());
            assertTrue(message.startsWith("the disk of " + logDir + " is full: free at least "), message);
            assertSame(full, explained.getCause());
        }
    }

    @Test
    void otherFailuresKeepTheirMessage() {
        var other = new StartupException("the metadata log cannot be opened", new IOException("Input/output error"));
        assertSame(other, FullDiskExplanation.explain(List.of(dir), other, MORE_THAN_ANY_DISK));
        assertEquals(full, FullDiskExplanation.explain(List.of(dir), full, 0), "the disk has space again");
    }
}
