package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.List;
import java.util.SortedSet;
import java.util.function.LongFunction;

/// Routes commands to the coordinator of a transactional id: the shard of the id's partition of
/// `__transaction_state`.
interface TxnCommandRouter {

    /// Submits a command to the coordinator of `id`. The promise completes on the loop of `caller`: with the state
    /// machine's response, or with [TxnResponse.Refused] if this node is not the id's coordinator or is
    /// temporarily unable to respond.
    ///
    /// @param caller  the shard of the calling event loop
    /// @param command creates the command, given the token that links the response to it
    Promise<TxnResponse> submit(Shard caller, String id, LongFunction<TxnCommand> command);

    /// Submits a command that adds `partitions` to a transaction. Refuses it until all of them are in the
    /// coordinator's metadata image: when the transaction ends, a partition missing from the image counts as
    /// deleted and gets no marker.
    Promise<TxnResponse> addPartitions(
            Shard caller, String id, SortedSet<TxnPartition> partitions, LongFunction<TxnCommand> command);

    /// Submits a command to every transaction coordinator shard of this node.
    Promise<List<TxnResponse>> submitToAll(Shard caller, LongFunction<TxnCommand> command);
}
