package io.millrace.broker.fetch;

import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.FetchRequestData;
import org.jspecify.annotations.Nullable;

/// The fetch sessions of one event loop. Both the number of sessions and the number of partitions in them are
/// limited.
///
/// Eviction follows Kafka. A new session replaces the least recently used one, if that has been unused for at
/// least two minutes. Otherwise, if the number of sessions is at its limit, it replaces the smallest session that
/// is at least two minutes old, if that is smaller than the new one. If nothing can be evicted, the client fetches
/// without a session.
final class FetchSessionCache {

    private static final long MIN_AGE_NS = 120_000_000_000L;

    private final int maxSessions;
    private final int maxPartitions;
    private final SessionMemory memory;
    private final Random random;
    private final Map<Integer, FetchSession> sessions = new LinkedHashMap<>();
    private int partitions;

    FetchSessionCache(int maxSessions, int maxPartitions, SessionMemory memory, Random random) {
        this.maxSessions = maxSessions;
        this.maxPartitions = maxPartitions;
        this.memory = memory;
        this.random = random;
    }

    @Nullable
    FetchSession get(int id) {
        return sessions.get(id);
    }

    void remove(int id) {
        var removed = sessions.remove(id);
        if (removed != null) resize(-removed.weight());
    }

    private void resize(int addedPartitions) {
        partitions += addedPartitions;
        memory.onResized(addedPartitions);
    }

    /// Creates a session with the partitions of the request. Null if the cache is full and nothing can be evicted.
    @Nullable
    FetchSession open(FetchRequestData request, boolean usesTopicIds, long nowNs) {
        int id;
        do {
            id = 1 + random.nextInt(Integer.MAX_VALUE - 1);
        } while (sessions.containsKey(id));
        var session = new FetchSession(id, usesTopicIds, nowNs);
        session.update(request);
        if (session.weight() > maxPartitions) return null;
        if (!evictForSession(session.size(), nowNs) || !evictForPartitions(session.weight(), nowNs)) return null;
        sessions.put(id, session);
        resize(session.weight());
        return session;
    }

    /// Applies the changes of a request to `session`. False if the partitions that it adds exceed the limit: then
    /// the session has been removed.
    boolean update(FetchSession session, FetchRequestData request, long nowNs) {
        session.startFetch(nowNs);
        int before = session.weight();
        session.update(request);
        int added = session.weight() - before;
        boolean fits = session.weight() <= maxPartitions && evictForPartitions(added, nowNs);
        resize(added);
        if (!fits) remove(session.id());
        return fits;
    }

    /// The number of partitions in all sessions.
    int partitions() {
        return partitions;
    }

    private boolean evictForSession(int size, long nowNs) {
        if (sessions.size() < maxSessions) return true;
        var stale = findUnused(nowNs);
        var evicted = stale == null ? findSmallerThan(size, nowNs) : stale;
        if (evicted == null) return false;
        remove(evicted.id());
        return true;
    }

    private boolean evictForPartitions(int size, long nowNs) {
        while (size > maxPartitions - partitions || !memory.admits(size)) {
            var stale = findUnused(nowNs);
            if (stale == null) return false;
            remove(stale.id());
        }
        return true;
    }

    /// The least recently used session, if it has been unused for at least two minutes.
    private @Nullable FetchSession findUnused(long nowNs) {
        FetchSession oldest = null;
        for (var session : sessions.values()) {
            if (oldest == null || session.lastUsedNs() < oldest.lastUsedNs()) oldest = session;
        }
        return oldest != null && isUnused(oldest, nowNs) ? oldest : null;
    }

    /// The smallest session that is at least two minutes old, if it has fewer than `size` partitions.
    private @Nullable FetchSession findSmallerThan(int size, long nowNs) {
        FetchSession smallest = null;
        for (var session : sessions.values()) {
            if (nowNs - session.createdNs() < MIN_AGE_NS) continue;
            if (smallest == null || session.size() < smallest.size()) smallest = session;
        }
        return smallest != null && smallest.size() < size ? smallest : null;
    }

    private static boolean isUnused(FetchSession session, long nowNs) {
        return nowNs - session.lastUsedNs() >= MIN_AGE_NS;
    }

    /// For the threads that collect metrics, which may see earlier counts.
    long usedPercent() {
        return new SessionLimits(maxSessions, maxPartitions).usedPercent(sessions.size(), partitions);
    }
}
