package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.SplitProgress.Start;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;

/// Tells whether a consumer group may begin a partition: only when it has passed all splits before it.
public record SplitGate(Group group, ClusterView cluster) {

    /// The assignor of Kafka Streams, whose members fail if their partitions do not match their tasks.
    private static final String STREAMS_ASSIGNOR = "stream";

    /// Whether the partition must not be assigned yet.
    public boolean withholds(ClusterView.Topic topic, int partition) {
        for (var split : topic.splits().before(partition))
            if (!hasPassed(topic, split) || awaitsStart(topic, partition, split)) return applies();
        return false;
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

    public boolean hasPassed(ClusterView.Topic topic, Split split) {
        return split.isPassedAt(position(topic, split.parent()));
    }

    /// The offset before which the group has nothing left to read, as far as is known.
    public long position(ClusterView.Topic topic, int partition) {
        var id = new PartitionId(topic.id(), partition);
        long position = committed(topic, partition);
        if (position < 0) position = progress().starts().get(id) instanceof Start.AtEnd start ? start.offset() : 0;
        var empty = progress().scan(id).empty();
        return empty.contains(position) ? empty.end() : position;
    }

    /// Negative if there is none. Offsets of open transactions do not count.
    public long committed(ClusterView.Topic topic, int partition) {
        var offset = group.offsets().committed(topic.name(), partition);
        return offset != null && offset.mayBelongTo(topic.id()) ? offset.offset() : -1;
    }

    private boolean awaitsStart(ClusterView.Topic topic, int child, Split split) {
        return progress().starts().get(new PartitionId(topic.id(), split.parent())) instanceof Start.Unknown start
                && start.isAwaited()
                && committed(topic, child) < 0;
    }

    public SplitProgress progress() {
        return group.offsets().splitProgress();
    }
}
