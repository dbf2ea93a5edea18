package io.millrace.client.read;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Splits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Reads partitions from given offsets, without a consumer group. After a growth in key order, a partition waits
/// for those of its ancestors that are read too.
public final class PartitionSource implements MessageSource {

    /// For how long a request waits for new leaders, whatever its timeout is. They are usually elected in less
    /// than a second.
    private static final Duration MAX_ELECTION = Duration.ofSeconds(5);

    private final KafkaSession kafka;
    private final String topic;
    private final Uuid topicId;
    private final NewRecords newRecords;
    private final TopicReader reader;
    private final Wakeup wakeup = new Wakeup();

    /// The positions in the partitions that the reader has not begun.
    private final Map<Integer, Long> waiting;

    private boolean addsChildren;

    /// @param positions the first offset to read, by partition
    public PartitionSource(KafkaSession kafka, String topic, Map<Integer, Long> positions, NewRecords newRecords) {
        this.kafka = kafka;
        this.topic = topic;
        this.topicId = kafka.image().readableTopic(topic).map(Topic::id).orElse(Uuid.ZERO_UUID);
        this.newRecords = newRecords;
        this.reader = new TopicReader(topic, false);
        this.waiting = new TreeMap<>(positions);
    }

    /// Reads the partitions that growths in key order add, too.
    public void addChildren() {
        addsChildren = true;
    }

    @Override
    public List<StoredMessage> poll(int max, Duration timeout) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long deadlineNs = startNs + timeout.toNanos();
        long electionEndNs = startNs + MAX_ELECTION.toNanos();
        while (true) {
            kafka.requireOpen();
            beginPartitions(Map.of());
            var messages = reader.read(kafka, max);
            if (kafka.image()
                    .readableTopic(topic)
                    .filter(found -> !PartitionLeaders.keepsOffsets(topicId, found.id()))
                    .isPresent())
                throw ClientException.refused(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Optional.of("it was deleted and created again, so its offsets have another meaning"),
                        Subject.topic(topic));
            if (!messages.isEmpty()) return messages;

            boolean isComplete = reader.missing() == Errors.NONE;
            if (beginPartitions(isComplete ? reader.endOffsets() : Map.of())) continue;
            long nowNs = System.nanoTime();
            if (isComplete) electionEndNs = nowNs + MAX_ELECTION.toNanos();
            long leftNs = deadlineNs - nowNs;
            var left = Duration.ofNanos(isComplete ? leftNs : Math.max(leftNs, electionEndNs - nowNs));
            if (!left.isPositive()) {
                if (isComplete) return messages;
                throw ClientException.refused(reader.missing(), Optional.empty(), Subject.topic(topic));
            }
            var pause = isComplete && waiting.isEmpty() ? MAX_WAIT : RETRY;
            newRecords.await(kafka, topic, reader.endOffsets(), wakeup, left.compareTo(pause) < 0 ? left : pause);
        }
    }

    /// Hands the reader the partitions that need not wait any more, and returns whether there are any.
    ///
    /// @param ends the high watermarks that are known. A log that has lost records may end before its final split
    private boolean beginPartitions(Map<Integer, Long> ends) {
        var splits = kafka.image().readableTopic(topic).map(Topic::splits).orElse(Splits.NONE);
        var positions = nextOffsets();
        if (addsChildren)
            for (var growth : splits.growths())
                for (int child = growth.from(); child < growth.to(); child++)
                    if (positions.putIfAbsent(child, 0L) == null) waiting.put(child, 0L);
        var ready = new TreeMap<>(waiting);
        ready.keySet()
                .removeIf(partition -> splits.before(partition).stream().anyMatch(split -> {
                    var position = positions.get(split.parent());
                    return position != null
                            && !split.isPassedAt(position)
                            && !(split.isFinal() && position.equals(ends.get(split.parent())));
                }));
        ready.forEach(reader::seek);
        return waiting.keySet().removeAll(ready.keySet());
    }

    @Override
    public Map<Integer, Long> nextOffsets() {
        var positions = reader.positions();
        positions.putAll(waiting);
        return positions;
    }

    @Override
    public String memberId() {
        return "";
    }

    @Override
    public void onLost() {} // the client names the offset again

    @Override
    public void close() {}
}
