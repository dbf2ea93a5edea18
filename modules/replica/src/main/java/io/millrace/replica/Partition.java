package io.millrace.replica;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.Log;
import io.millrace.log.producer.ProducerView;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.leader.PartitionLeadership;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.waiting.FetchWaiters;
import io.millrace.rpc.replication.DurableOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One partition replica on this node: appends, reads, the high watermark, and the requests that wait for it.
///
/// What holds after every method:
/// 1. `highWatermark <= log.durableEnd()`: nothing is committed that this node could lose.
/// 2. A promise of [#append] completes with [Appended] only when its records are as durable as `acks` requires; a
///    duplicate batch waits for the same offset as its original.
/// 3. Consumers see nothing at or above the high watermark, and with `read_committed` nothing at or above the last
///    stable offset.
/// 4. After a failed write the partition is offline: nothing is appended or acknowledged any more. If the reason
///    passes, such as a full disk, the shard opens the log again, as another [Partition].
public final class Partition implements Replica {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final PartitionId id;
    private final String topic;
    private final Log log;
    private final ShardReplication replication;
    private final PartitionMetrics metrics;
    private final PartitionReader partitionReader;
    private final PartitionMaintenance maintenance;
    private final ReplicaRole role;
    private final CommitProgress commitProgress;
    private final FetchWaiters fetchWaiters;
    private final RecordDeletions deletions;
    private final OffsetSearch offsetSearch;
    private final PartitionTiers tiers;
    private final MirrorLog mirror;
    private final PartitionAppender appender;
    private final PartitionUsage usage = new PartitionUsage();
    private TopicConfig config;
    private boolean isOffline;
    private @Nullable IOException failure;

    Partition(
            PartitionId id,
            String topic,
            Log log,
            PartitionLeadership leadership,
            TopicConfig config,
            ShardReplication replication,
            TopicMetrics topicMetrics) {
        this.id = id;
        this.topic = topic;
        this.log = log;
        this.replication = replication;
        this.role = new ReplicaRole(this, log, leadership, replication);
        this.config = config;
        this.metrics = new PartitionMetrics(topicMetrics, log.sizeBytes());
        this.tiers = new PartitionTiers(this, log, replication);
        this.mirror = new MirrorLog(this, log, replication);
        this.maintenance = new PartitionMaintenance(this, log, replication);
        this.partitionReader = new PartitionReader(this, log, replication);
        this.commitProgress = new CommitProgress(this, log, role, replication);
        this.fetchWaiters = commitProgress.fetchWaiters();
        this.deletions = new RecordDeletions(this, log, replication);
        this.offsetSearch = new OffsetSearch(this, log);
        this.appender = new PartitionAppender(this, log, replication);
        log.configure(tiers.localConfig());
        log.setDurableListener(this::onLogDurable);
        commitProgress.checkpoint();
    }

    /// Appends what a producer sent: exactly one batch.
    ///
    /// @param records the bytes as received; modified in place, and not accessed after `release` has run
    /// @param release runs exactly once, when the bytes are no longer needed
    /// @return completes when the records are as durable as `acks` requires, or with a refusal
    public Promise<AppendResult> append(ByteBuffer records, AppendOptions options, Runnable release) {
        usage.onUsed();
        return appender.append(records, options, release);
    }

    /// The same with a timeout of a day, for callers without one.
    public Promise<AppendResult> append(ByteBuffer records, short acks, Runnable release) {
        return append(records, new AppendOptions(acks, TimeUnit.DAYS.toMillis(1)), release);
    }

    /// Appends a batch that this node itself has created, such as the records of a coordinator.
    ///
    /// @return its offsets; empty when another node leads the partition, or the append took it offline
    public Optional<OffsetRange> append(RecordBatch batch) {
        if (!isLeader()) return Optional.empty();
        return appender.appendToLog(batch, () -> {});
    }

    /// Ends a producer's transaction in this partition by appending its commit or abort marker. Appending a marker
    /// again does no harm.
    ///
    /// Completes with NONE once the marker is committed. TRANSACTION_COORDINATOR_FENCED when a marker of a newer
    /// coordinator epoch is in the log, INVALID_PRODUCER_EPOCH when the producer has a newer epoch: neither need
    /// be retried.
    ///
    /// @param timeoutMs after this time the result is `REQUEST_TIMED_OUT`
    public Promise<Errors> endTransaction(TransactionEnd end, long timeoutMs) {
        var refusal = appendRefusal((short) -1);
        return refusal == null ? appender.transactions().end(end, timeoutMs) : Promise.completed(refusal.code());
    }

    /// The log has written all appended batches, `bytes` more than before.
    void onWritten(long bytes) {
        usage.onUsed();
        publishSize();
        role.onWritten(bytes);
        fetchWaiters.notifyFollowers();
        commitProgress.advance();
    }

