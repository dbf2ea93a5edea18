package io.millrace.replica;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.model.InsertionOrdered;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.fetch.Follower;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the corrupt logs of a shard from other replicas.
///
/// First the controller is asked to remove this replica from the ISR, and not to let it lead. Then the replica
/// follows the leader. As soon as that has responded, the log is truncated where the corruption begins, and
/// fetched again. If no other replica has all records, the log is kept as it is.
///
/// The controller may name a leader that cannot respond: its disk may have failed just now. Then the intact
/// records of this replica may be the only ones, so they are kept until the leader has responded.
///
/// Invariant: a log is never truncated below an offset that this node has reported as durable in the current
/// leader epoch. The controller's response starts a new leader epoch, and until it arrives, a corrupt log does not
/// follow a leader in an epoch that is new to it.
final class CorruptReplicas {

    /// The controller's decision about a corrupt replica.
    private sealed interface Decision {

        /// The replica is out of the ISR from leader epoch `epoch` on, and may be truncated.
        record Excluded(int epoch) implements Decision {}

        /// No other replica has all records, so this one is kept. The controller is asked again later.
        record Retained(long retryAtNs) implements Decision {}
    }

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);

    private final ShardContext context;
    private final Loop loop;
    private final Map<Partition, Decision> decisions = new HashMap<>();

    /// The partitions in the request to the controller that has no response yet.
    private Set<Partition> requested = Set.of();

    CorruptReplicas(ShardContext context, Loop loop) {
        this.context = context;
        this.loop = loop;
    }

    /// Whether the partition may start to follow its leader with the log as it is. While the controller is asked
    /// again, the replica follows no other leader: it would report records that it may have to truncate.
    boolean mayFollow(Partition partition) {
        boolean isRetained = isRetained(partition) && !requested.contains(partition);
        return !partition.hasCorruptRecords() || isRetained || isExcluded(partition);
    }

    /// Whether the controller has removed the replica from the ISR, in this leader epoch or an earlier one.
    private boolean isExcluded(Partition partition) {
        var leadership = partition.leadership();
        return decisions.get(partition) instanceof Decision.Excluded(int epoch)
                && leadership.epoch() >= epoch
                && !leadership.isInSyncOrEligible();
    }

    /// What a follower does with the first response of its leader in an epoch: truncates its log where the
    /// corruption begins. Null if it has nothing to restore.
    Follower.@Nullable Action restoration(Partition partition) {
        if (!partition.hasCorruptRecords() || !isExcluded(partition)) return null;
        long end = partition.firstCorruptOffset();
        LOG.warn(
                "partition {} has corrupt records from offset {} on: truncating there and fetching again from node {}",
                partition,
                end,
                partition.state().leader());
        // the state of the producers cannot be rebuilt from records whose markers are purged
        boolean isPurged = end < partition.log().purges().point().end();
        return isPurged ? new Follower.Action.StartAnew() : new Follower.Action.Truncate(end);
    }

    /// Whether the controller has decided to keep the replica, because no other one has all records.
    boolean isRetained(Partition partition) {
        return decisions.get(partition) instanceof Decision.Retained;
    }

    /// The partition is not open on this shard any more.
    void onPartitionClosed(Partition partition) {
        decisions.remove(partition);
    }

    /// Takes the next step for each of `partitions` that is corrupt.
    void check(Collection<Partition> partitions, long nowNs) {
        var due = new LinkedHashMap<PartitionId, Partition>();
        for (var partition : partitions) {
            if (!partition.hasCorruptRecords()) continue;
            switch (decisions.get(partition)) {
                case Decision.Excluded(int epoch) -> follow(partition, epoch);
                case Decision.Retained(long retryAtNs) when nowNs < retryAtNs -> {}
                case null, default -> due.put(partition.id(), partition);
            }
        }
        if (!due.isEmpty() && requested.isEmpty()) requestReset(due);
    }

    private void requestReset(Map<PartitionId, Partition> due) {
        requested = InsertionOrdered.copyOf(due.values());
        context.peers()
                .sendCommand(new ResetCorruptReplicas(context.nodeId(), List.copyOf(due.keySet())), loop)
                .thenAccept(response -> {
                    requested = Set.of();
                    if (response instanceof ControllerResponse.IsrAltered(var partitions)) {
                        for (var result : partitions) {
                            var partition = due.get(result.partition());
                            if (partition != null) onResponse(partition, result);
                        }
                    } else {
                        LOG.info(
                                "{} partitions are corrupt, and cannot be removed from their ISR now: {}",
                                due.size(),
                                response);
                    }
                });
    }

    private void onResponse(Partition partition, AlteredIsr response) {
        if (partition.isOffline()) return;
        if (response.code() == Errors.NONE && response.state() != null) {
            decisions.put(partition, new Decision.Excluded(response.state().leaderEpoch()));
            return;
        }
        LOG.error(
                "partition {} has corrupt records that no other replica can restore now: {}",
                partition,
                response.code());
        decisions.put(partition, new Decision.Retained(context.clock().monotonicNs() + RETRY_NS));
        partition.role().followDespiteCorruption();
    }

    private void follow(Partition partition, int epoch) {
        var leadership = partition.leadership();
        if (leadership.epoch() < epoch || !leadership.state().hasLeader()) return;
        if (leadership.isInSyncOrEligible()) {
            // it is in the ISR or eligible again despite the corruption, so the controller has to decide anew
            decisions.remove(partition);
            return;
        }
        partition.role().followDespiteCorruption();
    }
}
