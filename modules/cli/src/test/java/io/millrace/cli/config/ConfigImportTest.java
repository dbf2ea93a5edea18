package io.millrace.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigImportTest {

    @TempDir
    private Path directory;

    private String file(String text) throws IOException {
        return Files.writeString(directory.resolve("server.properties"), text).toString();
    }

    @Test
    void writesWhatANodeReads() throws Exception {
        var source = file("broker.id=7\nzookeeper.connect=zk:2181\nssl.keystore.password=secret\n");
        var target = directory.resolve("millrace.properties");
        var run = CliRun.of("config", "import", source, "--out", target.toString())
                .exits(ExitCode.OK);
        assertTrue(run.out().contains("node.id=7"), run.out());
        assertFalse(run.out().contains("secret"), run.out());
        assertTrue(run.err().contains("1 taken, 1 changed, 1 left out, 0 refused"), run.err());
        assertEquals(
                "node.id=7\nssl.keystore.password=secret\n",
                Files.readString(target).lines().skip(1).reduce("", (text, line) -> text + line + "\n"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
        CliRun.of("config", "import", source, "--out", target.toString()).exits(ExitCode.USAGE);
    }

    @Test
    void failsIfANodeWouldNotStart() throws Exception {
        var run = CliRun.of("config", "import", file("listeners=PLAINTEXT://:9092\n"))
                .exits(ExitCode.FAILED);
        assertTrue(run.err().contains("server.properties:1: listeners: "), run.err());
    }

    @Test
    void refusesWhatIsNoSettingsFile() throws Exception {
        CliRun.of("config", "import", directory.resolve("missing").toString()).exits(ExitCode.NOT_FOUND);
        CliRun.of("config", "import", file("\0\1\2")).exits(ExitCode.USAGE);
        CliRun.of("config", "import", directory.toString()).exits(ExitCode.USAGE);
    }
}
