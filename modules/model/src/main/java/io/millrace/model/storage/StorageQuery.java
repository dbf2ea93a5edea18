package io.millrace.model.storage;

import io.millrace.model.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A question to one node about the object store.
public sealed interface StorageQuery {

    /// What the node uses of the store, and what the partitions that it leads have there.
    record Status() implements StorageQuery {}

    /// Deletes objects that this cluster has neither written nor adopted.
    ///
    /// @param topic           in its partitions that the node leads; empty for backups, and for the objects of no
    /// partition
    /// @param includesMissing also give up the records of missing objects
    record Discard(String topic, boolean isDryRun, boolean includesMissing) implements StorageQuery {}

    /// Deletes some of the objects of the deleted topics that had a name, without waiting for the end of the
    /// history. The answer is [StorageAnswer.Discarded], with the number of those topics' partitions. Nothing is
    /// left when it has no objects.
    ///
    /// @param isDryRun only check that it would work
    record Erase(String topic, boolean isDryRun) implements StorageQuery {}

    /// The next step of a comparison of the store with the metadata. Any node can take any step.
    ///
    /// @param topic  empty for all topics
    /// @param isDeep download all records, and verify their checksums
    /// @param cursor empty for the first step, else [StorageAnswer.Verified#cursor] of the step before
    record Verify(String topic, boolean isDeep, String cursor) implements StorageQuery {}

    /// The backups of all clusters in the store.
    record ListBackups() implements StorageQuery {}

    /// Starts work that goes on in the background. Repeated at the same node, it asks how far that work is.
    sealed interface Job extends StorageQuery {}

    /// Uploads the committed records of the whole cluster, and takes a backup.
    ///
    /// @param id random, chosen by the client
    record Flush(long id) implements Job {}

    /// Creates the topic `newName` from the newest backup that has `topic`.
    ///
    /// @param id          random, chosen by the client
    /// @param atMs        later backups and uploads are passed over; null for no limit
    /// @param isUnadopted take the records that are not in the history of this cluster
    /// @param merges      keep the records of a topic that somebody has created under the same name since
    /// @param deletedSinceMs bring back the records that the topic has lost since then; may be null
    record RestoreTopic(
            long id,
            String topic,
            String newName,
            @Nullable Long atMs,
            boolean isUnadopted,
            boolean merges,
            @Nullable Long deletedSinceMs)
            implements Job {

        public RestoreTopic(long id, String topic, String newName, @Nullable Long atMs, boolean isUnadopted) {
            this(id, topic, newName, atMs, isUnadopted, false, null);
        }

        public boolean wantsLastState() {
            return atMs == null && !isUnadopted;
        }

        public boolean keepsName() {
            return newName.equals(topic);
        }

        /// Whether it has options that releases before feature level 23 lack.
        public boolean hasNewOptions() {
            return merges || deletedSinceMs != null;
        }
    }

    /// The node that runs a [Flush] asks a leader to upload records at once.
    ///
    /// @param imageIndex the leader first waits for this metadata, with its locks; 0 if it need not
    record Upload(List<Target> targets, long imageIndex) implements StorageQuery {

        public Upload(List<Target> targets) {
            this(targets, 0);
        }

        /// @param endOffset may be beyond the end of the log
        public record Target(PartitionId partition, long endOffset) {}

        public Upload {
            targets = List.copyOf(targets);
        }
    }
}
