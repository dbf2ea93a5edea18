package io.millrace.queue.delivery;

import io.millrace.model.IgnoredHeader;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Remembers which delivery headers in a partition have had no effect, for the description of a queue.
/// Belongs to the loop of the partition.
final class HeaderMonitor {

    private static final long REMEMBER_MS = 600_000;

    /// Deliveries in plain order parse no records. So they are sampled, once a second on average.
    private static final long SAMPLE_INTERVAL_MS = 1_000;

    private static final int MAX_SAMPLE_BURST = 20;

    private final DeliverySource source;
    private final Map<IgnoredHeader, Long> seenMs = new EnumMap<>(IgnoredHeader.class);
    private long nextSampleMs = Long.MIN_VALUE;

    HeaderMonitor(DeliverySource source) {
        this.source = source;
    }

    /// Without those that the settings honour by now.
    List<IgnoredHeader> ignored() {
        if (source.settings().order().byPriority()) seenMs.remove(IgnoredHeader.PRIORITY_OFF);
        if (source.settings().ttlMs() >= 0) seenMs.remove(IgnoredHeader.TTL_OFF);
        seenMs.values().removeIf(atMs -> source.context().nowMs() - atMs > REMEMBER_MS);
        return List.copyOf(seenMs.keySet());
    }

    void onSeen(Set<IgnoredHeader> headers) {
        for (var header : headers) seenMs.put(header, source.context().nowMs());
    }

    void onDelivered(AcquireResult.Acquired acquired) {
        long nowMs = source.context().nowMs();
        if (nowMs < nextSampleMs
                || source.settings().isOrdered()
                || acquired.records().isEmpty()) return;
        nextSampleMs = Math.max(nextSampleMs, nowMs - MAX_SAMPLE_BURST * SAMPLE_INTERVAL_MS) + SAMPLE_INTERVAL_MS;
        new TraitsReader(source).sample(acquired.records().getFirst().offsets().first());
    }
}
