package io.millrace.lint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.scanner.BuiltInCheckerSuppliers;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs Error Prone and NullAway on the sources and tests of all modules, in one run of javac. A warning is a failure.
class LintTest {

    /// The checks for libraries that no module uses. They cannot find anything, and each looks at every call.
    private static final Pattern FOR_OTHER_LIBRARIES = Pattern.compile(
            "bugpatterns\\.(android|flogger|inject)\\.|Joda|Mock|Truth|Proto(?!col)|ASTHelpers|Guava|FutureTransform");

    private static final List<String> OPTIONS = List.of(
            "-proc:none",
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
    void allModulesAreFreeOfWarnings() throws IOException {
        var files = Sources.compiled();
        assertTrue(files.size() > 2_000, "found only " + files.size() + " files");
        assertEquals("", findings(files), "if a package does not exist, add its library to testing/lint/pom.xml");
    }

    /// Otherwise a mistake in the options would let everything pass.
    @Test
    void bugsAndNullsAreFound(@TempDir Path folder) throws IOException {
        var findings = findings(List.of(Files.writeString(folder.resolve("Faulty.java"), """
            package example;

            @org.jspecify.annotations.NullMarked
            class Faulty {
                String name(String text) {
                    text.strip();
                    return null;
                }
            }
            """)));
        assertTrue(findings.contains("[ReturnValueIgnored]") && findings.contains("[NullAway]"), findings);
    }

    /// What the compiler reports. It writes no classes.
    private static String findings(List<Path> files) throws IOException {
        var javac = ToolProvider.getSystemJavaCompiler();
        var output = new StringWriter();
        try (var fileSystem = javac.getStandardFileManager(null, null, UTF_8)) {
            var sources = fileSystem.getJavaFileObjectsFromPaths(files);
            ((JavacTask) javac.getTask(output, fileSystem, null, OPTIONS, null, sources)).analyze();
        }
        return output.toString();
    }
}
