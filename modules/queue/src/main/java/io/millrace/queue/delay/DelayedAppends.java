package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.coordinator.delay.DelayLogPlacement;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.BatchParser.Parsed;
import io.millrace.model.record.Cancellations;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.net.MemoryWait;
import io.millrace.replica.Partition;
import io.millrace.replica.PartitionExtension;
import io.millrace.replica.Shards;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.append.WithheldRecords;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.replica.validation.BatchValidator.Valid;
import io.millrace.request.FileTaskRunner;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The batches of a partition that had records to be delivered later, and those that their producers have sent
/// after them. Belongs to the partition's loop.
///
/// The delayed records are stored elsewhere ([DelayedRecords]). Only then the rest of their batch is appended,
/// which may be nothing but its offsets and sequence numbers. So an acknowledged record is in one of the two
/// places, and if the leader fails in between, the producer sends the batch again.
///
/// What holds after every method:
/// 1. The batches of a producer are appended in the order of their arrival. Producers without an id count as one,
///    since they cannot be told apart.
/// 2. Records are stored only if the batch can be appended next. So what is stored has the sequence numbers that
///    the producer will use if it sends the batch again.
///
/// Its size is limited by the memory for requests, which the batches hold until they are appended or refused, and
/// by the reservation that each batch has for its delayed records.
public final class DelayedAppends implements PartitionExtension {

    private record Entry(RecordBatch batch, AppendOptions options, Runnable release, Promise<AppendResult> promise) {}

    /// The batches of one producer that wait.
    private static final class Queue {

        private final long producerId;
        private final ArrayDeque<Entry> entries = new ArrayDeque<>();

        /// Whether the delayed records of the first entry are being stored.
        private boolean isStoring;

        private Queue(long producerId) {
            this.producerId = producerId;
        }
    }

    private final Host host;
    private final Partition partition;
    private final ShardContext context;
    private final DelayedRecords delayedRecords;
    private final MemoryAccount memory;

    /// By producer id. None is empty.
    private final Map<Long, Queue> queues = new LinkedHashMap<>();

    /// For each producer whose records are being stored, completes when that is done, also if they were refused in
    /// the meantime.
    private final Map<Long, Promise<Boolean>> stores = new HashMap<>();

    private DelayedAppends(Host host, ShardContext context, DelayedRecords delayedRecords) {
        this.host = host;
        this.partition = host.partition();
        this.context = context;
        this.delayedRecords = delayedRecords;
        this.memory = context.metrics().memory();
    }

    /// Creates this extension for the partitions of a node.
    static Factory factory(ShardContext context, DelayedRecords delayedRecords) {
        return host -> new DelayedAppends(host, context, delayedRecords);
    }

    /// The extension of this partition.
    public static DelayedAppends of(Partition partition) {
        return partition.extension(DelayedAppends.class);
    }

    /// Stores records that have waited for this partition in another cluster; see [DelayedRecords#store].
    public Promise<Errors> takeOver(SourceBatch source, List<LogRecord> records) {
        return delayedRecords.store(host.shard(), partition.id(), source, records, () -> {});
    }

    /// The partition of `__delayed_records` in which the records for `target` wait.
    public static int logOf(PartitionId target, int logs) {
        return DelayLogPlacement.indexOf(target, logs);
    }

    /// The size of the delayed records that wait in a partition, by the id of their topic. Empty unless it is a
    /// partition of `__delayed_records` that this node leads.
    public static Map<Uuid, Long> waitingBytes(Partition partition) {
        return partition.topic().equals(TopicNameRules.DELAYED_RECORDS)
                ? of(partition).delayedRecords.waitingBytes(partition.id())
                : Map.of();
    }

    @Override
    public BatchValidator.Result withhold(Valid valid, TopicConfig config, long nowMs) {
        return config.allowsDelays()
                ? DelayedRecordSelection.select(valid, context.codecs(), config.delayMs(), nowMs, memory)
                : valid;
    }

    /// The delayed records take memory until the bytes of the request are released.
    @Override
    public Promise<AppendResult> appendWithheld(Valid valid, AppendOptions options, Runnable release) {
        var reservation = memory.newReservation(MemoryAccount.Purpose.REQUEST);
        // the largest batch that is allowed runs alone
        if (!reservation.tryGrow(Math.min(valid.withheld().heapBytes(), memory.maxReservationBytes()))) {
            host.expectRetry(valid.batch());
            return refused(DelayedRecordSelection.NO_MEMORY, release);
        }
        long packedBytes = DelayedRecordSelection.packedBytes(valid.withheld());
        var loop = host.shard().loop();
        var withheld = valid.withheld()
                .whenPacked(() -> MemoryWait.afterUnwinding(
                        loop, () -> reservation.resize(Math.min(reservation.bytes(), packedBytes))));
        return host.appendValid(valid.batch(), options.withWithheld(withheld), () -> {
            if (withheld.compressed() == null) reservation.close();
            else Shards.execute(host.shard(), () -> MemoryWait.afterUnwinding(loop, reservation::close));
            release.run();
        });
    }

