package io.millrace.sim.workload.txn;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.PartitionProducer;
import io.millrace.sim.workload.RecordWriter;
import io.millrace.sim.workload.txn.SimTransaction.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/// The batches that a transaction writes to one partition. Runs on the client's event loop.
final class TransactionPart implements PartitionProducer.Callback {

    /// Errors after which the transaction can only be aborted.
    private static final Set<Errors> ABORT_ONLY_ERRORS = Set.of(
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.INVALID_PRODUCER_ID_MAPPING,
            Errors.INVALID_TXN_STATE,
            Errors.TRANSACTION_ABORTABLE);

    /// An acknowledged batch, which counts only if the transaction commits.
    private record AcknowledgedBatch(List<Long> recordIds, long baseOffset) {}

    private final TxnProducer producer;
    private final RecordWriter writer;
    private final int partition;
    private final List<Integer> batchSizes;
    private final Runnable onChange;
    private final PartitionProducer partitionProducer;
    private final boolean wasFenced;
    private final List<Long> recordIds = new ArrayList<>();
    private final List<AcknowledgedBatch> acknowledged = new ArrayList<>();
    private boolean hasFailed;

    /// @param batchSizes the number of records in each batch
    /// @param onChange   runs when [#isAcknowledged] or [#hasFailed] may have changed
    TransactionPart(
            TxnProducer producer, RecordWriter writer, int partition, List<Integer> batchSizes, Runnable onChange) {
        this.producer = producer;
        this.writer = writer;
        this.partition = partition;
        this.batchSizes = List.copyOf(batchSizes);
        this.onChange = onChange;
        int sequence = producer.sequences().getOrDefault(partitionKey(), 0);
        this.partitionProducer =
                new PartitionProducer(producer.client(), writer, partition, producer.identity(), sequence, this);
        this.wasFenced = producer.hasOtherOwner();
    }

    private Object partitionKey() {
        return List.of(writer.history().id(), partition);
    }

    String topic() {
        return writer.history().topic();
    }

    int partition() {
        return partition;
    }

    void start() {
        for (int records : batchSizes) recordIds.addAll(partitionProducer.send(records));
        producer.sequences().put(partitionKey(), partitionProducer.nextSequence());
    }

    /// Whether all batches are acknowledged.
    boolean isAcknowledged() {
        return acknowledged.size() == batchSizes.size();
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /// The ids of the records, in order.
    List<Long> recordIds() {
        return List.copyOf(recordIds);
    }

    @Override
    public void onAcknowledged(int ackedPartition, List<Long> batchRecordIds, long baseOffset) {
        producer.onSuccess(wasFenced, partitionProducer);
        acknowledged.add(new AcknowledgedBatch(batchRecordIds, baseOffset));
        onChange.run();
    }

    @Override
    public boolean onError(Errors code, String what) {
        if (code == Errors.CONCURRENT_TRANSACTIONS && !producer.isLegacy()) return true;
        if (!ABORT_ONLY_ERRORS.contains(code))
            throw new InvariantViolation("P3", "%s got the error %s: %s".formatted(producer.identity(), code, what));
        hasFailed = true;
        partitionProducer.stop();
        onChange.run();
        return false;
    }

    /// Stops sending.
    void stop() {
        partitionProducer.stop();
    }

    /// Records the outcome of the transaction.
    void onEnded(Outcome outcome) {
        switch (outcome) {
            case COMMITTED ->
                acknowledged.forEach(batch -> writer.onAcknowledged(partition, batch.recordIds(), batch.baseOffset()));
            case ABORTED -> writer.onRefused(partition, recordIds);
            case UNKNOWN -> {}
        }
    }

    /// Whether the topic still has every committed record at the end of the run.
    boolean retainsAllRecords() {
        return !writer.history().retentionModel().mayDelete();
    }

    /// The number of this transaction's records that the topic has at the end of the run.
    long visibleRecords() {
        return recordIds.stream().filter(writer.history()::hasRecord).count();
    }

    @Override
    public String toString() {
        return "%d records for %s".formatted(recordIds.size(), partitionProducer);
    }
}
