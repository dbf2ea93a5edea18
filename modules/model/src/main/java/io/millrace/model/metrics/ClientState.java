package io.millrace.model.metrics;

import java.util.Locale;
import java.util.function.LongSupplier;

/// The kinds of state that grow with the behaviour of clients. Each has a budget, and all share one metric,
/// with the label `kind`.
public enum ClientState {
    PRODUCERS(8),
    TRANSACTIONAL_IDS(12),
    GROUPS(3),
    GROUP_MEMBERS(16),
    SHARE_STATES(16),
    FETCH_SESSIONS(8),
    SHARE_SESSIONS(8),
    QUOTA_ENTITIES(32),
    METRIC_SERIES(8);

    private final int heapDivisor;

    ClientState(int heapDivisor) {
        this.heapDivisor = heapDivisor;
    }

    /// How much of a heap this kind may take.
    public long budgetBytes(long heapBytes) {
        return heapBytes / heapDivisor;
    }

    /// Exports how much of the budget is used. If the budget is divided, the fullest part counts.
    public void exportUsage(Metrics metrics, LongSupplier percent) {
        metrics.gauge(
                "millrace_client_state_used_percent",
                "How much of the budget for a kind of state of clients is used; from 100 on, newcomers are refused",
                percent,
                "kind",
                label());
    }

    /// The value of the label `kind`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
