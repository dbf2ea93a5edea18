package io.millrace.metadata.image;

import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A record of the metadata log: one change to the cluster metadata. A [ClusterImage] is the result of applying
/// all records in order; [MetadataRecordCodec] encodes them.
public sealed interface MetadataRecord {

    /// The cluster was created. Always the first record, and the only one of its type.
    record ClusterCreated(String clusterId) implements MetadataRecord {}

    /// A node registered or updated its registration; replaces the previous registration.
    record NodeRegistered(Node node) implements MetadataRecord {}

    /// A node and its settings were permanently removed. No partition has a replica on it any more.
    record NodeRemoved(int id) implements MetadataRecord {}

    /// A node id was allocated for a node that will register with it.
    record NodeIdAllocated(int id) implements MetadataRecord {}

    /// The target voters of the metadata quorum changed.
    record VotersChanged(List<Integer> voters) implements MetadataRecord {

        public VotersChanged {
            voters = List.copyOf(voters);
        }
    }

    /// The hash of the controller's image before this record. It changes nothing; a node with a different image
    /// detects the mismatch here.
    ///
    /// @param hash the image's hash, or [#UNKNOWN_HASH]
    record ImageHashed(long hash) implements MetadataRecord {

        /// Replaces hashes that were computed over record versions which this release does not write any more.
        static final long UNKNOWN_HASH = 0;
    }

    /// A topic was created, without partitions yet; [PartitionCreated] records follow.
    record TopicCreated(Uuid topic, String name) implements MetadataRecord {}

    /// A partition was added to a topic, in the order of partition numbers.
    record PartitionCreated(Uuid topic, int index, PartitionState state) implements MetadataRecord {}

    /// A split was created or changed. Needs [ClusterLevel#SPLITS].
    record SplitChanged(Uuid topic, Split split) implements MetadataRecord {}

    /// The state of a partition changed.
    record PartitionChanged(Uuid topic, int index, PartitionState state) implements MetadataRecord {}

    /// Every partition skipped `gap` leader epochs, or more to reach `minEpoch`. Needs
    /// [ClusterLevel#LARGE_CLUSTERS].
    record EpochsSkipped(int gap, int minEpoch) implements MetadataRecord {

        /// The state of a partition after this record.
        public PartitionState applyTo(PartitionState state) {
            return state.inEpoch(Math.max(state.leaderEpoch() + gap, minEpoch));
        }
    }

    /// The history forked, and every partition skipped leader epochs. With the id of the last fork, it only corrects
    /// the cause. Needs [ClusterLevel#RECORDED_HISTORY].
    record Forked(Fork fork) implements MetadataRecord {}

    /// A topic was deleted with its partitions and settings.
    record TopicDeleted(Uuid topic) implements MetadataRecord {}

    /// The id of a topic that was deleted earlier: in snapshots, which do not contain the [TopicDeleted] records, and
    /// for [ClusterImage#wasDeletedBySource].
    record TopicTombstone(Uuid topic) implements MetadataRecord {}

    /// A view of a topic was created.
    record ViewCreated(TopicView view) implements MetadataRecord {}

    /// A view was deleted. The views of a deleted topic are deleted with it, without this record.
    record ViewDeleted(Uuid view) implements MetadataRecord {}

    /// Who has created a view; see [Provenance#viewCreators].
    record ViewCreatorSet(Uuid view, Client creator) implements MetadataRecord {}

    /// A dead-letter topic has further sources; replaces its previous sources.
    record DeadLetterSourcesSet(Uuid topic, DeadLetterSources sources) implements MetadataRecord {}

    /// What a partition has in the object store changed, or its start offset did.
    record RemoteLogSet(PartitionId partition, RemoteLog log) implements MetadataRecord {}

    /// The clock of the object store advanced, or a backup is complete.
    record StoreClockSet(StoreClock clock) implements MetadataRecord {}

    /// A topic or a view belongs to another cluster, whose backups this cluster follows. It can only be read.
    record TopicFollowed(Uuid topic) implements MetadataRecord {}

    /// The cluster was made from a backup and lacks its group offsets and schemas, or has them now.
    record RestoringSet(boolean isRestoring) implements MetadataRecord {}

