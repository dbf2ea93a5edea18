package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Other users of a node's machine find no records in its directories, and no secrets in the process list or in the
/// output of commands.
@MillraceOnly("Kafka has no token")
@Tag("full")
@Tag("security")
class LocalUsersScenario {

    private static final String TOKEN = "7".repeat(64);

    @Test
    void theTokenCanBeInAFile(@TempDir Path home) throws IOException {
        var file = Files.writeString(home.resolve("token"), TOKEN + "\n");
        var authority = CertifiedKey.toPem(
                CertificateAuthority.ofCluster(ClusterKey.parse(TOKEN).token()).certificate());
        try (var found = launch(home, file, "cert", "ca");
                var missing = launch(home, home.resolve("missing"), "start", "--container")) {
            assertEquals(authority.lines().toList(), found.awaitSuccess().lines());
            assertEquals(2, missing.awaitExit(Await.DEFAULT_TIMEOUT));
            assertTrue(missing.transcript().contains("MILLRACE_TOKEN_FILE must name"), missing::transcript);
        }
    }

    private static ChildProcess launch(Path home, Path tokenFile, String... arguments) {
        var environment = Map.of("MILLRACE_AOT", "off", "MILLRACE_TOKEN_FILE", tokenFile.toString());
        return ChildProcess.start(
                "millrace",
                home,
                Stream.concat(Stream.of(Millrace.launcher().toString()), Stream.of(arguments))
                        .toList(),
                environment);
    }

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
