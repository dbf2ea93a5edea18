package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.EndTxn;
import io.millrace.coordinator.txn.TxnCommand.EndTxnTimeout;
import io.millrace.coordinator.txn.TxnCommand.MarkersWritten;
import io.millrace.coordinator.txn.TxnCommand.RecordCompletion;
import io.millrace.coordinator.txn.TxnCommand.TransactionTimeout;
import io.millrace.coordinator.txn.TxnRecord.EndTxnAnswered;
import io.millrace.coordinator.txn.TxnRecord.EndTxnWaiting;
import io.millrace.coordinator.txn.TxnRecord.TransactionChanged;
import io.millrace.coordinator.txn.TxnRecord.TransactionCompleted;
import io.millrace.coordinator.txn.TxnResponse.NeedsProducerId;
import io.millrace.coordinator.txn.TxnResponse.ProducerReady;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Effect.Reply;
import io.millrace.model.statemachine.Effect.SetTimer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides EndTxn requests and completes transactions. The outcome is final with its record; then every partition
/// gets a marker; then the next transaction can begin.
///
/// With transaction version 2 the producer continues in a new epoch, which tells a retried request from one for
/// the next transaction. Older clients keep their epoch, so their late retries cannot be told from new requests.
final class EndTxnRules {

    /// How long an EndTxn request waits for the markers. After that it succeeds without them, since the outcome
    /// is final.
    static final long MARKERS_TIMEOUT_MS = 1_000;

    /// How long the record of a completed transaction is delayed. It is not written if another transaction begins
    /// before.
    static final long COMPLETION_RECORD_DELAY_MS = 500;

    private EndTxnRules() {}

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(TransactionMetadata current, EndTxn end, long nowMs) {
        return end.version() >= TransactionMetadata.TV_2
                ? endWithNewEpoch(current, end, nowMs)
                : endInSameEpoch(current, end, nowMs);
    }

    private static Decision<TxnCommand, TxnRecord, TxnResponse> endWithNewEpoch(
            TransactionMetadata current, EndTxn end, long nowMs) {
        var identity = current.identity();
        boolean isOpen = current.state() == TxnState.ONGOING;
        boolean isDecided = current.state().isPrepared() || current.state().isComplete();
        if (isDecided && end.producer().equals(identity.previous())) return replyToRetry(current, end, nowMs);
        var code = current.checkProducer(end.producer());
        if (code != Errors.NONE) return TxnDecisions.refuse(current, end.token(), code);
        // An abort is accepted without partitions: the producer cannot always know whether any was added.
        if (!isOpen && end.commit()) return TxnDecisions.refuse(current, end.token(), Errors.INVALID_TXN_STATE);
        if (identity.current().isExhausted() && end.newProducerId() == TxnCommand.NO_PRODUCER_ID) {
            return TxnDecisions.reply(end.token(), new NeedsProducerId());
        }
        var after = current.withOutcome(
                end.commit(), identity.endedWithNewEpoch(end.newProducerId()), end.version(), nowMs);
        return prepare(after, end, nowMs);
    }

    private static Decision<TxnCommand, TxnRecord, TxnResponse> endInSameEpoch(
            TransactionMetadata current, EndTxn end, long nowMs) {
        var code = current.checkProducer(end.producer());
        boolean isDecided = current.state().isPrepared() || current.state().isComplete();
        if (isDecided && end.producer().equals(current.identity().current())) return replyToRetry(current, end, nowMs);
        if (code != Errors.NONE) return TxnDecisions.refuse(current, end.token(), code);
        if (current.state() == TxnState.EMPTY)
            return TxnDecisions.refuse(current, end.token(), Errors.INVALID_TXN_STATE);
        var identity = current.identity().endedWithSameEpoch();
        var after = current.withOutcome(end.commit(), identity, end.version(), nowMs);
        return prepare(after, end, nowMs);
    }

