package io.millrace.model.storage;

import io.millrace.model.OffsetRange;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The answer to a [StorageQuery].
public sealed interface StorageAnswer {

    /// @param location     where the objects are; empty if the node has no store
    /// @param problem      why the node cannot use the store; empty if it can
    /// @param backupWallMs when the newest backup of the metadata was taken; 0 if there is none
    /// @param partitions   those that the node leads, without internal topics
    record NodeStatus(
            int node,
            String location,
            boolean isReadOnly,
            String problem,
            long backupWallMs,
            Usage usage,
            List<PartitionStorage> partitions)
            implements StorageAnswer {

        public NodeStatus {
            partitions = List.copyOf(partitions);
        }
    }

    /// What a node has used since its start.
    ///
    /// @param writes     PUT and LIST requests
    /// @param reads      GET requests
    /// @param cacheBytes the disk space of downloaded records, now
    record Usage(
            long uptimeMs,
            long writes,
            long reads,
            long failures,
            long uploadedBytes,
            long downloadedBytes,
            long cacheBytes) {

        public static final Usage NONE = new Usage(0, 0, 0, 0, 0, 0, 0);
    }

    /// What a [StorageQuery.Discard] has deleted, or would delete.
    ///
    /// @param partitions how many it has looked at
    /// @param missing    the offsets that it gives up, because their objects are missing
    record Discarded(int partitions, long objects, long bytes, long missing) implements StorageAnswer {

        public static final Discarded NONE = new Discarded(0, 0, 0, 0);

        public Discarded plus(Discarded other) {
            return new Discarded(
                    partitions + other.partitions,
                    objects + other.objects,
                    bytes + other.bytes,
                    missing + other.missing);
        }
    }

    /// One step of a verification.
    ///
    /// @param objects how many objects with records it has checked
    /// @param bytes   their size
    /// @param cursor  where the next step continues; empty after the last step
    record Verified(long objects, long bytes, List<StorageFinding> findings, String cursor) implements StorageAnswer {

        public Verified {
            findings = List.copyOf(findings);
        }
    }

    /// @param owner  the cluster that owns the store; empty if none does
    /// @param points the oldest first
    record BackupList(String owner, List<Point> points) implements StorageAnswer {

        /// A backup, and the cluster that has taken it.
        public record Point(String clusterId, long wallMs) {}

        public BackupList {
            points = List.copyOf(points);
        }
    }

    /// @param partitions those of a [StorageQuery.Upload] that the node leads
    record Uploading(List<UploadProgress> partitions) implements StorageAnswer {

        public Uploading {
            partitions = List.copyOf(partitions);
        }
    }

    /// How far a [StorageQuery.Job] is.
    sealed interface Progress extends StorageAnswer {

        boolean isDone();
    }

    /// @param pendingRecords the number of offsets that are not uploaded, where the leader has responded
    /// @param backupWallMs   of the backup that names the uploads; 0 if there is none
    /// @param notTiered      the topics whose records do not belong in the store
    /// @param problems       what could not be flushed, and why
    record Flushed(
            boolean isDone,
            long uploadedRecords,
            long pendingRecords,
            long backupWallMs,
            List<String> notTiered,
            List<String> problems)
            implements Progress {

        public Flushed {
            notTiered = List.copyOf(notTiered);
            problems = List.copyOf(problems);
        }
    }

    /// @param backupWallMs of the backup that has the topic; 0 until it is found
    /// @param partitions   the offsets of each; empty until they are known
    record RestoredTopic(
            boolean isDone,
            long backupWallMs,
            long copiedBytes,
            long totalBytes,
            List<OffsetRange> partitions,
            List<String> warnings)
            implements Progress {

        public RestoredTopic {
            partitions = List.copyOf(partitions);
            warnings = List.copyOf(warnings);
        }
    }

    record Failed(Errors code, String reason) implements StorageAnswer {}
}
