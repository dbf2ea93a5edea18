package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Tells the user how a new share group gets the records that a topic had before. Users of other queues expect that
/// it gets them anyway.
final class EarlierRecords {

    /// Apache Kafka stores no offset before a group has got a record. So a partition that has none after this time
    /// counts as begun at its end.
    private static final long MAX_BEGIN_NS = Duration.ofSeconds(10).toNanos();

    private final String topic;
    private final RequestSender kafka;
    private final String group;
    private final Consumer<String> notes;

    /// The partitions that the group begins with this command. Empty when there is nothing left to say.
    private Set<TopicPartition> newPartitions;

    private final long createdNs = System.nanoTime();

    private EarlierRecords(
            RequestSender kafka,
            String group,
            String topic,
            Consumer<String> notes,
            Set<TopicPartition> newPartitions) {
        this.topic = topic;
        this.kafka = kafka;
        this.group = group;
        this.notes = notes;
        this.newPartitions = newPartitions;
    }

    /// Finds out what is new to the group. Called before this command joins it.
    ///
    /// @param partitions of the topic
    /// @param notes      receives messages for the user, which contain commands
    static EarlierRecords of(
            RequestSender kafka, String group, String topic, Set<TopicPartition> partitions, Consumer<String> notes)
            throws Exception {
        var unknown = new HashSet<>(partitions);
        try {
            unknown.removeAll(GroupOffsets.read(kafka, group, true).committed().keySet());
        } catch (ClientException e) {
            // Its first member creates the group.
            if (!e.is(Errors.GROUP_ID_NOT_FOUND)) throw e;
        }
        return new EarlierRecords(kafka, group, topic, notes, unknown);
    }

    /// Called while the group has delivered nothing. Does nothing until it has begun all partitions.
    void explain() throws Exception {
        if (newPartitions.isEmpty()) return;
        var begun = GroupOffsets.read(kafka, group, true).committed();
        boolean haveAllBegun = begun.keySet().containsAll(newPartitions);
        if (!haveAllBegun && System.nanoTime() - createdNs < MAX_BEGIN_NS) return;
        var next = new PartitionOffsets(kafka).findReachable(newPartitions, OffsetLookup.LATEST);
        begun.forEach((partition, offset) -> next.replace(partition, offset.offset()));
        var first = new PartitionOffsets(kafka).findReachable(newPartitions, OffsetLookup.EARLIEST);
        boolean hasEarlier = newPartitions.stream()
                .anyMatch(
                        partition -> next.getOrDefault(partition, 0L) > first.getOrDefault(partition, Long.MAX_VALUE));
        newPartitions = Set.of();
        if (!hasEarlier) return;
        notes.accept(
                "group %s is new, so it gets only records that are written to %s from now on".formatted(group, topic));
        notes.accept(("  for the earlier ones, stop its members, then type: millrace group reset-offsets %s --topic %s"
                        + " --to earliest --execute")
                .formatted(shellWord(group), shellWord(topic)));
    }
}
