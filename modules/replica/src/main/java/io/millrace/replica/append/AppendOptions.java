package io.millrace.replica.append;

import java.util.Set;

/// The options of a produce request.
///
/// @param acks      when to acknowledge: 1 when durable on this node, -1 when committed, 0 at once
/// @param timeoutMs after this time the result is `REQUEST_TIMED_OUT`
/// @param verifier  checks whether the partition belongs to the producer's transaction, if it has one
/// @param logEnd    the batch is refused with `OFFSET_OUT_OF_RANGE` unless the log ends at this offset; -1 for
///                  any. For a writer whose batch depends on all records before it
/// @param withheld  the records that were taken out of the batch; see `PartitionExtension.withhold`
/// @param isFromNode whether a node sends the batch, as it does with dead letters
/// @param addressees the share groups for which the batch may have [AddressedRecords]
public record AppendOptions(
        short acks,
        long timeoutMs,
        TransactionVerifier verifier,
        long logEnd,
        WithheldRecords withheld,
        boolean isFromNode,
        Set<String> addressees) {

    /// For a batch that has all its records.
    public AppendOptions(short acks, long timeoutMs, TransactionVerifier verifier, long logEnd) {
        this(acks, timeoutMs, verifier, logEnd, WithheldRecords.NONE, false, Set.of());
    }

    /// For a batch that may follow on any other.
    public AppendOptions(short acks, long timeoutMs, TransactionVerifier verifier) {
        this(acks, timeoutMs, verifier, -1);
    }

    /// For a producer without transactions.
    public AppendOptions(short acks, long timeoutMs) {
        this(acks, timeoutMs, TransactionVerifier.NONE);
    }

    /// The same options for a batch out of which these records were taken.
    public AppendOptions withWithheld(WithheldRecords records) {
        return new AppendOptions(acks, timeoutMs, verifier, logEnd, records, isFromNode, addressees);
    }

    /// The same options for a batch that a node sends.
    public AppendOptions fromNode() {
        return new AppendOptions(acks, timeoutMs, verifier, logEnd, withheld, true, addressees);
    }

    /// The same options for a batch of a redrive, which may have records for these share groups.
    public AppendOptions withAddressees(Set<String> groups) {
        return new AppendOptions(acks, timeoutMs, verifier, logEnd, withheld, isFromNode, groups);
    }
}
