package io.millrace.sim.cluster;

import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.TopicCommand.Assignment;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.Partition;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.Timers;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A simulated cluster without random faults, for tests of one fault.
final class TestCluster {

    private static final int START_TIMEOUT_MS = 30_000;

    final long seed;
    final List<ClusterNode> nodes = new ArrayList<>();
    final SimulationContext simulation;

    /// Nodes with one disk.
    TestCluster(int size, long seed) {
        this(size, seed, 1);
    }

    /// Nodes without an object store.
    TestCluster(int size, long seed, int disks) {
        this(size, seed, disks, settings(size, Map.of()), null);
    }

    /// The settings of a node, with the given ones among them.
    static LayeredServerConfig settings(int size, Map<String, String> given) {
        var all = new TreeMap<>(given);
        // these tests look into the open logs
        all.put(ServerSettings.PARTITION_IDLE.name(), "-1");
        all.put(ServerSettings.CLEANER_KEY_MAP_BYTES.name(), "1048576");
        return LayeredServerConfig.of(all, new HostResources(1, 1 << 28, 1000, false, size));
    }

    /// Starts the nodes, and waits until all are voters.
    TestCluster(int size, long seed, int disks, LayeredServerConfig layers, NodeSettings.@Nullable Store store) {
        this.seed = seed;
        var random = new SplittableRandom(seed);
        simulation = new SimulationContext(random.split(), null);
        var settings = new NodeSettings(ClusterKey.random(new SecureRandom()), layers, 1, disks, Timers.LONG, store);
        var first = new Host(simulation, 1, random.split());
        for (int id = 1; id <= size; id++) {
            var host = id == 1 ? first : new Host(simulation, id, random.split());
            nodes.add(new ClusterNode(host, first, settings, random.split()));
        }
        nodes.forEach(ClusterNode::start);
        await(
                "the cluster has started",
                START_TIMEOUT_MS,
                () -> nodes.stream().allMatch(this::isReady)
                        && image().properties().voters().size() == (size == 4 ? 3 : size)
                        && image().properties().voters().stream().allMatch(this::knowsItVotes));
    }

    private boolean knowsItVotes(int id) {
        return process(node(id)).quorum().peers().votersOfOwnLog().contains(id);
    }

    private boolean isReady(ClusterNode node) {
        var process = node.runningProcess();
        return process != null && process.isReady();
    }

    /// Creates a topic with one partition, and waits until its first replica leads.
    void createTopic(String name, List<Integer> replicas) {
        createTopic(name, replicas, Map.of());
    }

    /// The same with settings of its own.
    void createTopic(String name, List<Integer> replicas, Map<String, String> settings) {
        submitTopic(name, replicas, settings);
        await(
                "node " + replicas.getFirst() + " leads " + name,
                START_TIMEOUT_MS,
                () -> partitions(replicas.getFirst())
                        .anyMatch(partition -> partition.topic().equals(name) && partition.isLeader()));
    }

    /// The same without waiting.
    void submitTopic(String name, List<Integer> replicas, Map<String, String> settings) {
        var process = process(nodes.getFirst());
        var configs = new TreeMap<>(settings)
                .entrySet().stream()
                        .map(each -> new ConfigEntry(each.getKey(), each.getValue()))
                        .toList();
        var topic = new NewTopic(
                name, new Uuid(seed, name.hashCode()), -1, -1, List.of(new Assignment(0, replicas)), configs);
        var command = new CreateTopics(List.of(topic), new CreationDefaults(1, replicas.size()), 0, false);
        var loop = process.process().loops().getFirst();
        loop.execute(() -> process.quorum().submit(command, loop).thenAccept(_ -> {}));
    }

    Stream<Partition> partitions(int node) {
        var broker = Objects.requireNonNull(process(node(node)).brokerRuntime());
        return broker.shards().all().stream().flatMap(shard -> shard.partitions().stream());
    }

    /// Sends a record to each partition that `node` leads, and does not wait for the results.
    void write(int node) {
        var broker = Objects.requireNonNull(process(node(node)).brokerRuntime());
        for (var shard : broker.shards().all()) {
            shard.loop().execute(() -> {
                for (var partition : shard.partitions()) {
                    if (!partition.isLeader()) continue;
                    var batch = new BatchBuilder().add(LogRecord.of(1, null, ByteBuffer.allocate(100)));
                    partition.append(batch.build(), (short) -1, () -> {}).thenAccept(_ -> {});
                }
            });
        }
    }

    PartitionState partition(String topic) {
        return image().topic(topic).orElseThrow().partitions().getFirst();
    }

    /// The id of the controller.
    int controller() {
        var process = process(nodes.getFirst());
        var loop = process.process().loops().getFirst();
        int[] controller = {-1};
        loop.execute(() -> process.quorum().peers().describe(loop).thenAccept(view -> controller[0] = view.leader()));
        await("a node knows the controller", START_TIMEOUT_MS, () -> controller[0] > 0);
        return controller[0];
    }

    ClusterNode node(int id) {
        return nodes.get(id - 1);
    }

    /// The newest image of any running node.
    ClusterImage image() {
        return Site.newestImage(nodes);
    }

    Node registration(int id) {
        return image().node(id).orElseThrow();
    }

    static ClusterNode.RunningProcess process(ClusterNode node) {
        return Objects.requireNonNull(node.runningProcess(), () -> "node " + node.id() + " does not run");
    }

    /// Runs the simulation for `ms`, in which `invariant` must hold all the time.
    void runFor(String what, int ms, BooleanSupplier invariant) {
        boolean[] isOver = {false};
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), () -> isOver[0] = true);
        while (!isOver[0]) {
            simulation.eventQueue().step();
            if (!invariant.getAsBoolean()) throw new AssertionError("not true: %s; seed %d".formatted(what, seed));
        }
    }

    void await(String what, int withinMs, BooleanSupplier condition) {
        long startMs = simulation.eventQueue().elapsedMs();
        while (!condition.getAsBoolean()) {
            if (simulation.eventQueue().elapsedMs() - startMs > withinMs)
                throw new AssertionError("not within %d ms: %s; seed %d, %s".formatted(withinMs, what, seed, image()));
            simulation.eventQueue().step();
        }
    }
}
