package io.millrace.sim.cluster;

import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.Timers;
import io.millrace.tiering.TieringRuntime;
import io.millrace.tiering.access.TieringConfig;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One of several simulated clusters.
public final class Site {

    private static final int FIRST_CLIENT_HOST = 11;

    private final SimulationContext simulation;
    private final SplittableRandom random;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private int nextClientHost = FIRST_CLIENT_HOST;

    /// @param loops    the number of event loops of each node
    /// @param settings server settings
    public Site(
            SimulationContext simulation, int size, int loops, Map<String, String> settings, SplittableRandom random) {
        this(simulation, size, loops, settings, null, random);
    }

    /// A site with an object store of its own, to which all topics are tiered.
    public static Site tiered(
            SimulationContext simulation, int size, int loops, Map<String, String> settings, SplittableRandom random) {
        return tiered(new SimBucket(), simulation, size, loops, settings, random);
    }

    /// The same with this empty bucket.
    public static Site tiered(
            SimBucket bucket,
            SimulationContext simulation,
            int size,
            int loops,
            Map<String, String> settings,
            SplittableRandom random) {
        var spec = TieringSpec.draw(random);
        var all = new TreeMap<>(spec.settings());
        all.putAll(settings);
        return new Site(simulation, size, loops, all, new NodeSettings.Store(bucket, spec.config()), random);
    }

    /// A site whose topics are tiered to a bucket that other sites may have used.
    ///
    /// @param generation the number of recoveries of its quorum
    public static Site on(
            SimBucket bucket,
            TieringConfig config,
            int generation,
            SimulationContext simulation,
            int size,
            SplittableRandom random) {
        var all = new TreeMap<>(TieringSpec.draw(random).settings());
        all.put(CoordinatorSettings.TRANSACTION_PARTITIONS.name(), "2");
        all.putAll(Timers.dormancy(random.nextInt()));
        return new Site(
                simulation,
                size,
                1 + random.nextInt(2),
                all,
                new NodeSettings.Store(bucket, config, generation),
                random);
    }

    private Site(
            SimulationContext simulation,
            int size,
            int loops,
            Map<String, String> settings,
            NodeSettings.@Nullable Store store,
            SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
        var all = new TreeMap<>(ClusterSimulation.SETTINGS);
        all.putAll(settings);
        var shared = new NodeSettings(
                ClusterKey.parse("%064x".formatted(simulation.site())),
                LayeredServerConfig.of(all, new HostResources(1, 1 << 28, 1000, false, size)),
                loops,
                1,
                Timers.LONG,
                store);
        for (int id = 1; id <= size; id++) {
            var host = newHost(id);
            nodes.add(new ClusterNode(host, id == 1 ? host : host(1), shared, random.split()));
        }
    }

    public SimulationContext simulation() {
        return simulation;
    }

    List<ClusterNode> nodes() {
        return nodes;
    }

    public int size() {
        return nodes.size();
    }

    /// @param id of a node, from 1
    public Host host(int id) {
        return nodes.get(id - 1).host();
    }

    /// Of a node that runs.
    public Quorum quorum(int id) {
        return Objects.requireNonNull(nodes.get(id - 1).runningProcess()).quorum();
    }

    /// The tiering of a node that is ready.
    public TieringRuntime tiering(int id) {
        return Optional.ofNullable(nodes.get(id - 1).runningProcess())
                .map(ClusterNode.RunningProcess::brokerRuntime)
                .map(BrokerRuntime::tiering)
                .orElseThrow();
    }

    /// Takes a snapshot of a node, with its Raft log. The result ends its process, and restores the snapshot.
    public Runnable snapshot(int id) {
        var node = nodes.get(id - 1);
        var snapshot = node.snapshot();
        return () -> {
            nodes.forEach(ClusterNode::allowDivergence);
            node.host().restoreDisk(List.of(ClusterNode.DATA_DIR), snapshot.disk());
            node.restoreMetadata(snapshot);
        };
    }

    /// Begins the controlled shutdown of a node.
    public void shutDown(int id) {
        nodes.get(id - 1).shutDown();
    }

    /// All files of a node.
    public List<Path> files(int id) {
        return host(id).disk().filesBelow(ClusterNode.DATA_DIR);
    }

    /// Starts a node, unless it runs.
    public void start(int id) {
        nodes.get(id - 1).start();
    }

    /// Starts the nodes that do not run.
    public void start() {
        nodes.forEach(ClusterNode::start);
    }

    public boolean isReady(int id) {
        var process = nodes.get(id - 1).runningProcess();
        return process != null && process.isReady();
    }

    /// Whether all nodes serve clients.
    public boolean isReady() {
        return nodes.stream().allMatch(node -> isReady(node.id()));
    }

    /// Whether all nodes serve clients, and their metadata meets a condition.
    public boolean knowsEverywhere(Predicate<ClusterImage> condition) {
        return nodes.stream()
                .map(ClusterNode::runningProcess)
                .allMatch(process -> process != null && process.isReady() && condition.test(process.image()));
    }

    /// The newest image of any running node.
    public ClusterImage image() {
        return newestImage(nodes);
    }

    static ClusterImage newestImage(List<ClusterNode> nodes) {
        var newest = ClusterImage.EMPTY;
        for (var node : nodes) {
            var process = node.runningProcess();
            if (process != null && process.image().index() > newest.index()) newest = process.image();
        }
        return newest;
    }

    /// The shard of a running node that owns a partition.
    public Shard shard(int node, PartitionId id) {
        var process = Objects.requireNonNull(nodes.get(node - 1).runningProcess());
        return Objects.requireNonNull(process.brokerRuntime()).shards().owner(id.topicId(), id.index());
    }

    /// The addresses for Kafka clients, by node id.
    public List<InetSocketAddress> addresses() {
        return nodes.stream()
                .map(node -> node.host().address(ClusterNode.KAFKA_PORT))
                .toList();
    }

    /// The addresses as a link names them.
    public String bootstrap() {
        return addresses().stream()
                .map(address -> address.getHostString() + ":" + address.getPort())
                .collect(Collectors.joining(","));
    }

    /// A client on a new host at this site.
    public SimKafkaClient newClient() {
        return new SimKafkaClient(newHost(nextClientHost++), addresses());
    }

    /// Runs `work`, during which an exception in the log of any node violates an invariant.
    public void watchLogs(Runnable work) {
        ScopedValue.where(SimulationLogProvider.SIMULATION, simulation).run(work);
    }

    private Host newHost(int number) {
        var host = new Host(simulation, number, random.split());
        host.clock().synchronize();
        return host;
    }

    @Override
    public String toString() {
        return simulation.siteName();
    }
}
