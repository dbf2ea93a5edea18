package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.UnansweredException;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// Finds offsets of the partitions of a topic by time. Open transactions are after the end.
public final class OffsetLookup {

    /// The time that stands for the first message.
    public static final long EARLIEST = -2;

    /// The time that stands for the next message that is written.
    public static final long LATEST = -1;

    /// The time that stands for the first message on the leader's disk.
    public static final long EARLIEST_LOCAL = -4;

    private static final int FIRST_VERSION_WITH_EARLIEST_LOCAL = 8;
    private static final Duration RETRY = Duration.ofMillis(50);

    private OffsetLookup() {}

    /// The offset of the first message with this timestamp or a later one, by partition; the end if there is none.
    ///
    /// @param timestamp in milliseconds, or [#EARLIEST] or [#LATEST]
    public static Map<Integer, Long> find(
            RequestSender kafka, String topic, Collection<Integer> partitions, long timestamp)
            throws IOException, InterruptedException {
        return find(kafka, topic, partitions, timestamp, IsolationLevel.READ_COMMITTED, false);
    }

    /// The same without the partitions that have no leader, or one that does not respond.
    public static Map<Integer, Long> findReachable(
            RequestSender kafka, String topic, Collection<Integer> partitions, long timestamp)
            throws IOException, InterruptedException {
        return find(kafka, topic, partitions, timestamp, IsolationLevel.READ_COMMITTED, true);
    }

    static Map<Integer, Long> find(
            RequestSender kafka,
            String topic,
            Collection<Integer> partitions,
            long timestamp,
            IsolationLevel isolation,
            boolean mayLeaveOut)
            throws IOException, InterruptedException {
        var offsets = new TreeMap<Integer, Long>();
        var missing = new TreeSet<>(partitions);
        var timeout = mayLeaveOut ? kafka.figureTimeout() : kafka.failoverTimeout();
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!missing.isEmpty()) {
            var byLeader = PartitionLeaders.group(kafka, topic, missing);
            if (mayLeaveOut && byLeader.isEmpty()) break;
            var code = Errors.LEADER_NOT_AVAILABLE;
            for (var leader : byLeader.entrySet()) {
                try {
                    for (var found :
                            ask(kafka, leader.getKey(), topic, leader.getValue(), timestamp, isolation, timeout)) {
                        var result = Errors.forCode(found.errorCode());
                        if (result == Errors.NONE) {
                            offsets.put(found.partitionIndex(), found.offset());
                            missing.remove(found.partitionIndex());
                        } else {
                            code = result;
                        }
                    }
                } catch (UnansweredException e) {
                    // another leader may be elected in time
                    if (!mayLeaveOut && !kafka.mayRetryUntil(deadlineNs)) throw e;
                }
            }
            if (missing.isEmpty()) break;
            boolean isTemporary = isTemporary(code) && PartitionLeaders.exists(kafka, topic);
            boolean isOver = !kafka.mayRetryUntil(deadlineNs);
            if (isTemporary && isOver && mayLeaveOut) {
                // without a login, even a healthy leader does not respond
                if (!kafka.isOpen()) throw new UnansweredException("the session was closed");
                break;
            }
            if (!isTemporary || isOver)
                throw TopicMetadata.refusal(kafka, code, topic, Subject.topic(topic), Operation.READ);
            Thread.sleep(RETRY);
        }
        var without = new TreeSet<Integer>();
        offsets.forEach((partition, offset) -> {
            if (offset < 0) without.add(partition);
        });
        if (without.isEmpty()) return offsets;
        offsets.keySet().removeAll(without);
        offsets.putAll(find(kafka, topic, without, LATEST, isolation, mayLeaveOut));
        return offsets;
    }

    /// The same for the partitions whose leaders respond at once. The others are left out.
    public static Map<Integer, Long> findAvailable(RequestSender kafka, MetadataResponseTopic topic, long timestamp)
            throws InterruptedException {
        var byLeader = topic.partitions().stream()
                .filter(partition -> partition.leaderId() >= 0)
                .collect(Collectors.groupingBy(
                        MetadataResponsePartition::leaderId,
                        Collectors.mapping(MetadataResponsePartition::partitionIndex, Collectors.toList())));
        return findAvailable(kafka, topic.name(), byLeader, timestamp, IsolationLevel.READ_COMMITTED);
    }

    /// The ends including open transactions, up to which a consumer may have read. Partitions whose leaders do not
    /// respond at once are left out.
    public static Map<Integer, Long> highWatermarks(RequestSender kafka, String topic, Collection<Integer> partitions)
            throws IOException, InterruptedException {
        var byLeader = PartitionLeaders.group(kafka, topic, partitions);
        return findAvailable(kafka, topic, byLeader, LATEST, IsolationLevel.READ_UNCOMMITTED);
    }

    private static Map<Integer, Long> findAvailable(
            RequestSender kafka,
            String topic,
            Map<Integer, List<Integer>> byLeader,
            long timestamp,
            IsolationLevel isolation)
            throws InterruptedException {
        var responses = NodeRequests.sendToAll(
                byLeader.keySet(),
                leader -> ask(
                        kafka,
                        leader,
                        topic,
                        byLeader.getOrDefault(leader, List.of()),
                        timestamp,
                        isolation,
                        kafka.figureTimeout()));
        var offsets = new TreeMap<Integer, Long>();
        for (var partitions : responses.values())
            for (var partition : partitions)
                if (partition.errorCode() == Errors.NONE.code())
                    offsets.put(partition.partitionIndex(), partition.offset());
        return offsets;
    }

    /// Whether the partition gets a leader that can answer, as far as one knows.
    public static boolean isTemporary(Errors code) {
        return switch (code) {
            case NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    OFFSET_NOT_AVAILABLE,
                    REPLICA_NOT_AVAILABLE,
                    KAFKA_STORAGE_ERROR,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    REQUEST_TIMED_OUT -> true;
            default -> false;
        };
    }

    /// Asks one leader, once. Each partition has an offset or an error.
    public static List<ListOffsetsResponseData.ListOffsetsPartitionResponse> ask(
            RequestSender kafka,
            int leader,
            String topic,
            List<Integer> partitions,
            long timestamp,
            IsolationLevel isolation,
            Duration timeout)
            throws IOException, InterruptedException {
        var call = Call.of(request(topic, partitions, timestamp, isolation));
        if (timestamp == EARLIEST_LOCAL) call = call.withVersion(FIRST_VERSION_WITH_EARLIEST_LOCAL);
        return kafka.send(leader, call, timeout).topics().getFirst().partitions();
    }

    /// The request of [#ask].
    public static ListOffsetsRequestData request(
            String topic, List<Integer> partitions, long timestamp, IsolationLevel isolation) {
        var asked = new ListOffsetsTopic().setName(topic);
        for (int partition : partitions)
            asked.partitions()
                    .add(new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(timestamp));
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setIsolationLevel(isolation.id())
                .setTopics(List.of(asked));
    }
}
