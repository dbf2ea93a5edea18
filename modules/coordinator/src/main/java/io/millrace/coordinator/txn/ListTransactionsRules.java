package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.ListAll;
import io.millrace.coordinator.txn.TxnResponse.Listed;
import io.millrace.model.statemachine.Decision;
import java.util.Collection;

/// Decides ListTransactions requests.
final class ListTransactionsRules {

    private ListTransactionsRules() {}

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            Collection<TransactionMetadata> transactions, ListAll list, long nowMs) {
        var listed = transactions.stream()
                .filter(transaction -> matches(transaction, list, nowMs))
                .toList();
        return TxnDecisions.reply(list.token(), new Listed(listed));
    }

    private static boolean matches(TransactionMetadata transaction, ListAll list, long nowMs) {
        boolean isOfProducer = list.producerIds().isEmpty()
                || list.producerIds().contains(transaction.identity().current().id());
        boolean isInState = list.states().isEmpty()
                || list.states().contains(transaction.state().kafkaName());
        boolean isLongEnough =
                list.minDurationMs() < 0 || nowMs - transaction.times().startedMs() > list.minDurationMs();
        return isOfProducer && isInState && isLongEnough;
    }
}
