package io.millrace.coordinator.group.state;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The offsets of open transactions for one partition of a group.
///
/// The offset that is last in the log takes effect, in whatever order the transactions are committed.
final class PendingTxnOffsets {

    /// By producer id, in log order; null if a later offset has been committed.
    private final Map<Long, @Nullable CommittedOffset> byProducer = new LinkedHashMap<>();

    boolean isEmpty() {
        return byProducer.isEmpty();
    }

    void add(long producerId, CommittedOffset offset) {
        byProducer.remove(producerId);
        byProducer.put(producerId, offset);
    }

    /// A later offset was committed: none of these can take effect.
    void supersedeAll() {
        for (var entry : byProducer.entrySet()) entry.setValue(null);
    }

    /// Ends the producer's transaction.
    ///
    /// @return the newly committed offset; null if the committed offset does not change
    @Nullable
    CommittedOffset endTransaction(long producerId, boolean isCommit) {
        var offset = byProducer.get(producerId);
        if (isCommit && offset != null) supersedeBefore(producerId);
        byProducer.remove(producerId);
        return isCommit ? offset : null;
    }

    private void supersedeBefore(long producerId) {
        for (var entry : byProducer.entrySet()) {
            if (entry.getKey() == producerId) return;
            entry.setValue(null);
        }
    }

    /// Whether all these offsets can belong to the topic with this id.
    boolean mayBelongTo(Uuid id) {
        for (var offset : byProducer.values()) if (offset != null && !offset.mayBelongTo(id)) return false;
        return true;
    }
}
