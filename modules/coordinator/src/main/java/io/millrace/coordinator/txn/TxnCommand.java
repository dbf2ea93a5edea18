package io.millrace.coordinator.txn;

import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The commands of a [TxnStateMachine].
///
/// Commands with a `token` come from a client or from a partition leader; exactly one reply with that token
/// follows. The others come from the host, from timers and from background tasks.
public sealed interface TxnCommand {

    /// No new producer id is available. If one is needed, the response is [TxnResponse.NeedsProducerId] and
    /// nothing changes.
    long NO_PRODUCER_ID = -1;

    /// InitProducerId: fences earlier instances of the producer. Answered by [TxnResponse.ProducerReady].
    ///
    /// @param timeoutMs        transaction timeout
    /// @param expectedProducer the client's current producer id and epoch (KIP-360); [ProducerIdAndEpoch#NONE]
    ///     for a new instance, which takes over
    /// @param newProducerId    an unused producer id, or [#NO_PRODUCER_ID]
    record InitProducerId(long token, String id, int timeoutMs, ProducerIdAndEpoch expectedProducer, long newProducerId)
            implements TxnCommand {}

    /// AddPartitionsToTxn: adds partitions, and begins a transaction if none is open. Answered by
    /// [TxnResponse.Done].
    ///
    /// @param version      the producer's transaction version
    /// @param lockedTopics only a transaction that has one of them already may add their partitions
    record AddPartitions(
            long token,
            String id,
            ProducerIdAndEpoch producer,
            SortedSet<TxnPartition> partitions,
            int version,
            List<String> lockedTopics)
            implements TxnCommand {

        public AddPartitions(
                long token, String id, ProducerIdAndEpoch producer, SortedSet<TxnPartition> partitions, int version) {
            this(token, id, producer, partitions, version, List.of());
        }
    }

    /// Checks which partitions belong to the open transaction. Answered by [TxnResponse.Verified].
    record VerifyPartitions(long token, String id, ProducerIdAndEpoch producer, SortedSet<TxnPartition> partitions)
            implements TxnCommand {}

    /// EndTxn: commits or aborts. Answered by [TxnResponse.ProducerReady] with the producer id and epoch for the
    /// next transaction: once all markers are written, or after a timeout.
    ///
    /// @param version       the producer's transaction version
    /// @param newProducerId an unused producer id, or [#NO_PRODUCER_ID]
    record EndTxn(long token, String id, ProducerIdAndEpoch producer, boolean commit, int version, long newProducerId)
            implements TxnCommand {}

    /// DescribeTransactions, for one id. Answered by [TxnResponse.Described].
    record Describe(long token, String id) implements TxnCommand {}

    /// ListTransactions. Answered by [TxnResponse.Listed].
    ///
    /// @param states        Kafka's state names; empty for all
    /// @param producerIds   empty for all
    /// @param minDurationMs only transactions that started longer ago, or never; negative for all
    record ListAll(long token, Set<String> states, Set<Long> producerIds, long minDurationMs) implements TxnCommand {}

    /// The log has been replayed: starts timers, and continues to end prepared transactions.
    record Loaded() implements TxnCommand {}

    /// The producer's transaction reached its timeout.
    record TransactionTimeout(String id, ProducerIdAndEpoch producer) implements TxnCommand {}

    /// The producer's EndTxn request has waited long enough for the markers.
    record EndTxnTimeout(String id, ProducerIdAndEpoch producer) implements TxnCommand {}

    /// All markers with this producer's epoch are written.
    record MarkersWritten(String id, ProducerIdAndEpoch producer) implements TxnCommand {}

    /// Writes the record of a completed transaction, unless its state has changed since. `producer` is the
    /// producer in its markers.
    record RecordCompletion(String id, ProducerIdAndEpoch producer) implements TxnCommand {}

    /// Checks for expired ids.
    ///
    /// @param ids       of the current scan; null to begin one
    /// @param nextIndex index of the next id to check
    record ExpireTransactionalIds(@Nullable List<String> ids, int nextIndex) implements TxnCommand {}
}
