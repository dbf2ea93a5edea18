package io.millrace.test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class StartupCacheScenario {

    @Test
    void aCacheIsIntactUntilItChanges(@TempDir Path folder) throws IOException {
        var file = folder.resolve("cache");
        var contents = new byte[1_000_000];
        assertFalse(StartupCache.isIntact(file));
        StartupCache.install(Files.write(folder.resolve("created"), contents), file);
        assertTrue(StartupCache.isIntact(file));
        contents[contents.length - 1] = 1;
        assertFalse(StartupCache.isIntact(Files.write(file, contents)));
    }

    @Test
    void aCacheWithoutItsChecksumIsNotIntact(@TempDir Path folder) throws IOException {
        assertFalse(StartupCache.isIntact(Files.writeString(folder.resolve("cache"), "cache")));
    }
}