    /// The log has synced more records or its new start offset, or it has failed.
    private void onLogDurable() {
        if (isOffline) return;
        if (!log.isUsable()) {
            goOffline(log.unusableCause());
            return;
        }
        role.onLocalDurable();
        commitProgress.advance();
        deletions.onLogStartAdvanced();
    }

    /// Whether this node leads or follows the partition, and its state as such.
    ReplicaRole role() {
        return role;
    }

    PartitionAppender appender() {
        return appender;
    }

    /// Which records are committed, and the appends that wait for that.
    CommitProgress commitProgress() {
        return commitProgress;
    }

    /// The fetches that wait for more records.
    FetchWaiters fetchWaiters() {
        return fetchWaiters;
    }

    /// Whether records that were on the disk are corrupt or missing.
    public boolean hasCorruptRecords() {
        return log.hasQuarantinedRecords();
    }

    /// The first corrupt offset; only when it [#hasCorruptRecords].
    long firstCorruptOffset() {
        return log.quarantinedRanges().getFirst().first();
    }

    /// A follower reports up to which offset the partition is durable on its disk.
    ///
    /// @param brokerEpoch the epoch of that node's registration when it sent the report
    public void onReplicaDurable(int node, long brokerEpoch, DurableOffset durable) {
        role.onReplicaDurable(node, brokerEpoch, durable);
    }

    /// The part of a feature that belongs to this partition.
    ///
    /// @throws IllegalStateException if the node has no such extension
    public <E extends PartitionExtension> E extension(Class<E> type) {
        return appender.extensions().find(type);
    }

    /// DeleteRecords on this partition.
    public RecordDeletions deletions() {
        return deletions;
    }

    @Override
    public PartitionTiers tiers() {
        return tiers;
    }

    /// What a link does with this partition.
    public MirrorLog mirror() {
        return mirror;
    }

    /// Finds offsets by time and by leader epoch.
    public OffsetSearch offsetSearch() {
        return offsetSearch;
    }

    /// Reads from `offset` on, up to what `reader` may see.
    ///
    /// @param atLeastOneBatch return the first batch even if it is larger than `maxBytes`
    public ReadResult read(ReadContext reader, long offset, int maxBytes, boolean atLeastOneBatch) {
        return partitionReader.read(reader, offset, maxBytes, atLeastOneBatch);
    }

    /// The same for a consumer that reads from the leader.
    ///
    /// @param leaderEpoch the leader epoch that the consumer knows, -1 for none (KIP-320)
    public ReadResult read(long offset, int maxBytes, int leaderEpoch, boolean atLeastOneBatch) {
        return read(new ReadContext.Consumer(leaderEpoch, -1, false), offset, maxBytes, atLeastOneBatch);
    }

    /// What a read needs besides [#read]: look-ups on the disk, and whether a result is certain.
    public PartitionReader reader() {
        return partitionReader;
    }

    /// Asks the controller whether this node still leads the partition in its leader epoch.
    public Promise<Boolean> isStillLeader() {
        return replication.isStillLeader(id, role.leadership().epoch());
    }

    /// Runs `listener` once, on this loop, when there is more for `reader` or the partition's role or state
    /// changes, unless [#removeListener] is called first.
    public void addListener(ReadContext reader, Runnable listener) {
        fetchWaiters.addListener(reader, listener);
    }

    @Override
    public void addListener(Runnable listener) {
        fetchWaiters.addListener(ReadContext.Consumer.ANY_EPOCH, listener);
    }

    @Override
    public void removeListener(Runnable listener) {
        fetchWaiters.removeListener(listener);
    }

    /// The number of registered listeners.
    public int listenerCount() {
        return fetchWaiters.size();
    }

    @Override
    public Errors checkLeaderEpoch(int leaderEpoch) {
        if (isOffline) return Errors.KAFKA_STORAGE_ERROR;
        var leadership = role.leadership();
        return servesWithoutQuorum() ? leadership.checkEpoch(leaderEpoch) : leadership.checkLeaderEpoch(leaderEpoch);
    }

    @Override
    public boolean servesWithoutQuorum() {
        return replication.servesWithoutQuorum(state());
    }

    @Override
    public boolean replicaHasOffset(int node, long offset) {
        var leader = role.leaderState();
        return leader != null && leader.replicaHasOffset(node, offset);
    }

    /// NONE when the partition accepts appends with these `acks`, else the error for the response.
    public Errors checkAppend(short acks) {
        var refusal = appendRefusal(acks);
        return refusal == null ? Errors.NONE : refusal.code();
    }

    void configure(TopicConfig config) {
        this.config = config;
        log.configure(tiers.localConfig());
    }

    TopicConfig config() {
        return config;
    }

    /// Retention, compaction and verification of this partition.
    public PartitionMaintenance maintenance() {
        return maintenance;
    }

    void publishSize() {
        metrics.setSize(log.sizeBytes());
    }

    /// Stops serving the partition on this shard, and refuses all waiting requests with `code`.
    void stop(Errors code) {
        appender.writeNow();
        commitProgress.checkpoint();
        takeOffline(new Refused(code, "this node does not serve the partition any more"));
    }

