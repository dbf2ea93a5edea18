package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.coordinator.delivery.Acknowledgement;
import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// In which partitions the member of a share session still has records to acknowledge. Only the leader knows the
/// locks, and it may be another node by now, so this counts what has passed through the session. The session's
/// event loops share it under its lock.
public final class UnacknowledgedRecords {

    /// @param untilNs when the latest lock expires
    private record Held(long count, long untilNs) {}

    private final Map<PartitionId, Held> byPartition = HashMap.newHashMap(1);

    public synchronized void onDelivered(PartitionId partition, int count, long nowNs, long lockNs) {
        var before = byPartition.get(partition);
        long earlier = before == null || before.untilNs() - nowNs <= 0 ? 0 : before.count();
        byPartition.put(partition, new Held(earlier + count, nowNs + lockNs));
    }

    public synchronized void onAcknowledged(PartitionId partition, List<Acknowledgement> all, long nowNs, long lockNs) {
        var held = byPartition.remove(partition);
        if (held == null) return;
        long count = held.count();
        long untilNs = held.untilNs();
        for (var each : all) {
            if (each.type() == AcknowledgeType.RENEW) untilNs = nowNs + lockNs;
            else count -= each.offsets().count();
        }
        if (count > 0) byPartition.put(partition, new Held(count, untilNs));
    }

    /// Whether the member has records of a wanted partition.
    public synchronized boolean hasAny(Predicate<PartitionId> isWanted, long nowNs) {
        byPartition.values().removeIf(held -> held.untilNs() - nowNs <= 0);
        return byPartition.keySet().stream().anyMatch(isWanted);
    }
}
