package io.millrace.replica;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of partitions that this node is not a replica of any more, because they have moved to other
/// nodes. Belongs to the shard's loop.
///
/// The image of this node may be old: since then it may have become a replica again that others rely on. So the
/// files stay until the quorum has confirmed the image, and the partition has a leader, which has all committed
/// records.
final class MovedReplicaDeletion {

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /// More wait for the next iteration of the loop, so that requests are served in between.
    private static final int MAX_DELETED_PER_ITERATION = 100;

    private static final Logger LOG = LoggerFactory.getLogger(MovedReplicaDeletion.class);

    private final Loop loop;
    private final ShardContext context;
    private final Supplier<ClusterImage> image;
    private final Predicate<PartitionId> isInUse;

    /// The names of the topics, by partition.
    private final Map<PartitionId, String> undecided = new LinkedHashMap<>();

    /// @param image   supplies the current metadata image
    /// @param isInUse whether the shard has a partition: it is open, or being opened or closed
    MovedReplicaDeletion(
            Loop loop, ShardContext context, Supplier<ClusterImage> image, Predicate<PartitionId> isInUse) {
        this.loop = loop;
        this.context = context;
        this.image = image;
        this.isInUse = isInUse;
    }

    /// Deletes a partition if it has moved away, now or as soon as that is certain.
    ///
    /// @param id of a partition whose log is neither open nor being opened
    void add(PartitionId id, String topic) {
        if (undecided.isEmpty()) loop.execute(this::check);
        undecided.put(id, topic);
    }

    private void check() {
        int decidedCount = 0;
        for (var entry : List.copyOf(undecided.entrySet())) {
            if (!isDecided(entry.getKey(), entry.getValue())) continue;
            undecided.remove(entry.getKey());
            if (++decidedCount == MAX_DELETED_PER_ITERATION) break;
        }
        if (undecided.isEmpty()) return;
        if (decidedCount == MAX_DELETED_PER_ITERATION) loop.execute(this::check);
        else loop.schedule(CHECK_INTERVAL_NS, this::check);
    }

    private boolean isDecided(PartitionId id, String topic) {
        // it returned, and the shard adds it again once it has closed the log
        if (isInUse.test(id)) return true;
        var now = image.get();
        var state = now.partition(id).orElse(null);
        if (state == null && !now.wasDeleted(id.topicId())) return true;
        if (state != null && state.replicas().contains(context.nodeId())) return true;
        if (state != null && !(state.hasLeader() && isConfirmed(now))) return false;
        LOG.info("deleting the files of partition {}-{}: this node is not a replica of it any more", topic, id.index());
        context.logDirectories().delete(id, topic);
        return true;
    }

    /// Whether the quorum had no later image a moment ago.
    private boolean isConfirmed(ClusterImage now) {
        return context.peers().mayAcknowledge(now.index());
    }
}
