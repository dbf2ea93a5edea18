package io.millrace.replica;

import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.Metrics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The partitions of this node that belong to one shard, by topic and partition index: open, dormant, or
/// between the two. Belongs to the shard's loop.
final class LocalPartitions {

    /// The partitions of one topic.
    static final class LocalTopic {
        final String name;
        final TopicMetrics metrics;

        /// By partition index; null where another shard owns the partition, or this node has no replica.
        @Nullable
        PartitionSlot[] slots = new PartitionSlot[0];

        boolean isFetched;

        LocalTopic(String name, TopicMetrics metrics) {
            this.name = name;
            this.metrics = metrics;
        }

        /// Adds a partition that is not open yet.
        PartitionSlot addSlot(PartitionId id) {
            var slot = new PartitionSlot(id, name, metrics);
            slots[id.index()] = slot;
            return slot;
        }
    }

    private final Map<Uuid, LocalTopic> topics = new HashMap<>();
    private final Set<PartitionSlot> open = new LinkedHashSet<>();

    /// The slot of a partition; null if the shard does not have the partition.
    @Nullable
    PartitionSlot find(Uuid topic, int index) {
        var localTopic = topics.get(topic);
        return localTopic == null || index < 0 || index >= localTopic.slots.length ? null : localTopic.slots[index];
    }

    /// The same by id.
    @Nullable
    PartitionSlot find(PartitionId id) {
        return find(id.topicId(), id.index());
    }

    /// The slots of a topic's partitions.
    List<PartitionSlot> ofTopic(Uuid topic) {
        var localTopic = topics.get(topic);
        if (localTopic == null) return List.of();
        var found = new ArrayList<PartitionSlot>();
        for (var slot : localTopic.slots) {
            if (slot != null) found.add(slot);
        }
        return found;
    }

    void markFetched(Uuid topic) {
        var localTopic = topics.get(topic);
        if (localTopic != null) localTopic.isFetched = true;
    }

    boolean isFetched(Uuid topic) {
        var localTopic = topics.get(topic);
        return localTopic != null && localTopic.isFetched;
    }

    /// Every partition that is open.
    List<Partition> open() {
        var partitions = new ArrayList<Partition>(open.size());
        for (var slot : open) partitions.add(Objects.requireNonNull(slot.partition()));
        return partitions;
    }

    int openCount() {
        return open.size();
    }

    /// The slots of the partitions that are open.
    List<PartitionSlot> openSlots() {
        return List.copyOf(open);
    }

    /// All slots. Not for periodic work: most may be dormant.
    List<PartitionSlot> slots() {
        return topics.keySet().stream()
                .flatMap(topic -> ofTopic(topic).stream())
                .toList();
    }

    void onStateChanged(PartitionSlot slot) {
        if (slot.partition() != null) open.add(slot);
        else open.remove(slot);
    }

    /// The entry of a topic, whose `slots` has an element for each partition. Creates it for a new topic.
    LocalTopic addTopic(Topic topic, Metrics metrics) {
        var localTopic = topics.computeIfAbsent(
                topic.id(), _ -> new LocalTopic(topic.name(), new TopicMetrics(metrics, topic.name())));
        int count = topic.partitions().size();
        if (localTopic.slots.length < count) localTopic.slots = Arrays.copyOf(localTopic.slots, count);
        return localTopic;
    }

    /// Removes a topic with all its partitions; null if it is not known.
    @Nullable
    LocalTopic removeTopic(Uuid topic) {
        ofTopic(topic).forEach(open::remove);
        return topics.remove(topic);
    }

    /// Removes a partition.
    ///
    /// @return false if its topic was removed before
    boolean remove(PartitionSlot slot) {
        var localTopic = topics.get(slot.id.topicId());
        if (localTopic == null) return false;
        localTopic.slots[slot.id.index()] = null;
        localTopic.metrics.removeSize(slot.id.index());
        return true;
    }
}