    /// Closes the log of a partition that is offline.
    void close() {
        try {
            log.close();
        } catch (IOException e) {
            LOG.warn("the log of {} could not be closed", this, e);
        }
    }

    /// Takes this replica offline because an invariant does not hold. Another replica leads, and this replica is
    /// recovered from its files later.
    ///
    /// @param violation what was found, with the values
    public void onBrokenInvariant(String violation) {
        goOffline(new BrokenInvariantException(violation));
    }

    void goOffline(IOException cause) {
        boolean isBroken = cause instanceof BrokenInvariantException;
        if (isBroken) log.lifecycle().fail(cause);
        failure = cause;
        boolean mayReopen = cause instanceof TransientDiskException;
        if (mayReopen) {
            LOG.warn("partition {} is offline until its log is opened again: {}", this, rootMessage(cause));
        } else {
            LOG.error("partition {} goes offline: its log cannot be used any more", this, cause);
        }
        takeOffline(offlineRefusal());
        if (mayReopen || isBroken || replication.canDoWithout(log)) replication.reopen(this);
    }

    private static @Nullable String rootMessage(Throwable failure) {
        var root = failure;
        for (var cause = root.getCause(); cause instanceof TransientDiskException; cause = cause.getCause())
            root = cause;
        return root.getMessage();
    }

    private void takeOffline(Refused refusal) {
        isOffline = true;
        role.stop();
        appender.extensions().close();
        replication.onPartitionClosed(this);
        refuseAllWaiters(refusal);
        fetchWaiters.notifyReaders();
    }

    /// Refuses every waiting append and deletion.
    void refuseAllWaiters(Refused refusal) {
        appender.refuseAll(refusal);
        commitProgress.refuseAll(refusal);
        deletions.refuseAll(refusal.code());
    }

    static Refused offlineRefusal() {
        return new Refused(Errors.KAFKA_STORAGE_ERROR, "the log of this partition cannot be written");
    }

    /// Why an append would be refused; null when it would be accepted.
    @Nullable
    Refused appendRefusal(short acks) {
        if (isOffline) return offlineRefusal();
        return isCutOff() ? ShardHealth.CUT_OFF : role.leadership().appendRefusal(acks);
    }

    public boolean isCutOff() {
        return replication.isCutOff(state());
    }

    WriteMode writeMode() {
        return WriteMode.of(replication.image(), id());
    }

    @Override
    public boolean isLeader() {
        return role.leadership().isLocalLeader() && !isOffline;
    }

    /// Why the log has failed; null if it has not.
    public @Nullable IOException failure() {
        return failure;
    }

    /// Whether the log has failed, or this node has stopped serving the partition.
    public boolean isOffline() {
        return isOffline;
    }

    @Override
    public boolean hasAllCommittedRecords() {
        return commitProgress.hasAllCommittedRecords();
    }

    @Override
    public PartitionId id() {
        return id;
    }

    public Uuid topicId() {
        return id.topicId();
    }

    @Override
    public String topic() {
        return topic;
    }

    @Override
    public PartitionState state() {
        return role.leadership().state();
    }

    PartitionLeadership leadership() {
        return role.leadership();
    }

    Log log() {
        return log;
    }

    @Override
    public long sizeBytes() {
        return metrics.sizeBytes();
    }

    /// What keeps it from going dormant.
    public PartitionUsage usage() {
        return usage;
    }

    /// Its size and traffic.
    public PartitionMetrics metrics() {
        return metrics;
    }

    @Override
    public long highWatermark() {
        return commitProgress.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return commitProgress.lastStableOffset();
    }

    @Override
    public long logStartOffset() {
        return tiers.startOffset();
    }

    @Override
    public long logEndOffset() {
        return log.endOffset();
    }

    /// One past the last record that is as durable on this node as the topic's settings require.
    public long durableEnd() {
        return log.durableEnd();
    }

    @Override
    public boolean takesRecords() {
        return TopicNameRules.isInternal(topic) ? log.takesInternalRecords() : log.takesRecords();
    }

    /// See [Log#producerPauseNs].
    public long producerPauseNs(long requestBytes) {
        return log.producerPauseNs(requestBytes);
    }

    @Override
    public Path logDir() {
        return log.logDir();
    }

    /// Whether this producer has an open transaction in this epoch with records in this partition.
    public boolean isInTransaction(long producerId, short epoch) {
        return log.producers().isInTransaction(producerId, epoch);
    }

    public List<ProducerView> producers() {
        return log.producers().activeProducers();
    }

    /// The leader epoch; empty while the partition has no leader.
    public OptionalInt leaderEpoch() {
        return state().leader() < 0
                ? OptionalInt.empty()
                : OptionalInt.of(role.leadership().epoch());
    }

    @Override
    public String toString() {
        return topic + "-" + id.index();
    }
}
