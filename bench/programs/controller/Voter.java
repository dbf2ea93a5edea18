import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.QuorumContext;
import io.millrace.quorum.balance.BalanceContext;
import io.millrace.quorum.balance.ElectionContext;
import io.millrace.quorum.balance.LogReport;
import io.millrace.quorum.ratis.RatisStorage;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BiFunction;

/// The real quorum of a node, with its Raft log on disk and a probe on its control loop.
class Voter extends BenchNode {

    /// The longest delay of a probe on any voter, and the most CPU time between two probes.
    static final LongAccumulator LONGEST_NS = new LongAccumulator(Math::max, 0);
    static final LongAccumulator LONGEST_CPU_NS = new LongAccumulator(Math::max, 0);

    private static final long PROBE_INTERVAL_NS = 10_000_000;

    /// Scripted nodes copy nothing, so plans are made on request only.
    private static final ConfigValues SETTINGS = ConfigValues.of(Map.of(ServerSettings.BALANCE.name(), "false"));

    final Quorum quorum;
    private volatile NodeLoad load = NodeLoad.UNKNOWN;

    Voter(int id, Path dir, List<Voter> others) throws IOException {
        super(id, startLoops());
        others.forEach(other -> addresses.update(other.id, other.address()));
        var storage = new RatisStorage(dir.resolve("node-" + id), CLUSTER_ID, id);
        var context = new QuorumContext(
                id, CLUSTER_ID, others.isEmpty(), storage, channels, server, addresses, Quorum.MIN_SESSION_TIMEOUT);
        quorum = Quorum.join(
                context, new Controller(new KafkaConfigSchema()), loops.control(), CLOCK, Duration.ofMinutes(1));
        quorum.peers().watchLoops(loops.all());
        quorum.peers()
                .startBalancing(new BalanceContext(
                        _ -> SETTINGS,
                        Thread::startVirtualThread,
                        (loop, callback) -> loop.execute(() -> callback.accept(load)),
                        Metrics.NONE));
        quorum.peers()
                .startElections(new ElectionContext(
                        _ -> SETTINGS,
                        (_, _) -> SETTINGS,
                        (_, _) -> Promise.completed(new LogReport(Map.of(), false))));
        loops.control().execute(this::probe);
    }

    private void probe() {
        var threads = ManagementFactory.getThreadMXBean();
        long startNs = System.nanoTime();
        long startCpuNs = threads.getCurrentThreadCpuTime();
        loops.control().schedule(PROBE_INTERVAL_NS, () -> {
            LONGEST_NS.accumulate(System.nanoTime() - startNs - PROBE_INTERVAL_NS);
            LONGEST_CPU_NS.accumulate(threads.getCurrentThreadCpuTime() - startCpuNs);
            probe();
        });
    }

    void startHeartbeats() {
        quorum.peers().startHeartbeats(incarnation, () -> LogDirStatus.WRITABLE);
        quorum.peers().markReady();
    }

    void report(List<PartitionId> replicas) {
        var partitions = new HashMap<PartitionId, PartitionLoad>();
        for (var replica : replicas) partitions.put(replica, new PartitionLoad(PARTITION_BYTES));
        load = new NodeLoad(DISK_BYTES, DISK_BYTES / 2, partitions);
    }

    <T> CompletableFuture<T> call(BiFunction<Quorum, Loop, Promise<T>> request) {
        var result = new CompletableFuture<T>();
        loops.get(0).execute(() -> request.apply(quorum, loops.get(0)).thenAccept(result::complete));
        return result.orTimeout(2, TimeUnit.MINUTES);
    }

    /// To the others, this looks like the end of the process.
    void kill() {
        loops.close();
    }
}
