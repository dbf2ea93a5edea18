package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.group.CoordinatorRequests.Committed;
import io.millrace.client.read.TopicReader;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/// How long the oldest messages wait that a group has not read.
public final class UnreadMessages {

    /// Each needs a fetch. The ages in further partitions are not known.
    private static final int MAX_PARTITIONS = 200;

    private UnreadMessages() {}

    /// The age of the next message of a group in seconds, by partition; 0 if it has read all. A partition that
    /// cannot be read now is left out.
    ///
    /// @param ends the offsets of the next messages that are written, without partitions that have no leader
    public static Map<Integer, Long> agesSeconds(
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
