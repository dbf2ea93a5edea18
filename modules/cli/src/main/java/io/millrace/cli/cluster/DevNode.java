package io.millrace.cli.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One node of `millrace dev`: its data directory, its three ports and its process.
final class DevNode {

    /// Ports of a node: one for clients, and the next one for other nodes.
    private static final int PORTS_PER_NODE = 2;

    /// Distance from the first node's client port to its HTTP port (health and metrics): 9092 and 9644 by default.
    private static final int HTTP_PORT_OFFSET = 552;

    /// Time for a node to hand over its partitions and exit, before it is killed.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /// Part of the line that a node prints when it is ready. The indented lines after it are not forwarded.
    private static final String READY_MESSAGE = " is ready for Kafka clients ";

    /// Part of the lines that a node logs at every level.
    private static final String AUDIT_LINE = " INFO  AuditLog: ";

    private static final String WARNINGS_ONLY = "-Dmillrace.log.level=warn";

    /// Makes nodes ignore Ctrl-C, which the terminal sends to all its processes. [DevCluster] stops them in order.
    private static final List<String> IGNORE_CTRL_C = List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$0\" \"$@\"");

    private final int number;
    private final Path dataDir;
    private final int clientPort;
    private final int httpPort;
    private final List<String> options;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private @Nullable Path temporaryFiles;
    private boolean isQuiet;
    private volatile @Nullable Process process;

    /// @param number    starting at 1
    /// @param directory the parent of the nodes' data directories
    /// @param firstPort the client port of the first node
    /// @param options   further options of `millrace start`
    DevNode(int number, Path directory, int firstPort, List<String> options) {
        this.options = options;
        this.number = number;
        this.dataDir = directory.resolve("node-" + number);
        this.clientPort = firstPort + PORTS_PER_NODE * (number - 1);
        this.httpPort = firstPort + HTTP_PORT_OFFSET + number - 1;
    }

    int number() {
        return number;
    }

    Path dataDir() {
        return dataDir;
    }

    String clientAddress() {
        return "127.0.0.1:" + clientPort;
    }

    String httpAddress() {
        return "127.0.0.1:" + httpPort;
    }

    List<Integer> ports() {
        return List.of(clientPort, clientPort + 1, httpPort);
    }

    /// Chooses the directory for temporary files, which a killed node cannot delete.
    void keepFilesIn(Path directory) {
        temporaryFiles = directory;
    }

    /// Leaves out the banner, the audit lines, and the log below WARN unless the user has chosen a level.
    void showOnlyWarnings() {
        isQuiet = true;
    }

    private String peerAddress() {
        return "127.0.0.1:" + (clientPort + 1);
    }

    /// The command line after the program's name. Topics are created automatically, for convenience.
    List<String> startArguments() {
        var arguments = new ArrayList<>(List.of(
                "start",
                "--data",
                dataDir.toString(),
                "--listen",
                clientAddress(),
                "--cluster",
                peerAddress(),
                "--http",
                httpAddress(),
                "--set",
                "auto.create.topics.enable=true"));
        arguments.addAll(options);
        return arguments;
    }

    /// Completes when clients can connect.
    CompletableFuture<Void> ready() {
        return ready;
    }

    /// Starts the process of the node.
    ///
    /// The cluster assigns node ids in the order of joining. So each node joins through the previous one, which
    /// accepts no other node before it has its own id.
    ///
    /// @param launcher the launcher script
    /// @param previous the node to join through; null for the first node
    /// @param token    the join token of the cluster
    /// @param output   receives every line that the node prints, on other threads
    /// @return completes with the exit code
    CompletableFuture<Integer> start(Path launcher, @Nullable DevNode previous, String token, Consumer<String> output)
            throws IOException {
        var command = new ArrayList<>(IGNORE_CTRL_C);
        command.add(launcher.toString());
        command.addAll(startArguments());
        command.addAll(previous == null ? List.of("--new-cluster") : List.of("--join", previous.peerAddress()));
        var builder = new ProcessBuilder(command);
        builder.environment().put("MILLRACE_TOKEN", token);
        // If there is no AOT cache yet, only the first node's launcher creates one, for all nodes.
        if (previous != null) builder.environment().putIfAbsent("MILLRACE_AOT_AFTER", "60");
        if (temporaryFiles != null) {
            builder.directory(temporaryFiles.toFile()); // an option cannot have blanks
            builder.environment().merge("MILLRACE_JVM_OPTS", " -Djava.io.tmpdir=.", String::concat);
        }
        // of two values, the JVM takes the last
        if (isQuiet) builder.environment().merge("MILLRACE_JVM_OPTS", WARNINGS_ONLY, (own, ours) -> ours + " " + own);
        var started = builder.start();
        process = started;
        started.getOutputStream().close();
        Thread.ofVirtual()
                .start(() -> forwardLines(started.getErrorStream(), line -> {
                    if (!(isQuiet && line.contains(AUDIT_LINE))) output.accept(line);
                }));
        Thread.ofVirtual()
                .start(() -> forwardLines(started.getInputStream(), line -> {
                    if (!line.startsWith(" ") && !(isQuiet && line.contains(READY_MESSAGE))) output.accept(line);
                    if (line.contains(READY_MESSAGE)) ready.complete(null);
                }));
        return started.onExit().thenApply(Process::exitValue);
    }

    private static void forwardLines(InputStream stream, Consumer<String> output) {
        try (var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) output.accept(line);
        } catch (IOException e) {
            output.accept("(cannot read any further output: " + e.getMessage() + ")");
        }
    }

    /// The process id, while the process runs.
    Optional<Long> pid() {
        return Optional.ofNullable(process).filter(Process::isAlive).map(Process::pid);
    }

    /// Stops the node and waits for its exit. Does nothing if it does not run.
    void stop() {
        var running = process;
        if (running == null || !running.isAlive()) return;
        // Process.destroy would also close its output, and its last log lines would be lost.
        running.toHandle().destroy();
        try {
            if (!running.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) running.destroyForcibly();
        } catch (InterruptedException _) {
            running.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
