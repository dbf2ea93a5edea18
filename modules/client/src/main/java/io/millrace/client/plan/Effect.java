package io.millrace.client.plan;

import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// What a [Step] does to records, offsets or settings. The [Costs] of a plan are counted from its effects.
public sealed interface Effect {

    /// Stands for the end of a partition.
    long END = Long.MAX_VALUE;

    /// A view is deleted, or a topic with its records, delayed records and views.
    record TopicDeleted(String topic) implements Effect {}

    /// @param before the first offset that each partition keeps
    record RecordsDeleted(String topic, IntToLongFunction before) implements Effect {}

    /// All delayed records that wait are deleted.
    record DelayedRecordsDeleted(String topic) implements Effect {}

    /// @param changes without secrets; null resets a setting
    record SettingsChanged(ConfigResource resource, Map<String, @Nullable String> changes) implements Effect {}

    /// @param to the new offset in each partition; 0 where the group stays
    record OffsetsMoved(String group, String topic, IntToLongFunction to) implements Effect {}

    /// A group loses some of its offsets.
    record OffsetsDeleted(String group, Set<TopicPartition> partitions) implements Effect {}

    /// A queue leaves `retention.consumers` of a topic.
    record ConsumerRemoved(String topic, String queue) implements Effect {}

    /// A topic gets more partitions, and its keys stay in order.
    record GrownInOrder(String topic) implements Effect {}

    /// The group of a queue is created.
    record QueueCreated(String group) implements Effect {}

    /// A group is deleted with all its offsets.
    record GroupDeleted(String group) implements Effect {}

    /// The topics with a prefix get a disk quota.
    record DiskLimited(String prefix, long bytes) implements Effect {}

    /// A cost that the step knows without asking the cluster.
    record Known(Cost cost) implements Effect {}
}
