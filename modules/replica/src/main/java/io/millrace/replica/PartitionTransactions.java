package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.producer.ProducerView;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.net.Loop;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.LowestSequences;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.append.TransactionVerifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The transactions of producers in a partition that this node leads: verifies that a transaction includes the
/// partition, and appends the markers that end it.
///
/// Before the first batch of a transaction is appended, [TransactionVerifier] asks the transaction coordinator
/// whether the partition belongs to it. Meanwhile this batch and later ones of the same producer wait here in
/// order; other producers are not delayed.
///
/// What holds after every method:
/// 1. A verification is valid only for the transaction it was started for. When its marker or anything of a newer
///    producer epoch arrives first, the waiting batches are refused and the result is ignored.
/// 2. When a waiting batch is refused, those behind it are refused as well, unless it was only out of order.
/// 3. Later batches of the producer are also refused, until the first refused one has been sent again.
/// 4. At most [#MAX_WAITING_BATCHES] batches of a producer wait; each holds the bytes of its request.
final class PartitionTransactions {

    /// More than a producer has in flight, so that there is space for retries.
    static final int MAX_WAITING_BATCHES = 16;

    private static final long MAX_VERIFICATION_MS = 30_000;

    /// A batch that waits for a verification.
    private record PendingBatch(
            RecordBatch batch, AppendOptions options, Runnable release, Promise<AppendResult> promise) {}

    /// A request to the transaction coordinator that has no response yet, and the batches that wait for it.
    private static final class Verification {
        private final short epoch;
        private final ArrayDeque<PendingBatch> batches = new ArrayDeque<>();
        private Loop.@Nullable Timer deadline;

        Verification(short epoch) {
            this.epoch = epoch;
        }
    }

    private final Partition partition;
    private final PartitionAppender appender;
    private final LowestSequences lowestSequences;
    private final Log log;
    private final ShardReplication replication;
    private final Map<Long, Verification> verifications = new LinkedHashMap<>();

    PartitionTransactions(
            Partition partition,
            PartitionAppender appender,
            LowestSequences lowestSequences,
            Log log,
            ShardReplication replication) {
        this.partition = partition;
        this.appender = appender;
        this.lowestSequences = lowestSequences;
        this.log = log;
        this.replication = replication;
    }

    /// Appends a transactional batch, after verification if it is the first of its transaction.
    Promise<AppendResult> append(RecordBatch batch, AppendOptions options, Runnable release) {
        if (options.verifier().equals(TransactionVerifier.NONE))
            return PartitionAppender.refused(noTransactionalIdRefusal(), release);
        long producer = batch.producerId();
        var verification = verifications.get(producer);
        if (verification != null && batch.producerEpoch() > verification.epoch) {
            refuse(producer, newerEpochRefusal());
            verification = null;
        }
        if (verification != null)
            return batch.producerEpoch() < verification.epoch
                    ? PartitionAppender.refused(newerEpochRefusal(), release)
                    : enqueue(verification, batch, options, release);

        boolean isIncluded = log.producers().isInTransaction(producer, batch.producerEpoch());
        if (isIncluded || !(log.producers().check(batch) instanceof ProducerStateTable.Check.Fresh)) {
            return appender.appendNow(batch, options, release);
        }
        if (mayStartWith(batch, options)) return verify(batch, options, release);
        return options.verifier().hasEpochPerTransaction()
                ? appender.refuseFirstSequence(batch, release)
                : appender.refuseEarly(batch, release);
    }

    /// Whether `batch` may be the first of its producer epoch in the log, or follow batches that are held back.
    private boolean mayStartWith(RecordBatch batch, AppendOptions options) {
        if (!options.verifier().hasEpochPerTransaction()) return lowestSequences.mayBeNext(batch);
        var known = log.producers().find(batch.producerId());
        boolean hasSent = known != null && known.lastSequence() >= 0;
        return hasSent || batch.baseSequence() == 0 || appender.extensions().isHolding(batch.producerId());
    }

    private Promise<AppendResult> verify(RecordBatch batch, AppendOptions options, Runnable release) {
        long producer = batch.producerId();
        var verification = new Verification(batch.producerEpoch());
        verifications.put(producer, verification);
        var result = enqueue(verification, batch, options, release);
        options.verifier()
                .verify(producer, verification.epoch)
                .thenAccept(code -> onVerified(producer, verification, code));
        if (verifications.get(producer) == verification) {
            long timeoutNs = TimeUnit.MILLISECONDS.toNanos(Math.clamp(options.timeoutMs(), 1, MAX_VERIFICATION_MS));
            verification.deadline = replication
                    .loop()
                    .schedule(timeoutNs, () -> onVerified(producer, verification, Errors.REQUEST_TIMED_OUT));
        }
        return result;
    }

    private static Promise<AppendResult> enqueue(
            Verification verification, RecordBatch batch, AppendOptions options, Runnable release) {
        if (verification.batches.size() == MAX_WAITING_BATCHES) {
            return PartitionAppender.refused(
                    new Refused(Errors.NOT_ENOUGH_REPLICAS, "too many batches wait for transaction verification"),
                    release);
        }
        var promise = new Promise<AppendResult>();
        verification.batches.addLast(new PendingBatch(batch, options, release, promise));
        return promise;
    }