    /// Delays the response until the next transaction can begin: an earlier request would get
    /// `CONCURRENT_TRANSACTIONS`, and the client would back off before its retry.
    private static Decision<TxnCommand, TxnRecord, TxnResponse> prepare(
            TransactionMetadata after, EndTxn end, long nowMs) {
        if (!after.state().isPrepared())
            return TxnDecisions.changeTo(
                    after,
                    nowMs,
                    end.token(),
                    new ProducerReady(after.identity().next()));
        var effects = new ArrayList<>(TxnDecisions.progressEffects(after, nowMs));
        var timeout = new EndTxnTimeout(after.id(), after.identity().current());
        effects.add(new SetTimer<>(TxnDecisions.timerKey(after.id()), MARKERS_TIMEOUT_MS, timeout));
        return new Decision<>(
                List.of(new TransactionChanged(after), new EndTxnWaiting(after.id(), end.token())),
                List.copyOf(effects));
    }

    /// The transaction has ended already: the response was lost, or the coordinator aborted it after a timeout.
    /// The same request succeeds, and the opposite outcome is refused.
    private static Decision<TxnCommand, TxnRecord, TxnResponse> replyToRetry(
            TransactionMetadata current, EndTxn end, long nowMs) {
        if (end.commit() != current.state().isCommit()) {
            var code = end.commit() ? Errors.TRANSACTION_ABORTABLE : Errors.INVALID_TXN_STATE;
            return TxnDecisions.refuse(current, end.token(), code);
        }
        if (current.state().isPrepared())
            return TxnDecisions.refuse(current, end.token(), Errors.CONCURRENT_TRANSACTIONS);
        var identity = current.identity();
        if (!identity.needsNewId()) return TxnDecisions.reply(end.token(), new ProducerReady(identity.current()));
        if (end.newProducerId() == TxnCommand.NO_PRODUCER_ID)
            return TxnDecisions.reply(end.token(), new NeedsProducerId());
        var renewed = current.withIdentity(identity.renewed(end.newProducerId()), nowMs);
        var ready = new ProducerReady(renewed.identity().current());
        return TxnDecisions.changeTo(renewed, nowMs, end.token(), ready);
    }

    /// The transaction timed out: abort it as if by EndTxn. The producer cannot write to it any more. When it
    /// aborts the transaction as well, it gets the new epoch and continues.
    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, TransactionTimeout timeout, long nowMs) {
        boolean isOpen = current.state() == TxnState.ONGOING
                && current.identity().current().equals(timeout.producer());
        if (!isOpen) return Decision.empty();
        var identity = current.identity().endedWithNewEpoch(ProducerIdentity.SAME_ID);
        return TxnDecisions.changeTo(current.withOutcome(false, identity, TransactionMetadata.TV_2, nowMs), nowMs);
    }

    /// The markers take too long: respond to the EndTxn request without waiting for them.
    ///
    /// @param token of the waiting EndTxn request; null for none
    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, @Nullable Long token, EndTxnTimeout timeout) {
        if (token == null || !isPrepared(current, timeout.producer())) return Decision.empty();
        return new Decision<>(List.of(new EndTxnAnswered(current.id())), List.of(replyReady(current, token)));
    }

    /// All markers are written: respond to the EndTxn request, and allow the next transaction.
    ///
    /// The response does not depend on a record of the completion. Without that record, the next coordinator
    /// writes the markers again. So it is only written if no transaction follows for a while.
    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, @Nullable Long token, MarkersWritten written, long nowMs) {
        if (!isPrepared(current, written.producer())) return Decision.empty();
        var completed = current.completed(nowMs);
        if (token == null) return TxnDecisions.changeTo(completed, nowMs);
        var completion =
                new RecordCompletion(completed.id(), completed.identity().current());
        return new Decision<>(
                List.of(new TransactionCompleted(completed), new EndTxnAnswered(current.id())),
                List.of(
                        replyReady(current, token),
                        new SetTimer<>(TxnDecisions.timerKey(current.id()), COMPLETION_RECORD_DELAY_MS, completion)));
    }

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, RecordCompletion completion) {
        boolean isStale =
                !current.state().isComplete() || !current.identity().current().equals(completion.producer());
        return isStale ? Decision.empty() : new Decision<>(List.of(new TransactionChanged(current)), List.of());
    }

    private static boolean isPrepared(TransactionMetadata current, ProducerIdAndEpoch producer) {
        return current.state().isPrepared() && current.identity().current().equals(producer);
    }

    private static Effect<TxnCommand, TxnResponse> replyReady(TransactionMetadata current, long token) {
        return new Reply<>(token, new ProducerReady(current.identity().next()));
    }
}
