package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.model.retention.HeldRecords;
import io.millrace.wire.HeldRecordsField;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// How many bytes the leaders of partitions have on their disks, and for which groups they keep records. Only
/// clients that may describe the cluster learn that.
public final class PartitionSizes {

    /// By topic and partition.
    private final Map<String, Map<Integer, Long>> sizes = new HashMap<>();

    /// By topic.
    private final Map<String, List<HeldRecords>> held = new HashMap<>();

    private PartitionSizes() {}

    /// The sizes of these topics.
    public static PartitionSizes of(RequestSender kafka, Collection<MetadataResponseTopic> topics)
            throws InterruptedException {
        var leaders = new TreeMap<Integer, DescribableLogDirTopicCollection>();
        for (var topic : topics)
            for (var partition : topic.partitions())
                if (partition.leaderId() >= 0)
                    add(
                            partition,
                            topic.name(),
                            leaders.computeIfAbsent(partition.leaderId(), _ -> new DescribableLogDirTopicCollection()));
        var found = new PartitionSizes();
        NodeRequests.sendToAll(
                        leaders.keySet(),
                        node -> kafka.send(
                                node,
                                Call.of(new DescribeLogDirsRequestData().setTopics(leaders.get(node))),
                                kafka.figureTimeout()))
                .values()
                .forEach(found::add);
        return found;
    }

    private static void add(
            MetadataResponsePartition partition, String topic, DescribableLogDirTopicCollection requested) {
        var entry = requested.find(topic);
        if (entry == null) {
            entry = new DescribableLogDirTopic().setTopic(topic);
            requested.add(entry);
        }
        entry.partitions().add(partition.partitionIndex());
    }

    private void add(DescribeLogDirsResponseData response) {
        for (var directory : response.results())
            for (var topic : directory.topics())
                for (var partition : topic.partitions()) {
                    if (partition.isFutureKey()) continue;
                    sizes.computeIfAbsent(topic.name(), _ -> new HashMap<>())
                            .put(partition.partitionIndex(), partition.partitionSize());
                    HeldRecordsField.read(partition)
                            .ifPresent(records -> held.computeIfAbsent(topic.name(), _ -> new ArrayList<>())
                                    .add(records));
                }
    }

    /// Empty if it is not known.
    public Optional<Long> ofPartition(String topic, int partition) {
        return Optional.ofNullable(sizes.getOrDefault(topic, Map.of()).get(partition));
    }

    /// The groups of `retention.consumers` that keep records of a topic from being deleted, as far as it is known.
    public List<HeldRecords> heldRecords(String topic) {
        return HeldRecords.sumByGroup(held.getOrDefault(topic, List.of()));
    }

    /// The size of the partitions whose leaders have responded; empty if it is not known of any.
    public Optional<Long> ofTopic(String topic) {
        return sizes.getOrDefault(topic, Map.of()).values().stream().reduce(Long::sum);
    }
}
