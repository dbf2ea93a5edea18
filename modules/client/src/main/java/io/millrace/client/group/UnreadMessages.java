package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.KafkaSession;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.read.TopicReader;
import io.millrace.client.topic.OffsetLookup;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Finds how many messages a group has not read, and how long the oldest of them have been waiting.
public final class UnreadMessages {

    /// Each needs a fetch. The ages in further partitions are not known.
    private static final int MAX_PARTITIONS = 200;

    /// How far a group is behind in a partition. What is not known is null.
    ///
    /// @param endOffset before open transactions
    /// @param seconds   the age of the oldest message that the group has not read
    public record Lag(
            @Nullable Long endOffset,
            @Nullable Long messages,
            @Nullable Long seconds) {

        public static final Lag UNKNOWN = new Lag(null, null, null);
    }

    private UnreadMessages() {}

    /// The lag of a group in a topic, by partition. Partitions that are deleted or have no leader are left out.
    public static Map<Integer, Lag> lags(KafkaSession kafka, String topic, Map<Integer, Committed> committed)
            throws IOException, InterruptedException {
        var lags = new TreeMap<Integer, Lag>();
        if (kafka.image().readableTopic(topic).isEmpty()) return lags;
        var ends = OffsetLookup.findReachable(kafka, topic, committed.keySet(), OffsetLookup.LATEST);
        var starts = OffsetLookup.findReachable(kafka, topic, ends.keySet(), OffsetLookup.EARLIEST);
        var bounds = OffsetBounds.of(topic, starts, ends);
        var next = new TreeMap<Integer, Committed>();
        committed.forEach((partition, offset) -> next.put(
                partition, new Committed(bounds.clamp(new TopicPartition(topic, partition), offset.offset()), "")));
        var ages = agesSeconds(kafka, topic, next, ends);
        committed.forEach((partition, offset) -> {
            var messages = bounds.lag(new TopicPartition(topic, partition), offset.offset());
            if (ends.containsKey(partition))
                lags.put(partition, new Lag(ends.get(partition), messages.orElse(null), ages.get(partition)));
        });
        return lags;
    }

    /// The age of the next message of a group in seconds, by partition; 0 if it has read all. A partition that
    /// cannot be read now is left out.
    ///
    /// @param ends the offsets of the next messages that are written, without partitions that have no leader
    static Map<Integer, Long> agesSeconds(
            KafkaSession kafka, String topic, Map<Integer, Committed> committed, Map<Integer, Long> ends)
            throws IOException, InterruptedException {
        var ages = new TreeMap<Integer, Long>();
        int fetches = 0;
        for (var partition : committed.entrySet()) {
            long offset = partition.getValue().offset();
            var end = ends.get(partition.getKey());
            if (end == null) continue;
            if (end <= offset) {
                ages.put(partition.getKey(), 0L);
                continue;
            }
            if (++fetches > MAX_PARTITIONS) break;
            var reader = new TopicReader(topic, true);
            reader.seek(partition.getKey(), offset);
            try {
                for (var message : reader.read(kafka, 1))
                    ages.put(
                            partition.getKey(), Math.max(0, (System.currentTimeMillis() - message.timestamp()) / 1000));
            } catch (ClientException _) {
                // the client may describe the group, but not read the topic
                break;
            }
        }
        return ages;
    }
}
