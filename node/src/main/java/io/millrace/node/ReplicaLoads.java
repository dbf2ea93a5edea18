package io.millrace.node;

import io.millrace.log.LogDirectories;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.Traffic;
import io.millrace.model.Clock;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.quorum.BalanceContext;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Measures what the replicas of this node cost: their sizes, and the traffic of those that it leads.
final class ReplicaLoads implements BalanceContext.LoadMeter {

    private final LogDirectories logDirectories;
    private final List<ShardLoads> shards;

    ReplicaLoads(Shards shards, LogDirectories logDirectories, Clock clock) {
        this.logDirectories = logDirectories;
        this.shards =
                shards.all().stream().map(shard -> new ShardLoads(shard, clock)).toList();
    }

    @Override
    public void measure(Executor loop, Consumer<NodeLoad> callback) {
        var partitions = new HashMap<PartitionId, PartitionLoad>();
        int[] remaining = {shards.size()};
        for (var shard : shards) {
            Shards.execute(shard.shard, () -> {
                var loads = shard.measure();
                loop.execute(() -> {
                    partitions.putAll(loads);
                    if (--remaining[0] == 0) callback.accept(nodeLoad(partitions));
                });
            });
        }
    }

    private NodeLoad nodeLoad(Map<PartitionId, PartitionLoad> partitions) {
        long totalBytes = 0;
        long spareBytes = 0;
        for (var directory : logDirectories.all()) {
            if (directory.status().state() == LogDirStatus.State.FAILED) continue;
            totalBytes += directory.space().totalBytes();
            spareBytes += directory.space().spareBytes();
        }
        return new NodeLoad(totalBytes, spareBytes, partitions);
    }

    /// The partitions of one event loop. Runs on that loop.
    private static final class ShardLoads {

        /// Traffic is measured over at least this time. Calls in between return the previous rates.
        private static final long MIN_PERIOD_NS = Duration.ofSeconds(10).toNanos();

        private final Shard shard;
        private final Clock clock;
        private long measuredNs;
        private Map<PartitionId, Totals> totals = Map.of();
        private Map<PartitionId, Traffic> traffic = Map.of();

        ShardLoads(Shard shard, Clock clock) {
            this.shard = shard;
            this.clock = clock;
            this.measuredNs = clock.monotonicNs();
        }

        Map<PartitionId, PartitionLoad> measure() {
            long periodNs = clock.monotonicNs() - measuredNs;
            if (periodNs >= MIN_PERIOD_NS) updateRates(periodNs);
            var loads = new HashMap<PartitionId, PartitionLoad>();
            for (var partition : shard.partitions()) {
                var led = traffic.getOrDefault(partition.id(), Traffic.NONE);
                loads.put(
                        partition.id(),
                        new PartitionLoad(partition.metrics().sizeBytes(), led, !partition.takesRecords()));
            }
            return loads;
        }

        private void updateRates(long periodNs) {
            var newTotals = new HashMap<PartitionId, Totals>();
            var newTraffic = new HashMap<PartitionId, Traffic>();
            for (var partition : shard.partitions()) {
                var id = partition.id();
                var metrics = partition.metrics();
                var before = totals.getOrDefault(id, Totals.ZERO);
                var now = new Totals(metrics.trafficBytes(), metrics.requests(), partition.isLeader());
                newTotals.put(id, now);
                if (now.isLeader()) newTraffic.put(id, now.since(before, periodNs));
                // until the next leader has measured a whole period
                else if (before.isLeader()) newTraffic.put(id, traffic.getOrDefault(id, Traffic.NONE));
            }
            measuredNs += periodNs;
            totals = newTotals;
            traffic = newTraffic;
        }
    }

    /// The counters of a partition at one time.
    private record Totals(long bytes, long requests, boolean isLeader) {

        static final Totals ZERO = new Totals(0, 0, false);

        Traffic since(Totals before, long periodNs) {
            return new Traffic(rate(before.bytes, bytes, periodNs), rate(before.requests, requests, periodNs));
        }

        /// A partition that was opened again counts from 0.
        private static long rate(long before, long now, long periodNs) {
            long count = now >= before ? now - before : now;
            return (long) (count * 1e9 / periodNs);
        }
    }
}
