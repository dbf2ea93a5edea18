package io.millrace.broker.split;

import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/// Keeps the batches of a connection in order after a request was refused. A producer without idempotence has more
/// requests on the way, which must not overtake the retry. Belongs to the connection's loop.
final class RefusedBatches {

    /// Further partitions are not kept in order.
    private static final int MAX_PARTITIONS = 1_024;

    /// Tells a retry, which may have more records than the refused batch.
    record FirstRecord(long timestampMs, int sequence) {}

    private final Map<PartitionId, FirstRecord> awaited = new HashMap<>();
    private long deadlineNs;

    /// Refuses a request, and until the deadline the requests behind it.
    void refuse(Map<PartitionId, FirstRecord> request, long newDeadlineNs) {
        deadlineNs = newDeadlineNs;
        request.forEach((partition, first) -> {
            if (awaited.size() < MAX_PARTITIONS) awaited.putIfAbsent(partition, first);
        });
    }

    boolean awaitsRetry(long nowNs) {
        if (!awaited.isEmpty() && nowNs - deadlineNs >= 0) awaited.clear();
        return !awaited.isEmpty();
    }

    /// False if the request is refused too, because it would overtake a retry.
    boolean admit(Map<PartitionId, FirstRecord> request) {
        boolean isNext = request.entrySet().stream()
                .allMatch(batch -> batch.getValue().equals(awaited.getOrDefault(batch.getKey(), batch.getValue())));
        if (isNext) request.keySet().forEach(awaited::remove);
        else refuse(request, deadlineNs);
        return isNext;
    }
}
