package io.millrace.replica;

import io.millrace.log.EpochEnd;
import io.millrace.log.directory.DormantLog;
import io.millrace.log.directory.LogDirectory;
import io.millrace.logdir.LogSummary;
import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.leader.PartitionLeadership;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.waiting.OneShotListeners;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A replica whose log is closed because it has no traffic, or has no files yet. It follows the metadata, and
/// answers what its [LogSummary] can answer. Belongs to the shard's loop.
///
/// Invariant: all its records are committed. A leader also has all committed records, so its log ends at the high
/// watermark, whatever has happened since it went dormant.
public final class DormantReplica implements Replica {

    private final PartitionSlot slot;
    private final DormantLog log;
    private final ShardReplication replication;
    private final DormantTiers tiers;
    private PartitionLeadership leadership;
    private TopicConfig config;

    /// Null while no fetch waits.
    private @Nullable OneShotListeners listeners;

    /// @param backupState null if the log is plain, or has not been open in this process
    DormantReplica(
            PartitionSlot slot,
            DormantLog log,
            PartitionLeadership leadership,
            TopicConfig config,
            ShardReplication replication,
            ReplicaTiers.@Nullable BackupState backupState) {
        this.slot = slot;
        this.log = log;
        this.leadership = leadership;
        this.config = config;
        this.replication = replication;
        this.tiers = new DormantTiers(this, replication, backupState);
    }

