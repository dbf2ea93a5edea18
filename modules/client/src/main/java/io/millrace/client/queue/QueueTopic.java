package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// A topic or view that a queue reads, or its dead-letter topic.
///
/// @param code    why the client does not see the topic, or `NONE`
/// @param leaders the node of each partition; negative if it has none
record QueueTopic(String name, Uuid id, Errors code, Map<Integer, Integer> leaders) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    static QueueTopic find(RequestSender kafka, String name) throws IOException, InterruptedException {
        var found = TopicMetadata.find(kafka, name, false);
        var leaders = new TreeMap<Integer, Integer>();
        for (var partition : found.partitions()) leaders.put(partition.partitionIndex(), partition.leaderId());
        return new QueueTopic(name, found.topicId(), Errors.forCode(found.errorCode()), leaders);
    }

    boolean exists() {
        return !leaders.isEmpty();
    }

    /// Whether the topic is known not to exist. A client without rights is not told that.
    boolean isMissing() {
        return code == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    boolean hasLeaders() {
        return exists() && leaders.values().stream().allMatch(leader -> leader >= 0);
    }

    void requireLeaders() throws ClientException {
        if (!hasLeaders())
            throw ClientException.refused(
                    exists() ? Errors.LEADER_NOT_AVAILABLE : code, Optional.empty(), Subject.topic(name));
    }

    /// The partitions that have a leader, by that node.
    Map<Integer, List<Integer>> byLeader() {
        var byLeader = new TreeMap<Integer, List<Integer>>();
        leaders.forEach((partition, leader) -> {
            if (leader >= 0)
                byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
        });
        return byLeader;
    }

    /// The first offset or the end of every partition. Open transactions are after the end.
    ///
    /// @param timestamp [OffsetLookup#EARLIEST] or [OffsetLookup#LATEST]
    Map<Integer, Long> offsets(RequestSender kafka, long timestamp) throws IOException, InterruptedException {
        requireLeaders();
        var offsets = new TreeMap<Integer, Long>();
        for (var leader : byLeader().entrySet()) {
            for (var found : OffsetLookup.ask(
                    kafka,
                    leader.getKey(),
                    name,
                    leader.getValue(),
                    timestamp,
                    IsolationLevel.READ_COMMITTED,
                    TIMEOUT)) {
                ClientException.check(found.errorCode(), null, Subject.topic(name));
                offsets.put(found.partitionIndex(), found.offset());
            }
        }
        return offsets;
    }
}
