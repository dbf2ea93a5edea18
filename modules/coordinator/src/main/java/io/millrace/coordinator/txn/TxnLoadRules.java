package io.millrace.coordinator.txn;

import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Restarts timers and marker tasks after a coordinator failover or restart.
final class TxnLoadRules {

    private TxnLoadRules() {}

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            Collection<TransactionMetadata> transactions, long nowMs, TxnCoordinatorConfig config) {
        var effects = new ArrayList<Effect<TxnCommand, TxnResponse>>();
        for (var transaction : transactions) {
            boolean isUnderway = transaction.state() == TxnState.ONGOING
                    || transaction.state().isPrepared();
            if (isUnderway) effects.addAll(TxnDecisions.progressEffects(transaction, nowMs));
        }
        effects.add(TransactionalIdExpirationRules.nextScan(config));
        return new Decision<>(List.of(), effects);
    }
}
