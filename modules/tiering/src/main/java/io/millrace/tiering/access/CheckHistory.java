package io.millrace.tiering.access;

import io.millrace.metadata.balance.StoreHealth;

/// The recent checks of a store, from which its [StoreHealth] follows.
///
/// Nodes notice at different times that an outage begins or ends. Invariant: during an outage for all nodes, no
/// node is `WORKING` while another is `FAILED`, so no leadership moves. For that, a result counts only when it has
/// lasted for `settleNs`, and a success only for `settleNs`.
///
/// @param settleNs  longer than the time between two checks
/// @param hasPassed the result of the last check
/// @param sinceNs   since when the checks have had this result
/// @param lastNs    when the last check began
record CheckHistory(long settleNs, boolean hasPassed, long sinceNs, long lastNs) {

    CheckHistory after(boolean passes, long startedNs, long nowNs) {
        return new CheckHistory(settleNs, passes, passes == hasPassed ? sinceNs : nowNs, startedNs);
    }

    StoreHealth health(long nowNs) {
        if (nowNs - sinceNs < settleNs) return StoreHealth.UNKNOWN;
        if (!hasPassed) return StoreHealth.FAILED;
        return nowNs - lastNs < settleNs ? StoreHealth.WORKING : StoreHealth.UNKNOWN;
    }
}
