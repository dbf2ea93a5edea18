package io.millrace.node.partition;

import io.millrace.log.directory.LogDirectories;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.StoreHealth;
import io.millrace.metadata.balance.Traffic;
import io.millrace.model.Clock;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.queue.delay.DelayedAppends;
import io.millrace.quorum.balance.BalanceContext;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// Measures what the replicas of this node cost: their sizes, and the traffic of those that it leads.
final class ReplicaLoads implements BalanceContext.LoadMeter {

    private final LogDirectories logDirectories;
    private final List<ShardLoads> shards;
    private final Supplier<StoreHealth> store;

    ReplicaLoads(Shards shards, LogDirectories logDirectories, Clock clock, Supplier<StoreHealth> store) {
        this.store = store;
        this.logDirectories = logDirectories;
        this.shards =
                shards.all().stream().map(shard -> new ShardLoads(shard, clock)).toList();
    }

    @Override
    public void measure(Executor loop, Consumer<NodeLoad> callback) {
        var partitions = new HashMap<PartitionId, PartitionLoad>();
        var delayedBytes = new HashMap<Uuid, Long>();
        int[] remaining = {shards.size()};
        for (var shard : shards) {
            var loads = new HashMap<PartitionId, PartitionLoad>();
            var delayed = new HashMap<Uuid, Long>();
            Runnable merge = () -> {
                partitions.putAll(loads);
                delayed.forEach((topic, bytes) -> delayedBytes.merge(topic, bytes, Long::sum));
                if (--remaining[0] == 0) callback.accept(nodeLoad(partitions, delayedBytes));
            };
            Shards.execute(
                    shard.shard,
                    () -> shard.measure(store.get(), loads, delayed).thenAccept(_ -> loop.execute(merge)));
        }
    }

    private NodeLoad nodeLoad(Map<PartitionId, PartitionLoad> partitions, Map<Uuid, Long> delayedBytes) {
        long totalBytes = 0;
        long spareBytes = 0;
        for (var directory : logDirectories.all()) {
            if (directory.status().state() == LogDirStatus.State.FAILED) continue;
            totalBytes += directory.space().totalBytes();
            spareBytes += directory.space().spareBytes();
        }
        return new NodeLoad(totalBytes, spareBytes, partitions, delayedBytes);
    }

    /// The partitions of one event loop. Runs on that loop.
    private static final class ShardLoads {

        /// Traffic is measured over at least this time. Calls in between return the previous rates.
        private static final long MIN_PERIOD_NS = Duration.ofSeconds(10).toNanos();

        private final Shard shard;
        private final Clock clock;
        private long measuredNs;
        private Map<PartitionId, LeaderTraffic> traffic = Map.of();

        ShardLoads(Shard shard, Clock clock) {
            this.shard = shard;
            this.clock = clock;
            this.measuredNs = clock.monotonicNs();
        }

        /// Completes when it has filled `loads`, and `delayedBytes` by topic.
        Promise<Boolean> measure(
                StoreHealth store, Map<PartitionId, PartitionLoad> loads, Map<Uuid, Long> delayedBytes) {
            return updateRates()
                    .flatMap(_ -> shard.scanReplicas(true, replica -> {
                        loads.put(replica.id(), loadOf(replica, store));
                        if (replica instanceof Partition partition)
                            DelayedAppends.waitingBytes(partition)
                                    .forEach((topic, bytes) -> delayedBytes.merge(topic, bytes, Long::sum));
                    }));
        }

        private PartitionLoad loadOf(Replica replica, StoreHealth store) {
            var led = replica instanceof DormantReplica && replica.isLeader()
                    ? Traffic.NONE
                    : trafficOf(replica.id()).average();
            var health = replica.tiers().isTiered() ? store : StoreHealth.UNKNOWN;
            return new PartitionLoad(replica.sizeBytes(), led, !replica.takesRecords(), health);
        }

        private Promise<Boolean> updateRates() {
            long periodNs = clock.monotonicNs() - measuredNs;
            if (periodNs < MIN_PERIOD_NS) return Promise.completed(true);
            measuredNs += periodNs;
            var updated = new HashMap<PartitionId, LeaderTraffic>();
            var scan = shard.scanReplicas(false, replica -> {
                if (!(replica instanceof Partition partition)) return;
                var metrics = partition.metrics();
                var now = new LeaderTraffic.Counters(metrics.trafficBytes(), metrics.requests(), partition.isLeader());
                updated.put(partition.id(), trafficOf(partition.id()).after(now, periodNs));
            });
            scan.thenAccept(_ -> traffic = updated);
            return scan;
        }

        private LeaderTraffic trafficOf(PartitionId partition) {
            return traffic.getOrDefault(partition, LeaderTraffic.UNKNOWN);
        }
    }
}
