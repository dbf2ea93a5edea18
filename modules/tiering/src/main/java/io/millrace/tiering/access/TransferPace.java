package io.millrace.tiering.access;

import io.millrace.log.directory.LogDirectories;
import io.millrace.model.ByteRateLimiter;
import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Slows the uploads or the downloads of a node down while its commits suffer (docs/decisions/0019). Thread-safe.
///
/// The rate halves after an interval with a slow commit, and grows after any other interval that has used it. It
/// stays well above the rate of appends, so that uploads and a consumer still catch up. A node that appends
/// nothing has no limit.
public final class TransferPace {

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double NS_PER_SECOND = 1e9;

    /// For how long after the last append the limit applies.
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /// Twice the time between two runs of the tiering of a loop.
    private static final long SUSPENSION_NS = TimeUnit.SECONDS.toNanos(2);

    /// Slow commits during such a long pause were not caused by transfers.
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(2);

    /// Shorter pauses are put off until they add up.
    private static final long MIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /// However many transfers wait, pauses do not grow beyond this: neither a request nor a consumer may time out.
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long MIN_BYTES_PER_SECOND = 32 << 20;

    /// An upload counts its bytes up to three times: to verify them, to hash them, and to send them.
    private static final int MIN_BYTES_PER_APPENDED_BYTE = 4;

    private static final double GROWTH = 1.05;
    private static final long GROWTH_BYTES_PER_SECOND = 4 << 20;

    /// What the log directories of a node have done since its start.
    public record Writes(long bytes, long slowCommits) {

        public static Writes of(LogDirectories directories) {
            var all = directories.all();
            return new Writes(
                    all.stream()
                            .mapToLong(directory -> directory.space().writtenBytes())
                            .sum(),
                    all.stream()
                            .mapToLong(directory ->
                                    directory.commitPriority().slowCommits().count())
                            .sum());
        }
    }

    private final boolean isEnabled;
    private final Clock clock;
    private final Supplier<Writes> writes;
    private final ByteRateLimiter limiter = new ByteRateLimiter();
    private Writes before;
    private long intervalStartNs;
    private long limitEndNs;
    private long suspensionEndNs;
    private long transferredBytes;
    private long bytesPerSecond = MIN_BYTES_PER_SECOND;

    /// @param configuredBytesPerSecond the operator's limit, which replaces this pace; `Long.MAX_VALUE` for none
    public TransferPace(Clock clock, Supplier<Writes> writes, long configuredBytesPerSecond) {
        this.isEnabled = configuredBytesPerSecond == Long.MAX_VALUE;
        this.clock = clock;
        this.writes = writes;
        this.before = writes.get();
        this.intervalStartNs = clock.monotonicNs();
        this.limitEndNs = intervalStartNs;
        this.suspensionEndNs = intervalStartNs;
    }

    /// Lifts the limit for a moment. All transfers get faster, because an urgent transfer may be queued behind
    /// them.
    public synchronized void suspend() {
        suspensionEndNs = clock.monotonicNs() + SUSPENSION_NS;
    }

    public synchronized boolean isSuspended() {
        return clock.monotonicNs() - suspensionEndNs < 0;
    }

    /// Counts bytes that are about to be transferred, and returns how long they have to wait for earlier bytes.
    public synchronized long delayNs(long bytes) {
        if (!isEnabled) return 0;
        long nowNs = clock.monotonicNs();
        if (nowNs - intervalStartNs >= INTERVAL_NS) adapt(nowNs);
        transferredBytes += bytes;
        if (nowNs - limitEndNs >= 0 || isSuspended()) return 0;
        long delayNs = limiter.delayNs(nowNs, 0, bytesPerSecond);
        if (delayNs < MAX_PAUSE_NS) limiter.delayNs(nowNs, bytes, bytesPerSecond);
        return delayNs < MIN_PAUSE_NS ? 0 : delayNs;
    }

    private void adapt(long nowNs) {
        var now = writes.get();
        double seconds = (nowNs - intervalStartNs) / NS_PER_SECOND;
        double usedRate = transferredBytes / seconds;
        double minRate = MIN_BYTES_PER_SECOND + MIN_BYTES_PER_APPENDED_BYTE * (now.bytes() - before.bytes()) / seconds;
        double rate = (double) bytesPerSecond;
        if (now.slowCommits() > before.slowCommits() && nowNs - intervalStartNs < IDLE_NS) rate /= 2;
        else if (usedRate > rate / 2) rate = rate * GROWTH + GROWTH_BYTES_PER_SECOND;
        bytesPerSecond = (long) Math.max(minRate, rate);
        if (now.bytes() > before.bytes()) limitEndNs = nowNs + LINGER_NS;
        before = now;
        intervalStartNs = nowNs;
        transferredBytes = 0;
    }
}
