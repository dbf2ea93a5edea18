package io.millrace.metadata.history;

/// How many leader epochs a fork skips at least. They keep epochs unique; to learn about a fork, ask [History].
public final class EpochGaps {

    /// After a start without all voters.
    public static final int PARTIAL_START = 100;

    /// After a restore or a recovery. Epochs must be higher than those in any log, or replicas would not find where
    /// they diverge.
    public static final int RESTORE = 100_000;

    private EpochGaps() {}
}
