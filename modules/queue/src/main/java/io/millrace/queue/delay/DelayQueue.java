package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelaySchedule;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.coordinator.delay.DueRecordMemory;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.record.LogRecord;
import io.millrace.net.Loop;
import io.millrace.queue.delay.DueBatchWriter.Outcome;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers the records of one partition of `__delayed_records`, which this node leads. Belongs to the loop of the
/// partition.
///
/// It follows the committed log like a consumer, also for what it writes itself, and [DelaySchedule] decides what
/// follows from that. So the state changes in only one way, and every leader computes the same state.
final class DelayQueue {

    private static final Logger LOG = LoggerFactory.getLogger(DelayQueue.class);

    /// How long to wait for what earlier leaders have committed.
    private static final long REPLAY_RETRY_MS = 100;

    /// An iteration of the event loop applies no more records than this.
    private static final int MAX_RECORDS_AT_ONCE = 10_000;

    /// How often it is checked what can be deleted, and written what is confirmed.
    private static final long CLEANUP_MS = 1_000;

    /// The wall clock may be changed, so no timer is longer than this.
    private static final long MAX_TIMER_MS = 1_000;

    private final Shard shard;
    private final Partition partition;
    private final DelayLog log;
    private final DelayQueueQueries queries;
    private final DueBatchWriter writer;
    private final DueBatchSender sender;
    private final Clock clock;
    private final Runnable onClosed;
    private final DueRecordMemory memory;
    private final DelaySchedule schedule;
    private final OptionalInt leaderEpoch;
    private final Runnable partitionListener = this::onPartitionChange;

    /// The log has been applied up to this offset.
    private long nextOffset;

    /// What was committed when the last [round][#read] began.
    private long roundEnd;

    /// Whether that was everything that earlier leaders have committed.
    private boolean isRoundComplete;

    private boolean isReading;
    private final ReadPause readPause = new ReadPause();

    /// Whether the log has an entry that this release cannot read: nothing that follows can be trusted.
    private boolean isInvalid;

    private boolean isReplayed;
    private boolean isClosed;
    private boolean isFull;
    private long nextCleanupMs;
    private Loop.@Nullable Timer timer;

    /// Read by the thread that collects metrics.
    private volatile long waiting;

    private volatile long earliestDueMs = Long.MAX_VALUE;

    /// What the queues of one event loop share.
    record Dependencies(
            Shard shard,
            RecordRangeReader reader,
            LargeBatchTurns turns,
            DelayBatches batches,
            DueBatchWriter writer,
            DueRecordMemory memory,
            Clock clock) {}

    /// @param retention how long the log is kept at least
    /// @param onClosed  runs when the queue ends, because another node leads the partition, or its log has failed
    DelayQueue(Dependencies dependencies, Partition partition, Duration retention, Runnable onClosed) {
        this.shard = dependencies.shard();
        this.partition = partition;
        this.log = new DelayLog(dependencies, partition, this::close);
        this.writer = dependencies.writer();
        this.sender = new DueBatchSender(dependencies, partition);
        this.clock = dependencies.clock();
        this.onClosed = onClosed;
        var topic = partition.id().topicId();
        long logId = topic.getMostSignificantBits()
                ^ topic.getLeastSignificantBits()
                ^ ((long) partition.id().index() << 48);
        this.memory = dependencies.memory();
        this.schedule = new DelaySchedule(logId, memory, retention);
        this.queries = new DelayQueueQueries(schedule, log, clock);
        this.leaderEpoch = partition.leaderEpoch();
        this.nextOffset = partition.logStartOffset();
    }

    /// Reads the log, and then begins to deliver.
    void start() {
        partition.addListener(partitionListener);
        beginRound();
        read();
    }

    /// Counts, lists or purges the records of a topic.
    Promise<DelayedAnswer> ask(Uuid topicId, DelayedQuery query) {
        return isInvalid ? Promise.completed(DelayQueueQueries.INVALID_LOG) : queries.ask(topicId, query);
    }

