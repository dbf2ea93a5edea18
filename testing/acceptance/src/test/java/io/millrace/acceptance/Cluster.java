package io.millrace.acceptance;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Several [BrokerProcess]es in one cluster, by their node ids. Topics are created automatically.
final class Cluster implements AutoCloseable {

    /// Internal topics have few partitions, and members of groups get their assignments soon.
    private static final Map<String, String> SETTINGS = Map.of(
            "auto.create.topics.enable", "true",
            "transaction.state.log.num.partitions", "3",
            "share.coordinator.state.topic.num.partitions", "3",
            "group.share.heartbeat.interval.ms", "1000",
            "group.share.min.heartbeat.interval.ms", "1000",
            "group.streams.heartbeat.interval.ms", "1000",
            "group.streams.min.heartbeat.interval.ms", "1000");

    private final Millrace release;
    private final List<DelayingProxy> proxies;
    private final Map<String, String> settings = new HashMap<>(SETTINGS);
    private final Path home = TempDirectories.createTemporary("cluster");
    private final List<BrokerProcess> nodes = new ArrayList<>();

    private Cluster(Millrace release, Map<String, String> more, List<DelayingProxy> proxies) {
        this.proxies = proxies;
        this.release = release;
        settings.putAll(more);
    }

    /// Returns when clients can connect to all nodes, and any node may be killed.
    static Cluster start(int size) {
        return start(size, new Millrace(), Map.of());
    }

    /// Starts a cluster that fences no node for being slow, for tests that inject no fault.
    static Cluster startWithoutFailover(int size) {
        return start(size, new Millrace(), Map.of("cluster.session.timeout.ms", "60000"));
    }

    static Cluster start(int size, Millrace release, Map<String, String> settings) {
        return start(size, new Cluster(release, settings, List.of()));
    }

    /// Starts a node behind each proxy. The other nodes connect through the proxy, and clients directly.
    static Cluster startBehind(List<DelayingProxy> proxies, Map<String, String> settings) {
        return start(proxies.size(), new Cluster(new Millrace(), settings, proxies));
    }

    /// Starts a cluster from the newest backup in the object store of its settings.
    static Cluster restore(int size, Millrace release, Map<String, String> settings, String url, String owner) {
        return start(size, new Cluster(release, settings, List.of()), "--restore-from", url, "--take-over", owner);
    }

    private static Cluster start(int size, Cluster cluster, String... firstOptions) {
        try {
            // Ids follow the order of joining, and a node lets no other join before it has its own id.
            var token = (UUID.randomUUID() + "" + UUID.randomUUID()).replace("-", "");
            cluster.launch(Stream.concat(Stream.of("--token", token, "--new-cluster"), Stream.of(firstOptions))
                    .toArray(String[]::new));
            while (cluster.nodes.size() < size)
                cluster.launch(
                        "--token", token, "--join", cluster.nodes.getLast().clusterAddress());
            cluster.nodes.forEach(BrokerProcess::awaitReady);
            cluster.awaitHealthy();
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private BrokerProcess launch(String... firstOptions) {
        // settings that name the protocol of the second listener ask for it
        int second = settings.getOrDefault("listener.security.protocol.map", "").contains("DETOUR:") ? Ports.free() : 0;
        var setup = BrokerSetup.in(
                home.resolve("node-" + (nodes.size() + 1)), settings, new BrokerSetup.Detour(second, second));
        if (nodes.size() < proxies.size()) {
            var proxy = proxies.get(nodes.size());
            proxy.forwardTo(setup.port() + 1);
            setup.settings().put("cluster.advertise", "127.0.0.1:" + proxy.port());
        }
        nodes.add(BrokerProcess.launch(release, setup, List.of(), firstOptions));
        return nodes.getLast();
    }

    /// Starts one more node, and waits until the cluster is healthy.
    void join() {
        joinWithoutWaiting();
        awaitHealthy();
    }

    /// Starts one more node, and waits only until that node is ready.
    void joinWithoutWaiting(String... options) {
        launch(Stream.concat(node(1).invitation().stream(), Stream.of(options)).toArray(String[]::new))
                .awaitReady();
    }

    /// Waits until all nodes are up, and all voters and replicas in sync.
    void awaitHealthy() {
        run("cluster", "wait", "--timeout", Await.DEFAULT_TIMEOUT.toSeconds() + "s");
    }

    int size() {
        return nodes.size();
    }

    BrokerProcess node(int id) {
        return nodes.get(id - 1);
    }

    /// The addresses of all nodes.
    String bootstrap() {
        return nodes.stream().map(BrokerProcess::bootstrap).collect(Collectors.joining(","));
    }

    /// The directory that has the files of all nodes.
    Path home() {
        return home;
    }

    URI httpUri(int id, String path) {
        return node(id).httpUri(path);
    }

    Path dataDir(int id) {
        return node(id).dataDir();
    }

    void kill9(int id) {
        node(id).kill9();
    }

    void stop(int id) {
        node(id).terminate();
    }

    /// Starts a stopped node, and does not wait: it may need other nodes to become ready.
    void restart(int id, String... options) {
        node(id).restartWithoutWaiting(options);
    }

    void awaitReady(int id) {
        node(id).awaitReady();
    }

    /// Runs a command of `bin/millrace`, which must succeed.
    void run(String... arguments) {
        Millrace.run(bootstrap(), arguments);
    }

    @Override
    public void close() {
        nodes.forEach(BrokerProcess::close);
        TempDirectories.delete(home);
    }
}
