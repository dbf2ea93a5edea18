package io.millrace.logdir;

import io.millrace.model.RateLimit;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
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
/// | 112 % | leaders admit no producers to the larger logs |
/// | 125 % | logs evict their oldest producers, idle or not: a follower or a recovery cannot refuse a batch |
///
/// Logs with few producers are exempt, so a careless client affects only the partitions that it writes to.
public final class ProducerBudget {

    private static final int EVICTION_PERCENT = 90;
    private static final int REFUSAL_PERCENT = 112;

    /// The exempt logs together take at most this part of the budget.
    private static final int EXEMPT_DIVISOR = 8;

    /// The producers that are admitted above the limit take this part of it until the first of them is idle.
    private static final int ADMISSION_DIVISOR = 10;

    /// A snapshot of this much state still fits into one buffer.
    private static final long MAX_LIMIT_BYTES = 1L << 30;

    private static final long STANDALONE_BYTES = 4 << 20;
    private static final Duration BURST = Duration.ofSeconds(1);

    private final MemoryAccount shared;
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
                new RateLimit(1000.0 * this.limitBytes / ADMISSION_DIVISOR / minIdle.toMillis(), BURST, minIdle);
        this.admittedUntilNs = new AtomicLong(nowNs);
        this.refusals = metrics.counter(
                "millrace_producers_refused_total", "Batches of new producers that were refused for lack of memory");
        this.idleEvictions = evictions(metrics, "idle");
        this.activeEvictions = evictions(metrics, "active");
        this.shared = metrics.memory();
        shared.track(usedBytes::get);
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
    ///
    /// @param hasOverflowed whether the log has got more producers than fit, as in a replay of its history. They
    ///                      only seem active then, and must not lock out all newcomers.
    public boolean tryAdmit(long logBytes, int addedBytes, boolean hasOverflowed, long nowNs) {
        if (usedPercent() < 100 || isExempt(logBytes)) return true;
        boolean isFull = usedPercent() >= REFUSAL_PERCENT && logBytes > equalShareBytes() && !hasOverflowed;
        if (isFull || RateLimit.excessNs(admittedUntilNs.get(), nowNs) > 0) {
            refusals.add(1);
            return false;
        }
        admittedUntilNs.updateAndGet(untilNs -> admissionRate.use(untilNs, addedBytes, nowNs));
        return true;
    }

    /// Whether a log whose producers take `logBytes` has to evict those that are idle.
    public boolean mustEvictIdle(long logBytes) {
        return usedPercent() >= EVICTION_PERCENT && !isExempt(logBytes);
    }

    /// The same for producers that may still retry.
    public boolean mustEvictActive(long logBytes) {
        return ownPercent() >= ClientState.PRODUCERS.maxPercent() && logBytes > equalShareBytes();
    }

    /// Counts the eviction of an idle producer.
    public void onIdleEvicted() {
        idleEvictions.add(1);
    }

    /// Counts the eviction of a producer that may still retry.
    public void onActiveEvicted() {
        activeEvictions.add(1);
    }

    /// The producers of one log have grown or shrunk.
    public void onResized(long oldBytes, long newBytes) {
        usedBytes.addAndGet(newBytes - oldBytes);
        logsWithProducers.addAndGet(Long.signum(newBytes) - Long.signum(oldBytes));
    }

    /// After this time without a batch, a producer is assumed to retry nothing.
    public Duration minIdle() {
        return minIdle;
    }

    public long usedPercent() {
        return shared.usedPercent(ClientState.PRODUCERS, ownPercent());
    }

    private long ownPercent() {
        return usedBytes.get() * 100 / limitBytes;
    }

    private boolean isExempt(long logBytes) {
        return logBytes <= equalShareBytes() / EXEMPT_DIVISOR;
    }

    private long equalShareBytes() {
        return limitBytes / Math.max(1, logsWithProducers.get());
    }
}
