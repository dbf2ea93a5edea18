package io.millrace.coordinator.txn;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/// The state of a transactional id: its producer and its latest transaction.
///
/// @param id         the transactional id
/// @param partitions in the transaction, until all of them have their markers
/// @param version    Kafka's `transaction.version`: from 2 on, each transaction has its own epoch
public record TransactionMetadata(
        String id,
        ProducerIdentity identity,
        TxnState state,
        SortedSet<TxnPartition> partitions,
        Times times,
        int version) {

    /// The first transaction version in which the epoch changes with each transaction (KIP-890).
    public static final int TV_2 = 2;

    /// The transaction version of clients that keep their epoch.
    public static final int TV_0 = 0;

    /// Times of the coordinator's clock, in milliseconds since 1970.
    ///
    /// @param timeoutMs how long a transaction may stay open
    /// @param startedMs when the latest transaction got its first partition, -1 before the first one
    /// @param updatedMs of the last change
    public record Times(int timeoutMs, long startedMs, long updatedMs) {

        static final long NEVER = -1;

        Times updatedAt(long nowMs) {
            return new Times(timeoutMs, startedMs, nowMs);
        }

        Times startedAt(long nowMs) {
            return new Times(timeoutMs, nowMs, nowMs);
        }
    }

    private static final SortedSet<TxnPartition> NO_PARTITIONS = Collections.emptySortedSet();

    public TransactionMetadata {
        partitions =
                partitions.isEmpty() ? NO_PARTITIONS : Collections.unmodifiableSortedSet(new TreeSet<>(partitions));
    }

    /// A producer that has not begun a transaction.
    static TransactionMetadata empty(String id, ProducerIdentity identity, int timeoutMs, long nowMs) {
        var times = new Times(timeoutMs, Times.NEVER, nowMs);
        return new TransactionMetadata(id, identity, TxnState.EMPTY, NO_PARTITIONS, times, TV_0);
    }

    /// Adds partitions, and begins a transaction if none is open.
    TransactionMetadata withPartitions(SortedSet<TxnPartition> added, int newVersion, long nowMs) {
        var all = new TreeSet<>(partitions);
        all.addAll(added);
        boolean isOpen = state == TxnState.ONGOING;
        var newTimes = isOpen ? times.updatedAt(nowMs) : times.startedAt(nowMs);
        return new TransactionMetadata(
                id, ProducerIdentity.of(identity.current()), TxnState.ONGOING, all, newTimes, newVersion);
    }

    /// Commits or aborts. Without partitions the transaction is complete at once.
    TransactionMetadata withOutcome(boolean commit, ProducerIdentity newIdentity, int newVersion, long nowMs) {
        var newTimes = state == TxnState.ONGOING ? times.updatedAt(nowMs) : times.startedAt(nowMs);
        if (partitions.isEmpty()) {
            return new TransactionMetadata(
                    id, newIdentity.completed(), TxnState.complete(commit), NO_PARTITIONS, newTimes, newVersion);
        }
        return new TransactionMetadata(id, newIdentity, TxnState.prepare(commit), partitions, newTimes, newVersion);
    }

    /// The same transaction, whose producer continues with another identity.
    TransactionMetadata withIdentity(ProducerIdentity newIdentity, long nowMs) {
        return new TransactionMetadata(id, newIdentity, state, partitions, times.updatedAt(nowMs), version);
    }

    /// The same transaction, last changed at another time. Its start keeps its distance.
    public TransactionMetadata withUpdateTime(long updatedMs) {
        long startedMs = times.startedMs() == Times.NEVER
                ? Times.NEVER
                : Math.max(0, times.startedMs() + updatedMs - times.updatedMs());
        return new TransactionMetadata(
                id, identity, state, partitions, new Times(times.timeoutMs(), startedMs, updatedMs), version);
    }

    /// Completes the transaction: all partitions have their markers.
    TransactionMetadata completed(long nowMs) {
        var completed = TxnState.complete(state.isCommit());
        return new TransactionMetadata(
                id, identity.completed(), completed, NO_PARTITIONS, times.updatedAt(nowMs), version);
    }

    /// Checks that `producer` may act in this transaction now.
    ///
    /// While markers are being written, the producer of the next transaction gets `CONCURRENT_TRANSACTIONS`.
    /// Earlier producers are fenced.
    Errors checkProducer(ProducerIdAndEpoch producer) {
        if (state.isPrepared() && producer.equals(identity.next())) return Errors.CONCURRENT_TRANSACTIONS;
        if (producer.id() != identity.current().id()) return Errors.INVALID_PRODUCER_ID_MAPPING;
        if (producer.isReserved() || !producer.equals(identity.current())) return Errors.PRODUCER_FENCED;
        return state.isPrepared() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE;
    }
}
