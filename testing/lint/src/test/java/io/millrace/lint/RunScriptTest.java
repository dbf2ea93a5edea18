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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/run` in a small checkout, with a script in place of Maven.
@Timeout(300)
class RunScriptTest {

    private static final String SCENARIOS = "testing/acceptance/src/test/java/";
    private static final String RESULTS_BY_TAG = "testing/acceptance/target/results-by-tag";

    /// Notes the parts that it runs and its arguments. Then it runs the commands of the file that is named after
    /// these parts, if there is one.
    private static final String MAVEN = """
        #!/bin/bash
        case "$*" in
          *-DskipITs*) part=build ;;
          *-Dit.test=*) part=change ;;
          *-Dgroups=*) part=$(sed -E 's/.*-Dgroups=([^ ]+).*/\\1/; s/&full//g; s/[|]/+/g' <<<"$*") ;;
          *:lint*) part=lint ;;
          *) part=verify ;;
        esac
        echo "$part" >>../ran
        echo "$*" >"../$part.arguments"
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
            disks full acceptance Scenario disks&full
            queues full acceptance Scenario queues&full
            soak nightly acceptance Scenario soak
            """);
        for (var script : List.of(".ci/run", ".ci/sources", ".ci/changed"))
            Files.copy(Sources.CHECKOUT.resolve(script), checkout.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        assertTrue(append(".ci/install", "#!/bin/sh\n").toFile().setExecutable(true));
        assertTrue(append("../bin/mvn", MAVEN).toFile().setExecutable(true));
        append(".gitignore", ".ci/results\ntarget\n");
        append("Product.java", "class Product {}\n");
        append(SCENARIOS + "DiskScenario.java", "@Tag(\"full\")\n@Tag(\"disks\")\n\"../system-tests\"\n");
        append(SCENARIOS + "QueueScenario.java", "@Tag(\"full\")\n@Tag(\"queues\")\n\"../../docs/queues.md\"\n");
        append(SCENARIOS + "ManualPage.java", "Path.of(\"../../docs\", name)\n");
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
    void aFailureStopsNoOtherPart() throws Exception {
        append("../verify", "exit 1");
        failScenarios("disks failed 3\\nqueues passed 5");
        assertEquals(List.of("checks", "verify", "build", "disks+queues"), partsRun(1));
        assertEquals(List.of("verify", "disks"), partsThatAre("failed"));

        Files.delete(folder.resolve("verify"));
        assertEquals(List.of("verify", "build", "disks"), partsRun(0));
    }

    @Test
    void aFailureThatNoScenarioExplainsFailsAllPartsOfTheJvm() throws Exception {
        failScenarios("disks passed 3\\nqueues passed 5");
        partsRun(1, "disks", "queues");
        assertEquals(List.of("disks", "queues"), partsThatAre("failed"));

        append(RESULTS_BY_TAG, "other failed 1\n");
        Files.writeString(folder.resolve("disks+queues"), "exit 1"); // the JVM crashes, and writes no results
        partsRun(1, "disks", "queues");
        assertEquals(List.of("disks", "queues"), partsThatAre("failed"));
    }

    private void failScenarios(String results) throws IOException {
        append(RESULTS_BY_TAG, "");
        append("../disks+queues", "printf '%s\\n' >%s; exit 1".formatted(results, RESULTS_BY_TAG));
    }

    @Test
    void lintRunsBesideTheScenariosAndWithVerifyReplacesTheChecks() throws Exception {
        append(".ci/parts", "lint full lint Test -\n");
        assertEquals(0, Program.run(folder, List.of("mkfifo", "niceness")).exitCode());
        append("../lint", "nice >../niceness");
        append("../disks+queues", "[ $(cat ../niceness) = 19 ]");
        assertEquals(Set.of("verify", "build", "lint", "disks+queues"), Set.copyOf(partsRun(0)));
        assertEquals(List.of("checks", "verify", "disks", "queues", "lint"), partsThatAre("passed"));

        Files.writeString(folder.resolve("lint"), "exit 1");
        append("Product.java", "// edited");
        assertEquals(Set.of("verify", "lint", "checks"), Set.copyOf(partsRun(1, "checks", "verify", "lint")));
    }

    @Test
    void aChangeRunsTheTestsOfItsModulesAndWhatIsNamed() throws Exception {
        append("modules/net/src/test/java/io/millrace/net/LoopTest.java", "");
        Program.commitAll(checkout);
        Program.commitAll(checkout);
        append("modules/log/src/main/java/Log.java", "");
        assertEquals(List.of("checks", "build", "change"), partsRun(0, "change"));
        assertEquals(List.of("none,io/millrace/log/**/*Test", "MainJobScenario"), classesOfChange());

        assertEquals(List.of("build", "disks", "change"), partsRun(0, "change", "LoopTest", "disks", "QueueScenario"));
        assertEquals(
                List.of("none,LoopTest,io/millrace/log/**/*Test", "MainJobScenario,QueueScenario"), classesOfChange());
    }

    @Test
    void aChangeIncludesAllCommitsSinceItLastPassed() throws Exception {
        append("modules/log/src/test/java/io/millrace/disk/FullDiskTest.java", "");
        Program.commitAll(checkout);
        append("../change", "exit 1");
        for (var file : List.of("modules/log/pom.xml", "bin/millrace", "docs/page.md")) {
            append(file, "");
            Program.commitAll(checkout);
            partsRun(1, "change");
        }
        assertEquals(
                "none,io/millrace/disk/**/*Test,io/millrace/dist/**/*Test,io/millrace/log/**/*Test",
                classesOfChange().getFirst());

        Files.delete(folder.resolve("change"));
        partsRun(0, "change");
        partsRun(0, "change");
        assertEquals("none", classesOfChange().getFirst());
    }

    @Test
    void aChangeFailsWithTheChecksAndRefusesClassesThatItWouldNotRun() throws Exception {
        append(SCENARIOS + "SoakScenario.java", "@Tag(\"nightly\")\n");
        Program.commitAll(checkout);
        for (var name : List.of("DisksScenario", "SoakScenario", "ManualPage", "*Scenario"))
            assertEquals(List.of(), partsRun(2, "change", name));
        append("../checks", "exit 1");
        assertEquals(List.of("checks", "build", "change"), partsRun(1, "change"));
    }

    private List<String> classesOfChange() throws IOException {
        return Pattern.compile("-D(?:it\\.)?test=(\\S+)")
                .matcher(Files.readString(folder.resolve("change.arguments")))
                .results()
                .map(option -> option.group(1))
                .toList();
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
        assertOutdated("docs/disks.md", "checks");
        assertOutdated("docs/queues.md", "checks", "queues");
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
        assertEquals(List.of("build", "disks", "build", "soak"), partsRun(1, "disks", "soak"));
        Files.delete(checkout.resolve("Edited.java"));
        assertEquals(List.of(), partsThatAre("passed"));
    }

    @Test
    void aKilledRunEndsMavenAndResumesWithThePartsThatWereRunning() throws Exception {
        assertEquals(0, Program.run(folder, List.of("mkfifo", "pid")).exitCode());
        append("../disks+queues", "echo $$ >../pid; exec sleep 600");
        var run = script().redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        var pid = Long.parseLong(Files.readString(folder.resolve("pid")).strip());
        var maven = ProcessHandle.of(pid).orElseThrow();
        assertEquals(2, Program.run(script()).exitCode(), "a second run at the same time");

        run.destroyForcibly().waitFor();
        assertFalse(maven.onExit().get(1, TimeUnit.MINUTES).isAlive());

        Files.delete(folder.resolve("disks+queues"));
        assertEquals(List.of("build", "disks+queues"), partsRun(0));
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
        script.environment().put("XDG_CACHE_HOME", folder.resolve("cache").toString()); // it may have a Maven
        return script;
    }

    private Path append(String name, String text) throws IOException {
        var file = checkout.resolve(name).normalize();
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text, CREATE, APPEND);
    }
}
