package io.millrace.sim.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.PartitionId;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.store.StoreRequest;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.TieringConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Three simulated nodes with an object store and no random faults, for tests of one failure. All invariants of
/// the simulation are checked meanwhile. Each method runs the simulation until its work is done.
///
/// A topic has one partition, on nodes 2 and 3. Each batch has one record, whose timestamp is [#timeOf] its
/// offset.
final class TieredCluster {

    static final int CHUNK_BYTES = 500;
    static final int WAIT_MS = 40_000;

    final SimBucket bucket = new SimBucket();
    final TestCluster nodes;
    final TieredClient client;

    /// Every request to the store so far.
    final List<StoreRequest> requests = new ArrayList<>();

    private final TieringChecker checker;
    private Function<StoreRequest, StoreFault> faults;

    TieredCluster() {
        this(100_000, _ -> StoreFault.NONE);
    }

    /// @param faults from before the nodes start
    TieredCluster(long cacheBytes, Function<StoreRequest, StoreFault> faults) {
        this(new TieringConfig.Limits(cacheBytes, Long.MAX_VALUE, Long.MAX_VALUE), faults);
    }

    TieredCluster(TieringConfig.Limits limits, Function<StoreRequest, StoreFault> faults) {
        this(limits, Duration.ZERO, faults);
    }

    /// @param history see [TieringConfig#history]
    TieredCluster(TieringConfig.Limits limits, Duration history, Function<StoreRequest, StoreFault> faults) {
        this.faults = faults;
        var settings = new TreeMap<>(NodeSettings.Store.SETTINGS);
        settings.putAll(Map.of("log.roll.ms", "300", "log.local.retention.ms", "0", "replica.lag.time.max.ms", "1500"));
        var layers = TestCluster.settings(3, settings);
        var config = new TieringConfig(
                Duration.ofSeconds(2),
                Duration.ofMillis(100),
                history,
                false,
                limits,
                new TieringConfig.Sizes(2 * CHUNK_BYTES, CHUNK_BYTES, 3));
        this.checker = new TieringChecker(bucket, layers);
        bucket.addObserver(checker);
        bucket.setFaults(request -> {
            requests.add(request);
            return this.faults.apply(request);
        });
        this.nodes = new TestCluster(3, 1, 1, layers, new NodeSettings.Store(bucket, config));
        var invariants = new InvariantChecker(nodes.nodes);
        invariants.setListener(checker);
        nodes.simulation.setObserver(invariants);
        nodes.simulation.endDiskStalls();
        new TieringResources(nodes.simulation, nodes.nodes, config).start();
        this.client = new TieredClient(nodes, 0);
    }

    static long timeOf(long offset) {
        return 1_000 + 10 * offset;
    }

    /// From now on the requests that match have this fault, and all others none.
    void fail(Predicate<StoreRequest> matches, StoreFault fault) {
        faults = request -> matches.test(request) ? fault : StoreFault.NONE;
    }

    void heal() {
        faults = _ -> StoreFault.NONE;
        nodes.simulation.network().heal();
    }

    /// Matches the requests for objects whose keys end like this.
    static Predicate<StoreRequest> requestsOf(StoreRequest.Method method, String suffix) {
        return request -> request.method() == method && request.key().endsWith(suffix);
    }

    /// Returns at the instant at which a node sends the next such request.
    StoreRequest awaitRequest(Predicate<StoreRequest> matches) {
        int[] next = {requests.size()};
        await("the request is sent", () -> {
            while (next[0] < requests.size() && !matches.test(requests.get(next[0]))) next[0]++;
            return next[0] < requests.size();
        });
        return requests.get(next[0]);
    }

