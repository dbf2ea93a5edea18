package io.millrace.replica;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Mirror;
import io.millrace.model.PartitionId;

/// Where the records of a partition come from, according to one image of the metadata.
sealed interface WriteMode {

    /// From the producers of this cluster.
    record Own() implements WriteMode {}

    /// From a link.
    record Mirrored(Mirror mirror) implements WriteMode {}

    /// From another cluster, whose object store this cluster only reads.
    record Followed() implements WriteMode {}

    static WriteMode of(ClusterImage image, PartitionId partition) {
        if (image.remoteLogs().followed().contains(partition.topicId())) return new Followed();
        var mirror = image.links().mirror(partition.topicId());
        return mirror == null || hasCopyEnded(mirror, image, partition) ? new Own() : new Mirrored(mirror);
    }

    /// After a promotion or failover, a partition stays a mirror until its leader has ended the copy.
    private static boolean hasCopyEnded(Mirror mirror, ClusterImage image, PartitionId partition) {
        return mirror.state().isDetached() && image.links().partition(partition).isComplete();
    }
}
