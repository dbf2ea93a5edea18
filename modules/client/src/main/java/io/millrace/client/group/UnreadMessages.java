package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.read.TopicReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Finds how long the oldest messages that a group has not read have been waiting.
public final class UnreadMessages {

    /// Each needs a fetch. The ages in further partitions of a topic are not known.
    private static final int MAX_PARTITIONS = 200;

    private UnreadMessages() {}

    /// The `max` partitions with the largest lag, and those without lag, whose age takes no fetch.
    public static List<GroupLag> furthestBehind(List<GroupLag> lags, long max) {
        ToLongFunction<GroupLag> records = lag -> Objects.requireNonNullElse(lag.records(), 0L);
        var behind = lags.stream()
                .filter(lag -> records.applyAsLong(lag) > 0)
                .sorted(Comparator.comparingLong(records).reversed())
                .limit(max);
        return Stream.concat(behind, lags.stream().filter(lag -> records.applyAsLong(lag) == 0))
                .toList();
    }

    /// The age of the next message of a group in seconds; 0 if it has read all. A partition that cannot be read now
    /// is left out.
    public static Map<TopicPartition, Long> agesSeconds(KafkaSession kafka, List<GroupLag> lags)
            throws IOException, InterruptedException {
        var ages = new HashMap<TopicPartition, Long>();
        var fetches = new HashMap<String, Integer>();
        for (var lag : lags) {
            if (lag.position() == null || lag.start() == null || lag.records() == null) continue;
            var partition = lag.partition();
            if (lag.records() == 0) ages.put(partition, 0L);
            if (lag.records() == 0 || fetches.merge(partition.topic(), 1, Integer::sum) > MAX_PARTITIONS) continue;
            // a reader of committed messages would wait there
            if (lag.stableEnd() != null && lag.position() >= lag.stableEnd()) continue;
            var reader = new TopicReader(partition.topic(), true);
            reader.seek(partition.partition(), Math.max(lag.start(), lag.position()));
            try {
                for (var message : reader.read(kafka, 1))
                    ages.put(partition, Math.max(0, (System.currentTimeMillis() - message.timestamp()) / 1000));
            } catch (ClientException e) {
                if (e.failure() instanceof Failure.MessageTooLarge) continue;
                // the client may describe the group, but not read the topic
                fetches.put(partition.topic(), MAX_PARTITIONS);
            }
        }
        return ages;
    }
}
