package io.millrace.acceptance;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs a cluster on this machine with `millrace dev`. Each node can be stopped, killed and restarted.
final class DevCluster implements AutoCloseable {

    /// Distance between the Kafka port of the first node and its HTTP port.
    private static final int HTTP_PORT_OFFSET = 552;

    private static final Pattern NODE = Pattern.compile(" +node (\\d+) +(\\S+) +\\S+ +pid (\\d+)");
    private static final String RESTART_HINT = "start it again with: ";

    private final Path home;
    private final int port;
    private final ChildProcess devProcess;
    private final Map<Integer, ProcessHandle> processes = new HashMap<>();
    private final Map<Integer, ChildProcess> restarted = new HashMap<>();
    private final Map<Integer, List<String>> startCommands = new HashMap<>();

    /// The addresses of the nodes that have joined since the start.
    private final List<String> joinedAddresses = new ArrayList<>();

    private DevCluster(int nodes) {
        home = TempDirectories.createTemporary("cluster");
        port = Ports.free(Stream.concat(
                        IntStream.range(0, 2 * nodes).boxed(),
                        IntStream.range(HTTP_PORT_OFFSET, HTTP_PORT_OFFSET + nodes)
                                .boxed())
                .toList());
        var command = List.of(
                Millrace.launcher().toString(),
                "dev",
                "--nodes",
                "" + nodes,
                "--data",
                home.toString(),
                "--port",
                "" + port);
        devProcess = ChildProcess.start("cluster " + port, home, command, new Millrace().environment());
    }

    /// Returns when clients can connect to all nodes, and any one of them may be killed.
    static DevCluster start(int nodes) {
        var cluster = new DevCluster(nodes);
        try {
            cluster.devProcess.awaitLines(
                    "every node ready",
                    lines -> lines.stream().filter(NODE.asMatchPredicate()).count() == nodes);
            for (var line : cluster.devProcess.lines()) {
                var node = NODE.matcher(line);
                if (!node.matches()) continue;
                var process = ProcessHandle.of(Long.parseLong(node.group(3))).orElseThrow();
                ExitCleanup.register(process);
                cluster.processes.put(Integer.parseInt(node.group(1)), process);
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /// The addresses of all nodes.
    String bootstrap() {
        var started = processes.keySet().stream().sorted().map(node -> "127.0.0.1:" + (port + 2 * (node - 1)));
        return Stream.concat(started, joinedAddresses.stream()).collect(Collectors.joining(","));
    }

    /// A URI of the HTTP port of a node.
    URI httpUri(int node, String path) {
        return URI.create("http://127.0.0.1:" + (port + HTTP_PORT_OFFSET + node - 1) + path);
    }

    Path dataDir(int node) {
        return home.resolve("node-" + node);
    }

    private ProcessHandle process(int node) {
        return Objects.requireNonNull(processes.get(node), "no node " + node);
    }

    /// Sends SIGKILL to a node and waits for its end.
    void kill9(int node) {
        var child = restarted.remove(node);
        if (child != null) {
            child.kill9();
            return;
        }
        var process = process(node);
        process.destroyForcibly();
        process.onExit().join();
    }

    /// Replaces the data directory of a stopped node.
    void restore(int node, Path snapshot) {
        TempDirectories.delete(dataDir(node));
        copy(snapshot, dataDir(node));
    }

    static void copy(Path from, Path to) {
        try (var cp = ChildProcess.start("cp", from, List.of("cp", "-a", ".", to.toString()))) {
            cp.awaitSuccess();
        }
    }

    /// Sends a signal, such as STOP, to a node that has not been restarted.
    void signal(int node, String name) {
        try (var kill = ChildProcess.start(
                "kill",
                home,
                List.of("sh", "-c", "kill -" + name + " " + process(node).pid()))) {
            kill.awaitSuccess();
        }
    }

    /// Sends SIGTERM to a node and waits for its end.
    void stop(int node) {
        var child = restarted.remove(node);
        if (child != null) {
            child.terminate();
            child.awaitExit(Await.DEFAULT_TIMEOUT);
            return;
        }
        var process = process(node);
        process.destroy();
        process.onExit().join();
    }

    /// Starts a stopped node with the command that `millrace dev` printed when the node ended, and more options.
    void restart(int node, String... options) {
        var command = new ArrayList<>(startCommands.computeIfAbsent(node, this::printedStartCommand));
        command.addAll(List.of(options));
        restarted.put(node, ChildProcess.start("node " + node, home, command, new Millrace().environment()));
    }

    private List<String> printedStartCommand(int node) {
        var prefix = "node " + node + " | " + RESTART_HINT;
        var printed = Await.value(
                "the command that restarts node " + node,
                Await.DEFAULT_TIMEOUT,
                () -> devProcess.errorLines().stream()
                        .filter(line -> line.startsWith(prefix))
                        .findFirst());
        var command = new ArrayList<>(List.of(printed.substring(prefix.length()).split(" ", -1)));
        command.set(0, Millrace.launcher().toString()); // the printed path may be relative to another directory
        return command;
    }

    /// Waits until a restarted node serves clients. The metadata may still list its previous process before that.
    void awaitReady(int node) {
        Objects.requireNonNull(restarted.get(node))
                .awaitLines(
                        "node " + node + " ready",
                        lines -> lines.stream().anyMatch(line -> line.contains("is ready for Kafka clients")));
    }

    /// Starts one more node, and waits until all nodes are up and all replicas in sync.
    void join() {
        joinWithoutWaiting();
        run("cluster", "wait");
    }

    /// Starts one more node with the command that `millrace cluster invite` prints, and waits until it is ready.
    void joinWithoutWaiting() {
        var invitation = List.of(
                Millrace.launcher().toString(),
                "cluster",
                "invite",
                "--data",
                dataDir(1).toString());
        try (var invite = ChildProcess.start("invite", home, invitation)) {
            var printed = invite.awaitSuccess().lines().getFirst().split(" ", -1);
            var command = new ArrayList<>(List.of(printed));
            command.set(0, Millrace.launcher().toString()); // the printed path may be relative to another directory
            // the clusters of other scenarios are offered the same HTTP port
            command.set(command.indexOf("--http") + 1, "127.0.0.1:" + Ports.free());
            int id = processes.size() + joinedAddresses.size() + 1;
            var node = ChildProcess.start("node " + id, home, command, new Millrace().environment());
            restarted.put(id, node);
            startCommands.put(id, command);
            node.awaitLines("a ready line", lines -> lines.stream().anyMatch(line -> line.contains("is ready")));
            joinedAddresses.add(command.get(command.indexOf("--listen") + 1));
        }
    }

    /// Runs a command of `bin/millrace`, which must succeed.
    void run(String... arguments) {
        Millrace.run(bootstrap(), arguments);
    }

    /// What a node that was restarted has logged.
    List<String> logOfRestarted(int node) {
        return Objects.requireNonNull(restarted.get(node), "not restarted").errorLines();
    }

    /// Sends SIGTERM to `millrace dev`, and returns when all nodes have stopped except restarted ones.
    void terminate() {
        devProcess.terminate();
        devProcess.awaitExit(Await.DEFAULT_TIMEOUT);
    }

    boolean isAnyAlive() {
        return processes.values().stream().anyMatch(ProcessHandle::isAlive);
    }

    @Override
    public void close() {
        restarted.values().forEach(ChildProcess::close);
        if (devProcess.isAlive()) terminate();
        processes.values().forEach(ProcessHandle::destroyForcibly);
        TempDirectories.delete(home);
    }
}
