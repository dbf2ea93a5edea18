package io.millrace.metadata.balance;

import io.millrace.model.balance.Move;
import org.jspecify.annotations.Nullable;

/// Finds moves for one purpose. Stateful: it goes on where the last call stopped.
interface BalanceRule {

    /// Makes the next move in the planned cluster and returns it; null when this rule requires none.
    @Nullable
    Move next();
}
