package io.millrace.sim.cluster;

import io.millrace.logdir.PartitionName;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.sim.host.Host;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks what the replicas of a tiered partition have on their disks: a new replica copies no history (O8), and
/// no replica has other batches than the store (O5).
final class TieredReplicas {

    /// A replica as it was last seen.
    private record Replica(Host host, Partition partition) {}

    /// Where an empty replica may begin, as long as the partition has this leader epoch.
    private record Tail(int leaderEpoch, long firstOffset) {}

    private final TieredPartition partition;
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final Map<Integer, DormantReplica> dormant = new HashMap<>();
    private final Map<Integer, Tail> tails = new HashMap<>();

    TieredReplicas(TieredPartition partition) {
        this.partition = partition;
    }

    void onReplica(Host host, Partition replica) {
        dormant.remove(host.number());
        if (replica.isOffline()) return;
        var before = replicas.get(host.number());
        if (before == null || before.partition() != replica) {
            replicas.put(host.number(), new Replica(host, replica));
            if (replica.logEndOffset() == 0) noteTail(host.number());
        }
        if (!partition.remote().hasRecords()) tails.clear();
        if (tails.isEmpty() || replica.logEndOffset() == 0) return;
        var tail = tails.remove(host.number());
        long start = replica.tiers().local().startOffset();
        if (tail != null && tail.leaderEpoch() == partition.state().leaderEpoch() && start < tail.firstOffset())
            throw partition
                    .log()
                    .violation("O8", "the new replica on " + host, "copies from %d, before %s".formatted(start, tail));
    }

    void onDormant(int node, DormantReplica replica) {
        dormant.put(node, replica);
    }

    /// The tail begins with the leader's segment in which the store ends, as far as the leader knows.
    private void noteTail(int node) {
        tails.remove(node);
        var leader = replicas.get(partition.state().leader());
        if (leader == null || !leader.partition().isLeader()) return;
        var tiers = leader.partition().tiers();
        long first =
                tiers.local().segmentAt(tiers.remote().endOffset()).offsets().first();
        if (tiers.remote().hasRecords())
            tails.put(node, new Tail(leader.partition().state().leaderEpoch(), first));
    }

    /// Whether all replicas are in sync, and have only committed records.
    boolean areInSync() {
        var state = partition.state();
        if (!state.hasLeader() || !state.inSync().containsAll(state.replicas())) return false;
        return state.replicas().stream()
                .filter(node -> !isDormantIn(node, state.leaderEpoch()))
                .map(replicas::get)
                .allMatch(replica -> replica != null
                        && !replica.partition().isOffline()
                        && replica.partition().state().leaderEpoch() == state.leaderEpoch()
                        && replica.partition().highWatermark()
                                == replica.partition().logEndOffset());
    }

    private boolean isDormantIn(int node, int leaderEpoch) {
        var replica = dormant.get(node);
        return replica != null && replica.state().leaderEpoch() == leaderEpoch && replica.logEndOffset() == endOffset();
    }

    /// Where the longest log of the present replicas ends.
    long endOffset() {
        return partition.state().replicas().stream()
                .flatMap(node -> Stream.ofNullable(replicas.get(node)))
                .mapToLong(replica -> replica.partition().logEndOffset())
                .max()
                .orElse(0);
    }

    /// Compares the files of all replicas with the committed batches, when they [#areInSync] and all is uploaded.
    void checkFiles() {
        for (int node : partition.state().replicas()) {
            if (endOffset() == 0) continue; // it may have no files
            var replica = Objects.requireNonNull(replicas.get(node));
            var dir = replica.partition()
                    .logDir()
                    .resolve(new PartitionName(partition.topic(), partition.id().index()).directoryName());
            long start = replica.partition().tiers().local().startOffset();
            var batches = TableCheck.storedBatches(replica.host().disk(), dir).orElseThrow().stream()
                    .filter(batch -> batch.endOffset() > start)
                    .toList();
            partition.log().onStartOffset(partition.startOffset());
            partition.log().checkRange("O5", "the replica on " + replica.host(), batches, start, endOffset());
        }
    }

    @Override
    public String toString() {
        return "%s, %s, logs end at %d".formatted(partition.state(), partition.remote(), endOffset());
    }
}
