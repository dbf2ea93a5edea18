package io.millrace.cli.records;

import io.millrace.cli.query.GroupQueries;
import io.millrace.cli.query.ShareGroupOffsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/// Tells the user how a new share group gets the records that a topic had before. Users of other queues expect that
/// it gets them anyway.
final class EarlierRecords {

    /// Apache Kafka stores no offset before a group has got a record. So a partition that has none after this time
    /// counts as begun at its end.
    private static final long MAX_BEGIN_NS = Duration.ofSeconds(10).toNanos();

    private final String topic;
    private final ShareGroupOffsets offsets;
    private final Consumer<String> notes;

    /// The partitions that the group begins with this command. Empty when there is nothing left to say.
    private Set<TopicPartition> newPartitions;

    private final long createdNs = System.nanoTime();

    private EarlierRecords(
            String topic, ShareGroupOffsets offsets, Consumer<String> notes, Set<TopicPartition> newPartitions) {
        this.topic = topic;
        this.offsets = offsets;
        this.notes = notes;
        this.newPartitions = newPartitions;
    }

    /// Finds out what is new to the group. Called before this command joins it.
    ///
    /// @param partitions of the topic
    /// @param notes      receives messages for the user, which contain commands
    static EarlierRecords of(
            String topic, Set<TopicPartition> partitions, ShareGroupOffsets offsets, Consumer<String> notes)
            throws Exception {
        var unknown = new HashSet<>(partitions);
        try {
            unknown.removeAll(offsets.committed().keySet());
        } catch (GroupIdNotFoundException _) {
            // Its first member creates the group.
        }
        return new EarlierRecords(topic, offsets, notes, unknown);
    }

    /// Called while the group has delivered nothing. Does nothing until it has begun all partitions.
    void explain() throws Exception {
        if (newPartitions.isEmpty()) return;
        var begun = offsets.committed();
        boolean haveAllBegun = begun.keySet().containsAll(newPartitions);
        if (!haveAllBegun && System.nanoTime() - createdNs < MAX_BEGIN_NS) return;
        var next = GroupQueries.endOffsets(offsets.admin(), newPartitions, IsolationLevel.READ_UNCOMMITTED);
        begun.forEach((partition, offset) -> next.replace(partition, offset.offset()));
        var first = GroupQueries.startOffsets(offsets.admin(), newPartitions);
        boolean hasEarlier = newPartitions.stream()
                .anyMatch(
                        partition -> next.getOrDefault(partition, 0L) > first.getOrDefault(partition, Long.MAX_VALUE));
        newPartitions = Set.of();
        if (!hasEarlier) return;
        var group = offsets.group();
        notes.accept(
                "group %s is new, so it gets only records that are written to %s from now on".formatted(group, topic));
        notes.accept(("  for the earlier ones, stop its members, then type: millrace group reset-offsets %s --topic %s"
                        + " --to earliest --execute")
                .formatted(group, topic));
    }
}
