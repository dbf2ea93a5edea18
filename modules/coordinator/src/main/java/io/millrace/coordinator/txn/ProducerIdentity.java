package io.millrace.coordinator.txn;

import io.millrace.model.record.ProducerIdRanges;

/// The producer that owns a transactional id, with what it takes to recognise a retry of the request that changed
/// its epoch.
///
/// @param current  the only producer that may act; while a transaction ends, its markers have this epoch
/// @param previous the producer that requested the change to `current`. The response may have been lost, so the
///     same request gets the same response again. [ProducerIdAndEpoch#NONE] if another instance took over.
/// @param nextId   the producer id after the current transaction, -1 for the same
public record ProducerIdentity(ProducerIdAndEpoch current, ProducerIdAndEpoch previous, long nextId) {

    static final long SAME_ID = -1;

    /// An identity without a request that could be retried.
    public static ProducerIdentity of(ProducerIdAndEpoch current) {
        return new ProducerIdentity(current, ProducerIdAndEpoch.NONE, SAME_ID);
    }

    /// The producer id and epoch for the next transaction: the current ones, or a new id if the epochs are
    /// exhausted.
    public ProducerIdAndEpoch next() {
        return nextId == SAME_ID ? current : ProducerIdAndEpoch.withFirstEpoch(nextId);
    }

    /// The producer requested a new epoch for itself.
    ///
    /// @param newProducerId an unused producer id; used if the epochs are exhausted
    ProducerIdentity bumped(long newProducerId) {
        return new ProducerIdentity(successor(newProducerId), current, SAME_ID);
    }

    /// Another instance takes over the transactional id.
    ProducerIdentity takenOver(long newProducerId) {
        return of(successor(newProducerId));
    }

    /// Whether another instance has taken over from `producer` with a new id, after a full outage.
    boolean hasReplaced(ProducerIdAndEpoch producer, long firstProducerId) {
        return !ProducerIdRanges.isShared(producer.id())
                && producer.id() < firstProducerId
                && firstProducerId <= current.id()
                && !producer.equals(previous);
    }

    private ProducerIdAndEpoch successor(long newProducerId) {
        return current.isExhausted() ? ProducerIdAndEpoch.withFirstEpoch(newProducerId) : current.nextEpoch();
    }

    /// The producer ends its transaction, or the coordinator aborts it, and the producer continues in the next
    /// epoch. Delayed requests of the old transaction then cannot affect the new one.
    ///
    /// @param newProducerId an unused producer id, or [#SAME_ID] if there is none. If the epochs are exhausted,
    ///     the producer then continues after [#renewed].
    ProducerIdentity endedWithNewEpoch(long newProducerId) {
        return new ProducerIdentity(current.nextEpoch(), current, current.isExhausted() ? newProducerId : SAME_ID);
    }

    /// The producer ends its transaction and keeps its epoch (before transaction version 2).
    ProducerIdentity endedWithSameEpoch() {
        return of(current);
    }

    /// Whether the producer needs a new id before it can continue: the coordinator aborted its transaction in the
    /// last epoch.
    boolean needsNewId() {
        return current.isReserved() && nextId == SAME_ID;
    }

    /// The same producer with a new id, because it [#needsNewId].
    ProducerIdentity renewed(long newProducerId) {
        return new ProducerIdentity(ProducerIdAndEpoch.withFirstEpoch(newProducerId), previous, SAME_ID);
    }

    /// All markers are written: switches to `nextId`, if there is one.
    ProducerIdentity completed() {
        return nextId == SAME_ID ? this : new ProducerIdentity(next(), previous, SAME_ID);
    }

    /// Restores the identity from Kafka's record of a prepared or completed transaction whose end changed the
    /// epoch.
    ///
    /// @param previousId the id of the producer that ended the transaction; -1 if the record does not contain it
    /// @param nextId     as in [ProducerIdentity]
    public static ProducerIdentity afterEnd(ProducerIdAndEpoch current, long previousId, long nextId) {
        var lastEpoch = (short) (ProducerIdAndEpoch.MAX_EPOCH - 1);
        if (nextId != SAME_ID)
            return new ProducerIdentity(current, new ProducerIdAndEpoch(current.id(), lastEpoch), nextId);
        if (current.epoch() > 0)
            return new ProducerIdentity(
                    current, new ProducerIdAndEpoch(current.id(), (short) (current.epoch() - 1)), SAME_ID);
        return previousId == ProducerIdAndEpoch.NONE.id() || previousId == current.id()
                ? of(current)
                : new ProducerIdentity(current, new ProducerIdAndEpoch(previousId, lastEpoch), SAME_ID);
    }
}
