package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive that people download, unpacked as they do it: everything is in it, and it runs.
class TarballScenario {

    private static final String VERSION = System.getProperty("dist.version", "");

    @TempDir
    private static Path folder;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        assertEquals("", run("tar", "xzf", System.getProperty("dist.tarball", "")));
        home = folder.resolve("millrace-" + VERSION);
    }

    @Test
    void itHoldsWhatPeopleNeedAndNothingElse() throws Exception {
        assertEquals(
                new TreeSet<>(List.of(
                        "CHANGELOG.md", "LICENSE", "NOTICE", "README.md", "bin", "deploy", "docs", "examples", "lib")),
                names(home));
        var manual = names(Path.of("../docs"));
        manual.remove("decisions");
        assertEquals(manual, names(home.resolve("docs")));
        assertTrue(names(home.resolve("docs/reference")).contains("cli.md"));
        assertEquals(new TreeSet<>(List.of("millrace")), names(home.resolve("bin")));
        for (var module : List.of("node", "cli")) {
            assertTrue(Files.exists(home.resolve("lib/io.millrace." + module + "-" + VERSION + ".jar")), module);
        }
    }

    /// Otherwise systemd counts every orderly stop as a failure.
    @Test
    void itsSystemdUnitKnowsTheExitCodeOfAnOrderlyStop() throws Exception {
        var unit = Files.readAllLines(home.resolve("examples/millrace.service"));
        assertTrue(unit.contains("SuccessExitStatus=143"), unit.toString());
    }

    /// `bin/millrace` builds a checkout with the libraries of that list, Maven with those that it resolves.
    @Test
    void itHasTheLibrariesThatTheListNames() throws Exception {
        var listed = new TreeSet<String>();
        for (var line : Files.readAllLines(Path.of("libraries.txt"))) {
            listed.add(RuntimeLibraries.Library.parse(line).jarName());
        }
        var resolved = names(home.resolve("lib"));
        resolved.removeIf(jar -> jar.startsWith("io.millrace."));
        assertEquals(resolved, listed, "dist/libraries.txt must list what the poms of the modules need");
    }

    @Test
    void noLinkOfItsDocumentsIsBroken() throws Exception {
        assertEquals(List.of(), DocumentLinks.broken(home));
        assertFalse(Files.readString(home.resolve("README.md")).contains("mvn"));
    }

    @Test
    void itRunsWhereItWasUnpacked() throws Exception {
        var version = run(home + "/bin/millrace", "--version");
        assertEquals("millrace " + VERSION + " (commit ID)\n", version.replaceFirst("[0-9a-f]{10}|unknown", "ID"));
        assertFalse(Files.exists(home.resolve("pom.xml")));
    }

    private static Set<String> names(Path dir) throws IOException {
        try (var files = Files.list(dir)) {
            var names = new TreeSet<String>();
            files.forEach(file -> names.add(file.getFileName().toString()));
            return names;
        }
    }

    /// What a command prints; it must end well.
    private static String run(String... command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("MILLRACE_AOT", "off");
        var process = builder.start();
        var said = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), said);
        assertEquals(0, process.exitValue(), said);
        return said;
    }

    /// Each codec has its own names for systems and processors.
    @Test
    void itHasTheNativeLibrariesForArmAndMacos() throws Exception {
        for (var codec : List.of("lz4-java", "zstd-jni", "snappy-java")) {
            var jar = names(home.resolve("lib")).stream()
                    .filter(name -> name.contains(codec))
                    .findAny()
                    .orElseThrow();
            try (var zip = new ZipFile(home.resolve("lib").resolve(jar).toFile())) {
                for (var platform : List.of("linux/aarch64", "(darwin|mac)/aarch64", "(darwin|mac)/x86_64"))
                    assertTrue(
                            zip.stream()
                                    .anyMatch(
                                            entry -> entry.getName().matches("(?i).*" + platform + "/.*\\.(so|dylib)")),
                            jar + " lacks " + platform);
            }
        }
    }
}
