package io.millrace.sim.cluster;

import io.millrace.config.LayeredServerConfig;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.store.RandomStoreFaults;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.workload.LossyTopicWorkload;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.mix.TieredWorkloads;
import io.millrace.tiering.access.ObjectKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;

/// The part of a [ClusterSimulation] that only a run with an object store has: the bucket, its faults and checks.
final class TieringRun {

    private final TieringSpec spec;
    private final SimulationContext simulation;
    private final SplittableRandom random;
    private final SimBucket bucket = new SimBucket();
    private final RandomStoreFaults faults;
    private final TieringChecker checker;
    private List<? extends Promise<?>> discards = List.of();

    TieringRun(
            TieringSpec spec,
            SimulationContext simulation,
            LayeredServerConfig settings,
            int nodes,
            SplittableRandom random) {
        this.spec = spec;
        this.simulation = simulation;
        this.random = random;
        this.faults = new RandomStoreFaults(simulation, bucket, nodes, random.split());
        this.checker = new TieringChecker(bucket, settings);
        bucket.addObserver(checker);
    }

    NodeSettings.Store store() {
        return new NodeSettings.Store(bucket, spec.config());
    }

    TieringChecker checker() {
        return checker;
    }

    /// Starts the faults of the store, before any node runs.
    void start(List<ClusterNode> nodes, InvariantChecker invariantChecker) {
        simulation.trace(spec::toString);
        invariantChecker.setListener(checker);
        faults.start();
        new TieringResources(simulation, nodes, spec.config()).start();
        if (spec.mix() == TieredWorkloads.Mix.UNCLEAN_ELECTIONS)
            new UncleanFailovers(simulation, nodes, invariantChecker, random.split()).start();
    }

    List<Workload> drawWorkloads(WorkloadContext context) {
        var reader = new HistoryReader(context.clientFactory().get(), checker, random.split());
        return new ArrayList<>(List.of(TieredWorkloads.draw(context, spec.mix(), spec.timers()), reader));
    }

    /// In some runs the store is down while the nodes recover from their faults. Returns whether it is.
    boolean mayStayDown() {
        boolean staysDown = random.nextInt(4) == 0;
        if (staysDown) faults.stayDown();
        else faults.heal();
        return staysDown;
    }

    /// An unclean election can lose records that were uploaded, but not committed. They stay until they are
    /// discarded.
    void discardLostRecords(List<ClusterNode> nodes) {
        if (spec.mix() != TieredWorkloads.Mix.UNCLEAN_ELECTIONS
                || bucket.keys(ObjectKeys.HOLDS).isEmpty()) return;
        if (discards.stream().allMatch(Promise::isDone))
            discards = discard(nodes, new StorageQuery.Discard(LossyTopicWorkload.TOPIC, false, false));
    }

    /// Sends the query to every event loop of the running nodes.
    static List<Promise<List<Result<StorageAnswer.Discarded>>>> discard(
            List<ClusterNode> nodes, StorageQuery.Discard query) {
        var results = new ArrayList<Promise<List<Result<StorageAnswer.Discarded>>>>();
        for (var node : nodes) {
            var process = node.runningProcess();
            var broker = process == null ? null : process.brokerRuntime();
            if (broker == null) continue;
            var tiering = Objects.requireNonNull(broker.tiering());
            for (var shard : broker.shards().all()) {
                var result = new Promise<List<Result<StorageAnswer.Discarded>>>();
                shard.loop().execute(() -> tiering.of(shard).discard(query).thenAccept(result::complete));
                results.add(result);
            }
        }
        return results;
    }

    void heal() {
        faults.heal();
    }
}
