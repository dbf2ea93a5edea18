package io.millrace.model.metrics;

import java.util.Locale;
import java.util.function.LongSupplier;

/// The kinds of state that grow with the behaviour of clients. Each has a budget, and all share one metric,
/// with the label `kind`.
public enum ClientState {
    PRODUCERS(8, 125),
    TRANSACTIONAL_IDS(24, 100),
    GROUPS(3, 106),
    GROUP_MEMBERS(32, 100),
    SHARE_STATES(32, 100),
    FETCH_SESSIONS(8, 100),
    SHARE_SESSIONS(8, 100),
    QUOTA_ENTITIES(64, 100),
    METRIC_SERIES(24, 100);

    /// Why a share group cannot begin in a partition, and what to do.
    public static final String SHARE_STATES_FULL = "the cluster's memory budget for share groups (share_states) is used"
            + " up; delete unused queues, share groups or topics, or give all nodes a larger heap";

    private final int heapDivisor;
    private final int maxPercent;

    ClientState(int heapDivisor, int maxPercent) {
        this.heapDivisor = heapDivisor;
        this.maxPercent = maxPercent;
    }

    /// The budget with its reserve for known clients, in percent of the budget. All of them fit into the heap.
    public int maxPercent() {
        return maxPercent;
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
