package io.millrace.request.coordinator;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.PurgePoint;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TransactionMarker;
import io.millrace.model.statemachine.StateMachine;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.context.Peers;
import io.millrace.replica.host.StateMachineHost;
import io.millrace.replica.host.StateMachineLog;
import io.millrace.replica.read.LoadOutcome;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.ColdReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The coordinator on one partition of an internal topic, such as `__transaction_state`: runs the state machine
/// for all groups or transactional ids of that partition. Belongs to the partition's loop.
///
/// It first replays the partition, one chunk per iteration of the event loop. Until that is done, requests fail
/// with a retriable error. All records that the log had when this node became leader are applied, committed or
/// not: they can only be truncated after this node has lost the leadership. Responses are held back until they are
/// committed.
///
/// @param <M> state machine
/// @param <C> command
/// @param <R> record
/// @param <A> response
public final class CoordinatorShard<M extends StateMachine<C, R, A>, C, R, A> {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorShard.class);

    private static final long RETRY_DELAY_NS = 20_000_000;

    private static final int REPLAY_STEP_BYTES = 1 << 20;

    /// The dependencies that all shards of a kind share.
    record Setup<M extends StateMachine<C, R, A>, C, R, A>(
            CoordinatorKind<M, C, R, A> kind,
            RecordReader reader,
            ColdReads coldReads,
            Clock clock,
            Peers peers,
            CoordinatorMemory<M> memory) {}

    private final Setup<M, C, R, A> setup;
    private final CoordinatorKind<M, C, R, A> kind;
    private final Shard shard;
    private final Uuid topicId;
    private final int index;
    private final int epoch;
    private final M stateMachine;
    private final CoordinatorClock clock;
    private final CoordinatorPartition log = new CoordinatorPartition();
    private final StateMachineHost<C, R, A> host;
    private final Runnable partitionListener = this::onPartitionChange;

    /// The transaction verifications in progress, by producer id. A marker that ends the transaction removes the
    /// entry.
    private final Map<Long, Object> verifications = new HashMap<>();

    /// That of the log when the last chunk was replayed.
    private PurgePoint purgePoint = PurgePoint.NONE;

    private boolean isLoaded;
    private boolean isClosed;
    private boolean wasCutOff;
    private final Promise<Errors> failure = new Promise<>();

    private CoordinatorShard(Shard shard, Uuid topicId, int index, int epoch, Setup<M, C, R, A> setup) {
        this.setup = setup;
        this.kind = setup.kind();
        this.shard = shard;
        this.topicId = topicId;
        this.index = index;
        this.epoch = epoch;
        int partitions = shard.image()
                .topic(topicId)
                .map(topic -> topic.partitions().size())
                .orElse(1);
        this.stateMachine = setup.memory().allocate(partitions, kind::newStateMachine);
        this.clock = new CoordinatorClock(setup.clock());
        var tasks = kind.taskExecutor(shard, new PartitionId(topicId, index), epoch, () -> isClosed);
        this.host = new StateMachineHost<>(
                stateMachine, log, shard.loop(), setup.clock(), kind::errorResponse, kind.commitTimeout(), tasks);
    }

    /// Creates the coordinator of a partition that this node leads, and starts to replay the partition.
    static <M extends StateMachine<C, R, A>, C, R, A> CoordinatorShard<M, C, R, A> load(
            Shard shard, Uuid topicId, int index, int epoch, Setup<M, C, R, A> setup) {
        var coordinator = new CoordinatorShard<>(shard, topicId, index, epoch, setup);
        shard.find(topicId, index).thenAccept(found -> {
            switch (found) {
                case Shard.LookupResult.Local(var partition) -> {
                    coordinator.log.partition = partition;
                    coordinator.replay(partition, partition.logStartOffset());
                }
                case Shard.LookupResult.Unavailable(var code) ->
                    coordinator.onLoadRefused("the partition is not available", code);
            }
        });
        return coordinator;
    }

    /// Creates a new coordinator for the same partition, which replays the log again.
    CoordinatorShard<M, C, R, A> reload() {
        return load(shard, topicId, index, epoch, setup);
    }

    /// Whether this coordinator has to be reloaded immediately: it was closed because its partition went offline,
    /// and the partition has been reopened; or because this node was cut off, which has ended.
    boolean mustReload() {
        return isClosed && canReload() && (wasCutOff || shard.partitionIfOpen(topicId, index) != log.partition);
    }

    /// Whether the coordinator can be reloaded: the partition is open, and led by this node.
    boolean canReload() {
        var current = shard.partitionIfOpen(topicId, index);
        return current != null && current.isLeader() && !current.isCutOff();
    }

    /// Completes when the coordinator has failed and closed itself, with the error for its clients. Never
    /// completes if it is closed with [#close].
    Promise<Errors> failure() {
        return failure;
    }

    int epoch() {
        return epoch;
    }

    /// The state machine, with the records that have been replayed so far; null if the coordinator is closed.
    @Nullable
    public M stateMachine() {
        return isClosed ? null : stateMachine;
    }

    boolean isLoaded() {
        return isLoaded;
    }

    public Promise<A> submit(LongFunction<C> command) {
        return host.submit(command);
    }

    /// Verifies that a transaction includes a partition.
    @FunctionalInterface
    public interface PartitionVerifier {

        Promise<Errors> verify(Uuid topicId, int index);
    }

    /// Submits a command that writes records in a producer's transaction. Before the first such command of a
    /// transaction, `verifier` checks that the transaction includes this partition.
    ///
    /// Nothing may be written into a transaction that has ended. So the command fails with
    /// COORDINATOR_NOT_AVAILABLE, which clients retry, if the transaction ends during the verification, or if
    /// another verification for the same producer has replaced this one.
    public Promise<A> submit(ProducerIdAndEpoch producer, PartitionVerifier verifier, LongFunction<C> command) {
        if (log.partition != null && log.partition.isInTransaction(producer.id(), producer.epoch())) {
            return host.submit(command);
        }
        long producerId = producer.id();
        var verification = new Object();
        verifications.put(producerId, verification);
        return verifier.verify(topicId, index).flatMap(code -> {
            boolean isOpen = verifications.remove(producerId, verification);
            if (code != Errors.NONE) return Promise.completed(kind.errorResponse(code));
            return isOpen
                    ? host.submit(command)
                    : Promise.completed(kind.errorResponse(Errors.COORDINATOR_NOT_AVAILABLE));
        });
    }

    /// Ends a transaction. The marker is appended after the records of all earlier decisions. Later commands see
    /// the outcome of the transaction, and their responses wait until the marker is committed. During the initial
    /// replay the marker is only appended, and applied when the replay reaches it.
    Promise<Errors> endTransaction(Partition partition, TransactionEnd end, long timeoutMs) {
        verifications.remove(end.producerId());
        if (!isLoaded || isClosed || partition != log.partition) return partition.endTransaction(end, timeoutMs);
        flush();
        long endBefore = partition.logEndOffset();
        var result = partition.endTransaction(end, timeoutMs);
        if (partition.logEndOffset() > endBefore)
            kind.transactionEnd(end.producerId(), end.isCommit()).ifPresent(host::applyExternal);
        return result;
    }

    private void flush() {
        if (isClosed) return;
        try {
            host.flush();
            setup.memory().warnIfFull(stateMachine);
        } catch (IOException | RuntimeException e) { // the host has closed itself and reported the failure
            LOG.error("the coordinator on partition {}-{} failed; it will be reloaded", kind.topic(), index, e);
        }
    }

    public void execute(C command) {
        host.execute(command);
    }

    /// Executes those of the commands that may concern the state. Each of them reads all of it, so thousands of
    /// them would block the loop.
    ///
    /// @param concerns reads the state once, and then tells which commands would change it
    public <D extends C> void executeConcerning(List<D> commands, Function<M, Predicate<D>> concerns) {
        Predicate<D> isNeeded = commands.size() > 1 && isLoaded ? concerns.apply(stateMachine) : _ -> true;
        for (var command : commands) if (isNeeded.test(command)) execute(command);
    }

    void close(Errors code) {
        isClosed = true;
        setup.memory().release(stateMachine);
        if (log.partition != null) log.partition.removeListener(partitionListener);
        host.close(code);
    }

    /// A partition may move to another node or disk during the load, which then begins again there.
    private void onLoadRefused(String step, Errors code) {
        if (isClosed || code == Errors.NOT_LEADER_OR_FOLLOWER) closeFailed();
        else onLoadFailed(step + ": " + code);
    }

    private void onLoadFailed(String reason) {
        LOG.error("the coordinator on partition {}-{} could not be loaded: {}", kind.topic(), index, reason);
        closeFailed();
    }

    private void closeFailed() {
        if (isClosed) return;
        close(Errors.NOT_COORDINATOR);
        failure.complete(Errors.NOT_COORDINATOR);
    }

    /// Replays one chunk of the log, and schedules the next one until the end of the log.
    private void replay(Partition partition, long offset) {
        if (isClosed) return;
        switch (partition.read(new ReadContext.Local(), offset, REPLAY_STEP_BYTES, true)) {
            case ReadResult.Refused refused -> onLoadRefused("reading at offset " + offset, refused.code());
            case ReadResult.Diverged diverged -> onLoadFailed("reading at offset %d: %s".formatted(offset, diverged));
            case ReadResult.Records records -> replay(partition, offset, records);
            case ReadResult.Load load -> loadChunk(partition, offset, load);
        }
    }

    /// Loads the next chunk from the disk on a file thread, then continues the replay. Retries if the queue of the
    /// file threads is full.
    private void loadChunk(Partition partition, long offset, ReadResult.Load load) {
        setup.coldReads().load(shard, partition, load).thenAccept(outcome -> {
            switch (outcome) {
                case LoadOutcome.Loaded() -> replay(partition, offset);
                case LoadOutcome.Later() -> shard.loop().schedule(RETRY_DELAY_NS, () -> replay(partition, offset));
                case LoadOutcome.Failed(var refusal) -> onLoadRefused("reading at offset " + offset, refusal.code());
            }
        });
    }

    private void replay(Partition partition, long offset, ReadResult.Records records) {
        var slice = records.slice();
        if (slice == null) {
            onReplayed(partition, offset);
            return;
        }
        try {
            checkPurges(partition, offset, records.purgePoint());
            long nextOffset = replayBatches(slice.fileSlice().readFully(), offset);
            Shards.execute(shard, () -> replay(partition, nextOffset));
        } catch (IOException | MalformedRecords e) {
            onLoadFailed("reading at offset %d: %s".formatted(offset, e));
        } finally {
            slice.fileSlice().release();
        }
    }

    /// A replay that misses a tombstone would bring back a deleted offset or transactional id.
    private void checkPurges(Partition partition, long offset, PurgePoint current) throws IOException {
        if (offset > partition.logStartOffset() && current.hasOvertaken(offset, purgePoint))
            throw new IOException("compaction has purged tombstones meanwhile");
        purgePoint = current;
    }

    /// @return the end offset of the last complete batch
    private long replayBatches(ByteBuffer bytes, long offset) throws MalformedRecords, IOException {
        long nextOffset = offset;
        int position = bytes.position();
        while (bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            if (bytes.limit() - position < batch.sizeBytes()) break;
            var flaw = BatchParser.validateStored(batch);
            if (!flaw.isEmpty()) throw new IOException("corrupt batch at offset %d: %s".formatted(nextOffset, flaw));
            if (batch.isControl()) replayMarker(batch);
            else replayRecords(batch, offset);
            nextOffset = batch.endOffset();
            position += batch.sizeBytes();
        }
        if (nextOffset == offset) throw new IOException("no complete batch at offset " + offset);
        return nextOffset;
    }

    private void replayRecords(RecordBatch batch, long fromOffset) throws MalformedRecords {
        setup.reader().read(batch, record -> replayRecord(batch, record, fromOffset));
        clock.onReplayed(batch.maxTimestampMs());
    }

    private void replayMarker(RecordBatch control) {
        var marker = TransactionMarker.parse(control);
        if (marker != null)
            kind.transactionEnd(control.producerId(), marker.isCommit()).ifPresent(host::replay);
    }

    private void replayRecord(RecordBatch batch, LogRecord record, long fromOffset) {
        if (record.offset() < fromOffset) return;
        try {
            kind.decode(record.key(), record.value())
                    .map(decoded -> batch.isTransactional() ? kind.asTransactional(decoded, producer(batch)) : decoded)
                    .map(decoded -> kind.withTime(decoded, _ -> record.timestampMs()))
                    .ifPresent(host::replay);
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "the record at offset {} of {}-{} is invalid and was skipped",
                    record.offset(),
                    kind.topic(),
                    index,
                    e);
        }
    }

    private static ProducerIdAndEpoch producer(RecordBatch batch) {
        return new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
    }

    private void onReplayed(Partition partition, long end) {
        if (partition.logEndOffset() > end) { // a marker was appended; it is written at the end of this loop iteration
            shard.loop().atIterationEnd(() -> replay(partition, end));
            return;
        }
        isLoaded = true;
        setup.memory().warnIfFull(stateMachine);
        clock.start(partition.reader().lastAppendNs());
        host.onReplayed(kind.loadedCommand(shard), partition.highWatermark());
        partition.addListener(partitionListener);
        LOG.debug("the coordinator on partition {}-{} is loaded", kind.topic(), index);
    }

    private void onPartitionChange() {
        if (isClosed || log.partition == null) return;
        wasCutOff = log.partition.isCutOff();
        if (!log.partition.isLeader() || wasCutOff) {
            closeFailed();
            return;
        }
        host.onHighWatermark(log.partition.highWatermark());
        log.partition.addListener(partitionListener);
    }

    /// Adapts the partition to the interface of [StateMachineHost].
    private final class CoordinatorPartition implements StateMachineLog<R> {

        private long lastAppendBytes;

        private @Nullable Partition partition;

        /// Responses are refused in two cases, even if they need no record, so that clients get no stale members
        /// or offsets. Without contact to the quorum, another node may have become leader. With too few in-sync
        /// replicas, one may become leader that has made different decisions while it was partitioned from this
        /// node.
        @Override
        public Errors checkAvailable() {
            if (partition == null || !partition.isLeader()) return Errors.NOT_COORDINATOR;
            if (partition.state().replicas().size() < 2) return Errors.NONE;
            boolean isCertain = partition.checkAppend((short) -1) == Errors.NONE
                    && setup.peers().mayAcknowledge(shard.image().index());
            return isCertain ? Errors.NONE : Errors.COORDINATOR_NOT_AVAILABLE;
        }

        @Override
        public long nowMs() {
            return clock.nowMs();
        }

        @Override
        public Errors checkWrite() {
            if (partition == null) return Errors.COORDINATOR_LOAD_IN_PROGRESS;
            return switch (partition.checkAppend((short) -1)) {
                case NONE -> Errors.NONE;
                case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
                default -> Errors.COORDINATOR_NOT_AVAILABLE;
            };
        }

        @Override
        public long append(List<List<R>> decisions) throws IOException {
            var builder = new CoordinatorBatchBuilder<>(kind, clock);
            decisions.forEach(builder::add);
            lastAppendBytes = 0;
            for (var batch : builder.batches()) appendBatch(new RecordBatch(batch.build(), 0));
            return endOffset();
        }

        @Override
        public long lastAppendBytes() {
            return lastAppendBytes;
        }

        private void appendBatch(RecordBatch batch) throws IOException {
            if (partition == null) throw new IOException("the partition is not open");
            lastAppendBytes += batch.sizeBytes();
            if (partition.append(batch).isEmpty())
                throw new IOException("partition %s-%d is offline".formatted(kind.topic(), index), partition.failure());
        }

        @Override
        public void onApplied(R record) {
            kind.onApplied(record);
        }

        @Override
        public void onHostFailed() {
            closeFailed();
        }

        @Override
        public void onBrokenInvariant(String violation) {
            if (partition != null) partition.onBrokenInvariant(violation);
            closeFailed();
        }

        @Override
        public long endOffset() {
            return partition == null ? 0 : partition.logEndOffset();
        }

        @Override
        public void onFlushNeeded() {
            shard.loop().atIterationEnd(CoordinatorShard.this::flush);
        }
    }
}
