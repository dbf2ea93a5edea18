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
    private static final long INTERVAL_NS = 700_000;

    /// Spacing begins at this score. A commit during which an append has arrived adds 1, and any other takes 2
    /// away.
    private static final int BUSY_SCORE = 256;

    /// Spacing ends after so many commits in a row without such an append.
    private static final int MAX_QUIET_COMMITS = 8;

    /// After so many, a few commits without spacing have to show that it is still needed.
    private static final int MAX_SPACED_COMMITS = 2_000;

    private int score;
    private int quietCommits;
    private int spacedCommits;
    private long lastStartNs;

    void onCommitStart(long nowNs) {
        lastStartNs = nowNs;
    }

    void onCommitEnd(boolean hasPendingAppends) {
        if (score < BUSY_SCORE) {
            score = Math.max(0, score + (hasPendingAppends ? 1 : -2));
            spacedCommits = 0;
            quietCommits = 0;
            return;
        }
        quietCommits = hasPendingAppends ? 0 : quietCommits + 1;
        if (quietCommits == MAX_QUIET_COMMITS) score = 0;
        else if (++spacedCommits == MAX_SPACED_COMMITS) score -= BUSY_SCORE / 8;
    }

    /// How long the next commit has to wait.
    long delayNs(long nowNs) {
        return score < BUSY_SCORE ? 0 : Math.max(0, lastStartNs + INTERVAL_NS - nowNs);
    }
}
