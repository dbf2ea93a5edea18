package io.millrace.request.quota;

import io.millrace.model.RateLimit;
import io.millrace.model.metrics.ClientState;
import io.millrace.request.quota.ClientQuotas.Quota;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// What clients have used of their quotas on this node. The event loops share it, because a client may have
/// connections on several; it is touched only for clients with a quota.
///
/// As many are remembered as fit into the budget. When there are more, those that have used least are forgotten,
/// once in a second; until then, the requests of new ones are limited one by one.
public final class QuotaUsage {

    /// The heap of an entry whose user and client id have usual lengths.
    static final int ENTRY_BYTES = 400;

    /// With more than 50,000, a cleanup would hold up its loop.
    static final int MAX_SHARERS = Math.clamp(
            ClientState.QUOTA_ENTITIES.budgetBytes(Runtime.getRuntime().maxMemory()) / ENTRY_BYTES, 1, 50_000);

    private static final long CLEANUP_INTERVAL_NS = 1_000_000_000;

    /// Until when the limit is taken up, see [RateLimit]. Another limit begins anew: the time until which a small one
    /// is taken up says nothing about a larger one.
    private final ConcurrentHashMap<Quota, Long> usedUntilNs = new ConcurrentHashMap<>();

    private final AtomicLong lastCleanupNs;

    public QuotaUsage(long nowNs) {
        lastCleanupNs = new AtomicLong(nowNs);
    }

    /// Adds an amount, also one above the limit. Returns for how many nanoseconds the clients should pause.
    long add(Quota quota, double amount, long nowNs) {
        var limit = quota.limit();
        removeUnused(nowNs);
        long firstUseNs = limit.use(limit.unusedUntilNs(nowNs), amount, nowNs);
        if (usedUntilNs.size() >= MAX_SHARERS && !usedUntilNs.containsKey(quota))
            return RateLimit.excessNs(firstUseNs, nowNs);
        long until = usedUntilNs.merge(quota, firstUseNs, (before, _) -> limit.use(before, amount, nowNs));
        return RateLimit.excessNs(until, nowNs);
    }

    /// For how many nanoseconds the clients should pause now.
    long excessNs(Quota quota, long nowNs) {
        var until = usedUntilNs.get(quota);
        return until == null ? 0 : RateLimit.excessNs(until, nowNs);
    }

    /// How much of the budget is used.
    public long usedPercent() {
        return 100L * size() / MAX_SHARERS;
    }

    /// The heap of all entries.
    public long usedBytes() {
        return (long) size() * ENTRY_BYTES;
    }

    int size() {
        return usedUntilNs.size();
    }

    /// Removes entries that are as good as none.
    private void removeUnused(long nowNs) {
        long last = lastCleanupNs.get();
        if (nowNs - last < CLEANUP_INTERVAL_NS || !lastCleanupNs.compareAndSet(last, nowNs)) return;
        usedUntilNs.values().removeIf(until -> nowNs - until > ClientQuotas.MAX_BURST.toNanos());
        if (usedUntilNs.size() >= MAX_SHARERS) removeLeastUsed(nowNs);
    }

    /// Removes at least a tenth of the entries.
    private void removeLeastUsed(long nowNs) {
        long[] remainingNs = usedUntilNs.values().stream()
                .mapToLong(until -> until - nowNs)
                .sorted()
                .toArray();
        long maxNs = remainingNs[remainingNs.length / 10];
        usedUntilNs.values().removeIf(until -> until - nowNs <= maxNs);
    }
}
