package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.LowestSequences;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.replica.validation.ValidationQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends batches to the log of a partition that this node leads: those of produce requests, and those that the
/// node writes itself. Belongs to the partition's loop.
///
/// What holds after every method:
/// 1. Batches of one event loop iteration are written together at its end ([io.millrace.net.Loop#atIterationEnd]).
/// 2. Request bytes are released only when the log does not need them any more: written, or never to be written.
/// 3. Batches are appended in the order of their arrival, also if a file thread has to validate some of them. Only
///    batches that a [PartitionExtension] holds back are overtaken by batches of other producers.
/// 4. If the log has no state of a producer, its oldest unacknowledged batch is appended first
///    ([LowestSequences]).
final class PartitionAppender implements PartitionExtension.Host {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionAppender.class);

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;
    private final BatchValidator validator;
    private final ValidationQueue validations;
    private final LowestSequences lowestSequences = new LowestSequences();
    private final PartitionTransactions transactions;
    private final PartitionExtensions extensions;
    private final MirrorGate gate;

    /// Release the request bytes of batches that are not written yet.
    private final List<Runnable> releases = new ArrayList<>();
    private long unwrittenBytes;
    private boolean isWriteScheduled;

    PartitionAppender(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.replication = replication;
        this.gate = new MirrorGate(partition, replication);
        this.extensions = new PartitionExtensions(replication.extensionFactories(), this);
        this.validator = new BatchValidator(
                partition.topic(),
                replication.codecs(),
                replication.schemas(),
                replication.clock(),
                extensions::withhold);
        this.validations = new ValidationQueue(replication, this::appendValidated);
        this.transactions = new PartitionTransactions(partition, this, lowestSequences, log, replication);
    }

    PartitionTransactions transactions() {
        return transactions;
    }

    PartitionExtensions extensions() {
        return extensions;
    }

    MirrorGate gate() {
        return gate;
    }

    LowestSequences lowestSequences() {
        return lowestSequences;
    }

    @Override
    public Partition partition() {
        return partition;
    }

    @Override
    public Shard shard() {
        return replication.shard();
    }

    @Override
    public TopicConfig config() {
        return partition.config();
    }

    @Override
    public @Nullable Refused appendRefusal(short acks) {
        return partition.appendRefusal(acks);
    }

    /// See [Partition#append].
    Promise<AppendResult> append(ByteBuffer records, AppendOptions options, Runnable release) {
        var refusal = partition.appendRefusal(options.acks());
        if (refusal != null) {
            if (partition.isLeader()) expectRetry(records);
            return refused(refusal, release);
        }
        if (TopicNameRules.isInternal(partition.topic())) {
            var reason = "clients may not write to internal topic " + partition.topic();
            return refused(new Refused(Errors.INVALID_TOPIC_EXCEPTION, reason), release);
        }
        var mode = partition.writeMode();
        if (mode instanceof WriteMode.Followed
                && !(options.isFromNode() && partition.topic().equals(TopicNameRules.SCHEMAS))) {
            var readOnly = "%s is read-only: this cluster follows the object store of another one"
                    .formatted(partition.topic());
            return refused(new Refused(Errors.POLICY_VIOLATION, readOnly), release);
        }
        if (mode instanceof WriteMode.Mirrored(var mirror)) return forward(mirror, records, options, release);
        var filters = extensions.filters();
        var config = options.isFromNode() ? partition.config().forDeadLetters() : partition.config();
        var result = validate(() -> validator.validate(records, config, replication.recordValidator(), filters));
        if (validations.isEmpty() && !(result instanceof BatchValidator.Unfinished))
            return append(result, options, release);
        return validations.add(
                result,
                batch -> validate(() -> validator.finish(batch, config, filters, options.addressees())),
                options,
                release);
    }

    /// Sends a batch for a mirror to its source, which validates the records.
    private Promise<AppendResult> forward(Mirror mirror, ByteBuffer records, AppendOptions options, Runnable release) {
        if (!(BatchParser.parse(records) instanceof BatchParser.Parsed.Batches(var batches)) || batches.size() != 1)
            return refused(new Refused(Errors.INVALID_RECORD, "the records are not exactly one valid batch"), release);
        var batch = batches.getFirst();
        var refusal = gate.forwardingRefusal(mirror, batch, options);
        if (refusal != null) return refuseAtGate(batch, refusal, release);
        if (partition.mirror().contains(batch)) return appendInOrder(batch, options, release, false);
        var forwarder = partition.mirror().forwarder();
        if (forwarder == null)
            return refuseAtGate(batch, MirrorGate.retry("the link does not copy this partition now"), release);
        if (!lowestSequences.mayBeNext(batch))
            return refused(MirrorGate.retry("an earlier batch has to be sent again first"), release);
        return forwarder.forward(batch, options, release);
    }

    private Promise<AppendResult> refuseAtGate(RecordBatch batch, Refused refusal, Runnable release) {
        if (refusal.code() != Errors.POLICY_VIOLATION) expectRetry(batch);
        return refused(refusal, release);
    }

    /// A failure to parse the bytes of a client must not affect the appends of others, so any exception becomes an
    /// invalid batch.
    private BatchValidator.Result validate(Supplier<BatchValidator.Result> validation) {
        try {
            return validation.get();
        } catch (RuntimeException e) {
            LOG.warn("a batch for {} could not be validated", partition, e);
            return new BatchValidator.Invalid(Errors.INVALID_RECORD, "the batch could not be read: " + e.getMessage());
        }
    }

    private Promise<AppendResult> append(BatchValidator.Result result, AppendOptions options, Runnable release) {
        return switch (result) {
            case BatchValidator.Invalid(var refusal) -> refused(refusal, release);
            case BatchValidator.Undecided(RecordBatch batch, var refusal) -> {
                expectRetry(batch);
                yield refused(refusal, release);
            }
            case BatchValidator.Unfinished(RecordBatch batch, var _) ->
                throw new IllegalStateException("not validated: " + batch);
            case BatchValidator.Valid valid ->
                valid.withheld().isEmpty()
                        ? appendValid(valid.batch(), options, release)
                        : extensions.appendWithheld(valid, options, release);
        };
    }

    @Override
    public Promise<AppendResult> appendValid(RecordBatch batch, AppendOptions options, Runnable release) {
        return batch.isTransactional()
                ? transactions.append(batch, options, release)
                : appendNow(batch, options, release);
    }

    /// Appends a batch that had to wait. Checks the partition again: replicas may have left the ISR since then.
    private Promise<AppendResult> appendValidated(
            BatchValidator.Result result, AppendOptions options, Runnable release) {
        var refusal = partition.appendRefusal(options.acks());
        if (refusal == null) return append(result, options, release);
        if (result instanceof BatchValidator.Valid valid) expectRetry(valid.batch());
        return refused(refusal, release);
    }

    /// Appends a valid batch that is not transactional, or whose transaction includes this partition.
    Promise<AppendResult> appendNow(RecordBatch batch, AppendOptions options, Runnable release) {
        var heldBack = extensions.holdBack(batch, options, release);
        return heldBack == null ? appendInOrder(batch, options, release, false) : heldBack;
    }

    @Override
    public boolean canAppend(RecordBatch batch, AppendOptions options) {
        return log.producers().check(batch) instanceof ProducerStateTable.Check.Fresh
                && lowestSequences.mayBeNext(batch)
                && hasSpace(batch, options)
                && quotaRefusal(batch, options) == null
                && gate.refusal(batch) == null
                && !mayHaveOvertaken(batch)
                && !mayBeStored(batch, options)
                && (!needsAdmission(batch, options) || log.producers().tryAdmit());
    }

    private boolean mayHaveOvertaken(RecordBatch batch) {
        return log.producers().lacksPredecessor(batch) && !lowestSequences.isOldestInFlight(batch);
    }

    private boolean mayBeStored(RecordBatch batch, AppendOptions options) {
        return needsAdmission(batch, options) && log.producers().mayBeRetryOfEvicted(batch);
    }

    private boolean needsAdmission(RecordBatch batch, AppendOptions options) {
        return !options.isFromNode() && log.producers().isOfNewProducer(batch);
    }

    /// Why a producer without state in the log has to send its batch again; null if it need not.
    private @Nullable String retryReason(RecordBatch batch, AppendOptions options) {
        if (mayHaveOvertaken(batch))
            return "producer %d is unknown here and starts with sequence %d; retry, beginning with the oldest batch"
                    .formatted(batch.producerId(), batch.baseSequence());
        if (!needsAdmission(batch, options)) return null;
        // withheld records are not stored after [#canAppend] has refused them, even if there is memory by now
        if (options.withheld().isEmpty() && log.producers().tryAdmit()) return null;
        return "the node has no memory for more producers now; retry, and reuse producers or give it a larger heap";
    }

    private boolean hasSpace(RecordBatch batch, AppendOptions options) {
        return log.takesRecords() || (log.takesInternalRecords() && extensions.onlyDeletes(batch, options));
    }

    private @Nullable Refused quotaRefusal(RecordBatch batch, AppendOptions options) {
        var refusal = replication.diskQuotaRefusal(partition, options);
        return refusal == null || extensions.onlyDeletes(batch, options) ? null : refusal;
    }

    @Override
    public Promise<AppendResult> appendInOrder(
            RecordBatch batch, AppendOptions options, Runnable release, boolean isStored) {
        return switch (log.producers().check(batch)) {
            case ProducerStateTable.Check.Refused(var code, var reason) -> {
                // the missing batches may be in the cluster to which the topic has moved
                var closed = gate.refusal(batch);
                if (closed != null) yield refused(closed, release);
                boolean isEarly = code == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && !lowestSequences.mayBeNext(batch);
                yield isEarly ? refuseEarly(batch, release) : refuseSequence(code, reason, release);
            }
            case ProducerStateTable.Check.Duplicate original -> awaitOriginal(original, batch, options, release);
            case ProducerStateTable.Check.ForgottenDuplicate(long endOffset) ->
                awaitForgotten(endOffset, options, release);
            case ProducerStateTable.Check.Fresh()
            when !lowestSequences.mayBeNext(batch) && gate.refusal(batch) == null -> refuseEarly(batch, release);
            case ProducerStateTable.Check.Fresh()
            when !hasSpace(batch, options) -> {
                expectRetry(batch);
                yield refused(new Refused(Errors.KAFKA_STORAGE_ERROR, log.refusalReason()), release);
            }
            case ProducerStateTable.Check.Fresh() -> {
                var closed = gate.refusal(batch);
                if (closed != null) yield refuseAtGate(batch, closed, release);
                var overQuota = isStored ? null : quotaRefusal(batch, options);
                if (overQuota != null) yield refused(overQuota, release);
                if (options.logEnd() >= 0 && options.logEnd() != log.endOffset())
                    yield refused(
                            new Refused(Errors.OFFSET_OUT_OF_RANGE, "the log ends at " + log.endOffset()), release);
                if (!isStored && mayBeStored(batch, options)) yield refusePossibleDuplicate(batch, release);
                var reason = isStored ? null : retryReason(batch, options);
                yield reason == null ? appendNew(batch, options, release) : askForRetry(batch, reason, release);
            }
        };
    }

    private Promise<AppendResult> refusePossibleDuplicate(RecordBatch batch, Runnable release) {
        expectRetry(batch);
        var reason = "the node had to forget active producers, and may have stored this batch before;"
                + " retry, and give it a larger heap";
        return refused(new Refused(Errors.NOT_ENOUGH_REPLICAS, reason), release);
    }

    /// With this error all clients send the same batch again, and know that it was not appended.
    private Promise<AppendResult> askForRetry(RecordBatch batch, String reason, Runnable release) {
        // a flood of new producers must leave nothing behind; their later batches are refused once anyway
        if (batch.baseSequence() > 0 || lowestSequences.contains(batch.producerId())) expectRetry(batch);
        return refused(new Refused(Errors.NOT_ENOUGH_REPLICAS, reason), release);
    }

    private Promise<AppendResult> appendNew(RecordBatch batch, AppendOptions options, Runnable release) {
        var withheld = options.withheld().records();
        // the last offsets of the batch have no record, and some consumers do not get past them
        boolean needsMarker = !withheld.isEmpty() && withheld.getLast().offset() == batch.lastOffset();
        lowestSequences.remove(batch.producerId());
        var offsets = appendToLog(batch, release);
        if (offsets.isEmpty() || (needsMarker && !appendMarker())) return Promise.completed(Partition.offlineRefusal());
        long timeMs = batch.isLogAppendTime() ? batch.maxTimestampMs() : -1;
        var appended = new Appended(offsets.get(), timeMs, partition.logStartOffset());
        return partition.commitProgress().whenDurable(appended, options.acks(), options.timeoutMs());
    }

    /// False if the partition went offline.
    private boolean appendMarker() {
        var marker = TransactionMarker.ofNoTransaction(replication.clock().wallMs());
        return appendToLog(marker, () -> {}).isPresent();
    }

    /// A duplicate batch is acknowledged when its original is as durable as `acks` requires.
    private Promise<AppendResult> awaitOriginal(
            ProducerStateTable.Check.Duplicate original, RecordBatch batch, AppendOptions options, Runnable release) {
        long timeMs = batch.isLogAppendTime() ? original.appendTimeMs() : -1;
        long originalTimeMs = OneTimeProducers.isOneTime(batch.producerId()) ? original.appendTimeMs() : -1;
        release.run();
        var appended = new Appended(original.offsets(), timeMs, partition.logStartOffset(), originalTimeMs);
        return partition.commitProgress().whenDurable(appended, options.acks(), options.timeoutMs());
    }

    /// The same when the offsets of the original are forgotten. Clients take this error for a success.
    private Promise<AppendResult> awaitForgotten(long endOffset, AppendOptions options, Runnable release) {
        release.run();
        return partition
                .commitProgress()
                .whenCommitted(endOffset, options.timeoutMs())
                .map(code -> code == Errors.NONE
                        ? new Refused(
                                Errors.DUPLICATE_SEQUENCE_NUMBER, "the batch was appended before, and is not repeated")
                        : new Refused(code, code.message()).afterAppend());
    }

    @Override
    public void expectRetry(RecordBatch batch) {
        boolean isNext = log.producers().check(batch) instanceof ProducerStateTable.Check.Fresh;
        if (batch.hasProducerId() && isNext) lowestSequences.onRefused(batch);
    }

    /// The same for bytes that have not been parsed.
    private void expectRetry(ByteBuffer records) {
        if (BatchParser.parse(records) instanceof BatchParser.Parsed.Batches(var batches))
            batches.forEach(this::expectRetry);
    }

    /// Refuses a batch that is behind a refused batch. After a sequence error, librdkafka would abort its
    /// transaction, or take a new epoch and write the unacknowledged batches of all partitions again.
    Promise<AppendResult> refuseEarly(RecordBatch batch, Runnable release) {
        lowestSequences.onEarly(batch);
        return refused(new Refused(Errors.NOT_ENOUGH_REPLICAS, "an earlier batch has to be sent again first"), release);
    }

    /// Refuses a batch that cannot be the first of its producer in this log.
    Promise<AppendResult> refuseFirstSequence(RecordBatch batch, Runnable release) {
        var reason = "the first batch of producer %d here has sequence %d"
                .formatted(batch.producerId(), batch.baseSequence());
        return refuseSequence(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, reason, release);
    }

    /// A sequence error is fatal for a producer. So it is returned only by a leader that has every committed
    /// record, and certainly has not been replaced; otherwise the producer must ask the current leader.
    private Promise<AppendResult> refuseSequence(Errors code, String reason, Runnable release) {
        release.run();
        var notCertain = new Refused(
                Errors.NOT_LEADER_OR_FOLLOWER, "this node may have lost the leadership; as far as it knows, " + reason);
        if (!partition.hasAllCommittedRecords()) return Promise.completed(notCertain);
        // no later leader knows a lower epoch
        if (code == Errors.INVALID_PRODUCER_EPOCH) return Promise.completed(new Refused(code, reason));
        return partition.isStillLeader().map(isLeader -> isLeader ? new Refused(code, reason) : notCertain);
    }

    static Promise<AppendResult> refused(Refused refusal, Runnable release) {
        release.run();
        return Promise.completed(refusal);
    }

    /// Adds a batch to the log, to be written at the end of the event loop iteration; empty when the partition
    /// went offline.
    Optional<OffsetRange> appendToLog(RecordBatch batch, Runnable release) {
        releases.add(release);
        try {
            int sizeBytes = batch.sizeBytes();
            var offsets = log.append(batch, partition.leadership().epoch());
            extensions.onAppend(batch, offsets, log.lastAppendNs());
            partition.metrics().countAppend(batch);
            unwrittenBytes += sizeBytes;
            if (!isWriteScheduled) {
                isWriteScheduled = true;
                replication.loop().atIterationEnd(this::write);
            }
            return Optional.of(offsets);
        } catch (IOException e) {
            partition.goOffline(e);
            return Optional.empty();
        }
    }

    /// Whether any batch is on its way to the log.
    boolean isBusy() {
        return isWriteScheduled || !validations.isEmpty() || transactions.isBusy() || extensions.isBusy();
    }

    /// Writes what was appended in this event loop iteration so far, if anything.
    void writeNow() {
        if (isWriteScheduled) write();
    }

    private void write() {
        isWriteScheduled = false;
        if (partition.isOffline()) return;
        try {
            log.write();
        } catch (IOException e) {
            partition.goOffline(e);
            return;
        }
        releaseAll();
        long written = unwrittenBytes;
        unwrittenBytes = 0;
        partition.onWritten(written);
    }

    /// Refuses all waiting appends: the partition is led by another node, or not served here any more.
    void refuseAll(Refused refusal) {
        releaseAll();
        validations.refuseAll(refusal);
        extensions.refuseAll(refusal);
        transactions.refuseAll(refusal);
        lowestSequences.clear();
    }

    /// Releases the bytes of all appended batches.
    private void releaseAll() {
        if (releases.isEmpty()) return;
        var pending = List.copyOf(releases);
        releases.clear();
        pending.forEach(Runnable::run);
    }
}
