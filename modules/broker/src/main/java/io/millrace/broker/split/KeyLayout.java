package io.millrace.broker.split;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Split;
import io.millrace.wire.Partitioner;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where the keys of a topic belong, and where they belonged before its growths in key order.
///
/// @param declared      null if the topic declares no partitioner
/// @param isEnforced    whether misplaced keys are refused
/// @param earlierCounts the numbers of partitions before those growths, the highest first
/// @param isGrowing     see [Splits#isGrowing]
record KeyLayout(
        Topic topic,
        @Nullable Partitioner declared,
        boolean isEnforced,
        List<Integer> earlierCounts,
        boolean isGrowing) {

    /// In place of a number of partitions.
    static final int MISPLACED = 0;

    static KeyLayout of(ClusterImage image, Topic topic) {
        var policy = image.ownPolicy(topic.name());
        boolean isEnforced = policy.enforcesPartitioner();
        var declared = policy.partitioner().flatMap(Partitioner::named).orElse(isEnforced ? Partitioner.MURMUR2 : null);
        var counts =
                topic.splits().growths().reversed().stream().map(Split::from).toList();
        return new KeyLayout(topic, declared, isEnforced, counts, topic.splits().isGrowing());
    }

    int count() {
        return topic.partitions().size();
    }

    boolean checksEveryKey() {
        return isEnforced || isGrowing;
    }

    /// The highest number of partitions with which a key belonged into `partition`, or [#MISPLACED].
    int countFor(long hash, int partition) {
        if (hash % count() == partition) return count();
        for (int earlier : earlierCounts) if (hash % earlier == partition) return earlier;
        return MISPLACED;
    }

    /// Whether a producer may still place keys for this number of partitions.
    boolean accepts(int count, int partition) {
        return count == count()
                || topic.splits()
                        .find(partition, count)
                        .filter(split -> !split.isFinal())
                        .isPresent();
    }

    /// Whether one node leads all partitions that have the keys which `parent` had with `count` partitions.
    boolean hasOneLeader(int parent, int count) {
        var partitions = topic.partitions();
        for (int child = parent + count; child < partitions.size(); child += count)
            if (partitions.get(child).leader() != partitions.get(parent).leader()) return false;
        return true;
    }
}
