package io.millrace.faults.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The processes of a soak test: three nodes, their object store, and a fourth node as the source of a link.
final class SoakCluster {

    /// Everything that takes hours or days by default expires within ten minutes.
    private static final String TIMERS = """
        connections.max.idle.ms=120000
        connections.max.reauth.ms=180000
        delegation.token.expiry.time.ms=120000
        delegation.token.expiry.check.interval.ms=30000
        log.cleaner.delete.retention.ms=180000
        log.local.retention.ms=60000
        log.retention.check.interval.ms=15000
        log.retention.ms=600000
        log.roll.ms=60000
        log.scrub.interval.ms=600000
        object.store.backup.retention.ms=0
        object.store.delete.delay.ms=120000
        object.store.max.loss.ms=60000
        offsets.retention.check.interval.ms=30000
        offsets.retention.minutes=5
        producer.id.expiration.ms=300000
        transactional.id.expiration.ms=300000
        """;

    /// Below the ports of outgoing connections: a stopped node must get its ports again.
    private final int firstPort = new Random().nextInt(12_000, 20_000);

    private final String secret = UUID.randomUUID().toString();
    private final List<SoakNode> nodes = new ArrayList<>();
    private final SoakNode source;
    private final MinioServer store;
    private final Path oldHome;
    private final Path newHome;
    private final Path out;
    private final @Nullable SickNodeScript script;

    /// @param script null if nodes cannot be made sick on this machine
    SoakCluster(Path oldHome, Path newHome, Path out, @Nullable SickNodeScript script) throws Exception {
        this.oldHome = oldHome;
        this.newHome = newHome;
        this.out = out;
        this.script = script;
        if (script != null) script.run("create", port(1), port(2), port(3));
        store = new MinioServer(out, firstPort, secret);
        for (int i = 1; i <= 3; i++) nodes.add(newNode(i));
        source = new SoakNode(out, "source", port(4), TIMERS);
    }

    private SoakNode newNode(int number) throws IOException {
        var name = "node" + number;
        if (script == null) return new SoakNode(out, name, port(number), TIMERS + store.settings());
        return new SoakNode(
                out, name, port(number), TIMERS + store.settings(), script.data(number), script.command("run", number));
    }

    private int port(int node) {
        return firstPort + 10 * node;
    }

    /// Starts the nodes with the old release, and creates the user of the clients and the link.
    void start() throws Exception {
        store.createBucket();
        source.start(newHome, List.of());
        nodes.getFirst().start(oldHome, List.of());
        for (var node : nodes.subList(1, nodes.size()))
            node.start(oldHome, nodes.getFirst().invitation());
        awaitHealthy();
        var password = Files.writeString(out.resolve("password"), secret).toString();
        for (var node : List.of(source, nodes.getFirst()))
            node.run(newHome, "user create soak --prefix soak. --password-file", password);
        source.run(newHome, "topic create soak.linked --partitions 2");
        run("link create source --topics soak.* --from " + source.adminAddress());
    }

    void upgrade() throws Exception {
        for (var node : nodes) {
            node.stop("TERM");
            restart(node);
            awaitHealthy();
        }
        run("cluster upgrade");
        // relapses would prolong the default probation to ten minutes
        run("config set cluster.demotion.probation.ms=1000 --broker default");
    }

    void restart(SoakNode node) throws Exception {
        node.start(newHome, List.of());
    }

    /// Kills a node, deletes its data, and lets it join as a new node.
    void replace(SoakNode node) throws Exception {
        var lost = node.id();
        node.stop("KILL");
        node.deleteData();
        node.start(newHome, nodes.getFirst().invitation());
        run("node replace --yes " + lost + " " + node.id());
    }

    void awaitHealthy() throws Exception {
        run("cluster wait --timeout 3m");
    }

    /// Runs a command of the command line as an administrator.
    void run(String command) throws Exception {
        nodes.getFirst().run(newHome, command);
    }

    void sample(Trends trends) throws Exception {
        for (var node : nodes) node.sample(trends);
        trends.add(Trends.Measure.STORE, "bucket", DiskUsage.megabytes(store.bucket()));
    }

    SoakNode controller() throws IOException {
        var latest = nodes.getFirst();
        for (var node : nodes) if (node.controllerTerm() > latest.controllerTerm()) latest = node;
        return latest;
    }

    /// What the nodes have logged since the last call.
    String pollLogs() throws IOException {
        var lines = new StringBuilder();
        for (var node : nodes) lines.append(node.pollLog());
        return lines.toString();
    }

    String peekLogs() throws IOException {
        var lines = new StringBuilder();
        for (var node : nodes) lines.append(node.peekLog());
        return lines.toString();
    }

    SickNodeScript script() {
        return Objects.requireNonNull(script, "nodes cannot be made sick on this machine");
    }

    SoakClients clients() throws IOException {
        return new SoakClients(nodes, "soak", secret);
    }

    SoakClients sourceClients() throws IOException {
        return new SoakClients(List.of(source), "soak", secret);
    }

    List<SoakNode> nodes() {
        return nodes;
    }

    MinioServer store() {
        return store;
    }
}
