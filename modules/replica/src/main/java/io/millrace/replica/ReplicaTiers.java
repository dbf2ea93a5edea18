package io.millrace.replica;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicSettings;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.LastDelivery;
import io.millrace.log.producer.TransactionPosition;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.config.TopicTiering;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Whether the records of a replica belong in the object store, and where each tier begins. Needs no open log.
/// Belongs to the shard's loop.
public abstract sealed class ReplicaTiers permits PartitionTiers, DormantTiers {

    /// What a backup has to know of the transactions and the delayed records of a partition.
    ///
    /// @param plainEnd  the local log has had no transactions before this offset
    /// @param producers the ids of the producers that have ended transactions here
    public record BackupState(
            long plainEnd,
            TransactionPosition position,
            List<Long> producers,
            @Nullable LastDelivery delivery) {}

    private final Replica replica;
    private final ShardReplication replication;
    private final boolean mayBeTiered;

    ReplicaTiers(Replica replica, ShardReplication replication) {
        this.replica = replica;
        this.replication = replication;
        this.mayBeTiered =
                !TopicNameRules.isInternal(replica.topic()) && !replica.topic().equals(TopicNameRules.SCHEMAS);
    }

    abstract TopicConfig config();

    /// The start offset of the local log.
    abstract long logStart();

    public abstract BackupState backupState();

    /// The leader epoch of a local offset; -1 if it is unknown.
    public abstract int epochOf(long offset);

    /// What the partition has in the store, by the image of this loop.
    public RemoteLog remote() {
        return replication.image().remoteLogs().of(replica.id());
    }

    /// Whether the partition has objects in the store, or may get some.
    public boolean isTiered() {
        return remote().objects() != null
                || isEnabled()
                || replication
                        .remoteLogs()
                        .isReplacing(replica.id(), replica.state().leaderEpoch());
    }

    /// Whether its records belong in the store. Once it has objects, only the topic's own setting switches that
    /// off: the default may differ between nodes, and no rule checks it against the topics.
    public boolean isEnabled() {
        var reader = replication.remoteReader();
        return reader != null
                && !reader.isReadOnly()
                && mayBeTiered
                && (settings().isEnabled() || (remote().objects() != null && !isSwitchedOff()))
                && replication.image().level().includes(ClusterLevel.OBJECT_STORAGE);
    }

    /// Whether its records are uploaded.
    public boolean isCopying() {
        return isEnabled() && !settings().isCopyDisabled();
    }

    /// Whether the topic itself has `remote.storage.enable=false`.
    public boolean isSwitchedOff() {
        var own = ConfigValues.of(replication.image().config(ConfigResource.topic(replica.topic())));
        return own.isSet(TopicSettings.REMOTE_STORAGE.name()) && !own.get(TopicSettings.REMOTE_STORAGE);
    }

    /// Internal topics and schemas stay on the disks.
    public boolean mayBeTiered() {
        return mayBeTiered;
    }

    public TopicTiering settings() {
        return config().tiering();
    }

    /// The retention and compaction of the topic, which hold for both tiers together.
    public LogConfig logConfig() {
        return config().log();
    }

    /// The first offset that is not deleted.
    long startOffset() {
        var remote = remote();
        return remote.hasRecords() ? remote.startOffset() : Math.max(remote.startOffset(), logStart());
    }

    /// The first offset that is read from the local log.
    public long localStartOffset() {
        return Math.max(logStart(), remote().firstLocalOffset());
    }
}
