package io.millrace.lint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs Error Prone and NullAway on sources and tests, in one run of javac. A warning is a failure.
class LintTest {

    /// The checks for libraries that no module uses. They cannot find anything, and each looks at every call.
    private static final Pattern FOR_OTHER_LIBRARIES = Pattern.compile(
            "bugpatterns\\.(android|flogger|inject)\\.|Joda|Mock|Truth|Proto(?!col)|ASTHelpers|Guava|FutureTransform");

    private static final List<String> OPTIONS = List.of(
            "-proc:none",
            "-Xprefer:source", // this module's own classes are on the class path
            "-processorpath", // where Error Prone looks for NullAway
            System.getProperty("java.class.path"),
            "-Xmaxerrs",
            "1000",
            "-Xmaxwarns",
            "1000",
            "-XDcompilePolicy=simple",
            "--should-stop=ifError=FLOW",
            "-XDaddTypeAnnotationsToSymbol=true",
            "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:NullAway:WARN"
                    + " -Xep:MixedMutabilityReturnType:OFF" // it objects to every early `return List.of()`
                    + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true"
                    + withoutChecksForOtherLibraries());

    private static String withoutChecksForOtherLibraries() {
        return BuiltInCheckerSuppliers.defaultChecks().getAllChecks().values().stream()
                .filter(check -> FOR_OTHER_LIBRARIES
                        .matcher(check.checkerClass().getName())
                        .find())
                .map(check -> " -Xep:" + check.canonicalName() + ":OFF")
                .collect(Collectors.joining());
    }

    @Test
    @Tag("checks")
    void theSourcesAreFreeOfWarnings() throws Exception {
        var files = Sources.compiled(Sources.checked());
        assertTrue(Sources.ONLY_CHANGED || files.size() > 2_000, "found only " + files.size() + " files");
        var roots = Sources.compiled(Sources.all()).stream()
                .map(file -> Sources.name(file).replaceFirst("(/src/(main|test)/java)/.*", "$1"))
                .distinct()
                .map(Sources.CHECKOUT::resolve)
                .toList();
        assertEquals(
                "", findings(files, roots), "if a package does not exist, add its library to testing/lint/pom.xml");
    }

    /// Otherwise a mistake in the options would let everything pass.
    @Test
    void bugsAndNullsAreFoundInTheGivenFilesOnly(@TempDir Path root) throws Exception {
        var folder = Files.createDirectory(root.resolve("example"));
        Files.writeString(folder.resolve("package-info.java"), "@org.jspecify.annotations.NullMarked package example;");
        Files.writeString(folder.resolve("Other.java"), """
            package example;

            class Other {
                static @org.jspecify.annotations.Nullable String name() {
                    return "a" == "b" ? "c" : null;
                }
            }
            """);
        var faulty = Files.writeString(folder.resolve("Faulty.java"), """
            package example;

            class Faulty {
                String name(String text) {
                    text.strip();
                    return Other.name();
                }
            }
            """);

        var findings = findings(List.of(faulty), List.of(root));

        assertTrue(findings.contains("[ReturnValueIgnored]") && findings.contains("[NullAway]"), findings);
        assertFalse(findings.contains("Other.java"), findings);
    }

    /// What the compiler reports. It writes no classes.
    ///
    /// @param roots where the compiler finds the declarations that the files use
    private static String findings(List<Path> files, List<Path> roots)
            throws IOException, ReflectiveOperationException {
        if (files.isEmpty()) return "";
        var javac = ToolProvider.getSystemJavaCompiler();
        var output = new StringWriter();
        try (var fileSystem = javac.getStandardFileManager(null, null, UTF_8)) {
            fileSystem.setLocationFromPaths(StandardLocation.SOURCE_PATH, roots);
            var sources = fileSystem.getJavaFileObjectsFromPaths(files);
            var task = javac.getTask(output, fileSystem, null, OPTIONS, null, sources);
            // JavacTask.analyze() would also check every file that these files use, directly or not.
            var classes = task.getClass().getMethod("enter").invoke(task);
            task.getClass().getMethod("analyze", Iterable.class).invoke(task, classes);
        }
        return output.toString();
    }
}
