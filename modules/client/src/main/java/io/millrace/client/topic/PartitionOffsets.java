package io.millrace.client.topic;

import io.millrace.client.BatchedQueries;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.offset.TopicPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Finds offsets in the partitions of several topics, with [OffsetLookup].
///
/// @param isolation with `READ_COMMITTED`, partitions end before their open transactions
public record PartitionOffsets(RequestSender kafka, IsolationLevel isolation) {

    /// Orders partitions by topic name, then by number.
    public static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /// Partitions end after their open transactions.
    public PartitionOffsets(RequestSender kafka) {
        this(kafka, IsolationLevel.READ_UNCOMMITTED);
    }

    /// See [OffsetLookup#find].
    public Map<TopicPartition, Long> find(Collection<TopicPartition> partitions, long timestamp)
            throws IOException, InterruptedException {
        return find(partitions, timestamp, false);
    }

    /// The same without partitions that are deleted, hidden from the user, or have no leader that responds.
    public Map<TopicPartition, Long> findReachable(Collection<TopicPartition> partitions, long timestamp)
            throws IOException, InterruptedException {
        return find(partitions, timestamp, true);
    }

    private Map<TopicPartition, Long> find(Collection<TopicPartition> partitions, long timestamp, boolean mayLeaveOut)
            throws IOException, InterruptedException {
        var offsets = new TreeMap<TopicPartition, Long>(ORDER);
        BatchedQueries.run(kafka, byTopic(partitions).entrySet(), (batched, topic) -> {
                    try {
                        var found = OffsetLookup.find(
                                batched, topic.getKey(), topic.getValue(), timestamp, isolation, mayLeaveOut);
                        return OffsetBounds.inTopic(topic.getKey(), found);
                    } catch (ClientException e) {
                        if (!mayLeaveOut || !(e.isMissingRight() || e.is(Errors.UNKNOWN_TOPIC_OR_PARTITION))) throw e;
                        return Map.<TopicPartition, Long>of();
                    }
                })
                .forEach(offsets::putAll);
        return offsets;
    }

    /// The offset of a position in each partition.
    public Map<TopicPartition, Long> resolve(TopicPosition position, Set<TopicPartition> partitions)
            throws IOException, InterruptedException {
        // first, so that a record that arrives meanwhile is not taken for older than the time
        var bounds = bounds(partitions);
        Map<TopicPartition, Long> atTime =
                position instanceof TopicPosition.Since(long timeMs) ? find(partitions, timeMs) : Map.of();
        return position.offsetsIn(partitions, bounds, atTime);
    }

    public OffsetBounds bounds(Collection<TopicPartition> partitions) throws IOException, InterruptedException {
        return new OffsetBounds(find(partitions, OffsetLookup.EARLIEST), find(partitions, OffsetLookup.LATEST));
    }

    /// The numbers of the partitions, by topic.
    public static Map<String, Set<Integer>> byTopic(Collection<TopicPartition> partitions) {
        var byTopic = new TreeMap<String, Set<Integer>>();
        for (var each : partitions)
            byTopic.computeIfAbsent(each.topic(), _ -> new TreeSet<>()).add(each.partition());
        return byTopic;
    }

    /// The reverse of [#byTopic].
    public static List<TopicPartition> flatten(Map<String, Set<Integer>> byTopic) {
        var all = new ArrayList<TopicPartition>();
        byTopic.forEach((topic, numbers) -> numbers.forEach(number -> all.add(new TopicPartition(topic, number))));
        return all;
    }
}
