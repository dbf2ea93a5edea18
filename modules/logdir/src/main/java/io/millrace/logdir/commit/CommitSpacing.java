package io.millrace.logdir.commit;

/// Spaces the commits of event loops that would otherwise follow each other without a break (docs/decisions/0056).
/// On a fast disk, each of them would have a request or two, and cost several wake-ups.
///
/// Clients that wait for their acknowledgements would only lose by that. So spacing alternates with short probes
/// without it, and ends early if the throughput falls below that of the last probe.
///
/// Guarded by the lock of [CommitScheduler].
final class CommitSpacing {
    /// The shortest time between the starts of two spaced commits.
    private static final long INTERVAL_NS = 700_000;

    /// Commits that are further apart by themselves are not spaced.
    private static final long MAX_BUSY_INTERVAL_NS = 480_000;

    private static final int PROBE_COMMITS = 64;

    /// The length of a probe after spacing has cost throughput.
    private static final int LONG_PROBE_COMMITS = 512;

    private static final int MIN_SPACED_COMMITS = 16;
    private static final int MAX_SPACED_COMMITS = 4_000;
    private static final double MIN_THROUGHPUT_RATIO = 0.8;

    private boolean isSpacing;
    private int probeCommits = PROBE_COMMITS;
    private double probeBytesPerNs;
    private long lastStartNs;

    // since the probe or the spacing began
    private long phaseStartNs;
    private int commits;
    private long bytes;
    private boolean hasOverlap;

    void onCommitStart(long commitBytes, long nowNs) {
        lastStartNs = nowNs;
        commits++;
        bytes += commitBytes;
        long elapsedNs = Math.max(1, nowNs - phaseStartNs);
        double bytesPerNs = (double) bytes / elapsedNs;
        if (isSpacing) {
            boolean isSlower = commits >= MIN_SPACED_COMMITS && bytesPerNs < MIN_THROUGHPUT_RATIO * probeBytesPerNs;
            probeCommits = isSlower ? LONG_PROBE_COMMITS : PROBE_COMMITS;
            if (isSlower || commits == MAX_SPACED_COMMITS) beginPhase(false);
        } else if (commits == probeCommits) {
            probeBytesPerNs = bytesPerNs;
            beginPhase(hasOverlap && elapsedNs / commits < MAX_BUSY_INTERVAL_NS);
        }
    }

    /// @param hasPendingAppends never so with a single writer
    void onCommitEnd(boolean hasPendingAppends) {
        hasOverlap |= hasPendingAppends;
    }

    private void beginPhase(boolean spaces) {
        isSpacing = spaces;
        phaseStartNs = lastStartNs;
        commits = 0;
        bytes = 0;
        hasOverlap = false;
    }

    /// How long the next commit has to wait.
    long delayNs(long nowNs) {
        return isSpacing ? Math.max(0, lastStartNs + INTERVAL_NS - nowNs) : 0;
    }
}