    /// Whether it takes no more records, because too many keys are cancelled.
    boolean isFull() {
        return isFull && !isClosed;
    }

    void close() {
        if (isClosed) return;
        isClosed = true;
        waiting = 0;
        earliestDueMs = Long.MAX_VALUE;
        partition.removeListener(partitionListener);
        if (timer != null) timer.cancel();
        schedule.close();
        log.close();
        queries.refuseAll(DelayQueueQueries.NOT_READY);
        onClosed.run();
    }

    private void onPartitionChange() {
        if (isClosed) return;
        if (!partition.isLeader() || !partition.leaderEpoch().equals(leaderEpoch)) {
            close();
            return;
        }
        partition.addListener(partitionListener);
        read();
    }

    /// Applies what was committed when the round began, does what is due, and begins the next round. So deliveries
    /// do not wait for a pause of the producers.
    private void read() {
        if (isReading || isInvalid || isClosed) return;
        if (nextOffset >= roundEnd) {
            onRoundEnd();
            if (isClosed) return;
            beginRound();
        }
        if (nextOffset < roundEnd) readNext();
    }

    private void beginRound() {
        isRoundComplete = partition.hasAllCommittedRecords();
        roundEnd = partition.highWatermark();
    }

    private void readNext() {
        isReading = true;
        log.readFirst(new OffsetRange(nextOffset, roundEnd), chunk -> {
            switch (chunk) {
                case Chunk.Failed(var code) -> {
                    LOG.debug("{} cannot be read at offset {}: {}", partition, nextOffset, code);
                    shard.loop().schedule(readPause.nextNs(), () -> {
                        isReading = false;
                        read();
                    });
                }
                case Chunk.Records(var records, long next) -> {
                    readPause.reset();
                    apply(records, next);
                }
            }
        });
    }

    private void apply(List<LogRecord> records, long next) {
        if (isClosed) return;
        int count = Math.min(records.size(), MAX_RECORDS_AT_ONCE);
        if (!apply(records.subList(0, count))) return;
        if (count < records.size()) {
            Shards.execute(shard, () -> apply(records.subList(count, records.size()), next));
            return;
        }
        nextOffset = next;
        isReading = false;
        readSoon();
    }

    private void readSoon() {
        Shards.execute(shard, this::read);
    }

    /// False if an entry is invalid.
    private boolean apply(List<LogRecord> records) {
        long nowMs = clock.wallMs();
        for (var record : records) {
            try {
                schedule.apply(record, nowMs);
            } catch (IllegalArgumentException e) {
                onInvalid(record.offset(), e);
                return false;
            }
        }
        return true;
    }

    /// The log does not change, so it is not read again before another leader is elected or this node is restarted.
    private void onInvalid(long offset, IllegalArgumentException cause) {
        LOG.error(
                "{}: delayed records are kept, but not delivered, because this release cannot read the entry at offset {}"
                        + " ({}). If a newer release has written it, update this node to that release",
                partition,
                offset,
                cause.getMessage());
        isInvalid = true;
        queries.refuseAll(DelayQueueQueries.INVALID_LOG);
        earliestDueMs = Math.min(schedule.earliestDueMs(), clock.wallMs());
    }

    private void onRoundEnd() {
        if (!isReplayed) {
            if (!isRoundComplete) {
                schedule(REPLAY_RETRY_MS);
                return;
            }
            isReplayed = true;
            schedule.onReplayed();
        }
        if (isRoundComplete) log.onApplied(nextOffset);
        work();
    }

    /// Does everything that is due.
    private void work() {
        if (isClosed) return;
        long nowMs = clock.wallMs();
        if (shard.image().level().includes(ClusterLevel.OVERLAPPING_DELIVERIES)) schedule.allowOverlaps();
        schedule.takeUnsent(nowMs).forEach(this::send);
        for (var delivery : schedule.decide(nowMs, partition.logEndOffset())) log.append(delivery);
        if (!isClosed) sweep(schedule.nextToSweep(nowMs));
        for (var entry : schedule.takeDiscarded()) if (!isClosed) log.append(entry);
        if (isClosed) return; // the log has failed, or another node leads
        load(schedule.nextToLoad(nowMs));
        if (nextCleanupMs - nowMs <= 0 || nextCleanupMs - nowMs > CLEANUP_MS) cleanUp(nowMs);
        else if (schedule.hasMoved()) move(schedule.nextToMove(nowMs));
        isFull = schedule.isFull();
        waiting = schedule.waiting();
        earliestDueMs = schedule.earliestDueMs();
        schedule(Math.min(schedule.nextEventMs(nowMs), nowMs + MAX_TIMER_MS) - nowMs);
    }

