package io.millrace.acceptance;

import io.millrace.cli.CliRun;
import io.millrace.store.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Starts Millrace as users do, with the launcher of the unpacked distribution.
///
/// @param release the launcher of this build, or of an earlier release
/// @param jvmOptions for the nodes, besides those of the tier
record Millrace(Path release, String jvmOptions) implements BrokerKind {

    /// The build has created the start-up cache for these options.
    private static final String OPTIONS_OF_TIER = System.getProperty("tests.node.options", "");

    /// With `-Dacceptance.cores=32`, nodes have the event loops and other threads of a machine with so many cores.
    private static final String CORES = System.getProperty("acceptance.cores", "");

    private static final String JVM_OPTIONS =
            "-ea " + OPTIONS_OF_TIER + (CORES.isEmpty() ? "" : " -XX:ActiveProcessorCount=" + CORES);

    Millrace() {
        this(launcher());
    }

    Millrace(Path release) {
        this(release, "");
    }

    /// This build with a heap of so many MiB; the Helm chart gives a node 256.
    static Millrace withHeap(int mib) {
        return new Millrace(launcher(), " -Xmx" + mib + "m");
    }

    /// `bin/millrace` of the distribution, or of a source checkout.
    static Path launcher() {
        var launcher = Path.of(System.getProperty("acceptance.millrace", "../../dist/target/millrace/bin/millrace"))
                .toAbsolutePath()
                .normalize();
        if (!Files.isExecutable(launcher)) {
            throw new IllegalStateException(launcher + " does not exist: build the module dist first (mvn verify)");
        }
        return launcher;
    }

    /// Starts a node with a settings file, and returns when it serves requests.
    ///
    /// @param directory for the file
    /// @param options   of the node's JVM
    static ChildProcess start(Path directory, String settings, String options) throws IOException {
        var file = Files.writeString(directory.resolve("server.properties"), settings);
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("MILLRACE_JVM_OPTS", JVM_OPTIONS + " " + options);
        var command = List.of(launcher().toString(), "start", "--config", file.toString());
        return awaitReady(ChildProcess.start("millrace start", directory, command, environment));
    }

    /// Starts the launcher in a working directory, and does not wait.
    static ChildProcess spawn(Path directory, String... arguments) {
        var command = new ArrayList<>(List.of(launcher().toString()));
        command.addAll(List.of(arguments));
        return ChildProcess.start(
                "millrace " + String.join(" ", arguments), directory, command, new Millrace().environment());
    }

    static ChildProcess awaitReady(ChildProcess node) {
        node.awaitLines("a ready line", lines -> lines.stream().anyMatch(line -> line.contains(" is ready")));
        return node;
    }

    @Override
    public void awaitReady(BrokerSetup setup, ChildProcess process) {
        awaitReady(process);
    }

    /// Runs a command with the cluster at `bootstrap`, which must succeed. Returns the lines of its output.
    /// It runs in this JVM, which saves a second; [CommandLineScenario] runs commands with the launcher.
    static List<String> run(String bootstrap, String... arguments) {
        return CliRun.at(bootstrap, new byte[0], arguments).exits(0).lines();
    }

    @Override
    public void prepare(BrokerSetup setup) {
        // Millrace creates its data directory on the first start.
    }

    @Override
    public List<String> command(BrokerSetup setup) {
        var command = new ArrayList<>(List.of(release.toString(), "start"));
        if (!setup.settings().containsKey("log.dirs"))
            command.addAll(List.of("--data", setup.dataDir().toString()));
        if (setup.detour().isEnabled()) {
            var listeners = new HashMap<>(setup.listeners());
            listeners.keySet().removeAll(setup.settings().keySet());
            listeners.forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
        } else {
            command.addAll(List.of("--listen", setup.bootstrap()));
        }
        command.addAll(List.of("--http", "127.0.0.1:" + setup.httpPort()));
        setup.settings().forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
        return command;
    }

    @Override
    public Map<String, String> environment() {
        // Without an AOT cache the launcher would create one in the background, and slow down the tests.
        var environment = new HashMap<>(S3Server.ENVIRONMENT);
        environment.putAll(Map.of("MILLRACE_AOT_AFTER", "3600", "MILLRACE_JVM_OPTS", JVM_OPTIONS + jvmOptions));
        if (!release.equals(launcher())) environment.putAll(Releases.ENVIRONMENT);
        return environment;
    }
}