    /// A batch waits if it had delayed records, or if an earlier batch of its producer waits.
    @Override
    public @Nullable Promise<AppendResult> holdBack(RecordBatch batch, AppendOptions options, Runnable release) {
        boolean hasWaiting = !queues.isEmpty() && queues.containsKey(batch.producerId());
        if (options.withheld().isEmpty() && !hasWaiting) return null;
        var entry = new Entry(batch, options, release, new Promise<>());
        var queue = queues.computeIfAbsent(batch.producerId(), Queue::new);
        queue.entries.addLast(entry);
        appendNext(queue);
        return entry.promise();
    }

    @Override
    public boolean isHolding(long producerId) {
        return queues.containsKey(producerId);
    }

    @Override
    public boolean isBusy() {
        return !queues.isEmpty() || !stores.isEmpty();
    }

    private void appendNext(Queue queue) {
        while (!queue.isStoring && !queue.entries.isEmpty()) {
            var first = queue.entries.getFirst();
            boolean mustStore = !first.options().withheld().isEmpty()
                    && host.appendRefusal(first.options().acks()) == null
                    && host.canAppend(first.batch(), first.options())
                    && !isOfOldProducer(first);
            if (mustStore) store(queue, first);
            else {
                removeFirst(queue);
                appendOrRefuse(first).thenAccept(first.promise()::complete);
            }
        }
    }

    private void removeFirst(Queue queue) {
        queue.entries.removeFirst();
        if (queue.entries.isEmpty()) queues.remove(queue.producerId, queue);
    }

    /// The outcome of a transaction is assigned to its records by the epoch of the producer, which older producers
    /// keep from one transaction to the next.
    private static boolean isOfOldProducer(Entry entry) {
        return entry.batch().isTransactional() && !entry.options().verifier().hasEpochPerTransaction();
    }

    private Promise<AppendResult> appendOrRefuse(Entry entry) {
        boolean isRefused = !entry.options().withheld().isEmpty() && isOfOldProducer(entry);
        return isRefused
                ? refused(
                        new Refused(
                                Errors.INVALID_RECORD,
                                "records in transactions can be delayed only by producers with transaction version 2"),
                        entry.release())
                : append(entry, false);
    }

    /// Checks the partition again: replicas may have left the ISR while the batch has waited.
    private Promise<AppendResult> append(Entry entry, boolean isStored) {
        var refusal = host.appendRefusal(entry.options().acks());
        if (refusal == null) return host.appendInOrder(entry.batch(), entry.options(), entry.release(), isStored);
        host.expectRetry(entry.batch());
        return refused(refusal, entry.release());
    }

    private void store(Queue queue, Entry entry) {
        queue.isStoring = true;
        var done = new Promise<Boolean>();
        stores.put(queue.producerId, done);
        storeRecords(queue, entry).thenAccept(code -> {
            stores.remove(queue.producerId, done);
            if (queue.isStoring) {
                queue.isStoring = false;
                removeFirst(queue);
                onStored(entry, code).thenAccept(entry.promise()::complete);
            }
            done.complete(true);
            appendNext(queue);
        });
    }

    private Promise<Errors> storeRecords(Queue queue, Entry entry) {
        var withheld = entry.options().withheld();
        var compressed = withheld.compressed();
        if (compressed == null) return storeFrom(entry.batch(), withheld.records(), () -> {});
        return unpack(queue, compressed)
                .flatMap(records -> records.isEmpty() || !queue.isStoring
                        ? Promise.completed(Errors.REQUEST_TIMED_OUT)
                        : storeFrom(compressed.batch(), records, compressed.onPacked()));
    }

    /// Empty if the batch has been refused while it waited, or the file threads are busy.
    private Promise<List<LogRecord>> unpack(Queue queue, WithheldRecords.Compressed compressed) {
        if (!queue.isStoring) return Promise.completed(List.of());
        return FileTaskRunner.of(context)
                .submit(host.shard(), compressed.unpack(), List::of, _ -> {})
                .orElseGet(() -> Promise.completed(List.of()));
    }

