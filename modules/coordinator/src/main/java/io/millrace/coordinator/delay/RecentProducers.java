package io.millrace.coordinator.delay;

import java.util.LinkedHashMap;

/// The producers whose retries are recognized: those that wrote last. Any other producer would have to repeat a
/// much older request.
final class RecentProducers {

    private final int limit;

    /// The producer that was used last is the last.
    private final LinkedHashMap<Long, SourceBatches> producers = new LinkedHashMap<>();

    /// @param limit with more producers, the one that has been idle for the longest time is forgotten
    RecentProducers(int limit) {
        this.limit = limit;
    }

    /// The batches of a producer that is writing now.
    SourceBatches use(long producerId, long nowMs) {
        var known = producers.remove(producerId);
        if (known == null) known = new SourceBatches();
        known.lastUsedMs = nowMs;
        producers.put(producerId, known);
        if (producers.size() > limit) producers.pollFirstEntry();
        return known;
    }

    /// Forgets the producers that have no batch to repeat.
    void forgetIdle(long nowMs) {
        for (var eldest = producers.firstEntry(); eldest != null; eldest = producers.firstEntry()) {
            if (nowMs - eldest.getValue().lastUsedMs < ChunkIndex.KEPT_MS) break;
            producers.pollFirstEntry();
        }
    }

    boolean isEmpty() {
        return producers.isEmpty();
    }
}
