package io.millrace.replica;

import io.millrace.metadata.image.PartitionState;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;

/// What is known of a replica on this node, whether its log is open or not. Asking wakes nothing. Belongs to the
/// shard's loop.
public sealed interface Replica permits Partition, DormantReplica {

    PartitionId id();

    String topic();

    PartitionState state();

    /// Whether this node leads the partition, and its log can be used.
    boolean isLeader();

    /// NONE when this node serves readers as the leader in `leaderEpoch` (-1: any), else the error for the
    /// response.
    Errors checkLeaderEpoch(int leaderEpoch);

    /// Whether this node serves readers without a quorum: as the leader, or in place of one that has stopped.
    boolean servesWithoutQuorum();

    /// Whether this node leads, and its high watermark certainly covers every committed record: those of earlier
    /// leaders too, and no later leader can have been elected without this node knowing. Otherwise the latest
    /// offset must not be reported (KIP-207).
    boolean hasAllCommittedRecords();

    /// Whether a follower has the records from `offset` on, or its log ends there, as far as this leader knows.
    boolean replicaHasOffset(int node, long offset);

    /// Runs `listener` once, on this loop, when there may be more for a consumer or the replica's role changes, unless
    /// [#removeListener] is called first.
    void addListener(Runnable listener);

    void removeListener(Runnable listener);

    /// The first offset that is not deleted, in either tier.
    long logStartOffset();

    /// The last run of offsets that this node has deleted for DeleteRecords requests. It is not stored: groups
    /// record within seconds what it means for them.
    default OffsetRange deletedOnRequest() {
        return switch (this) {
            case Partition partition -> partition.deletions().onRequest;
            case DormantReplica dormant -> dormant.slot().deletedOnRequest;
        };
    }

    /// The records from `offset` on are at most so old, as retention counts; `Long.MAX_VALUE` if that is unknown.
    default long maxAgeMs(long offset) {
        if (offset < tiers().localStartOffset()) return Long.MAX_VALUE;
        return switch (this) {
            case Partition partition -> partition.tiers().local().maxAgeMs(offset);
            case DormantReplica dormant ->
                dormant.log().directory().uptimeMs()
                        - dormant.summary().oldest().firstAppendMs();
        };
    }

    /// The time since a consumer last got records from this replica; `Long.MAX_VALUE` if none has.
    default long unreadNs() {
        return switch (this) {
            case Partition partition -> partition.reader().unreadNs();
            case DormantReplica dormant -> PartitionReader.unreadNs(dormant.slot().consumedNs, dormant.nowNs());
        };
    }

    /// The last stable offset: the first record of the earliest transaction that is open or whose marker is not
    /// committed; without any, the high watermark. Goes back only when the log is truncated.
    long lastStableOffset();

    long highWatermark();

    long logEndOffset();

    /// Bytes on this node's disk.
    long sizeBytes();

    /// The log directory that the partition is in.
    Path logDir();

    /// Whether the disk takes more records. For internal topics, a part of it is reserved.
    boolean takesRecords();

    /// Which records are in the object store, and which in the local log.
    ReplicaTiers tiers();
}
