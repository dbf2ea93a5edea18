package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.ExpireTransactionalIds;
import io.millrace.coordinator.txn.TxnRecord.TransactionalIdExpired;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Expires transactional ids that have not been used for `transactional.id.expiration.ms`, except those with an
/// open or prepared transaction.
///
/// A scan covers all ids in batches, so that no command blocks the event loop for long.
final class TransactionalIdExpirationRules {

    private static final int MAX_IDS_PER_BATCH = 1_024;
    private static final long BATCH_INTERVAL_MS = 1;
    private static final String TIMER_KEY = "expiry";

    private TransactionalIdExpirationRules() {}

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            Map<String, TransactionMetadata> transactions,
            ExpireTransactionalIds expire,
            long nowMs,
            TxnCoordinatorConfig config) {
        var ids = expire.ids() == null ? List.copyOf(transactions.keySet()) : expire.ids();
        int end = Math.min(ids.size(), expire.nextIndex() + MAX_IDS_PER_BATCH);
        var records = new ArrayList<TxnRecord>();
        for (var id : ids.subList(expire.nextIndex(), end)) {
            var current = transactions.get(id);
            if (current != null && isExpired(current, nowMs, config)) records.add(new TransactionalIdExpired(id));
        }
        var nextTimer = end < ids.size()
                ? new SetTimer<TxnCommand, TxnResponse>(
                        TIMER_KEY, BATCH_INTERVAL_MS, new ExpireTransactionalIds(ids, end))
                : nextScan(config);
        return new Decision<>(records, List.of(nextTimer));
    }

    static SetTimer<TxnCommand, TxnResponse> nextScan(TxnCoordinatorConfig config) {
        return new SetTimer<>(TIMER_KEY, config.checkEveryMs(), new ExpireTransactionalIds(null, 0));
    }

    private static boolean isExpired(TransactionMetadata current, long nowMs, TxnCoordinatorConfig config) {
        return switch (current.state()) {
            case ONGOING, PREPARE_COMMIT, PREPARE_ABORT -> false;
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT ->
                nowMs - current.times().updatedMs() >= config.expireAfterMs();
        };
    }
}
