package io.millrace.replica;

import io.millrace.model.LongestWaits;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.context.Peers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Reports how long the commits of a shard wait for each follower, and refuses waiting requests when this node is
/// [cut off][Peers#isCutOff]. Belongs to the shard's loop, and rests while no replicated partition is open.
final class ShardHealth {

    static final Refused CUT_OFF =
            new Refused(Errors.NOT_LEADER_OR_FOLLOWER, "this node is cut off from the metadata quorum");

    /// Further partitions are left out of a report.
    private static final int MAX_WAITS_PER_FOLLOWER = 256;

    private final ShardReplication replication;
    private final Peers peers;
    private final Collection<Partition> partitions;
    private boolean isScheduled;
    private boolean wasCutOff;

    /// @param partitions a live view of the replicated partitions
    ShardHealth(ShardReplication replication, Peers peers, Collection<Partition> partitions) {
        this.replication = replication;
        this.peers = peers;
        this.partitions = partitions;
    }

    void scheduleCheck() {
        if (isScheduled || partitions.isEmpty()) return;
        isScheduled = true;
        replication.loop().schedule(LongestWaits.SAMPLE_INTERVAL.toNanos(), this::check);
    }

    private void check() {
        isScheduled = false;
        scheduleCheck();
        reportWaits();
        boolean isCutOff = peers.isCutOff();
        if (isCutOff && !wasCutOff) List.copyOf(partitions).forEach(ShardHealth::refuseWaiters);
        wasCutOff = isCutOff;
    }

    private void reportWaits() {
        var waitsMs = new TreeMap<Integer, List<Long>>();
        long nowNs = replication.runningNs();
        for (var partition : partitions) {
            var leader = partition.role().leaderState();
            if (leader == null) continue;
            leader.pollWaits(replication.image(), nowNs, (node, waitMs) -> {
                var waits = waitsMs.computeIfAbsent(node, _ -> new ArrayList<>());
                if (waits.size() < MAX_WAITS_PER_FOLLOWER) waits.add(waitMs);
            });
        }
        if (!waitsMs.isEmpty()) peers.reportCommitWaits(waitsMs);
    }

    private static void refuseWaiters(Partition partition) {
        if (!partition.isCutOff()) return;
        partition.commitProgress().refuseAll(CUT_OFF);
        partition.deletions().refuseAll(CUT_OFF.code());
        partition.fetchWaiters().notifyReaders();
    }
}
