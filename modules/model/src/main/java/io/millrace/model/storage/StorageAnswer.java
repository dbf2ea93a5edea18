package io.millrace.model.storage;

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
    /// @param missing    the missing objects whose records it gives up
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

    record Failed(Errors code, String reason) implements StorageAnswer {}
}
