package io.millrace.coordinator.txn;

import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.protocol.Errors;

/// The replies of a [TxnStateMachine].
public sealed interface TxnResponse {

    /// The request was refused. After `CONCURRENT_TRANSACTIONS` a retry soon gets another response.
    record Refused(Errors code) implements TxnResponse {}

    /// Nothing changed: the command needs a new producer id. Repeat it with one.
    record NeedsProducerId() implements TxnResponse {}

    /// Success, without data.
    record Done() implements TxnResponse {}

    /// Success, with the producer id and epoch to use from now on.
    record ProducerReady(ProducerIdAndEpoch producer) implements TxnResponse {}

    /// @param codes `NONE` for each partition that belongs to the transaction
    record Verified(SortedMap<TxnPartition, Errors> codes) implements TxnResponse {}

    /// The state of one transactional id.
    ///
    /// @param nowMs the time of the response on the clock that the transaction's times are from
    record Described(TransactionMetadata transaction, long nowMs) implements TxnResponse {}

    /// The matching transactional ids of one shard.
    record Listed(List<TransactionMetadata> transactions) implements TxnResponse {}
}
