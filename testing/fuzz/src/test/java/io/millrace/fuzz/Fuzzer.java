package io.millrace.fuzz;

import com.code_intelligence.jazzer.Jazzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Starts Jazzer on a target. It needs a process of its own, because it instruments classes as they are loaded, and
/// ends the process.
public final class Fuzzer {

    private static final String OWN_CODE = "io.millrace.**";

    /// The libraries that parse for us.
    private static final String LIBRARIES =
            "com.squareup.wire.schema.internal.parser.**:com.nimbusds.**:org.apache.kafka.common.security.**";

    /// Jazzer's detectors of injections and the like. They instrument the JDK, which takes seconds.
    private static final String DETECTORS = Stream.of(
                    "ClojureLangHooks",
                    "Deserialization",
                    "ExpressionLanguageInjection",
                    "FilePathTraversal",
                    "LdapInjection",
                    "NamingContextLookup",
                    "OsCommandInjection",
                    "ReflectiveCall",
                    "RegexInjection",
                    "RegexRoadblocks",
                    "ScriptEngineInjection",
                    "ServerSideRequestForgery",
                    "SqlInjection",
                    "TemplateInjection",
                    "UnsafeSanitizer",
                    "XPathInjection",
                    "XmlParserSsrfGuidance")
            .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
            .collect(Collectors.joining(":"));

    /// For how long a run is meant.
    enum Length {
        /// Seconds: it saves the time to instrument libraries and the JDK, and to optimise code.
        SHORT,
        LONG
    }

    private static final int MAX_INPUT_BYTES = 64 << 10;

    /// Of the wall clock, for an input that hangs. [JazzerEntry] has the limit for inputs that end.
    private static final int TIMEOUT_SECONDS = 120;

    private static final int MAX_FINDINGS = 50;

    private Fuzzer() {}

    /// Fuzzes a target, and goes on after a finding. The exit code is 0 if there is none.
    ///
    /// @param arguments the folder for the results, the target, and the seconds to run or a file with one input
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var folder = Path.of(arguments[0], arguments[1]).toAbsolutePath();
        var options = arguments[2].matches("[0-9]+")
                ? List.of("-max_total_time=" + arguments[2], "--keep_going=" + MAX_FINDINGS, "corpus")
                : List.of(Path.of(arguments[2]).toAbsolutePath().toString());
        int code = process(arguments[1], folder, Length.LONG, options)
                .inheritIO()
                .start()
                .waitFor();
        var findings = findings(folder);
        findings.forEach(file -> System.out.println("finding: " + file));
        System.exit(findings.isEmpty() ? code : 1);
    }

    /// The process of a run.
    ///
    /// @param folder  gets the inputs that reach new code in `corpus`, and those of findings in `findings`
    /// @param options of Jazzer and libFuzzer
    static ProcessBuilder process(String target, Path folder, Length length, List<String> options) throws IOException {
        Files.createDirectories(folder.resolve("corpus"));
        Files.createDirectories(folder.resolve("findings"));
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (length == Length.SHORT) command.add("-XX:TieredStopAtLevel=1");
        var instrumented = length == Length.SHORT ? OWN_CODE : OWN_CODE + ":" + LIBRARIES;
        command.addAll(List.of(
                "-ea",
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:-OmitStackTraceInFastThrow",
                "-XX:+EnableDynamicAgentLoading",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                System.getProperty("java.class.path"),
                Jazzer.class.getName(),
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + target + " corpus",
                "--instrumentation_includes=" + instrumented,
                "--custom_hook_includes=" + instrumented,
                "-artifact_prefix=findings/",
                "-max_len=" + MAX_INPUT_BYTES,
                "-timeout=" + TIMEOUT_SECONDS,
                "-report_slow_units=" + TIMEOUT_SECONDS,
                "-print_final_stats=1"));
        if (length == Length.SHORT) command.add("--disabled_hooks=" + DETECTORS);
        command.addAll(options);
        return new ProcessBuilder(command).directory(folder.toFile());
    }

    /// The inputs that have failed.
    static List<Path> findings(Path folder) throws IOException {
        try (var files = Files.list(folder.resolve("findings"))) {
            return files.sorted().toList();
        }
    }
}
