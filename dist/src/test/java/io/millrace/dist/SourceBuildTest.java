package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The build that `bin/millrace` runs in a checkout, on a checkout of two small modules and one library.
class SourceBuildTest {

    private static final String LIBRARY = "org.example.greetings-1.2.jar";

    @TempDir
    private Path folder;

    private Path checkout;
    private Path distribution;
    private Path lib;

    @BeforeEach
    void checkOut() throws IOException {
        checkout = folder.resolve("checkout");
        distribution = folder.resolve("distribution");
        lib = distribution.resolve("lib");
        write("pom.xml", "<artifactId>millrace</artifactId>\n  <version>7.8</version>");
        write("bin/millrace", "#!/bin/sh\n");
        write("examples/Copy.java", "class Copy {}");
        write("testing/acceptance/src/test/java/Scenario.java", "class Scenario { this is never compiled }");
        write("dist/libraries.txt", "org.example:greetings:1.2\n");
        write("dist/src/main/java/Tool.java", "class Tool { this is never compiled }");
        write("modules/model/src/main/java/io/millrace/model/Name.java", """
            package io.millrace.model;
            public record Name(String text) {}
            """);
        write("modules/node/src/main/java/io/millrace/node/Main.java", """
            package io.millrace.node;
            public class Main { public static Object name() { return new io.millrace.model.Name("anna"); } }
            """);
        write(
                "modules/node/src/main/resources/version.properties",
                "version=${project.version}\ncommit=${git.commit}\n");
        write(".git/HEAD", "0123456789".repeat(4) + "\n");
        Files.createDirectories(lib);
        Files.write(lib.resolve(LIBRARY), emptyZip());
    }

    @Test
    void everyModuleBecomesAJarThatRuns() throws Exception {
        SourceBuild.build(checkout, distribution, "");
        assertEquals(Set.of(LIBRARY, "io.millrace.model-7.8.jar", "io.millrace.node-7.8.jar"), names(lib));
        var jars = new URL[] {url("io.millrace.model-7.8.jar"), url("io.millrace.node-7.8.jar")};
        try (var loader = new URLClassLoader(jars, null)) {
            var main = loader.loadClass("io.millrace.node.Main");
            assertEquals("Name[text=anna]", main.getMethod("name").invoke(null).toString());
            try (var resource = loader.getResourceAsStream("version.properties")) {
                assertEquals(
                        "version=7.8\ncommit=0123456789\n",
                        new String(resource.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertTrue(Files.exists(distribution.resolve("bin/millrace")));
    }

    @Test
    void aJarThatIsNotNeededAnyMoreIsDeleted() throws Exception {
        Files.writeString(lib.resolve("io.millrace.old-7.7.jar"), "");
        SourceBuild.build(checkout, distribution, "");
        assertEquals(Set.of(LIBRARY, "io.millrace.model-7.8.jar", "io.millrace.node-7.8.jar"), names(lib));
    }

    @Test
    void theExamplesAreThoseOfTheCheckout() throws Exception {
        SourceBuild.build(checkout, distribution, "");
        Files.move(checkout.resolve("examples/Copy.java"), checkout.resolve("examples/Move.java"));
        SourceBuild.build(checkout, distribution, "");
        assertEquals(Set.of("Move.java"), names(distribution.resolve("examples")));
    }

    @Test
    void aCompileErrorLeavesTheJarsOfTheLastBuild() throws Exception {
        SourceBuild.build(checkout, distribution, "");
        var before = Files.readAllBytes(lib.resolve("io.millrace.model-7.8.jar"));
        write(
                "modules/model/src/main/java/io/millrace/model/Name.java",
                "package io.millrace.model; class Name { int }");
        assertThrows(BuildException.class, () -> SourceBuild.build(checkout, distribution, ""));
        assertEquals(before.length, Files.size(lib.resolve("io.millrace.model-7.8.jar")));
    }

    @Test
    void mavenDownloadsALibraryThatIsInNoRepositoryHere() throws Exception {
        Files.move(lib.resolve(LIBRARY), folder.resolve(LIBRARY));
        var maven = folder.resolve("mvn");
        Sandbox.script(maven, """
            #!/bin/sh
            for word; do case $word in -DoutputDirectory=*) cp "%s" "${word#*=}" ;; esac; done
            """.formatted(folder.resolve(LIBRARY)));
        SourceBuild.build(checkout, distribution, maven.toString());
        assertTrue(names(lib).contains(LIBRARY));
    }

    @Test
    void withoutMavenAMissingLibraryIsAnErrorThatSaysWhatToInstall() throws Exception {
        Files.delete(lib.resolve(LIBRARY));
        var error = assertThrows(BuildException.class, () -> SourceBuild.build(checkout, distribution, ""));
        assertTrue(error.toString().endsWith("install the package maven."), error.toString());
    }

    private void write(String name, String text) throws IOException {
        var file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private URL url(String jar) throws IOException {
        return lib.resolve(jar).toUri().toURL();
    }

    private static Set<String> names(Path dir) throws IOException {
        try (var files = Files.list(dir)) {
            var names = new TreeSet<String>();
            files.forEach(file -> names.add(file.getFileName().toString()));
            return names;
        }
    }

    /// The end record alone, which is a whole zip file.
    private static byte[] emptyZip() {
        var bytes = new byte[22];
        bytes[0] = 'P';
        bytes[1] = 'K';
        bytes[2] = 5;
        bytes[3] = 6;
        return bytes;
    }
}