    /// What a consumer gets at `offset`; null if only the log can tell.
    public ReadResult.@Nullable Done read(ReadContext.Consumer consumer, long offset) {
        if (replication.isCutOff(state())) return new ReadResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1);
        boolean isFollowing = state().hasLeader() && !isLeader();
        var error = consumer.mayReadFromFollower() && isFollowing && leadership.isInSyncOrEligible()
                ? leadership.checkEpoch(consumer.leaderEpoch())
                : checkLeaderEpoch(consumer.leaderEpoch());
        if (error != Errors.NONE) return new ReadResult.Refused(error, -1, -1);
        boolean hasSameEpoch = consumer.lastEpoch() < 0 || isEmpty() || consumer.lastEpoch() == lastEpoch();
        if (offset != logEndOffset() || offset < logStartOffset() || !hasSameEpoch) return null;
        boolean isKnown = hasAllCommittedRecords() || (isFollowing && !servesWithoutQuorum());
        long end = isKnown ? offset : PartitionReader.UNKNOWN_HIGH_WATERMARK;
        return new ReadResult.Records(
                null, end, end, logStartOffset(), consumer.isReadCommitted() ? List.of() : null, PurgePoint.NONE, null);
    }

    /// Where the records of a leader epoch end; null if only the log can tell.
    public @Nullable EpochEnd endOfEpoch(int epoch) {
        if (!isLeader() || epoch < 0 || epoch > leadership.epoch()) return null;
        if (epoch == leadership.epoch() || isEmpty()) return new EpochEnd(epoch, logEndOffset());
        int lastEpoch = lastEpoch();
        return lastEpoch >= 0 && epoch >= lastEpoch ? new EpochEnd(lastEpoch, logEndOffset()) : null;
    }

    /// Whether neither tier has a record, so that there are no epochs to compare.
    private boolean isEmpty() {
        return logStartOffset() == logEndOffset();
    }

    /// The leader epoch of the last record in either tier; -1 if it is unknown.
    private int lastEpoch() {
        var objects = tiers.remote().objects();
        return objects != null && objects.offsets().end() == logEndOffset()
                ? objects.lastEpoch()
                : summary().lastEpoch();
    }

    /// A follower has fetched: it gets a notice, and the log is opened if the two differ.
    public void onFollowerFetch(int node) {
        replication.notices().send(node, id());
    }

    @Override
    public void addListener(Runnable listener) {
        if (listeners == null) listeners = new OneShotListeners();
        listeners.add(listener);
    }

    @Override
    public void removeListener(Runnable listener) {
        if (listeners != null) listeners.remove(listener);
    }

    void notifyListeners() {
        var notified = listeners;
        listeners = null;
        if (notified != null) notified.notifyListeners();
    }

    /// Whether a feature needs the log for as long as the metadata stays as it is.
    boolean needsLog() {
        boolean awaitsConsumers = !config.consumers().isEmpty() && logStartOffset() < logEndOffset();
        return !Dormancy.isAllowed(replication.image(), slot)
                || log.directory().hasFailed()
                || (isLeader() && (awaitsConsumers || tiers.needsLog()));
    }

    /// The time until compaction, or retention of a tiered partition, has work to do.
    long maintenanceDueInMs() {
        if (sizeBytes() == 0) return LogSummary.NEVER;
        var compaction = summary().compaction();
        if (compaction.settingsHash() != config.log().compactionHash(tiers.isTiered())) return 0;
        long dueInMs = compaction.dueMs() - log.directory().uptimeMs();
        return isLeader() ? Math.min(dueInMs, tiers.retentionDueInMs()) : dueInMs;
    }

    /// The time until the periodic check of retention can delete a segment; negative if that time has passed.
    long retentionDueInMs() {
        if (sizeBytes() == 0) return LogSummary.NEVER;
        if (summary().oldest().endOffset() <= summary().offsets().first()) return exceedsInMs(0, -1);
        return isLeader() && !tiers.isTiered() ? expiresInMs() : LogSummary.NEVER;
    }

    /// The time until the oldest segment exceeds the retention of the topic.
    long expiresInMs() {
        var rules = config.log();
        return rules.deletesOldSegments() ? exceedsInMs(rules.retentionMs(), rules.retentionBytes()) : LogSummary.NEVER;
    }

    /// The same for other limits, which are -1 if there is none.
    long exceedsInMs(long retentionMs, long retentionBytes) {
        var oldest = summary().oldest();
        long ageMs = Math.max(0, log.directory().uptimeMs() - oldest.lastAppendMs());
        if (retentionBytes >= 0 && sizeBytes() - oldest.sizeBytes() >= retentionBytes) return -ageMs;
        return retentionMs < 0 ? LogSummary.NEVER : retentionMs - ageMs;
    }

    LogPosition logPosition() {
        return new LogPosition(
                summary().offsets().first(), logEndOffset(), summary().lastEpoch(), highWatermark(), true);
    }

    PartitionSlot slot() {
        return slot;
    }

    /// Whether its log is in this directory, and has closed segments that are due for verification.
    public boolean needsVerificationIn(LogDirectory directory) {
        return log().directory() == directory
                && summary().oldest().isClosed()
                && directory.scrubber().isDue(slot.name());
    }

    DormantLog log() {
        return log;
    }

    LogSummary summary() {
        return log.summary();
    }

    PartitionLeadership leadership() {
        return leadership;
    }

    TopicConfig config() {
        return config;
    }

    void update(PartitionLeadership leadership, TopicConfig config) {
        this.leadership = leadership;
        this.config = config;
    }

    @Override
    public PartitionId id() {
        return slot.id;
    }

    @Override
    public String topic() {
        return slot.topic;
    }

    @Override
    public PartitionState state() {
        return leadership.state();
    }

    @Override
    public boolean isLeader() {
        return leadership.isLocalLeader();
    }

    @Override
    public Errors checkLeaderEpoch(int leaderEpoch) {
        return servesWithoutQuorum() ? leadership.checkEpoch(leaderEpoch) : leadership.checkLeaderEpoch(leaderEpoch);
    }

    @Override
    public boolean servesWithoutQuorum() {
        return replication.servesWithoutQuorum(state());
    }

    @Override
    public boolean hasAllCommittedRecords() {
        return isLeader() && (leadership.isSingleReplica() || replication.mayAcknowledge());
    }

    @Override
    public boolean replicaHasOffset(int node, long offset) {
        return offset == logEndOffset() && state().inSync().contains(node);
    }

    @Override
    public long logStartOffset() {
        return tiers.startOffset();
    }

    @Override
    public long lastStableOffset() {
        return logEndOffset();
    }

    @Override
    public long highWatermark() {
        return logEndOffset();
    }

    @Override
    public long logEndOffset() {
        return summary().offsets().end();
    }

    @Override
    public long sizeBytes() {
        return summary().sizeBytes();
    }

    @Override
    public Path logDir() {
        return log.directory().dir();
    }

    @Override
    public boolean takesRecords() {
        return log.directory().takesRecords();
    }

    @Override
    public DormantTiers tiers() {
        return tiers;
    }

    @Override
    public String toString() {
        return slot.toString();
    }

    long nowNs() {
        return replication.clock().monotonicNs();
    }
}
