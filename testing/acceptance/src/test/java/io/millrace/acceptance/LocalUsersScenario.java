package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Other users of a node's machine find no records in its directories, and no secrets in the process list or in the
/// output of commands.
@MillraceOnly("Kafka has no token")
@Tag("full")
@Tag("security")
class LocalUsersScenario {

    private static final String TOKEN = "7".repeat(64);

    @Test
    void aNewNodeShowsThemNothing() throws IOException {
        var setup = BrokerSetup.temporary(Map.of(), BrokerSetup.Detour.NONE);
        var mounted = Files.createDirectory(setup.home().resolve("mounted"));
        Files.setPosixFilePermissions(mounted, PosixFilePermissions.fromString("rwxrwxr-x"));
        var dirs = List.of(setup.dataDir(), mounted, setup.home().resolve("missing"));
        var logDirs = "log.dirs=%s,%s,%s".formatted(dirs.toArray());
        try (var node = Millrace.awaitReady(Millrace.spawn(
                setup.home(),
                "start",
                "--listen",
                setup.bootstrap(),
                "--token",
                TOKEN,
                "--http",
                "off",
                "--set",
                logDirs,
                "--new-cluster"))) {
            for (var dir : dirs) {
                var mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(dir));
                assertTrue(mode.endsWith("---"), dir + " has " + mode);
            }
            assertEquals(PosixFilePermissions.fromString("rwxrwx---"), Files.getPosixFilePermissions(mounted));

            var listed = Files.readString(Path.of("/proc/" + node.pid() + "/cmdline"));
            assertTrue(listed.contains("--new-cluster"), listed);
            assertFalse(listed.contains(TOKEN), listed);

            for (var more : List.of("--yes", "--json")) {
                var printed = Millrace.run(
                        setup.bootstrap(),
                        "config",
                        "set",
                        "listener.name.plaintext.ssl.key.password=hunter2",
                        "--broker",
                        "1",
                        more);
                assertTrue(printed.toString().contains("(hidden)"), printed::toString);
                assertFalse(printed.toString().contains("hunter2"), printed::toString);
            }
        } finally {
            TempDirectories.delete(setup.home());
        }
    }
}
