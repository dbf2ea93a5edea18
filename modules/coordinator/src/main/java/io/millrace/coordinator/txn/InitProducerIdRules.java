package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.InitProducerId;
import io.millrace.coordinator.txn.TxnResponse.NeedsProducerId;
import io.millrace.coordinator.txn.TxnResponse.ProducerReady;
import io.millrace.model.statemachine.Decision;
import org.apache.kafka.common.protocol.Errors;

/// Decides InitProducerId requests: the producer gets an epoch that fences earlier instances with the same
/// transactional id.
///
/// A transaction that is still open is aborted first. Meanwhile the request gets `CONCURRENT_TRANSACTIONS`, and
/// the client retries.
final class InitProducerIdRules {

    private InitProducerIdRules() {}

    /// An unknown transactional id. A request that names a producer id and epoch is accepted as well: its
    /// transactional id has expired.
    static Decision<TxnCommand, TxnRecord, TxnResponse> decideNew(InitProducerId init, short epoch, long nowMs) {
        if (init.newProducerId() == TxnCommand.NO_PRODUCER_ID)
            return TxnDecisions.reply(init.token(), new NeedsProducerId());
        var identity = new ProducerIdentity(
                new ProducerIdAndEpoch(init.newProducerId(), epoch), init.expectedProducer(), ProducerIdentity.SAME_ID);
        return initialize(init, identity, nowMs);
    }

    /// @param firstProducerId a new instance does not get a lower id. The disks may have gone back since that was
    /// issued,
    ///     so that a running instance has the next epoch already
    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, InitProducerId init, long firstProducerId, long nowMs) {
        var identity = current.identity();
        var expected = init.expectedProducer();
        boolean isNewInstance = expected.equals(ProducerIdAndEpoch.NONE);
        boolean isRetry = !isNewInstance && expected.equals(identity.previous());
        if (!isNewInstance && !isRetry) {
            var code = current.checkProducer(expected);
            if (code != Errors.NONE) return TxnDecisions.refuse(current, init.token(), asFenced(code));
        }
        return switch (current.state()) {
            case PREPARE_COMMIT, PREPARE_ABORT ->
                TxnDecisions.refuse(current, init.token(), Errors.CONCURRENT_TRANSACTIONS);
            case ONGOING -> abort(current, init, nowMs);
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> {
                if (isRetry) yield replyToRetry(identity, init, nowMs);
                yield isNewInstance && identity.current().id() < firstProducerId
                        ? decideNew(init, (short) 0, nowMs)
                        : bumpEpoch(identity, isNewInstance, init, nowMs);
            }
        };
    }

    /// For a client that names its producer id, an id that does not match means that it was fenced.
    private static Errors asFenced(Errors code) {
        return code == Errors.INVALID_PRODUCER_ID_MAPPING ? Errors.PRODUCER_FENCED : code;
    }

    /// Aborts the open transaction as if its producer had done it by EndTxn. If that producer has sent this
    /// request, the retry succeeds. The retry of a new instance takes another epoch, which fences the previous
    /// one.
    private static Decision<TxnCommand, TxnRecord, TxnResponse> abort(
            TransactionMetadata open, InitProducerId init, long nowMs) {
        var identity = open.identity();
        if (identity.current().isExhausted() && init.newProducerId() == TxnCommand.NO_PRODUCER_ID) {
            return TxnDecisions.reply(init.token(), new NeedsProducerId());
        }
        var after = open.withOutcome(
                false, identity.endedWithNewEpoch(init.newProducerId()), TransactionMetadata.TV_2, nowMs);
        return TxnDecisions.changeTo(
                after, nowMs, init.token(), new TxnResponse.Refused(Errors.CONCURRENT_TRANSACTIONS));
    }

    /// The producer has its new epoch already: the response was lost, or the coordinator aborted its transaction.
    private static Decision<TxnCommand, TxnRecord, TxnResponse> replyToRetry(
            ProducerIdentity identity, InitProducerId init, long nowMs) {
        if (!identity.needsNewId()) return initialize(init, identity, nowMs);
        if (init.newProducerId() == TxnCommand.NO_PRODUCER_ID)
            return TxnDecisions.reply(init.token(), new NeedsProducerId());
        return initialize(init, identity.renewed(init.newProducerId()), nowMs);
    }

    private static Decision<TxnCommand, TxnRecord, TxnResponse> bumpEpoch(
            ProducerIdentity identity, boolean isNewInstance, InitProducerId init, long nowMs) {
        if (identity.current().isExhausted() && init.newProducerId() == TxnCommand.NO_PRODUCER_ID) {
            return TxnDecisions.reply(init.token(), new NeedsProducerId());
        }
        var next = isNewInstance ? identity.takenOver(init.newProducerId()) : identity.bumped(init.newProducerId());
        return initialize(init, next, nowMs);
    }

    private static Decision<TxnCommand, TxnRecord, TxnResponse> initialize(
            InitProducerId init, ProducerIdentity identity, long nowMs) {
        var after = TransactionMetadata.empty(init.id(), identity, init.timeoutMs(), nowMs);
        return TxnDecisions.changeTo(after, nowMs, init.token(), new ProducerReady(identity.current()));
    }
}
