package io.millrace.coordinator.group.state;

import io.millrace.model.PartitionId;
import io.millrace.model.Split;

/// Tells whether a consumer group may begin a partition: only when it has passed all splits before it.
public record SplitGate(Group group, ClusterView cluster) {

    /// The metadata of the offsets that a growth gives a group which has not committed yet.
    public static final String PROVISIONAL = "set by growth";

    /// The metadata of an offset inside a child, if an administrator has set it together with an offset before a
    /// split.
    public static final String REWOUND = "set by reset";

    /// The assignor of Kafka Streams, whose members fail if their partitions do not match their tasks.
    private static final String STREAMS_ASSIGNOR = "stream";

    /// Whether the group must not get the records of the partition yet.
    public boolean awaits(ClusterView.Topic topic, int partition) {
        for (var split : topic.splits().before(partition))
            if (!hasPassed(topic, split)) return applies() && !isExempt(topic, partition);
        return false;
    }

    /// Whether the partition must not even be assigned. Otherwise its replicas pause the member's fetches.
    ///
    /// Invariant: once all brokers pause fetches, a withheld partition has a committed offset, so its start does
    /// not depend on when it is assigned.
    public boolean withholds(ClusterView.Topic topic, int partition) {
        if (!awaits(topic, partition)) return false;
        if (!cluster.pausesFetches()) return true;
        if (committed(topic, partition) < 0 || isProvisional(topic, partition)) return false;
        var wait = progress().currentWait();
        boolean wasRunning = wait != null && wait.withheld().contains(new PartitionId(topic.id(), partition));
        // replicas pause only a fetch of the first record
        return wasRunning || hasMetadata(topic, partition, REWOUND);
    }

    /// Whether the group waits at splits at all.
    public boolean applies() {
        boolean hasConsumers = switch (group) {
            case ClassicGroup classic ->
                classic.metadata().isConsumerProtocol()
                        && !STREAMS_ASSIGNOR.equals(classic.metadata().protocol());
            case ConsumerGroup _ -> true;
            case ShareGroup _, StreamsGroup _ -> false;
        };
        return hasConsumers && cluster.waitsAtSplits(group.id());
    }

    /// Whether the topic lets the group pass because the group is newer than the child. A growth gives each
    /// existing group an offset or an offer there.
    public boolean isExempt(ClusterView.Topic topic, int child) {
        return committed(topic, child) < 0
                && !progress().offers().containsKey(new PartitionId(topic.id(), child))
                && !cluster.holdsLaterGroups(topic.id());
    }

    public boolean hasPassed(ClusterView.Topic topic, Split split) {
        return split.isPassedAt(position(topic, split.parent()));
    }

    /// The offset before which the group is taken to have nothing left to read. Clients never see it.
    public long position(ClusterView.Topic topic, int partition) {
        var id = new PartitionId(topic.id(), partition);
        long position = Math.max(committed(topic, partition), progress().assumed(id));
        var empty = progress().scan(id).empty();
        return empty.contains(position) ? empty.end() : position;
    }

    /// Negative if there is none. Offsets of open transactions do not count.
    public long committed(ClusterView.Topic topic, int partition) {
        var offset = group.offsets().committed(topic.name(), partition);
        return offset != null && offset.mayBelongTo(topic.id()) ? offset.offset() : -1;
    }

    public boolean isProvisional(ClusterView.Topic topic, int partition) {
        return hasMetadata(topic, partition, PROVISIONAL) && committed(topic, partition) == 0;
    }

    private boolean hasMetadata(ClusterView.Topic topic, int partition, String metadata) {
        var offset = group.offsets().committed(topic.name(), partition);
        return offset != null && offset.metadata().equals(metadata);
    }

    public SplitProgress progress() {
        return group.offsets().splitProgress();
    }
}
