package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher with other shells, and without GNU's tools: with BusyBox, which has few options beyond POSIX.
@Tag("full")
class LauncherPortabilityTest {

    /// The `stat` of BSD and macOS has other options and formats.
    private static final String BSD_STAT = """
        #!/bin/sh
        case $* in
          '-f %N %z %m '*) shift 2 && exec /bin/busybox stat -c '%n %s %Y' "$@" ;;
          '-L -f %i %z %Fc '*) exec /bin/busybox stat -L -c '%i %s %z' "$4" ;;
          *) exit 1 ;;
        esac
        """;

    /// The `sh` of macOS is bash in its POSIX mode.
    @ParameterizedTest
    @ValueSource(strings = {"/bin/dash", "/bin/busybox sh", "/bin/bash --posix"})
    void itBuildsTrainsAndStarts(String shell, @TempDir Path folder) throws Exception {
        var sandbox = new Sandbox(folder);
        for (var tool : Sandbox.TOOLS)
            if (!tool.equals("cksum"))
                Sandbox.script(sandbox.path("tools/" + tool), "#!/bin/sh\nexec /bin/busybox " + tool + " \"$@\"\n");
        if (shell.contains("bash")) Sandbox.script(sandbox.path("tools/stat"), BSD_STAT);
        Files.delete(sandbox.path("tools/nice")); // not every BusyBox has it
        var home = sandbox.checkout();
        var launcher = home.resolve("bin/millrace");
        Sandbox.script(launcher, Files.readString(launcher).replaceFirst("/bin/sh", shell));
        sandbox.putOnPath(sandbox.jdkAt(sandbox.path("Java 25/Contents/Home"), "25.0.3"));
        sandbox.build(Sandbox.goodBuild());
        sandbox.set("MILLRACE_AOT", "on");
        sandbox.set("MILLRACE_AOT_AFTER", "0");
        sandbox.set("FAKE_STAYS", "yes");

        var first = sandbox.run(home, "start", "--data", "my data");
        assertEquals(0, first.exit(), first.err());
        assertEquals("my data", first.out().getLast());
        assertTrue(first.err().lines().allMatch(line -> line.startsWith("millrace: ")), first.err());
        var unpacked = home.resolve("dist/target/millrace");
        Sandbox.await("the training", () -> {
            try (var files = Files.list(unpacked.resolve("aot"))) {
                return files.noneMatch(file -> file.toString().contains(".training"));
            }
        });
        assertTrue(usesCache(sandbox.run(home, "start")));

        sandbox.set("MILLRACE_AOT_AFTER", "20");
        Files.writeString(unpacked.resolve("lib/log.jar"), "another jar");
        assertFalse(usesCache(sandbox.run(home, "start")));
    }

    private static boolean usesCache(Sandbox.Outcome outcome) {
        assertEquals("", outcome.err());
        return outcome.out().stream().anyMatch(option -> option.startsWith("-XX:AOTCache="));
    }
}
