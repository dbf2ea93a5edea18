package io.millrace.logdir;

/// Spaces the commits of event loops that would otherwise follow each other without a break (docs/decisions/0056).
/// On a fast disk, each of them would have a request or two, and cost several wake-ups.
///
/// Clients that wait for their acknowledgements would only lose by that. They show because spacing gathers all
/// their appends in one commit, so that none arrives during it.
///
/// Guarded by the lock of [CommitScheduler].
final class CommitSpacing {
    /// The shortest time between the starts of two spaced commits.
    static final long INTERVAL_NS = 700_000;

    /// Spacing ends after so many commits in a row during which no append has arrived.
    static final int QUIET_COMMITS = 8;

    /// It begins after so many commits without such a row.
    static final int BUSY_COMMITS = 256;

    private long quietCommits;
    private long busyCommits;
    private long lastStartNs;

    void onCommitStart(long nowNs) {
        lastStartNs = nowNs;
    }

    void onCommitEnd(boolean hasPendingAppends) {
        quietCommits = hasPendingAppends ? 0 : quietCommits + 1;
        busyCommits = quietCommits >= QUIET_COMMITS ? 0 : busyCommits + 1;
    }

    /// How long the next commit has to wait.
    long delayNs(long nowNs) {
        return busyCommits < BUSY_COMMITS ? 0 : Math.max(0, lastStartNs + INTERVAL_NS - nowNs);
    }
}
