package io.millrace.link.mirror;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.PartitionAddress;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.MirrorPartition;
import io.millrace.model.link.MirrorState;
import io.millrace.replica.MirrorLog;
import io.millrace.replica.Partition;
import java.util.function.Predicate;

/// A partition of a mirror that this node leads, and its metadata.
record LedMirror(Partition partition, LocalCluster cluster, PartitionUpdates updates) {

    /// So that not every election at the source needs a new leader epoch here.
    private static final int EPOCH_HEADROOM = 16;

    MirrorLog log() {
        return partition.mirror();
    }

    PartitionAddress address() {
        return new PartitionAddress(
                partition.topic(), partition.topicId(), partition.id().index(), cluster.nodeId(), -1);
    }

    MirrorPartition stored() {
        return cluster.image().links().partition(partition.id());
    }

    /// Whether this node still leads the partition, and the mirror is in such a state.
    boolean isIn(Predicate<MirrorState> states) {
        var mirror = cluster.image().links().mirror(partition.topicId());
        return partition.isLeader() && mirror != null && states.test(mirror.state());
    }

    /// Asks the controller to store `state`. That may fail, so callers ask again until [#stored] has it.
    void store(MirrorPartition state) {
        updates.add(new LinkCommand.PartitionUpdate(
                partition.id(), partition.state().leaderEpoch(), 0, stored(), state));
    }

    /// Whether batches of this leader epoch may be appended. If not, asks the controller for a higher epoch. That
    /// waits until the followers have created their logs, which after epoch 0 they would take for lost.
    boolean ensureEpochAbove(int copiedEpoch) {
        int epoch = partition.state().leaderEpoch();
        if (epoch > Math.max(copiedEpoch, 0)) return true;
        if (log().isConfirmed())
            updates.add(new LinkCommand.PartitionUpdate(
                    partition.id(), epoch, copiedEpoch + EPOCH_HEADROOM, stored(), stored()));
        return false;
    }

    @Override
    public String toString() {
        return partition.toString();
    }
}
