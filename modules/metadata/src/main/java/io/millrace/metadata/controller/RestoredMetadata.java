package io.millrace.metadata.controller;

import io.millrace.metadata.history.EpochGaps;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.LinkRecord;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.record.ProducerIdRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Computes the metadata with which a new cluster begins, from the image in a backup of a lost one.
///
/// The lost cluster may have decided more than its backup has, and its clients may still run. Invariant: the new
/// cluster uses no producer id or epoch that the lost one has used. So epochs skip the gap of
/// [RecoveredMetadata], and producer ids come from the range of the new cluster.
public final class RestoredMetadata {

    private final String clusterId;
    private final int node;
    private final boolean isReadOnly;

    private RestoredMetadata(String clusterId, int node, boolean isReadOnly) {

        this.clusterId = clusterId;
        this.node = node;
        this.isReadOnly = isReadOnly;
    }

    /// The result has no nodes, and [RemoteLogs#isRestoring]. Each partition has one replica, which leads when
    /// its node is activated; the balancer adds the others when nodes join.
    ///
    /// @param clusterId  of the new cluster
    /// @param node       its first node
    /// @param isReadOnly whether it only follows the backups of a cluster that goes on
    public static ClusterImage of(ClusterImage backup, String clusterId, int node, boolean isReadOnly) {
        var restored = new RestoredMetadata(clusterId, node, isReadOnly);
        var records = new ArrayList<MetadataRecord>();
        for (var record : backup.records()) restored.convert(record).ifPresent(records::add);
        records.add(new ProducerIdsAllocated(node, restored.firstProducerId(backup)));
        records.add(new RestoringSet(true));
        backup.links()
                .all()
                .forEach(link -> MirroredTopic.delayLogOf(backup, link.id())
                        .ifPresent(log -> records.add(new MetadataRecord.TopicDeleted(log.id()))));
        if (isReadOnly)
            for (var topic : backup.readableTopics())
                if (!topic.isInternal()) records.add(new TopicFollowed(topic.id()));
        if (isReadOnly) records.addAll(FollowedUsers.begin(backup));
        return Forks.addTo(ClusterImage.EMPTY.after(records, 0), backup, Fork.Cause.RESTORE, clusterId.hashCode());
    }

    /// A gap alone would give the same ids to two restores of one backup. Ids of the shared range move to the range
    /// of the new cluster with their first block.
    private long firstProducerId(ClusterImage backup) {
        long next = backup.properties().nextProducerId();
        long own = ProducerIdRanges.firstId(clusterId);
        return ProducerIdRanges.isShared(next) || own == ProducerIdRanges.firstId(backup.clusterId())
                ? next + RecoveredMetadata.PRODUCER_ID_GAP
                : own;
    }

    /// Empty for what describes the nodes of the lost cluster, or their disks.
    private Optional<MetadataRecord> convert(MetadataRecord record) {
        return switch (record) {
            case ClusterCreated _ -> Optional.of(new ClusterCreated(clusterId));
            case NodeRegistered _,
                    NodeRemoved _,
                    NodeIdAllocated _,
                    ProducerIdsAllocated _,
                    VotersChanged _,
                    MetadataRecord.TopicLockSet _,
                    MetadataRecord.UserFollowed _,
                    MetadataRecord.TokenIdsSet _,
                    DiskQuotaExceeded _ -> Optional.empty();
            case PartitionCreated(var topic, int index, var state) ->
                Optional.of(new PartitionCreated(topic, index, onOneNode(state, node)));
            case RemoteLogSet(var partition, var log) -> Optional.of(new RemoteLogSet(partition, withVersionGap(log)));
            // the restored parent may end before the offset
            case SplitChanged(var topic, var split)
            when !isReadOnly -> Optional.of(new SplitChanged(topic, split.unsealed()));
            // the credentials of links are encrypted with the key of the lost cluster
            case LinkRecord link when !(link instanceof SharedProducerIdsUsed) -> Optional.empty();
            // the owner of the store completes the restore of a topic, and this cluster follows it
            case BackupAwaited _ when isReadOnly -> Optional.empty();
            // a restore of the source may bring these topics back
            case MetadataRecord.TopicTombstone _ when isReadOnly -> Optional.empty();
            case ConfigSet setting when !isRestored(setting) -> Optional.empty();
            default -> Optional.of(record);
        };
    }

    /// The state of a partition whose records are only in the store: `node` has its only replica, and may lead.
    static PartitionState onOneNode(PartitionState state, int node) {
        int epoch = Math.addExact(state.leaderEpoch(), EpochGaps.RESTORE);
        return new PartitionState(List.of(node), List.of(), List.of(node), PartitionState.NO_LEADER, epoch, 0);
    }

    /// Read-only clusters take a higher version for a newer one, and may have seen a later backup than this.
    private RemoteLog withVersionGap(RemoteLog log) {
        return isReadOnly ? log : new RemoteLog(log.version() + EpochGaps.RESTORE, log.startOffset(), log.objects());
    }

    private boolean isRestored(ConfigSet setting) {
        return switch (setting.resource().kind()) {
            case BROKER -> setting.resource().equals(ConfigResource.ALL_BROKERS);
            case TOPIC -> !isReadOnly || FollowedTopics.isFollowed(setting.name());
            case GROUP, CLIENT_METRICS -> true;
        };
    }
}
