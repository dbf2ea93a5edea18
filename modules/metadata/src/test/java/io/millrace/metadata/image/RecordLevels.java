package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.AclRemoved;
import io.millrace.metadata.image.MetadataRecord.BackupAwaited;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenRemoved;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import io.millrace.metadata.image.MetadataRecord.DeletionRecorded;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.EpochsSkipped;
import io.millrace.metadata.image.MetadataRecord.ExportsSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.Forked;
import io.millrace.metadata.image.MetadataRecord.ImageHashed;
import io.millrace.metadata.image.MetadataRecord.LinkRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.NodeIdAllocated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MetadataRecord.OwnerSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.MetadataRecord.QuotaUnset;
import io.millrace.metadata.image.MetadataRecord.RecoveryIndexSet;
import io.millrace.metadata.image.MetadataRecord.RemoteLogSet;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.ScramSet;
import io.millrace.metadata.image.MetadataRecord.ScramUnset;
import io.millrace.metadata.image.MetadataRecord.SessionExpired;
import io.millrace.metadata.image.MetadataRecord.SessionRevoked;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.StoreClockSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.TopicLockSet;
import io.millrace.metadata.image.MetadataRecord.TopicTombstone;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreatorSet;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.model.NodeRoles;

/// The feature level that a cluster must have before its controller may write a record. A node of a release with
/// a lower level could not read the record.
public final class RecordLevels {

    private RecordLevels() {}

    /// The switch names every record and has no default, so a new record does not compile until it has a level.
    public static ClusterLevel of(MetadataRecord record) {
        return switch (record) {
            case NodeRegistered(var node) -> of(node);
            case PartitionCreated created -> of(created.state());
            case PartitionChanged changed -> of(changed.state());
            case DelegationTokenSet(var token) when !token.groups().isEmpty() -> ClusterLevel.STORED_LOGINS;
            case LinkSet(var link) when !link.starts().isEmpty() -> ClusterLevel.COMPLETE_CUTOVERS;
            case ClusterCreated _, FeatureLevelSet _, ImageHashed _, ProducerIdsAllocated _ -> ClusterLevel.INITIAL;
            case NodeRemoved _, NodeIdAllocated _, VotersChanged _ -> ClusterLevel.INITIAL;
            case TopicCreated _, TopicDeleted _, TopicTombstone _, ConfigSet _, ConfigUnset _ -> ClusterLevel.INITIAL;
            case QuotaSet _, QuotaUnset _, ScramSet _, ScramUnset _, AclAdded _, AclRemoved _ -> ClusterLevel.USERS;
            case DiskQuotaExceeded _, DelegationTokenSet _, DelegationTokenRemoved _ -> ClusterLevel.MULTI_TENANCY;
            case ViewCreated _, ViewDeleted _ -> ClusterLevel.VIEWS;
            case ViewCreatorSet _, DeadLetterSourcesSet _ -> ClusterLevel.PROVENANCE;
            case RemoteLogSet _,
                    StoreClockSet _,
                    TopicFollowed _,
                    RestoringSet _,
                    RecoveryIndexSet _,
                    BackupAwaited _ -> ClusterLevel.OBJECT_STORAGE;
            case LinkSet _, LinkRemoved _, MirrorSet _, MirrorPartitionSet _, ExportsSet _, SharedProducerIdsUsed _ ->
                ClusterLevel.LINKS;
            case EpochsSkipped _ -> ClusterLevel.LARGE_CLUSTERS;
            case Forked _ -> ClusterLevel.RECORDED_HISTORY;
            case OwnerSet _, TopicLockSet _, DeletionRecorded _ -> ClusterLevel.UNDO;
            case SplitChanged _ -> ClusterLevel.SPLITS;
            case MetadataRecord.AccessControlSet _, MetadataRecord.UserFollowed _ -> ClusterLevel.RECORDED_ACCESS;
            case MetadataRecord.TokenIdsSet _ -> ClusterLevel.REPLACEABLE_TOKEN;
            case SessionRevoked _, SessionExpired _ -> ClusterLevel.STORED_LOGINS;
        };
    }

    private static ClusterLevel of(Node node) {
        if (!node.demotion().equals(Demotion.NONE)) return ClusterLevel.DEMOTION;
        boolean isPlain = node.roles() == NodeRoles.COMBINED && node.heapBytes() <= 0;
        return isPlain ? ClusterLevel.INITIAL : ClusterLevel.LARGE_CLUSTERS;
    }

    private static ClusterLevel of(PartitionState state) {
        if (!state.verification().equals(Verification.NONE)) return ClusterLevel.VERIFIED_REPLICAS;
        return state.isReassigning() ? ClusterLevel.REASSIGNMENT : ClusterLevel.INITIAL;
    }
}
