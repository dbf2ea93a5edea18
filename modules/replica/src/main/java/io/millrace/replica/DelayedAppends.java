package io.millrace.replica;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.AppendResult.Refused;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// The batches of a partition that had records to be delivered later, and those that their producers have sent after
/// them. Belongs to the partition's loop.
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
/// Its size is limited by the memory for requests, which the batches hold until they are appended or refused, and by
/// [DelayedRecordMemory].
final class DelayedAppends {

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

    private final Partition partition;
    private final PartitionAppender appender;
    private final ShardReplication replication;

    /// By producer id. None is empty.
    private final Map<Long, Queue> queues = new LinkedHashMap<>();

    /// For each producer whose records are being stored, completes when that is done, also if they were refused in the
    /// meantime.
    private final Map<Long, Promise<Boolean>> stores = new HashMap<>();

    DelayedAppends(Partition partition, PartitionAppender appender, ShardReplication replication) {
        this.partition = partition;
        this.appender = appender;
        this.replication = replication;
    }

    /// Whether a batch of this producer waits, so that later ones have to wait as well.
    boolean hasWaiting(long producerId) {
        return !queues.isEmpty() && queues.containsKey(producerId);
    }

    /// Appends a valid batch after those of its producer that wait.
    Promise<AppendResult> append(RecordBatch batch, AppendOptions options, Runnable release) {
        var entry = new Entry(batch, options, release, new Promise<>());
        var queue = queues.computeIfAbsent(batch.producerId(), Queue::new);
        queue.entries.addLast(entry);
        appendNext(queue);
        return entry.promise();
    }

    private void appendNext(Queue queue) {
        while (!queue.isStoring && !queue.entries.isEmpty()) {
            var first = queue.entries.getFirst();
            boolean mustStore = !first.options().delayed().isEmpty()
                    && partition.appendRefusal(first.options().acks()) == null
                    && appender.canAppend(first.batch())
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
        boolean isRefused = !entry.options().delayed().isEmpty() && isOfOldProducer(entry);
        return isRefused
                ? PartitionAppender.refused(
                        new Refused(
                                Errors.INVALID_RECORD,
                                "records in transactions can be delayed only by producers with transaction version 2"),
                        entry.release())
                : append(entry, false);
    }

    /// Checks the partition again: replicas may have left the ISR while the batch has waited.
    private Promise<AppendResult> append(Entry entry, boolean isStored) {
        var refusal = partition.appendRefusal(entry.options().acks());
        if (refusal == null) return appender.appendInOrder(entry.batch(), entry.options(), entry.release(), isStored);
        appender.expectRetry(entry.batch());
        return PartitionAppender.refused(refusal, entry.release());
    }

    private void store(Queue queue, Entry entry) {
        queue.isStoring = true;
        var done = new Promise<Boolean>();
        stores.put(queue.producerId, done);
        replication
                .delayedRecords()
                .store(
                        replication.shard(),
                        partition.id(),
                        entry.batch(),
                        entry.options().delayed())
                .thenAccept(code -> {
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

    private Promise<AppendResult> onStored(Entry entry, Errors code) {
        if (code == Errors.NONE) return append(entry, true);
        appender.expectRetry(entry.batch());
        return PartitionAppender.refused(
                new Refused(Errors.NOT_ENOUGH_REPLICAS, "delayed records cannot be stored now: " + code.message()),
                entry.release());
    }

    /// The marker of a transaction is committed in this partition: its delayed records get the same outcome.
    ///
    /// @return `NONE` when that is committed, too
    Promise<Errors> endTransaction(TransactionEnd end) {
        return stores.getOrDefault(end.producerId(), Promise.completed(true))
                .flatMap(_ -> replication.delayedRecords().endTransaction(replication.shard(), partition.id(), end));
    }

    /// Refuses all batches.
    void refuseAll(Refused refusal) {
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
