package io.millrace.cli.cluster;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.InterruptHandler;
import io.millrace.client.UnansweredException;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.ObjectStoreUrl;
import io.millrace.json.Json;
import io.millrace.model.VoterCount;
import io.millrace.model.system.StandardStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace dev`: runs a cluster on this machine, each node in its own process.
@Command(
        name = "dev",
        description = "Run a cluster of several nodes on this machine, for trying things out. Ctrl-C stops it.",
        footer = {
            "",
            "Each node is a separate process. Kill one, and the others take over.",
            "Restart with the same --data to continue with the same cluster.",
            "Clients connect to --port, --port + 2, ...; the ports in between are for traffic between nodes.",
            "HTTP is served on --port + 552, --port + 553, ...",
            "JSON: {\"bootstrap\",\"http\",\"data\",\"pid\",\"nodes\":[{\"id\",\"address\",\"http\",\"pid\"}]}"
        })
public final class DevCluster extends CliCommand {

    private static final int DEFAULT_NODES = 3;
    private static final int DEFAULT_PORT = 9092;
    private static final int MAX_NODES = 9;
    private static final int MAX_PORT = 60_000;
    private static final Duration VOTERS_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_INTERVAL_NS = Duration.ofMillis(200).toNanos();

    /// Cyan, yellow, magenta, green, blue.
    private static final int[] COLOURS = {36, 33, 35, 32, 34};

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes. Default: 3, or as many as --data contains.")
    private @Nullable Integer nodeCount;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Parent of the nodes' data directories. Default: ./data-dev.")
    private @Nullable Path data;

    @Option(names = "--port", paramLabel = "PORT", description = "Client port of the first node. Default: 9092.")
    private @Nullable Integer port;

    @Option(
            names = "--object-store",
            paramLabel = "URL",
            description = "Keep older records in s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///PATH.")
    private @Nullable String objectStore;

    @Option(
            names = "--temporary",
            description = "For tests: one node by default, free ports, no data left, ends with its parent.")
    private boolean isTemporary;

    @Option(names = "--json", description = "Print the addresses as one line of JSON when the cluster is ready.")
    private boolean json;

    @Option(names = "--verbose", description = "Show the nodes' whole log on a terminal, and not only warnings.")
    private boolean isVerbose;

    private @Nullable TemporaryCluster temporary;
    private volatile boolean isStopping;

    @Override
    public int run() throws Exception {
        if (isTemporary && data != null) throw CommandException.usage("--temporary deletes its data: leave out --data");
        var launcher = launcher();
        if (isTemporary) {
            temporary = new TemporaryCluster();
            TemporaryCluster.exitWithParent();
        }
        var nodes = nodes();
        var token = NodeDataDir.readToken(nodes.getFirst().dataDir()).orElseGet(JoinToken::random);
        try (var _ = new InterruptHandler(() -> stop(nodes), Duration.ZERO)) {
            if (isQuiet()) note("starting " + CountFormat.format(nodes.size(), "node") + " ...");
            var exits = start(nodes, launcher, token);
            awaitReady(nodes, exits);
            if (VoterCount.forNodes(nodes.size()) > 1) awaitVoters(nodes);
            if (!isStopping) (json ? List.of(toJson(nodes)) : summary(nodes)).forEach(out()::println);
            out().flush();
            CompletableFuture.allOf(exits.toArray(CompletableFuture<?>[]::new)).join();
        } finally {
            stop(nodes);
        }
        return ExitCode.FAILED;
    }

    private boolean isQuiet() {
        return !isVerbose && StandardStream.ERROR.isTerminal();
    }

    /// The launcher script, which starts nodes with the right JVM options.
    private static Path launcher() throws CommandException {
        var launcher =
                Path.of(System.getProperty("millrace.home", "")).resolve("bin").resolve("millrace");
        if (Files.isExecutable(launcher)) return launcher.toAbsolutePath();
        throw CommandException.usage("only the launcher script can start nodes", "run: bin/millrace dev");
    }

    private List<DevNode> nodes() throws CommandException, IOException {
        if (port != null && (port < 1 || port > MAX_PORT))
            throw CommandException.usage("--port must be between 1 and " + MAX_PORT);
        if (objectStore != null && ObjectStoreUrl.parse(objectStore).isEmpty())
            throw CommandException.usage("--object-store must be " + ObjectStoreSettings.URL.range());
        var options = objectStore == null ? List.<String>of() : List.of("--object-store", objectStore);
        int firstPort = port != null ? port : temporary != null ? temporary.reservePorts(MAX_NODES) : DEFAULT_PORT;
        var directory = directory().toAbsolutePath().normalize();
        var possible = IntStream.rangeClosed(1, MAX_NODES)
                .mapToObj(number -> new DevNode(number, directory, firstPort, options))
                .toList();
        int existing = (int)
                possible.stream().filter(node -> Files.exists(node.dataDir())).count();
        int total = nodeCount != null ? nodeCount : existing > 0 ? existing : isTemporary ? 1 : DEFAULT_NODES;
        if (total < 1 || total > MAX_NODES) throw CommandException.usage("--nodes must be between 1 and " + MAX_NODES);
        // Start every existing node: without some of the voters, the metadata quorum may have no majority.
        return possible.subList(0, Math.max(total, existing));
    }

    private Path directory() {
        return temporary != null ? temporary.directory() : Objects.requireNonNullElse(data, Path.of("data-dev"));
    }

    private void reportProcesses(List<DevNode> nodes) {
        if (temporary != null) temporary.reportProcesses(nodes);
    }

    private List<CompletableFuture<Integer>> start(List<DevNode> nodes, Path launcher, String token)
            throws IOException {
        var exits = new ArrayList<CompletableFuture<Integer>>();
        for (int i = 0; i < nodes.size(); i++) {
            var node = nodes.get(i);
            if (temporary != null) node.keepFilesIn(temporary.directory());
            if (isQuiet()) node.showOnlyWarnings();
            var exit = node.start(launcher, i == 0 ? null : nodes.get(i - 1), token, line -> printLine(node, line));
            exits.add(exit);
            reportProcesses(nodes);
            var _ = exit.thenRun(() -> reportProcesses(nodes));
            var _ = exit.thenAccept(code -> reportExit(node, code));
        }
        return exits;
    }

    /// Waits until clients can connect to all nodes.
    private void awaitReady(List<DevNode> nodes, List<CompletableFuture<Integer>> exits) throws Exception {
        var allReady =
                CompletableFuture.allOf(nodes.stream().map(DevNode::ready).toArray(CompletableFuture<?>[]::new));
        var failure = CommandException.failed(
                "a node did not start; see its last log lines above",
                "if a port is in use, choose another range with --port");
        for (var exit : exits) {
            var _ = exit.thenAccept(_ -> {
                if (!isStopping) allReady.completeExceptionally(failure);
            });
        }
        try {
            allReady.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CommandException cause ? cause : e;
        }
    }

    /// Waits until the other nodes can elect a controller without the first one, which begins as the only voter.
    private void awaitVoters(List<DevNode> nodes) throws Exception {
        long deadlineNs = System.nanoTime() + VOTERS_TIMEOUT.toNanos();
        try (var admin = ConnectionOptions.of(clientAddresses(nodes)).admin(context())) {
            while (!isStopping && !hasAllVoters(admin, nodes.size())) {
                if (System.nanoTime() - deadlineNs > 0) throw new TimeoutException("the metadata quorum lacks voters");
                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }
        } catch (ApiException | CommandException e) {
            if (!isStopping)
                noteWithCommand("it may be too early to kill a node: %s; see: millrace cluster wait"
                        .formatted(ErrorExplanation.messageOf(e)));
        }
    }

    private static boolean hasAllVoters(Admin admin, int nodes) throws Exception {
        try {
            var readiness = RestartReadiness.check(ClusterAdmin.kafka(admin));
            return readiness.nodes() >= nodes && readiness.hasAllVoters();
        } catch (RetriableException | UnansweredException _) {
            return false;
        }
    }

    private static String clientAddresses(List<DevNode> nodes) {
        return String.join(",", nodes.stream().map(DevNode::clientAddress).toList());
    }

    private void printLine(DevNode node, String line) {
        var prefix = "node " + node.number() + " |";
        int colour = COLOURS[node.number() % COLOURS.length];
        context()
                .err()
                .println((context().supportsStyle() ? "\u001b[%dm%s\u001b[0m".formatted(colour, prefix) : prefix) + " "
                        + line); // the node has made it printable
    }

    private void reportExit(DevNode node, int code) {
        if (isStopping) return;
        printLine(node, "exited with code " + code);
        if (!node.ready().isDone()) return;
        var hint = "start it again with: millrace "
                + node.startArguments().stream()
                        .map(word -> word.startsWith("--") ? word : shellWord(word))
                        .collect(Collectors.joining(" "));
        printLine(node, context().replaceProgramName(hint));
    }

    private String toJson(List<DevNode> nodes) {
        var described = nodes.stream()
                .map(node -> Json.object(
                        "id", node.number(),
                        "address", node.clientAddress(),
                        "http", "http://" + node.httpAddress(),
                        "pid", node.pid().orElse(null)))
                .toList();
        return Json.toJson(Json.object(
                "bootstrap", clientAddresses(nodes),
                "http", "http://" + nodes.getFirst().httpAddress(),
                "data", directory().toAbsolutePath().toString(),
                "pid", ProcessHandle.current().pid(),
                "nodes", described));
    }

    private List<String> summary(List<DevNode> nodes) {
        var lines = new ArrayList<String>();
        lines.add("");
        lines.add(CountFormat.format(nodes.size(), "node") + " ready for Kafka clients at " + clientAddresses(nodes));
        for (var node : nodes) {
            var pid = node.pid().map(String::valueOf).orElse("-");
            lines.add("  node %d  %s  http://%s  pid %s"
                    .formatted(node.number(), node.clientAddress(), node.httpAddress(), pid));
        }
        lines.add("  data    " + directory());
        if (objectStore != null) lines.add("  store   " + objectStore);
        suggestedCommands(nodes).forEach(line -> lines.add(context().replaceProgramName(line)));
        return lines;
    }

    /// Commands to try in another terminal. They bootstrap from all nodes, so they work after any node was killed.
    static List<String> suggestedCommands(List<DevNode> nodes) {
        var all = clientAddresses(nodes);
        var lines = new ArrayList<String>();
        if (!all.equals(ConnectionOptions.DEFAULT_BOOTSTRAP)) lines.add("export MILLRACE_BOOTSTRAP=" + all);
        lines.add("millrace produce greetings hello");
        lines.add("millrace topic describe greetings");
        // With two nodes there is one voter, and the other node cannot replace it.
        if (nodes.size() > 2) lines.add("kill -9 PID   of one node, then describe it again: the others lead");
        lines.replaceAll(line -> "          " + line);
        lines.set(0, "  try     " + lines.getFirst().strip());
        return lines;
    }

    /// Stops one node after the other, the last one first, so that each can hand over its partitions.
    private void stop(List<DevNode> nodes) {
        isStopping = true;
        if (temporary != null) temporary.close(); // kills the nodes
        nodes.reversed().forEach(DevNode::stop);
    }
}
