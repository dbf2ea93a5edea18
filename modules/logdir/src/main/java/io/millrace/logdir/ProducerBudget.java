package io.millrace.logdir;

import io.millrace.model.RateLimit;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.Metrics;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The heap that the logs of a node share for the state of producers. All event loops and file threads use it.
///
/// | Usage | Result |
/// |---|---|
/// | 90 % | logs evict idle producers |
/// | 100 % | leaders admit new producers only slowly |
/// | 150 % | logs evict their oldest producers, idle or not: a follower or a recovery cannot refuse a batch |
///
/// Logs with few producers are exempt, so a careless client affects only the partitions that it writes to.
public final class ProducerBudget {

    private static final int EVICTION_PERCENT = 90;
    private static final int OVERFLOW_PERCENT = 150;

    /// The exempt logs together take at most this part of the budget, and so do the producers that are admitted
    /// above the limit until the first of them is idle.
    private static final int RESERVE_DIVISOR = 8;

    /// A snapshot of this much state still fits into one buffer.
    private static final long MAX_LIMIT_BYTES = 1L << 30;

    private static final long STANDALONE_BYTES = 4 << 20;
    private static final Duration BURST = Duration.ofSeconds(1);

    private final long limitBytes;
    private final Duration minIdle;
    private final RateLimit admissionRate;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger logsWithProducers = new AtomicInteger();
    private final AtomicLong admittedUntilNs;
    private final Metrics.Counter refusals;
    private final Metrics.Counter idleEvictions;
    private final Metrics.Counter activeEvictions;

    /// @param minIdle after this time without a batch, a producer is assumed to retry nothing; positive
    public ProducerBudget(long limitBytes, Duration minIdle, Metrics metrics, long nowNs) {
        this.limitBytes = Math.min(limitBytes, MAX_LIMIT_BYTES);
        this.minIdle = minIdle;
        this.admissionRate =
                new RateLimit(1000.0 * this.limitBytes / RESERVE_DIVISOR / minIdle.toMillis(), BURST, minIdle);
        this.admittedUntilNs = new AtomicLong(nowNs);
        this.refusals = metrics.counter(
                "millrace_producers_refused_total", "Batches of new producers that were refused for lack of memory");
        this.idleEvictions = evictions(metrics, "idle");
        this.activeEvictions = evictions(metrics, "active");
        ClientState.PRODUCERS.exportUsage(metrics, this::usedPercent);
    }

    /// A small budget that is not the node's.
    public static ProducerBudget standalone(long nowNs) {
        return new ProducerBudget(STANDALONE_BYTES, Duration.ofDays(1), Metrics.NONE, nowNs);
    }

    private static Metrics.Counter evictions(Metrics metrics, String state) {
        return metrics.counter(
                "millrace_producers_evicted_total",
                "Producers that a partition has forgotten before they expired, for lack of memory",
                "state",
                state);
    }

    /// Whether a log whose producers take `logBytes` may get another producer of `addedBytes`.
    public boolean tryAdmit(long logBytes, int addedBytes, long nowNs) {
        if (usedBytes.get() < limitBytes || isExempt(logBytes)) return true;
        if (RateLimit.excessNs(admittedUntilNs.get(), nowNs) > 0) {
            refusals.add(1);
            return false;
        }
        admittedUntilNs.updateAndGet(untilNs -> admissionRate.use(untilNs, addedBytes, nowNs));
        return true;
    }

    /// Whether a log whose producers take `logBytes` has to evict a producer that was last seen `idleNs` ago.
    public boolean mustEvict(long logBytes, long idleNs) {
        return isIdle(idleNs)
                ? usedPercent() >= EVICTION_PERCENT && !isExempt(logBytes)
                : usedPercent() >= OVERFLOW_PERCENT && logBytes > equalShareBytes();
    }

    /// Counts an eviction.
    public void onEvicted(long idleNs) {
        (isIdle(idleNs) ? idleEvictions : activeEvictions).add(1);
    }

    /// The producers of one log have grown or shrunk.
    public void onResized(long oldBytes, long newBytes) {
        usedBytes.addAndGet(newBytes - oldBytes);
        logsWithProducers.addAndGet(Long.signum(newBytes) - Long.signum(oldBytes));
    }

    public long usedPercent() {
        return usedBytes.get() * 100 / limitBytes;
    }

    private boolean isIdle(long idleNs) {
        return idleNs >= minIdle.toNanos();
    }

    private boolean isExempt(long logBytes) {
        return logBytes <= equalShareBytes() / RESERVE_DIVISOR;
    }

    private long equalShareBytes() {
        return limitBytes / Math.max(1, logsWithProducers.get());
    }
}
