package io.millrace.lint;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/run` in a small checkout, with a script in place of Maven.
@Timeout(300)
class RunScriptTest {

    private static final String SCENARIOS = "testing/acceptance/src/test/java/";

    /// Notes the part that it runs, and then runs the commands of the file with that name, if there is one.
    private static final String MAVEN = """
        #!/bin/bash
        case "$*" in
          *-DskipITs*) part=build ;;
          *-Dgroups=*) part=$(sed -E 's/.*-Dgroups=([a-z]+).*/\\1/' <<<"$*") ;;
          *) part=verify ;;
        esac
        echo "$part" >>../ran
        [ ! -f "../$part" ] || . "../$part"
        """;

    private final Path folder;
    private final Path checkout;

    RunScriptTest(@TempDir Path folder) {
        this.folder = folder;
        this.checkout = folder.resolve("checkout");
    }

    @BeforeEach
    void createCheckout() throws Exception {
        append(".ci/parts", """
            # a comment
            checks full - - -
            verify full - - -
            disks full acceptance Scenario disks
            queues full acceptance Scenario queues
            soak nightly acceptance Scenario soak
            """);
        for (var script : List.of(".ci/run", ".ci/sources"))
            Files.copy(Sources.CHECKOUT.resolve(script), checkout.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        assertTrue(append(".ci/install", "#!/bin/sh\n").toFile().setExecutable(true));
        assertTrue(append("../bin/mvn", MAVEN).toFile().setExecutable(true));
        append(".gitignore", ".ci/results\n");
        append("Product.java", "class Product {}\n");
        append(SCENARIOS + "DiskScenario.java", "@Tag(\"full\")\n@Tag(\"disks\")\n\"../system-tests\"\n");
        append(SCENARIOS + "QueueScenario.java", "@Tag(\"full\")\n@Tag(\"queues\")\n\"../../docs/queues.md\"\n");
        Program.git(checkout, "init");
    }

    @Test
    void aPartThatHasPassedIsNotRunAgain() throws Exception {
        assertEquals(List.of("build", "queues"), partsRun(0, "queues"));
        assertEquals(List.of("checks", "verify", "build", "disks"), partsRun(0));
        assertEquals(List.of(), partsRun(0));
        assertEquals(0, Program.run(script("status")).exitCode());
        assertEquals(List.of("build", "soak"), partsRun(0, "nightly"));
    }

    @Test
    void aFailureStopsNoOtherPartAndRunsFirstTheNextTime() throws Exception {
        append("../verify", "exit 1");
        append("../disks", "exit 1");
        assertEquals(List.of("checks", "verify", "build", "disks", "queues"), partsRun(1));
        assertEquals(List.of("verify", "disks"), partsThatAre("failed"));

        Files.delete(folder.resolve("verify"));
        Files.delete(folder.resolve("disks"));
        append("Product.java", "// fixed");
        assertEquals(List.of("verify", "build", "disks", "checks", "queues"), partsRun(0));
    }

    @Test
    void noPartPassesWithTheJarsOfAnEarlierBuild() throws Exception {
        append("../build", "exit 1");
        assertEquals(List.of("build"), partsRun(1, "disks", "queues"));
        assertEquals(List.of(), partsThatAre("passed"));
    }

    @Test
    void aChangeOutdatesThePartsThatCanSeeIt() throws Exception {
        assertOutdated("testing/sim/detecting-seeds.txt");
        assertOutdated("README.md", "checks");
        assertOutdated("docs/queues.md", "checks", "verify", "queues");
        assertOutdated(SCENARIOS + "DiskScenario.java", "checks", "disks");
        assertOutdated("modules/log/src/test/java/LogTest.java", "checks", "verify");
        assertOutdated("dist/src/test/sh/archive", "checks", "verify");
        assertOutdated("testing/system-tests/full-disk", "checks", "verify", "disks");
        assertOutdated("Product.java", "checks", "verify", "disks", "queues");

        append(SCENARIOS + "QueueScenario.java", "DiskScenario.fill();\n");
        assertOutdated(SCENARIOS + "DiskScenario.java", "checks", "verify", "disks", "queues");
    }

    private void assertOutdated(String changedFile, String... parts) throws Exception {
        partsRun(0);
        append(changedFile, "\n");
        assertEquals(List.of(parts), partsThatAre("outdated"), changedFile);
    }

    @Test
    void aResultDoesNotCountIfTheSourcesChangeMeanwhile() throws Exception {
        append("../disks", "echo edited >Edited.java");
        assertEquals(List.of("build", "disks", "build", "queues"), partsRun(1, "disks", "queues"));
        Files.delete(checkout.resolve("Edited.java"));
        assertEquals(List.of(), partsThatAre("passed"));
    }

    @Test
    void aKilledRunEndsMavenAndResumesWithThePartThatWasRunning() throws Exception {
        assertEquals(0, Program.run(folder, List.of("mkfifo", "pid")).exitCode());
        append("../disks", "echo $$ >../pid; exec sleep 600");
        var run = script().redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        var pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        var maven = ProcessHandle.of(pid).orElseThrow();
        assertEquals(2, Program.run(script()).exitCode(), "a second run at the same time");

        run.destroyForcibly().waitFor();
        assertFalse(maven.onExit().get(1, TimeUnit.MINUTES).isAlive());

        Files.delete(folder.resolve("disks"));
        assertEquals(List.of("build", "disks", "queues"), partsRun(0));
    }

    @Test
    void nothingPassesIfTheSourcesCannotBeListed() throws Exception {
        partsRun(0, "disks");
        Files.writeString(checkout.resolve(".git/index"), "damaged");
        assertEquals(List.of(), partsRun(2, "queues"));
        assertEquals(2, Program.run(script("status", "disks")).exitCode());
    }

    @Test
    void anUnknownPartIsRefused() throws Exception {
        assertEquals(List.of(), partsRun(2, "disks", "disk"));
    }

    private List<String> partsRun(int exitCode, String... arguments) throws Exception {
        var ran = Files.writeString(folder.resolve("ran"), "");
        var run = Program.run(script(arguments));
        assertEquals(exitCode, run.exitCode(), run.output());
        return Files.readAllLines(ran);
    }

    private List<String> partsThatAre(String state) throws Exception {
        return Program.run(script("status"))
                .output()
                .lines()
                .filter(line -> line.matches("\\S+ +" + state + " .*"))
                .map(line -> line.split(" ", 2)[0])
                .toList();
    }

    private ProcessBuilder script(String... arguments) {
        var command = new ArrayList<>(List.of(checkout.resolve(".ci/run").toString()));
        command.addAll(List.of(arguments));
        var script = new ProcessBuilder(command);
        script.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return script;
    }

    private Path append(String name, String text) throws IOException {
        var file = checkout.resolve(name).normalize();
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text, CREATE, APPEND);
    }
}