    /// @param settings each as `name=value`
    void createTopic(String topic, String... settings) {
        var map = Arrays.stream(settings)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1]));
        nodes.createTopic(topic, List.of(2, 3), map);
    }

    /// Creates a topic whose records are only in the store.
    void createColdTopic(String topic, int records, String... settings) {
        createTopic(topic, settings);
        write(topic, records);
        awaitCold(topic);
    }

    void set(String topic, String name, String value) {
        var edits = new ConfigEdits(ConfigResource.topic(topic), List.of(new ConfigEdit(name, Op.SET, value)));
        submit(new AlterConfigs(List.of(edits), false));
        await(
                name + " is set",
                () -> value.equals(
                        nodes.image().config(ConfigResource.topic(topic)).get(name)));
    }

    /// Sends a command through node 1, and does not wait for its result.
    void submit(ControllerCommand command) {
        var process = TestCluster.process(nodes.node(1));
        var loop = process.process().loops().getFirst();
        loop.execute(() -> process.quorum().submitWithRetries(command, loop).thenAccept(_ -> {}));
    }

    /// Appends records, each with a key of its own, and waits until they are committed.
    void write(String topic, int records) {
        for (int i = 0; i < records; i++)
            write(topic, new BatchBuilder(), "key " + leader(topic).logEndOffset());
    }

    void write(String topic, BatchBuilder batch, String key) {
        long end = append(topic, batch, key);
        await("the record is committed", () -> leader(topic).highWatermark() >= end);
    }

    /// Appends a record, and returns the offset after it.
    long append(String topic, BatchBuilder batch, String key) {
        long offset = leader(topic).logEndOffset();
        batch.add(LogRecord.of(timeOf(offset), UTF_8.encode(key), ByteBuffer.allocate(50)));
        return append(topic, new RecordBatch(batch.build(), 0));
    }

    long append(String topic, RecordBatch batch) {
        var leader = leader(topic);
        long end = leader.logEndOffset() + 1;
        TestCluster.process(nodes.node(leader.state().leader()))
                .process()
                .loops()
                .getFirst()
                .execute(() -> assertTrue(leader.append(batch).isPresent()));
        await("the record is appended", () -> leader.logEndOffset() >= end);
        return end;
    }

    Partition leader(String topic) {
        return replica(topic, nodes.partition(topic).leader()).orElseThrow();
    }

    /// Empty while it is not open.
    Optional<Partition> replica(String topic, int node) {
        var process = node < 0 ? null : nodes.node(node).runningProcess();
        if (process == null || process.brokerRuntime() == null) return Optional.empty();
        return nodes.partitions(node)
                .filter(each -> each.topic().equals(topic) && !each.isOffline())
                .findFirst();
    }

    void awaitLeader(String topic, int node) {
        await(
                "node " + node + " leads",
                () -> nodes.partition(topic).leader() == node
                        && replica(topic, node)
                                .filter(Partition::hasAllCommittedRecords)
                                .isPresent());
    }

    RemoteLog remote(String topic) {
        return nodes.image()
                .remoteLogs()
                .of(new PartitionId(nodes.image().topic(topic).orElseThrow().id(), 0));
    }

    /// The keys of all objects of partitions.
    Set<String> objects() {
        return Set.copyOf(bucket.keys(ObjectKeys.TOPICS));
    }

    /// Waits until the leader has no records on its disk.
    void awaitCold(String topic) {
        await(
                "only the store has the records",
                () -> leader(topic).tiers().local().startOffset()
                        == leader(topic).logEndOffset());
    }

    /// Waits until the store has all records, and no orphans.
    void settle() {
        for (int waitedMs = 0; checker.unfinishedWork().isPresent() && waitedMs < WAIT_MS; waitedMs += 100) runFor(100);
        assertEquals(Optional.empty(), checker.unfinishedWork());
        checker.checkLossyReplicas();
    }

    /// For a test that loses records on purpose.
    void stopChecks() {
        nodes.simulation.setObserver(null);
        bucket.removeObserver(checker);
    }

    void runFor(int ms) {
        nodes.runFor("time passes", ms, () -> true);
    }

    void await(String what, BooleanSupplier condition) {
        nodes.await(what, WAIT_MS, condition);
    }
}
