package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.AddPartitions;
import io.millrace.coordinator.txn.TxnCommand.VerifyPartitions;
import io.millrace.coordinator.txn.TxnResponse.Done;
import io.millrace.coordinator.txn.TxnResponse.Verified;
import io.millrace.model.statemachine.Decision;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/// Decides AddPartitionsToTxn requests. A partition is added before its first transactional record is written, so
/// that it is sure to get a marker when the transaction ends.
final class AddPartitionsRules {

    private AddPartitionsRules() {}

    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(
            TransactionMetadata current, AddPartitions add, long nowMs) {
        var code = current.checkProducer(add.producer());
        if (code != Errors.NONE) return TxnDecisions.refuse(current, add.token(), code);
        if (current.partitions().containsAll(add.partitions())) return TxnDecisions.reply(add.token(), new Done());
        Predicate<TxnPartition> isLocked = partition -> add.lockedTopics().contains(partition.topic());
        if (add.partitions().stream().anyMatch(isLocked)
                && current.partitions().stream().noneMatch(isLocked))
            return TxnDecisions.reply(add.token(), new TxnResponse.Refused(Errors.CONCURRENT_TRANSACTIONS));
        return TxnDecisions.changeTo(
                current.withPartitions(add.partitions(), add.version(), nowMs), nowMs, add.token(), new Done());
    }

    /// Partitions outside the transaction get `TRANSACTION_ABORTABLE`: the producer must abort, and can then
    /// continue.
    static Decision<TxnCommand, TxnRecord, TxnResponse> decide(TransactionMetadata current, VerifyPartitions verify) {
        var code = current.checkProducer(verify.producer());
        if (code != Errors.NONE) return TxnDecisions.refuse(current, verify.token(), code);
        var codes = new TreeMap<TxnPartition, Errors>();
        for (var partition : verify.partitions()) {
            boolean belongs = current.partitions().contains(partition);
            codes.put(partition, belongs ? Errors.NONE : Errors.TRANSACTION_ABORTABLE);
        }
        return TxnDecisions.reply(verify.token(), new Verified(codes));
    }
}
