package io.millrace.disk;

import io.millrace.model.Clock;
import io.millrace.model.LongestWaits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the waits for a disk, and detects that it does not respond: a write has been waiting for [#TIMEOUT],
/// and no sync has completed in that time. A disk that is only slow completes some. Thread-safe.
///
/// Nothing can be interrupted while it waits for a disk, so somebody else has to call [#check] periodically, on a
/// thread that does not wait for this disk.
public final class StallDetector {

    /// Others lead the partitions of the node within a second after that.
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// After a longer time without a check, this process is assumed to have been paused. Its disk could not
    /// respond.
    private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

    /// A disk that did not respond is trusted again after it has responded for this long.
    private static final Duration PROBATION = Duration.ofSeconds(10);

    private final Clock clock;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();
    private final AtomicLong longestCommitNs = new AtomicLong(-1);
    private volatile long lastSyncNs;
    private volatile String refusal = "";
    private volatile boolean isStalled;
    private volatile boolean isOnProbation;

    /// When the disk was last found stalled. Only valid during the probation.
    private volatile long lastStalledNs;

    // Guarded by this object's lock:
    private long lastCheckNs;
    private long resumedNs;

    public StallDetector(Clock clock) {
        this.clock = clock;
        this.lastSyncNs = clock.monotonicNs();
        this.lastCheckNs = lastSyncNs;
        this.resumedNs = lastSyncNs;
    }

    /// Something that waits for the disk; closed when it is done.
    public final class Wait implements AutoCloseable {

        private final long startNs = clock.monotonicNs();

        private Wait() {}

        /// Ends the wait of a commit. Other writes go to the page cache, so their times say nothing about the disk.
        public void closeCommit() {
            longestCommitNs.accumulateAndGet(clock.monotonicNs() - startNs, Math::max);
            close();
        }

        @Override
        public void close() {
            waits.remove(this);
        }
    }

    /// Begins to wait for the disk. Not for background work, which may take long.
    public Wait begin() {
        var wait = new Wait();
        waits.add(wait);
        return wait;
    }

    /// The waits since the last call.
    public LongestWaits pollWaits() {
        long nowNs = clock.monotonicNs();
        long ongoingNs =
                waits.stream().mapToLong(wait -> nowNs - wait.startNs).max().orElse(-1);
        return new LongestWaits(longestCommitNs.getAndSet(-1), ongoingNs);
    }

    /// A sync has completed, of any file.
    public void onSynced() {
        lastSyncNs = clock.monotonicNs();
        refusal = "";
    }

    /// The operating system refuses to write, for a reason that may pass, such as too many open files.
    public void onRefused(String reason) {
        refusal = reason;
    }

    /// Updates [#isStalled] and [#isOnProbation]. Does not wait for the disk.
    public synchronized void check() {
        long nowNs = clock.monotonicNs();
        if (nowNs - lastCheckNs > MAX_CHECK_INTERVAL.toNanos()) resumedNs = nowNs;
        lastCheckNs = nowNs;
        boolean hasOverdueWait = waits.stream().anyMatch(wait -> nowNs - wait.startNs > TIMEOUT.toNanos());
        boolean hasSynced = nowNs - lastSyncNs <= TIMEOUT.toNanos();
        isStalled = hasOverdueWait && !hasSynced && nowNs - resumedNs > TIMEOUT.toNanos();
        if (isStalled) lastStalledNs = nowNs;
        isOnProbation = isStalled || (isOnProbation && nowNs - lastStalledNs < PROBATION.toNanos());
    }

    /// Whether the disk did not respond at the last check.
    public boolean isStalled() {
        return isStalled;
    }

    /// Why the disk cannot be relied on, for people.
    ///
    /// @param dir a directory on the disk
    public String reason(Path dir) {
        if (isStalled && !refusal.isEmpty()) return "the disk of %s cannot be written now: %s".formatted(dir, refusal);
        return isStalled
                ? "the disk of %s does not respond".formatted(dir)
                : "the disk of %s did not respond until %d s ago"
                        .formatted(dir, (clock.monotonicNs() - lastStalledNs) / 1_000_000_000);
    }

    /// Whether the disk does not respond, or did not until recently.
    public boolean isOnProbation() {
        return isOnProbation;
    }
}