    /// Continues after this time at the latest.
    private void schedule(long delayMs) {
        if (isClosed) return;
        if (timer != null) timer.cancel();
        timer = shard.loop().schedule(TimeUnit.MILLISECONDS.toNanos(Math.max(delayMs, 1)), this::read);
    }

    /// Reads records that are due soon.
    private void load(@Nullable OffsetRange range) {
        if (range == null) return;
        log.readAll(range, records -> {
            if (records == null) schedule.onNotLoaded(clock.wallMs());
            else schedule.onLoaded(records, clock.wallMs());
            readSoon();
        });
    }

    /// Looks for cancelled records in this range.
    private void sweep(@Nullable OffsetRange range) {
        if (range == null) return;
        log.readAll(range, records -> {
            if (records == null) schedule.onNotSwept(clock.wallMs());
            else schedule.onSwept(records);
            readSoon();
        });
    }

    /// Writes a committed batch to its topic.
    private void send(Delivery delivery) {
        if (isClosed) return;
        var target = delivery.entry().target();
        long metadataIndex = schedule.metadataIndex(delivery);
        if (writer.isDeleted(shard, target, metadataIndex) || writer.isHandedOver(shard, target, metadataIndex))
            onOutcome(delivery, Outcome.DONE);
        else sender.send(delivery).thenAccept(outcome -> onOutcome(delivery, outcome));
    }

    private void onOutcome(Delivery delivery, Outcome outcome) {
        if (isClosed) return;
        switch (outcome) {
            case DONE -> schedule.confirm(delivery);
            case UNKNOWN_PRODUCER -> {
                var entry = schedule.onUnknownProducer(delivery, partition.logEndOffset());
                if (entry != null) log.append(entry);
            }
            case FAILED -> schedule.onFailed(delivery, clock.wallMs());
        }
        readSoon();
    }

    private void cleanUp(long nowMs) {
        nextCleanupMs = nowMs + CLEANUP_MS;
        memory.adjustLimit();
        var confirmed = schedule.takeConfirmations();
        if (confirmed != null) log.append(confirmed);
        schedule.endDeleted((target, index) -> writer.isDeleted(shard, target, index))
                .forEach(log::append);
        schedule.dropDeleted((target, index) -> writer.isDeleted(shard, target, index), nowMs);
        move(schedule.nextToMove(nowMs));
        long end = schedule.deletableEnd(nowMs);
        if (isClosed || end <= partition.logStartOffset()) return;
        try {
            partition.deletions().deleteBefore(end);
        } catch (IOException e) {
            LOG.warn("cannot delete old records of {}", partition, e);
        }
    }

    /// Copies the records that wait in this range to the end of the log.
    private void move(@Nullable OffsetRange range) {
        if (range == null) return;
        log.readAll(range, records -> {
            if (records == null) schedule.onNotMoved(clock.wallMs());
            else for (var moved : schedule.move(records)) if (!isClosed) log.append(moved.entry(), moved.records());
            readSoon();
        });
    }

    /// How many records wait.
    long waiting() {
        return waiting;
    }

    /// See [DelaySchedule#waitingBytes].
    Map<Uuid, Long> waitingBytes() {
        return schedule.waitingBytes();
    }

    /// For how long the first record has been due.
    long overdueMs() {
        long earliest = earliestDueMs;
        return earliest <= 0 || earliest == Long.MAX_VALUE ? 0 : Math.max(0, clock.wallMs() - earliest);
    }
}
