package io.millrace.coordinator.txn;

import io.millrace.model.statemachine.BackgroundTask;
import java.util.SortedSet;

/// Writes the markers of a transaction to its partitions, with retries, then submits [#completionCommand].
///
/// @param id       the transactional id
/// @param producer producer id and epoch in the markers: partitions then refuse writes with earlier epochs
/// @param version  the producer's transaction version
public record WriteMarkersTask(
        String id, ProducerIdAndEpoch producer, boolean commit, SortedSet<TxnPartition> partitions, int version)
        implements BackgroundTask<TxnCommand> {

    /// The command to submit when all markers are written.
    public TxnCommand completionCommand() {
        return new TxnCommand.MarkersWritten(id, producer);
    }
}
