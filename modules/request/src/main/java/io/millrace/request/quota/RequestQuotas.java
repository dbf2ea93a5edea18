package io.millrace.request.quota;

import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.Clock;
import org.jspecify.annotations.Nullable;

/// Counts what one request uses of its client's quotas. Belongs to the loop of the connection.
public final class RequestQuotas {

    private final ClientQuotas quotas;
    private final QuotaUsage usage;
    private final Clock clock;

    /// The quota for which the client has to pause longest; null if it does not have to.
    private @Nullable QuotaType exceeded;

    private long pausedUntilNs;

    public RequestQuotas(ClientQuotas quotas, QuotaUsage usage, Clock clock) {
        this.quotas = quotas;
        this.usage = usage;
        this.clock = clock;
    }

    /// Counts an amount, in the unit of the quota, and lets the client pause if that is above the limit. Does
    /// nothing if the client has no such quota.
    public void use(QuotaType type, double amount) {
        var quota = quotas.find(type);
        if (quota == null) return;
        long nowNs = clock.monotonicNs();
        pause(type, usage.add(quota, amount, nowNs), nowNs);
    }

    /// Whether the client may create or delete partitions now; if so, counts them. The last change may exceed the
    /// limit. If it is refused, the client should repeat it after the pause.
    public boolean tryChangePartitions(int count) {
        var quota = quotas.find(QuotaType.CONTROLLER_MUTATION_RATE);
        if (quota == null) return true;
        long nowNs = clock.monotonicNs();
        long excessNs = usage.excessNs(quota, nowNs);
        if (excessNs == 0) usage.add(quota, count, nowNs);
        pause(QuotaType.CONTROLLER_MUTATION_RATE, excessNs, nowNs);
        return excessNs == 0;
    }

    /// Whether the client is above a quota that limits its fetches.
    public boolean isFetchingExceeded() {
        use(QuotaType.CONSUMER_BYTE_RATE, 0);
        use(QuotaType.REQUEST_PERCENTAGE, 0);
        return pauseNs() > 0;
    }

    /// The maximum size of a fetch response: what the client may read in a second. So it need not pause for long.
    public int limitFetchBytes(int maxBytes) {
        var quota = quotas.find(QuotaType.CONSUMER_BYTE_RATE);
        return quota == null ? maxBytes : (int) Math.clamp(quota.limit().perSecond(), 1, maxBytes);
    }

    /// For how many nanoseconds the client has to pause from now on.
    public long pauseNs() {
        return exceeded == null ? 0 : Math.max(0, pausedUntilNs - clock.monotonicNs());
    }

    /// The quota that [#pauseNs] results from.
    public @Nullable QuotaType exceeded() {
        return exceeded;
    }

    private void pause(QuotaType type, long pauseNs, long nowNs) {
        if (pauseNs == 0 || (exceeded != null && nowNs + pauseNs - pausedUntilNs <= 0)) return;
        exceeded = type;
        pausedUntilNs = nowNs + pauseNs;
    }
}
