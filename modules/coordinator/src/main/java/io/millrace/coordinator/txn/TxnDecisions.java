package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.TransactionTimeout;
import io.millrace.coordinator.txn.TxnRecord.TransactionChanged;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.CancelTimer;
import io.millrace.model.statemachine.Effect.Reply;
import io.millrace.model.statemachine.Effect.RunTask;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Builds the decisions that the rules of this package return: to change a transaction, to reply, to refuse.
///
/// Every change comes with the effect that moves the transaction towards its end: a timeout while it is open, a
/// task that writes the markers when it is prepared.
final class TxnDecisions {

    private TxnDecisions() {}

    /// The key of a transaction's timer; it has only one.
    static String timerKey(String id) {
        return "transaction " + id;
    }

    /// The timer or task that ends `transaction`. Needed with every record that changes it, and after a
    /// coordinator failover.
    static List<Effect<TxnCommand, TxnResponse>> progressEffects(TransactionMetadata transaction, long nowMs) {
        var timerKey = timerKey(transaction.id());
        var producer = transaction.identity().current();
        return switch (transaction.state()) {
            case ONGOING ->
                List.of(new SetTimer<>(
                        timerKey,
                        remainingMs(transaction.times(), nowMs),
                        new TransactionTimeout(transaction.id(), producer)));
            case PREPARE_COMMIT, PREPARE_ABORT ->
                List.of(
                        new CancelTimer<>(timerKey),
                        new RunTask<>(new WriteMarkersTask(
                                transaction.id(),
                                producer,
                                transaction.state().isCommit(),
                                transaction.partitions(),
                                transaction.version())));
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> List.of(new CancelTimer<>(timerKey));
        };
    }

    /// Clamped, so that a wall clock set back never extends the timeout.
    private static long remainingMs(TransactionMetadata.Times times, long nowMs) {
        return Math.clamp(times.startedMs() + times.timeoutMs() - nowMs, 0, times.timeoutMs());
    }

    /// Changes the transaction to `after`, and replies once that is committed.
    static Decision<TxnCommand, TxnRecord, TxnResponse> changeTo(
            TransactionMetadata after, long nowMs, long token, TxnResponse response) {
        var effects = new ArrayList<>(progressEffects(after, nowMs));
        effects.add(new Reply<>(token, response));
        return new Decision<>(List.of(new TransactionChanged(after)), List.copyOf(effects));
    }

    /// Changes the transaction without a reply.
    static Decision<TxnCommand, TxnRecord, TxnResponse> changeTo(TransactionMetadata after, long nowMs) {
        return new Decision<>(List.of(new TransactionChanged(after)), progressEffects(after, nowMs));
    }

    /// Replies without a change.
    static Decision<TxnCommand, TxnRecord, TxnResponse> reply(long token, TxnResponse response) {
        return Decision.reply(token, response);
    }

    /// Refuses a request that is invalid in any state.
    static Decision<TxnCommand, TxnRecord, TxnResponse> refuse(long token, Errors code) {
        return reply(token, new TxnResponse.Refused(code));
    }

    /// Refuses a request because of the transaction's current state.
    ///
    /// Except for `CONCURRENT_TRANSACTIONS` these errors are fatal to the producer, and a coordinator that has
    /// been replaced may decide on stale state. So the response depends on a record, which only the current
    /// coordinator can commit.
    static Decision<TxnCommand, TxnRecord, TxnResponse> refuse(TransactionMetadata current, long token, Errors code) {
        if (code == Errors.CONCURRENT_TRANSACTIONS) return refuse(token, code);
        return new Decision<>(
                List.of(new TransactionChanged(current)), List.of(new Reply<>(token, new TxnResponse.Refused(code))));
    }
}
