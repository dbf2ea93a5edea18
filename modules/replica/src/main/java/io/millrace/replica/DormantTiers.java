package io.millrace.replica;

import io.millrace.disk.DiskSpace;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.logdir.LogSummary;
import io.millrace.replica.config.TopicConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tiers of a [DormantReplica].
public final class DormantTiers extends ReplicaTiers {

    private final DormantReplica replica;
    private final ShardReplication replication;

    /// Null if the log is plain, or has not been open in this process.
    private final @Nullable BackupState backupState;

    DormantTiers(DormantReplica replica, ShardReplication replication, @Nullable BackupState backupState) {
        super(replica, replication);
        this.replica = replica;
        this.replication = replication;
        this.backupState = backupState;
    }

    @Override
    TopicConfig config() {
        return replica.config();
    }

    @Override
    long logStart() {
        return replica.summary().offsets().first();
    }

    @Override
    public int epochOf(long offset) {
        return offset == logStart() ? replica.summary().firstEpoch() : -1;
    }

    @Override
    public BackupState backupState() {
        long end = replica.logEndOffset();
        return backupState != null
                ? backupState
                : new BackupState(end, TransactionPosition.plain(end), List.of(), null);
    }

    /// Whether a leader needs its log: for backups, or to find out if it
    /// [differs][PartitionTiers#differsFromStore] from the store.
    boolean needsLog() {
        var summary = replica.summary();
        if (replication.remoteReader() != null && !summary.isPlain() && backupState == null) return true;
        var objects = remote().objects();
        return remote().endOffset() > replica.logEndOffset()
                || (objects != null
                        && objects.offsets().end() > logStart()
                        && objects.lastEpoch() != summary.lastEpoch());
    }

    /// The time until [PartitionTiers#applyRetention] has work to do on a leader.
    long retentionDueInMs() {
        if (remote().firstLocalOffset() > logStart()) return 0;
        long oldestEnd = replica.summary().oldest().endOffset();
        if (!isTiered() || oldestEnd <= logStart()) return LogSummary.NEVER;
        long dueInMs = replica.expiresInMs();
        if (oldestEnd > remote().endOffset()) return dueInMs;
        return Math.min(
                dueInMs,
                replica.exceedsInMs(settings().localRetentionMs(), settings().localRetentionBytes()));
    }

    /// Whether it has a closed segment that could be deleted here to free space.
    public boolean hasUploadedSegment() {
        var oldest = replica.summary().oldest();
        return oldest.isClosed() && oldest.endOffset() <= remote().endOffset();
    }

    /// The free space of its disk.
    public DiskSpace diskSpace() {
        return replica.log().directory().space();
    }
}
