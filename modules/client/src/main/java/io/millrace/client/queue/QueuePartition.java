package io.millrace.client.queue;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.IgnoredHeader;
import io.millrace.wire.operation.DeliveryCountsOperation;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How far a queue is in a partition.
///
/// @param counts null if the leader does not tell them
public record QueuePartition(
        String topic, int partition, @Nullable DeliveryCounts counts) {

    private static final int DESCRIBE_OFFSETS = 0;

    /// A leader may look through its log for a second.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// The figures of this partition alone. Delayed records and dead letters are not counted by partition.
    public QueueCounts totals() {
        return QueueCounts.of(List.of(this), null, null);
    }

    /// What the leaders of these partitions have seen lately.
    public static List<IgnoredHeader> ignoredHeaders(List<QueuePartition> partitions) {
        var headers = EnumSet.noneOf(IgnoredHeader.class);
        for (var partition : partitions)
            if (partition.counts() != null) headers.addAll(partition.counts().ignoredHeaders());
        return List.copyOf(headers);
    }

    /// Asks the leaders of a topic.
    ///
    /// @param silentNodes are not asked; gets the nodes that do not respond
    static List<QueuePartition> ask(RequestSender kafka, String group, QueueTopic topic, Set<Integer> silentNodes)
            throws InterruptedException {
        var counts = new HashMap<Integer, DeliveryCounts>();
        for (var leader : topic.byLeader().entrySet()) {
            if (silentNodes.contains(leader.getKey())) continue;
            var request = DELIVERY_COUNTS.requestFor(group, topic.name(), leader.getValue());
            try {
                var response = kafka.send(leader.getKey(), Call.of(request).withVersion(DESCRIBE_OFFSETS), TIMEOUT);
                for (var answered : response.groups().getFirst().topics())
                    for (var partition : answered.partitions())
                        DeliveryCountsOperation.read(partition)
                                .ifPresent(known -> counts.put(partition.partitionIndex(), known));
            } catch (UnansweredException _) {
                silentNodes.add(leader.getKey());
            }
        }
        return topic.leaders().keySet().stream()
                .map(partition -> new QueuePartition(topic.name(), partition, counts.get(partition)))
                .toList();
    }
}