    private void onVerified(long producer, Verification verification, Errors code) {
        if (verifications.get(producer) != verification) return;
        if (code != Errors.NONE) {
            if (!verification.batches.isEmpty())
                appender.expectRetry(verification.batches.getFirst().batch());
            refuse(
                    producer,
                    new Refused(code, "the transaction of producer %d: %s".formatted(producer, code.message())));
            return;
        }
        while (!verification.batches.isEmpty()) {
            var pending = verification.batches.removeFirst();
            var result = append(pending);
            result.thenAccept(pending.promise()::complete);
            if (result.isDone()
                    && result.value() instanceof Refused refusal
                    && refusal.code() != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER) {
                refuse(producer, refusal);
                return;
            }
        }
        end(producer, verification);
    }

    /// Appends a verified batch. Checks the partition again: replicas may have left the ISR during the
    /// verification.
    private Promise<AppendResult> append(PendingBatch pending) {
        var refusal = partition.appendRefusal(pending.options().acks());
        if (refusal == null) return appender.appendNow(pending.batch(), pending.options(), pending.release());
        appender.expectRetry(pending.batch());
        return PartitionAppender.refused(refusal, pending.release());
    }

    /// Removes a verification that is complete or void.
    private void end(long producer, Verification verification) {
        verifications.remove(producer, verification);
        if (verification.deadline != null) verification.deadline.cancel();
    }

    private static Refused noTransactionalIdRefusal() {
        return new Refused(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "the request has no transactional id");
    }

    private static Refused newerEpochRefusal() {
        return new Refused(Errors.INVALID_PRODUCER_EPOCH, "the producer has a newer epoch");
    }

    /// Refuses all waiting batches of this producer.
    private void refuse(long producer, Refused refusal) {
        var verification = verifications.get(producer);
        if (verification == null) return;
        end(producer, verification);
        var refused = new ArrayList<>(verification.batches);
        verification.batches.clear();
        for (var pending : refused) {
            pending.release().run();
            pending.promise().complete(refusal);
        }
    }

    /// Refuses all waiting batches: the partition is led by another node, or not served here any more.
    void refuseAll(Refused refusal) {
        for (long producer : new ArrayList<>(verifications.keySet())) refuse(producer, refusal);
    }

    /// Appends the marker of a transaction, unless the log has it; see [Partition#endTransaction].
    Promise<Errors> end(TransactionEnd end, long timeoutMs) {
        // it has no records of the transaction, and a marker would take the offset of a record in the store
        if (partition.writeMode() instanceof WriteMode.Followed) return Promise.completed(Errors.NONE);
        var known = log.producers().find(end.producerId());
        if (appender.gate().skipsMarker(known)) {
            endVerification(end, true);
            return whenEnded(end, timeoutMs);
        }
        var error = known == null ? Errors.NONE : checkMarker(end, known);
        if (error != Errors.NONE)
            return Promise.completed(partition.hasAllCommittedRecords() ? error : Errors.NOT_LEADER_OR_FOLLOWER);

        boolean isNew = known == null
                || known.txnFirstOffset() >= 0
                || known.epoch() < end.producerEpoch()
                || known.coordinatorEpoch() < end.coordinatorEpoch();
        endVerification(end, isNew);
        lowestSequences.remove(end.producerId());
        if (isNew) {
            var marker = new TransactionMarker(end.isCommit(), end.coordinatorEpoch());
            long nowMs = replication.clock().wallMs();
            var batch = marker.toBatch(end.producerId(), end.producerEpoch(), nowMs);
            if (partition.append(batch).isEmpty()) return Promise.completed(Errors.KAFKA_STORAGE_ERROR);
        }
        return whenEnded(end, timeoutMs);
    }

    /// Also waits if the marker was in the log already: then it lies before the log end offset, too.
    private Promise<Errors> whenEnded(TransactionEnd end, long timeoutMs) {
        var committed = partition.commitProgress().whenCommitted(log.endOffset(), timeoutMs);
        return appender.extensions().endTransaction(end, committed);
    }

    /// Kafka's rules for markers that are late, or sent by a coordinator that has been replaced.
    private static Errors checkMarker(TransactionEnd end, ProducerView known) {
        boolean isOld = end.producerEpoch() < known.epoch();
        // the marker of the previous transaction was sent again while the next one is open
        boolean isOfPrevious = end.hasNewEpoch() && end.producerEpoch() == known.epoch() && known.txnFirstOffset() >= 0;
        if (isOld || isOfPrevious) return Errors.INVALID_PRODUCER_EPOCH;
        return end.coordinatorEpoch() < known.coordinatorEpoch() ? Errors.TRANSACTION_COORDINATOR_FENCED : Errors.NONE;
    }

    /// Refuses batches that wait for the verification of the transaction that ends. Batches of a marker's own new
    /// epoch, or a later one, belong to the next transaction and stay. A marker without a new epoch that changes
    /// nothing may be a late one of the previous transaction: then the waiting batches belong to the next one, get
    /// a retriable error, and are verified again.
    private void endVerification(TransactionEnd end, boolean isNew) {
        var verification = verifications.get(end.producerId());
        if (verification == null || verification.epoch > end.producerEpoch()) return;
        if (verification.epoch < end.producerEpoch()) {
            refuse(end.producerId(), newerEpochRefusal());
        } else if (!end.hasNewEpoch()) {
            var code = isNew ? Errors.INVALID_TXN_STATE : Errors.NOT_ENOUGH_REPLICAS;
            refuse(end.producerId(), new Refused(code, "the transaction has ended"));
        }
    }

    /// Whether batches wait for the verification of their transactions.
    boolean isBusy() {
        return !verifications.isEmpty();
    }
}
