package io.millrace.coordinator.group.offset;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// An index from producers to the offsets in their open transactions. The offsets themselves are in
/// `GroupOffsets`.
public final class OpenTransactions {

    /// Identifies an offset: a group and a partition.
    public record PendingOffset(String group, String topic, int partition) {}

    /// By producer id: a producer has one transaction at a time.
    private final Map<Long, Set<PendingOffset>> pendingOffsets = new HashMap<>();

    private int size;

    /// The number of offsets in all open transactions.
    public int size() {
        return size;
    }

    public void add(long producerId, PendingOffset offset) {
        if (pendingOffsets
                .computeIfAbsent(producerId, _ -> new LinkedHashSet<>())
                .add(offset)) size++;
    }

    /// Ends the producer's transaction, and removes and returns its entries.
    public Set<PendingOffset> remove(long producerId) {
        var ended = pendingOffsets.remove(producerId);
        if (ended == null) return Set.of();
        size -= ended.size();
        return ended;
    }
}
