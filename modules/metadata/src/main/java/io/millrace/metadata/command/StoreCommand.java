package io.millrace.metadata.command;

import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Commands about the object store. Repeating them does no harm, and the sender sees their outcome in the image.
public sealed interface StoreCommand extends ControllerCommand {

    /// A leader changes the remote logs of its partitions. Changes of another leader epoch have no effect.
    record UpdateRemoteLogs(int leader, List<RemoteLogChange> changes) implements StoreCommand {

        public UpdateRemoteLogs {
            changes = List.copyOf(changes);
        }
    }

    /// @param startOffset the start offset advances to it, unless it is later already
    /// @param replacement null if the objects stay
    record RemoteLogChange(
            PartitionId partition,
            int leaderEpoch,
            long startOffset,
            @Nullable Replacement replacement) {}

    /// Other objects for a remote log, provided that it still has `expectedVersion`.
    ///
    /// @param objects null for none
    record Replacement(long expectedVersion, @Nullable ManifestSummary objects) {}

    /// Advances the [StoreClock]; see [StoreClock#merge].
    record AdvanceStoreClock(StoreClock clock) implements StoreCommand {}

    /// The same, but refused unless the controller has the image from which the sender knows the time. A quorum
    /// that has returned from a snapshot would, with this time, take its newer backups for old ones.
    ///
    /// @param forkId that of the image; a quorum begins a new fork when it returns
    /// @param index  that of the image
    record AdvanceStoreClockFrom(long forkId, long index, StoreClock clock) implements StoreCommand {}

    /// Group offsets and schemas are back, see [RemoteLogs#isRestoring].
    record CompleteRestore() implements StoreCommand {}

    /// A read-only cluster takes topics over from a backup, see `FollowedTopics`.
    ///
    /// @param source builds an image with these topics as they are in the backup, and tombstones of deleted topics
    record FollowTopics(List<MetadataRecord> source) implements StoreCommand {

        public FollowTopics {
            source = List.copyOf(source);
        }
    }

    /// A recovered quorum takes topics from a backup that is newer than its metadata, see `AdoptedTopics`.
    ///
    /// @param source builds an image with these topics as they are in the backup, the defaults of topics, and
    ///               tombstones of deleted topics
    record AdoptTopics(List<MetadataRecord> source) implements StoreCommand {

        public AdoptTopics {
            source = List.copyOf(source);
        }
    }

    /// No backup has newer remote logs than the metadata, see [RemoteLogs#isRecovering].
    ///
    /// @param clockMs the time of the [StoreClock] in the newest backup; 0 if there is none
    record CompleteRecovery(long clockMs) implements StoreCommand {}

    /// A node has found metadata that the quorum has lost, in a backup or on its disk, see
    /// `SkippedEpochs.afterRollback`.
    ///
    /// @param nextProducerId that of the lost metadata
    /// @param wallMs         the time at `node`
    record SkipIds(int node, long nextProducerId, long wallMs) implements StoreCommand {}

    /// Gives followed users the passwords that they have in a backup, and deletes those that have none there.
    /// Response: [ControllerResponse.Done].
    ///
    /// @param users  their names
    /// @param source the records of their passwords in the backup, and perhaps that of its access control
    record FollowUsers(List<String> users, List<MetadataRecord> source) implements StoreCommand {

        public FollowUsers {
            users = List.copyOf(users);
            source = List.copyOf(source);
        }
    }
}
