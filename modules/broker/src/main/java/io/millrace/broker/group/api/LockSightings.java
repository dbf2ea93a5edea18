package io.millrace.broker.group.api;

import io.millrace.coordinator.sharestate.RecordLock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Tells whether stored locks are still held. A lock ends by the wall clock, which may be set back. So it also
/// ends when it has been seen unchanged for its whole length. Shared by the event loops.
final class LockSightings {

    /// The oldest sighting is forgotten then, which only prolongs its lock.
    private static final int MAX_LOCKS = 10_000;

    private final SequencedMap<RecordLock, Long> firstSeenNs = new LinkedHashMap<>();

    synchronized boolean isHeld(RecordLock lock, long wallMs, long nowNs) {
        if (lock.remainingMs(wallMs) <= 0) return false;
        long seenNs = nowNs - firstSeenNs.computeIfAbsent(lock, _ -> nowNs);
        if (firstSeenNs.size() > MAX_LOCKS) firstSeenNs.pollFirstEntry();
        return TimeUnit.NANOSECONDS.toMillis(seenNs) < lock.lengthMs();
    }
}
