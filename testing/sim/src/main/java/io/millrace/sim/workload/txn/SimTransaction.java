package io.millrace.sim.workload.txn;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.RecordWriter;
import io.millrace.sim.workload.SimProducerId;
import io.millrace.sim.workload.txn.TxnProducer.CoordinatorResponse;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// One transaction from its producer's point of view: plan the batches, write them, then commit or abort. Runs
/// on the client's event loop.
public final class SimTransaction {

    private static final int ADD_PARTITIONS = 3;
    private static final int END_TXN = 5;
    private static final int LEGACY_END_TXN = 4;
    private static final int REPEATS_ONE_IN = 10;

    /// The outcome, as far as the producer knows it.
    public enum Outcome {
        COMMITTED,
        ABORTED,
        /// Committed or aborted, but as a whole.
        UNKNOWN
    }

    private final TxnProducer producer;
    private final SimProducerId identity;
    private final List<TransactionPart> parts = new ArrayList<>();
    private final Promise<Boolean> partitionsAdded = new Promise<>();
    private final Promise<Boolean> written = new Promise<>();
    private boolean isEnding;
    private boolean mayBeCommitted;

    public SimTransaction(TxnProducer producer) {
        this.producer = producer;
        this.identity = producer.identity();
    }

    /// Adds batches for a partition. May be called once for each partition.
    ///
    /// @param batches the number of records in each batch
    public void addPart(RecordWriter writer, int partition, List<Integer> batches) {
        parts.add(new TransactionPart(producer, writer, partition, batches, this::checkWritten));
    }

    /// The ids of all records, in the order in which they were planned.
    public List<Long> recordIds() {
        return parts.stream().flatMap(part -> part.recordIds().stream()).toList();
    }

    /// Sends the planned batches. Completes with true when all are acknowledged, and with false when the
    /// transaction can only be aborted.
    public Promise<Boolean> write() {
        partitionsAdded.thenAccept(succeeded -> {
            if (!succeeded) written.complete(false);
            else if (!isEnding) parts.forEach(TransactionPart::start);
            checkWritten();
        });
        if (producer.isLegacy() && !parts.isEmpty()) addPartitions();
        else partitionsAdded.complete(true);
        return written;
    }

    private void addPartitions() {
        var topics = new AddPartitionsToTxnTopicCollection();
        for (var part : parts) {
            var topic = topics.find(part.topic());
            if (topic == null) {
                topic = new AddPartitionsToTxnTopic().setName(part.topic());
                topics.add(topic);
            }
            topic.partitions().add(part.partition());
        }
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(identity.transactionalId())
                .setV3AndBelowProducerId(identity.producerId())
                .setV3AndBelowProducerEpoch(identity.epoch())
                .setV3AndBelowTopics(topics);
        producer.sendToCoordinator(request, ADD_PARTITIONS, SimTransaction::errorCode)
                .thenAccept(response ->
                        partitionsAdded.complete(!producer.checkFenced(response.code(), "AddPartitionsToTxn")));
    }

    /// The first error of a partition, ignoring those that were not attempted because of another.
    private static int errorCode(AddPartitionsToTxnResponseData response) {
        for (var topic : response.resultsByTopicV3AndBelow()) {
            for (var partition : topic.resultsByPartition()) {
                if (partition.partitionErrorCode() != Errors.OPERATION_NOT_ATTEMPTED.code())
                    return partition.partitionErrorCode();
            }
        }
        return Errors.NONE.code();
    }

    private void checkWritten() {
        if (written.isDone()) return;
        if (parts.stream().anyMatch(TransactionPart::hasFailed)) written.complete(false);
        else if (parts.stream().allMatch(TransactionPart::isAcknowledged)) written.complete(true);
    }

    /// Commits or aborts. Batches that arrive later must not become part of a committed transaction.
    public Promise<Outcome> end(boolean commit) {
        isEnding = true;
        mayBeCommitted = commit;
        parts.forEach(TransactionPart::stop);
        return partitionsAdded
                .flatMap(_ -> sendEndTxn(commit))
                .flatMap(response -> onEnded(response, commit))
                .map(outcome -> {
                    parts.forEach(part -> part.onEnded(outcome));
                    return outcome;
                });
    }

