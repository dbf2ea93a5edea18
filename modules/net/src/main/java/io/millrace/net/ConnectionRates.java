package io.millrace.net;

import io.millrace.model.RateLimit;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Limits how many connections per second the listeners that share it accept from clients: from each address, and
/// in total. Belongs to the loop that accepts connections.
///
/// Connections that come above the limit of their address are refused. Above the total limit, clients wait until
/// their connections are accepted.
public final class ConnectionRates {

    private static final Duration BURST = Duration.ofSeconds(10);
    private static final long CLEANUP_INTERVAL_NS = 1_000_000_000;

    /// At most this many addresses are remembered; connections from further ones are not limited meanwhile.
    private static final int MAX_ADDRESSES = 50_000;

    private RateLimit total;
    private long totalUsedUntilNs;
    private boolean isTotalUsed;
    private Limits limits = new Limits(Map.of(), 0);

    /// Until when the limit of an address is taken up, see [RateLimit].
    private final Map<InetAddress, Long> usedUntilNs = new HashMap<>();

    private long lastCleanupNs;

    /// The limits of addresses.
    ///
    /// @param byAddress connections per second
    /// @param otherwise for each address without a limit of its own; 0 for no limit
    public record Limits(Map<InetAddress, Double> byAddress, double otherwise) {

        public Limits {
            byAddress = Map.copyOf(byAddress);
        }
    }

    /// @param perSecond the limit for all addresses together
    public ConnectionRates(int perSecond) {
        total = rateLimit(perSecond);
    }

    /// Replaces the limit for all addresses together.
    public void setTotal(int perSecond) {
        total = rateLimit(perSecond);
    }

    /// Replaces the limits of addresses.
    public void setLimits(Limits limits) {
        this.limits = limits;
    }

    /// Whether a connection from this address may be accepted now; if so, counts it.
    boolean tryAccept(InetAddress address, long nowNs) {
        double perSecond = limits.byAddress().getOrDefault(address, limits.otherwise());
        if (perSecond == 0) return true;
        removeUnused(nowNs);
        var limit = rateLimit(perSecond);
        long before = usedUntilNs.getOrDefault(address, limit.unusedUntilNs(nowNs));
        if (RateLimit.excessNs(before, nowNs) > 0) return false;
        if (usedUntilNs.size() < MAX_ADDRESSES || usedUntilNs.containsKey(address))
            usedUntilNs.put(address, limit.use(before, 1, nowNs));
        return true;
    }

    /// Counts a connection that was accepted. Returns for how many nanoseconds no other should be accepted.
    long onAccepted(long nowNs) {
        totalUsedUntilNs = total.use(isTotalUsed ? totalUsedUntilNs : total.unusedUntilNs(nowNs), 1, nowNs);
        isTotalUsed = true;
        return RateLimit.excessNs(totalUsedUntilNs, nowNs);
    }

    private static RateLimit rateLimit(double perSecond) {
        return new RateLimit(perSecond, BURST, BURST);
    }

    /// Removes entries that are as good as none.
    private void removeUnused(long nowNs) {
        if (nowNs - lastCleanupNs < CLEANUP_INTERVAL_NS && !usedUntilNs.isEmpty()) return;
        lastCleanupNs = nowNs;
        usedUntilNs.values().removeIf(until -> nowNs - until > BURST.toNanos());
    }
}
