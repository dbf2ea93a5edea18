package io.millrace.logdir.commit;

/// Decides whether a commit waits for more appends, which saves syncs and CPU time (docs/decisions/0014).
///
/// If commits follow each other closely, the next one is expected to have as many logs as the last. It is
/// delayed until it has them, for a fraction of a millisecond at most. After a pause nothing is expected.
///
/// Guarded by the lock of [CommitScheduler].
final class CommitDelay {

    /// A longer time without appends is a pause.
    private static final long MAX_IDLE_NS = 200_000;

    private int lastLogCount;
    private long lastEndNs;
    private boolean isDelaying;

    /// Call this when a commit is scheduled. Returns whether it is delayed.
    ///
    /// @param pendingLogs how many logs have appends for it
    boolean tryBegin(int pendingLogs, long nowNs) {
        isDelaying = pendingLogs < lastLogCount && nowNs - lastEndNs <= MAX_IDLE_NS;
        return isDelaying;
    }

    /// Call this after an append. Returns true once, when a delayed commit has all logs that it expects.
    boolean tryEnd(int pendingLogs) {
        if (!isDelaying || pendingLogs < lastLogCount) return false;
        isDelaying = false;
        return true;
    }

    void onCommitStart(int logCount) {
        lastLogCount = logCount;
        isDelaying = false;
    }

    void onCommitEnd(long nowNs) {
        lastEndNs = nowNs;
    }
}
