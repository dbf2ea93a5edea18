package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Starts programs below `src/test` that use clients for other languages than Java, and installs these clients. If
/// that is not possible, the test fails.
final class ClientPrograms {

    private static final Path SOURCES = Path.of("src", "test").toAbsolutePath();
    private static final Path TARGET =
            Path.of(System.getProperty("acceptance.target", "target")).toAbsolutePath();

    /// The Python of the operating system, because its package manager installs the clients for that one.
    private static final String PYTHON = "/usr/bin/python3";

    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(8);

    /// The directories of programs for Node.js whose packages are installed.
    private static final Set<Path> INSTALLED = new HashSet<>();

    private ClientPrograms() {}

    /// A program that uses Debian's Python client with Debian's librdkafka.
    static ChildProcess librdkafka(String program, List<String> arguments) {
        return python("confluent_kafka", program, arguments);
    }

    /// The same with another librdkafka, compiled from the sources that an npm package contains.
    static ChildProcess librdkafka(String npmVersion, String program, List<String> arguments) {
        var python = pythonWith("confluent_kafka");
        var directory = buildLibrdkafka(npmVersion);
        return start(Map.of("LD_LIBRARY_PATH", directory), List.of(python, SOURCES + "/python/" + program), arguments);
    }

    /// Returns the directory of the library. One build at a time, so that the next test finds it in the cache.
    private static synchronized String buildLibrdkafka(String npmVersion) {
        return install(SOURCES + "/librdkafka/build", npmVersion).getLast();
    }

    /// @param modules what the program needs, separated by commas
    static ChildProcess python(String modules, String program, List<String> arguments) {
        return start(Map.of(), List.of(pythonWith(modules), SOURCES + "/python/" + program), arguments);
    }

    /// The interpreter for programs with these modules, separated by commas.
    static String pythonWith(String modules) {
        install(Programs.find(PYTHON, "python3"), "-c", "import " + modules);
        return PYTHON;
    }

    static ChildProcess node(String program, List<String> arguments, Map<String, String> environment) {
        return start(
                environment,
                List.of(Programs.find("node", "nodejs"), installNodePackages("node") + "/" + program),
                arguments);
    }

    /// A program for Node.js that uses the schema registry.
    static ChildProcess schemaClient(List<String> arguments) {
        var program = installNodePackages("schemas") + "/schema_client.mjs";
        return start(
                Map.of("KAFKAJS_NO_PARTITIONER_WARNING", "1"),
                List.of(Programs.find("node", "nodejs"), program),
                arguments);
    }

    /// npm installs the versions of the lock file in a directory below `target`.
    static synchronized Path installNodePackages(String source) {
        var directory = TARGET.resolve(source);
        if (!INSTALLED.contains(directory)) {
            install("mkdir", "-p", directory.toString());
            install("cp", "-r", source + "/.", directory.toString());
            install(
                    Programs.find("npm", "npm"),
                    "ci",
                    "--prefix",
                    directory.toString(),
                    "--prefer-offline",
                    "--no-audit",
                    "--no-fund",
                    "--ignore-scripts");
            INSTALLED.add(directory);
        }
        return directory;
    }

    static ChildProcess go(String program, List<String> arguments) {
        return start(Map.of(), List.of(buildGo(SOURCES.resolve("go/" + program + ".go"))), arguments);
    }

    /// Returns the path of the binary. Debian's packages of Go libraries are a GOPATH.
    static String buildGo(Path source) {
        var binary = TARGET.resolve(source.getFileName() + ".bin").toString();
        install(
                "env",
                "GO111MODULE=off",
                "GOPATH=/usr/share/gocode",
                Programs.find("go", "golang-go"),
                "build",
                "-o",
                binary,
                source.toString());
        return binary;
    }

    private static ChildProcess start(Map<String, String> environment, List<String> program, List<String> arguments) {
        var command = new ArrayList<>(program);
        command.addAll(arguments);
        return ChildProcess.start(program.getLast(), SOURCES, command, environment);
    }

    /// Runs an installation step and returns the lines of its output. If it fails, so does the test.
    private static List<String> install(String... command) {
        try (var step = ChildProcess.start(String.join(" ", command), SOURCES, List.of(command))) {
            assertEquals(0, step.awaitExit(INSTALL_TIMEOUT), () -> "run .ci/install full\n" + step.transcript());
            return step.lines();
        }
    }
}