    private Promise<Errors> storeFrom(RecordBatch batch, List<LogRecord> records, Runnable onPacked) {
        var source = new SourceBatch(
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.isTransactional(),
                batch.codec());
        return delayedRecords.store(host.shard(), partition.id(), source, records, onPacked);
    }

    private Promise<AppendResult> onStored(Entry entry, Errors code) {
        if (code == Errors.NONE) return append(entry, true);
        host.expectRetry(entry.batch());
        return refused(
                new Refused(Errors.NOT_ENOUGH_REPLICAS, "delayed records cannot be stored now: " + code.message()),
                entry.release());
    }

    /// Cancellations and the ends of transactions, on their way to `__delayed_records` and there.
    @Override
    public boolean onlyDeletes(RecordBatch batch, AppendOptions options) {
        if (partition.topic().equals(TopicNameRules.DELAYED_RECORDS))
            return Cancellations.isSmall(batch)
                    && Cancellations.fill(batch, 1, context.codecs().reader());
        var withheld = options.withheld().records();
        return batch.recordCount() == 0
                && !withheld.isEmpty()
                && withheld.stream().allMatch(DueTime::isCancellation);
    }

    /// When the marker is committed in this partition, the delayed records of the transaction get the same
    /// outcome. The result is `NONE` when that is committed, too.
    @Override
    public Promise<Errors> endTransaction(TransactionEnd end, Promise<Errors> committed) {
        if (!host.config().hadDelays() || !mayHaveDelayedRecords(end)) return committed;
        return committed.flatMap(code -> code == Errors.NONE ? storeOutcome(end) : Promise.completed(code));
    }

    /// Producers of older transaction versions cannot delay records. But an administrator's marker, which aborts a
    /// transaction in this partition only, has the version 0 for all producers.
    private static boolean mayHaveDelayedRecords(TransactionEnd end) {
        return end.hasEpochPerTransaction() || !end.isCommit();
    }

    private Promise<Errors> storeOutcome(TransactionEnd end) {
        return stores.getOrDefault(end.producerId(), Promise.completed(true))
                .flatMap(_ -> delayedRecords.endTransaction(host.shard(), partition.id(), end));
    }

    /// Appends a batch that a node sends: delayed records for the log in which they wait, or records that are due.
    /// They were validated when their producer sent them. Otherwise like [Partition#append].
    public Promise<AppendResult> appendFromNode(ByteBuffer records, AppendOptions options, Runnable release) {
        var parsed = BatchParser.parse(records);
        var refusal = host.appendRefusal(options.acks());
        if (refusal != null) {
            if (partition.isLeader() && parsed instanceof Parsed.Batches(var batches))
                batches.forEach(host::expectRetry);
            return refused(refusal, release);
        }
        return switch (parsed) {
            case Parsed.Malformed(var code, var reason) -> refused(new Refused(code, reason), release);
            case Parsed.Batches(var batches)
            when batches.size() != 1 -> refused(new Refused(Errors.INVALID_RECORD, "not one batch"), release);
            case Parsed.Batches(var batches) -> appendFromNode(batches.getFirst(), options, release);
        };
    }

    private Promise<AppendResult> appendFromNode(RecordBatch batch, AppendOptions options, Runnable release) {
        boolean isWaiting = partition.topic().equals(TopicNameRules.DELAYED_RECORDS);
        // the end of a transaction is a single record, and always accepted: others may wait for it
        if (isWaiting && batch.recordCount() > 1 && delayedRecords.isFull(partition.id())) {
            return refused(
                    new Refused(Errors.THROTTLING_QUOTA_EXCEEDED, "too many delayed records are cancelled"), release);
        }
        // where records wait, their timestamp is the time at which they are due
        if (host.config().isLogAppendTime() && !isWaiting)
            batch.setLogAppendTime(context.clock().wallMs());
        // Records that are due count for the disk quota already. If they were refused, it would stay exceeded.
        return host.appendInOrder(batch, options, release, !isWaiting);
    }

    private static Promise<AppendResult> refused(Refused refusal, Runnable release) {
        release.run();
        return Promise.completed(refusal);
    }

    @Override
    public void refuseAll(Refused refusal) {
        var refused = List.copyOf(queues.values());
        queues.clear();
        for (var queue : refused) {
            queue.isStoring = false;
            for (var entry = queue.entries.pollFirst(); entry != null; entry = queue.entries.pollFirst()) {
                entry.release().run();
                entry.promise().complete(refusal);
            }
        }
    }
}
