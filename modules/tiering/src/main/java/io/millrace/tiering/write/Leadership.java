package io.millrace.tiering.write;

import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import java.util.Optional;

/// This node's leadership of a partition in one leader epoch. It outlasts a reopening of the log.
///
/// @param ids the ids of the objects that are written in this epoch
public record Leadership(Shard shard, PartitionId id, ObjectIds ids) {

    /// The partition, if it is open and still led in this epoch.
    public Optional<Partition> partition() {
        return Optional.ofNullable(shard.partitionIfOpen(id.topicId(), id.index()))
                .filter(partition -> partition.isLeader() && partition.state().leaderEpoch() == ids.leaderEpoch());
    }

    /// Whether the image has a later epoch, or no such partition.
    public boolean isOver() {
        return shard.image()
                .partition(id)
                .filter(state -> state.leaderEpoch() == ids.leaderEpoch())
                .isEmpty();
    }

    /// Whether an object may be from before a restore, so that the backups of an earlier cluster name it.
    public boolean mayBeInherited(ObjectId object) {
        return History.of(shard.image()).isRestoredBetween(object.leaderEpoch(), ids.leaderEpoch());
    }

    public String name() {
        return shard.image().topic(id.topicId()).map(Topic::name).orElse("?") + "-" + id.index();
    }

    public RemoteLog remote() {
        return shard.image().remoteLogs().of(id);
    }
}