    /// See [RemoteLogs#recoveryIndex].
    record RecoveryIndexSet(long index) implements MetadataRecord {}

    /// A topic joins or leaves [RemoteLogs#awaitingBackup].
    record BackupAwaited(Uuid topic, boolean isAwaited) implements MetadataRecord {}

    /// A lock has begun or ended. Needs [ClusterLevel#UNDO].
    record TopicLockSet(TopicLock lock, boolean isHeld) implements MetadataRecord {}

    /// Needs [ClusterLevel#UNDO].
    record DeletionRecorded(Deletion deletion) implements MetadataRecord {}

    record ConfigSet(ConfigResource resource, String name, String value) implements MetadataRecord {}

    /// A setting of a resource was removed.
    record ConfigUnset(ConfigResource resource, String name) implements MetadataRecord {}

    /// @param name Kafka's name of the limit, such as `producer_byte_rate`
    record QuotaSet(QuotaEntity entity, String name, double limit) implements MetadataRecord {}

    record QuotaUnset(QuotaEntity entity, String name) implements MetadataRecord {}

    /// The topics whose names begin with `prefix` take more than their disk quota, or do not any more.
    record DiskQuotaExceeded(String prefix, boolean isExceeded) implements MetadataRecord {}

    record ScramSet(ScramUser user, ScramCredential credential) implements MetadataRecord {}

    record ScramUnset(ScramUser user) implements MetadataRecord {}

    record AclAdded(Uuid id, Acl acl) implements MetadataRecord {}

    record AclRemoved(Uuid id) implements MetadataRecord {}

    /// A cluster file has declared an object. Needs [ClusterLevel#UNDO].
    ///
    /// @param ownership null if the object has no owner any more
    record OwnerSet(OwnedObject object, @Nullable Ownership ownership) implements MetadataRecord {}

    /// A delegation token was created or renewed, or is to expire at another time.
    record DelegationTokenSet(DelegationToken token) implements MetadataRecord {}

    /// A delegation token has expired, or was revoked.
    record DelegationTokenRemoved(Uuid id) implements MetadataRecord {}

    /// A console session has logged out.
    ///
    /// @param expiryMs when it would have expired at the latest
    record SessionRevoked(Uuid id, long expiryMs) implements MetadataRecord {}

    /// A revoked session has expired, and need not be remembered.
    record SessionExpired(Uuid id) implements MetadataRecord {}

    /// Access control has moved on to a later stage.
    record AccessControlSet(AccessControlMode mode) implements MetadataRecord {}

    /// The passwords of a user follow the backups in the object store, until one of them is set or deleted.
    record UserFollowed(String name) implements MetadataRecord {}
    /// The replacement of the cluster's token has begun or ended. Needs [ClusterLevel#REPLACEABLE_TOKEN].
    record TokenIdsSet(TokenIds ids) implements MetadataRecord {}

    /// A block of producer ids was allocated.
    ///
    /// @param node the node that got the block
    /// @param end  one past the last id
    record ProducerIdsAllocated(int node, long end) implements MetadataRecord {

        /// For ids that are skipped, and in snapshots: an image does not contain the node.
        public static final int NO_NODE = -1;
    }

    /// @param level 0 disables the feature and removes it
    record FeatureLevelSet(String feature, short level) implements MetadataRecord {}

    /// The records that change the [Links] of an image. They need [ClusterLevel#LINKS].
    sealed interface LinkRecord extends MetadataRecord {}

    /// A link was created or changed.
    record LinkSet(Link link) implements LinkRecord {}

    record LinkRemoved(Uuid link) implements LinkRecord {}

    /// @param mirror null if the topic is an ordinary topic from now on
    record MirrorSet(Uuid topic, @Nullable Mirror mirror) implements LinkRecord {}

    record MirrorPartitionSet(PartitionId partition, MirrorPartition state) implements LinkRecord {}

    /// Replaces all exports of a topic.
    record ExportsSet(Uuid topic, List<Export> exports) implements LinkRecord {

        public ExportsSet {
            exports = List.copyOf(exports);
        }
    }

    /// The cluster had assigned the producer ids before `end` when it went on to its own range.
    record SharedProducerIdsUsed(long end) implements LinkRecord {}
}