    boolean isEnding() {
        return isEnding;
    }

    private Promise<CoordinatorResponse<EndTxnResponseData>> sendEndTxn(boolean commit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(identity.transactionalId())
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch())
                .setCommitted(commit);
        return producer.sendToCoordinator(
                request, producer.isLegacy() ? LEGACY_END_TXN : END_TXN, EndTxnResponseData::errorCode);
    }

    private Promise<Outcome> onEnded(CoordinatorResponse<EndTxnResponseData> response, boolean commit) {
        if (commit && response.code() == Errors.INVALID_TXN_STATE) {
            producer.onTransactionAborted();
            return Promise.completed(Outcome.ABORTED);
        }
        if (producer.checkFenced(response.code(), "EndTxn")) {
            return Promise.completed(commit && response.mayHaveExecuted() ? Outcome.UNKNOWN : Outcome.ABORTED);
        }
        var outcome = commit ? Outcome.COMMITTED : Outcome.ABORTED;
        var data = response.response();
        if (data != null && !producer.isLegacy()) onNewEpoch(data.producerId(), data.producerEpoch(), commit);
        var repeated = producer.client().random().nextInt(REPEATS_ONE_IN) == 0
                ? repeatEndTxn(commit)
                : Promise.completed(true);
        // the next sequence is unknown while a batch may still arrive
        boolean isUnclear = producer.isLegacy() && !parts.stream().allMatch(TransactionPart::isAcknowledged);
        return repeated.flatMap(_ -> isUnclear ? producer.renewEpoch() : Promise.completed(true))
                .map(_ -> outcome);
    }

    /// A new producer id means that the epochs of the old one are exhausted. Then a repeated marker could not
    /// meet a later transaction, and is not sent.
    private void onNewEpoch(long id, short epoch, boolean commit) {
        producer.setIdentity(id, epoch);
        var client = producer.client();
        if (parts.isEmpty() || id != identity.producerId() || client.random().nextInt(REPEATS_ONE_IN) > 0) return;
        var part = parts.get(client.random().nextInt(parts.size()));
        new LateTxnMarker(client, part.topic(), part.partition(), id, epoch, commit).send();
    }

    /// Sends EndTxn once more, with the same result or the opposite one (T7).
    private Promise<Boolean> repeatEndTxn(boolean commit) {
        // an earlier batch of a legacy client may have started another transaction
        boolean isSame = producer.isLegacy() || producer.client().random().nextBoolean();
        return sendEndTxn(isSame == commit).map(response -> {
            var expected = isSame ? Errors.NONE : Errors.INVALID_TXN_STATE;
            boolean isCertainOwner = !producer.isLegacy() && producer.isCertainOwner();
            if (response.code() == expected) return true;
            if (producer.checkFenced(response.code(), "repeated EndTxn") && !isCertainOwner) return true;
            throw new InvariantViolation(
                    "T7",
                    "%s has ended with commit=%s, but a repeated EndTxn with commit=%s returned %s"
                            .formatted(this, commit, isSame == commit, response.code()));
        });
    }

    /// The producer stops without ending the transaction.
    public Outcome abandon() {
        producer.stop();
        parts.forEach(TransactionPart::stop);
        var outcome = mayBeCommitted ? Outcome.UNKNOWN : Outcome.ABORTED;
        parts.forEach(part -> part.onEnded(outcome));
        return outcome;
    }

    /// Called after everything was read: all records of the transaction must be visible, or none (T1).
    void checkAtomicity() {
        var complete = parts.stream().filter(TransactionPart::retainsAllRecords).toList();
        long all = complete.stream().mapToLong(part -> part.recordIds().size()).sum();
        long visible =
                complete.stream().mapToLong(TransactionPart::visibleRecords).sum();
        if (visible != 0 && visible != all)
            throw new InvariantViolation("T1", "%d of %d records are visible of %s".formatted(visible, all, this));
    }

    @Override
    public String toString() {
        return "a transaction of %s with %s".formatted(identity, parts);
    }
}
