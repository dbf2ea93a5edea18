package io.millrace.node.keys;

import static io.millrace.node.command.CommandFailure.FAILED;
import static io.millrace.node.command.CommandFailure.NOT_FOUND;
import static io.millrace.node.command.CommandFailure.UNREACHABLE;
import static io.millrace.node.command.CommandFailure.USAGE;

import io.millrace.disk.local.LocalDisk;
import io.millrace.json.Json;
import io.millrace.log.directory.LogDirectory;
import io.millrace.model.Clock;
import io.millrace.model.NameText;
import io.millrace.node.command.CommandFailure;
import io.millrace.node.keys.TokenClient.Member;
import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.peer.PeerAddressFile;
import io.millrace.rpc.ClusterKey;
import java.io.Console;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// `millrace cluster replace-token`: gives all nodes the next token, and with `--finish` makes them drop the token
/// in use. It authenticates as nodes do, with the key in a data directory.
///
/// Invariant: the next token is sent only to the nodes and addresses that the operator has confirmed, and is never
/// printed.
public final class ReplaceTokenCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final String REPEAT =
            "nothing is harmed; start the node, or remove it with 'millrace node remove', and run this again";

    /// A request to a node, which is repeated until it succeeds.
    private interface Attempt {
        void run(Member node) throws IOException;
    }

    private final ReplaceTokenOptions options;
    private final ClusterKeyFile keyFile;
    private final TokenClient client;
    private final Member local;
    private final Clock clock;

    /// The latest report of each node of the cluster that has responded.
    private final Map<Integer, TokenReport> reports = new TreeMap<>();

    /// The nodes that the operator is shown.
    private final List<Member> nodes = new ArrayList<>();

    private ReplaceTokenCommand(
            ReplaceTokenOptions options, ClusterKeyFile keyFile, TokenClient client, Member local, Clock clock) {
        this.options = options;
        this.keyFile = keyFile;
        this.client = client;
        this.local = local;
        this.clock = clock;
    }

    /// @param args `cluster replace-token`, and the options
    public static void main(String[] args) throws InterruptedException {
        CommandFailure.exitAfter("cluster replace-token", () -> {
            var options = ReplaceTokenOptions.parse(List.of(args).subList(2, args.length));
            StderrLogProvider.install();
            run(options);
        });
    }

    private static void run(ReplaceTokenOptions options) throws CommandFailure, IOException, InterruptedException {
        var dataDir = options.dataDir();
        var identity = LogDirectory.identity(dataDir, new LocalDisk());
        var keyFile = ClusterKeyFile.read(dataDir);
        if (identity.isEmpty() || keyFile.isEmpty())
            throw new CommandFailure(
                    NOT_FOUND,
                    dataDir.toAbsolutePath().normalize() + " is not the data directory of a node",
                    "run this on the machine of a node, and name its data directory: --data DIR");
        int id = identity.get().nodeId();
        var address = PeerAddressFile.open(dataDir.resolve(DataDirSetup.ADDRESS_FILE), id)
                .addresses()
                .addressOf(id)
                .orElseThrow(
                        () -> new CommandFailure(UNREACHABLE, "node %d has never started".formatted(id), "start it"));
        var clock = new SystemClock();
        try (var client =
                new TokenClient(identity.get().clusterId(), keyFile.get().keys(), clock)) {
            var command = new ReplaceTokenCommand(options, keyFile.get(), client, new Member(id, address), clock);
            var plan = command.survey();
            if (options.isFinish()) command.finish(plan);
            else command.begin(plan);
        }
    }

    private ReplacementPlan survey() throws CommandFailure {
        TokenReport own;
        try {
            own = client.describe(local);
        } catch (IOException e) {
            throw new CommandFailure(
                    UNREACHABLE,
                    "node %d, which has this data directory, does not respond: %s"
                            .formatted(local.id(), e.getMessage()),
                    "start it, or run this on the machine of another node");
        }
        own.nodes().forEach((id, address) -> nodes.add(new Member(id, address)));
        reports.put(local.id(), own);
        for (var node : nodes) {
            try {
                reports.put(node.id(), client.describe(node));
            } catch (IOException e) {
                System.err.println("node %d does not respond: %s".formatted(node.id(), e.getMessage()));
            }
        }
        return new ReplacementPlan(options.dataDir(), own, reports.values());
    }

    private void begin(ReplacementPlan plan) throws CommandFailure, InterruptedException {
        var announced = plan.local().announced();
        var next = chooseToken(announced);
        // a dry run has made up a token that no node will get
        var shown = options.isDryRun() && !next.id().equals(announced) ? null : next.id();
        if (!confirm(plan, shown, "Give the new token to these nodes?")) return;
        commit(node -> client.announce(node, next.id(), announced, List.of(local.id())));
        distribute(next);
        var todo = new ArrayList<>(plan.consequences());
        todo.add("then run this again with --finish");
        print(
                next.id(),
                "all nodes have the new token, and still accept the old token. Prepare for the second step:",
                todo);
    }

    /// The token of a replacement that has begun, or else a new one. A token that a node has saved is never
    /// abandoned, because clients may trust its authority already.
    private ClusterKey chooseToken(Uuid announced) throws CommandFailure {
        var chosen = options.readToken();
        var known = chosen.or(() -> Optional.ofNullable(keyFile.next()))
                .filter(key -> key.id().equals(announced));
        if (known.isPresent()) return known.get();
        if (chosen.filter(key -> key.equals(keyFile.key()) || keyFile.replaced().contains(key.id()))
                .isPresent())
            throw new CommandFailure(
                    USAGE, "the cluster has this token, or has had it", "make a new one: openssl rand -hex 32");
        if (!announced.equals(Uuid.ZERO_UUID))
            for (var node : nodes) {
                var report = reports.get(node.id());
                if (report == null || report.has(announced)) throw refuseOtherReplacement(announced, node.id());
            }
        return chosen.orElseGet(() -> ClusterKey.random(new SecureRandom()));
    }

    private CommandFailure refuseOtherReplacement(Uuid announced, int node) {
        return new CommandFailure(
                FAILED,
                "the replacement by the token with the id %s has begun, and node %d %s that token"
                        .formatted(announced, node, reports.containsKey(node) ? "has" : "may have"),
                "finish that replacement first, on the machine of node %d: millrace cluster replace-token --finish"
                        .formatted(node));
    }

    private void finish(ReplacementPlan plan) throws CommandFailure, InterruptedException {
        var own = plan.local();
        var next = keyFile.keys().getLast();
        boolean isSwitched = own.announced().equals(Uuid.ZERO_UUID);
        boolean hasBegun = keyFile.next() != null || !keyFile.replaced().isEmpty();
        if (!hasBegun || !next.id().equals(isSwitched ? own.current() : own.announced()))
            throw new CommandFailure(
                    FAILED, "node %d has no new token".formatted(local.id()), "first run this without --finish");
        if (!confirm(plan, next.id(), "Stop accepting the old token?")) return;
        if (!isSwitched) {
            distribute(next);
            commit(node -> client.switchToken(node, next.id(), reports.keySet(), plan.replacesAdminPassword()));
        }
        awaitAll("may still accept the old token", node -> {
            var report = client.describe(node);
            if (!report.current().equals(next.id())) throw new IOException("it has not switched yet");
            reports.put(node.id(), report);
        });
        var exposed = reports.getOrDefault(local.id(), own).removedRecipients();
        var todo = new ArrayList<String>();
        for (int node : exposed)
            todo.add(
                    "WARNING: node %d was removed after it had got the new token: wipe its disk, or replace the token again"
                            .formatted(node));
        todo.addAll(plan.followUps(formerId()));
        print(next.id(), "the token is replaced: no node of the cluster accepts the old token any more", todo);
    }

    private Uuid formerId() {
        boolean isSwitched = options.isFinish() && keyFile.next() == null;
        return isSwitched ? keyFile.replaced().getLast() : keyFile.key().id();
    }

    /// The local node comes first, so that this command can be repeated here.
    private void distribute(ClusterKey next) throws CommandFailure, InterruptedException {
        var state = "has not confirmed the new token";
        await(state, List.of(local), node -> client.save(node, next));
        awaitAll(state, node -> {
            // also shows that the node at this address belongs to the cluster
            var report = client.describe(node);
            if (!report.has(next.id())) client.announce(local, next.id(), next.id(), List.of(node.id()));
            client.save(node, next);
            reports.put(node.id(), report);
        });
    }

    private void commit(Attempt change) throws CommandFailure {
        try {
            change.run(local);
        } catch (IOException e) {
            throw new CommandFailure(
                    FAILED,
                    "node %d could not commit this step: %s".formatted(local.id(), e.getMessage()),
                    "nothing is harmed; run this again");
        }
    }

    private void awaitAll(String state, Attempt attempt) throws CommandFailure, InterruptedException {
        await(state, nodes, attempt);
    }

    /// Repeats an attempt until it has succeeded at each node, or that node is removed from the cluster.
    ///
    /// @param state what is true of a node until then
    private void await(String state, List<Member> all, Attempt attempt) throws CommandFailure, InterruptedException {
        long deadlineNs = clock.monotonicNs() + options.timeout().toNanos();
        var pending = new ArrayList<>(all);
        var reported = new HashSet<Member>();
        for (int round = 0; ; round++) {
            var problems = new ArrayList<String>();
            for (var node : List.copyOf(pending)) {
                try {
                    attempt.run(node);
                    pending.remove(node);
                } catch (IOException e) {
                    problems.add("node %d %s: %s".formatted(node.id(), state, e.getMessage()));
                    if (round > 1 && reported.add(node)) System.err.println("waiting; " + problems.getLast());
                }
            }
            if (!pending.isEmpty()) dropRemoved(pending);
            if (pending.isEmpty()) return;
            if (clock.monotonicNs() - deadlineNs > 0)
                throw new CommandFailure(UNREACHABLE, String.join("\n  ", problems), REPEAT);
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private void dropRemoved(List<Member> pending) {
        try {
            var own = client.describe(local);
            reports.put(local.id(), own);
            var members = own.nodes().keySet();
            pending.removeIf(node -> !members.contains(node.id()));
            nodes.removeIf(node -> !members.contains(node.id()));
            reports.keySet().retainAll(members);
        } catch (IOException _) {
            // unknown while the local node restarts, so no node counts as removed
        }
    }

    /// Shows the nodes and the consequences, and returns whether to go on.
    private boolean confirm(ReplacementPlan plan, @Nullable Uuid next, String question) throws CommandFailure {
        var out = options.isJson() ? System.err : System.out;
        out.println("the token with the id %s is replaced by %s, on these nodes:"
                .formatted(formerId(), next == null ? "a new token" : next));
        for (var node : nodes) out.println("  node %d at %s".formatted(node.id(), node.address()));
        if (options.isDryRun()) {
            print(next, "nothing was changed. With the second step:", plan.consequences());
            return false;
        }
        if (options.isFinish()) plan.consequences().forEach(line -> out.println("  " + NameText.printable(line)));
        if (options.isConfirmed()) return true;
        var console = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .orElseThrow(() -> new CommandFailure(
                        USAGE, "cannot ask for confirmation without a terminal", "add --yes to confirm"));
        var answer = console.readLine("First remove any node that you do not know. %s [y/N] ", question);
        if (answer != null && answer.strip().matches("(?i)y|yes")) return true;
        throw new CommandFailure(FAILED, "nothing was changed", "");
    }

    private void print(@Nullable Uuid next, String outcome, List<String> notes) {
        if (options.isJson()) {
            System.out.println(Json.toJson(Json.object(
                    "step",
                    options.isFinish() ? "finish" : "begin",
                    "dryRun",
                    options.isDryRun(),
                    "oldTokenId",
                    formerId().toString(),
                    "newTokenId",
                    next == null ? null : next.toString(),
                    "nodes",
                    Json.array(
                            nodes,
                            node -> Json.object(
                                    "id", node.id(), "address", node.address().toString())),
                    "notes",
                    notes)));
            return;
        }
        System.out.println(outcome);
        notes.forEach(note -> System.out.println("  " + NameText.printable(note)));
    }
}
