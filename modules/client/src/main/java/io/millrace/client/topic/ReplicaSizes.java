package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.wire.CopiesField;
import io.millrace.wire.CopiesField.Copies;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;

/// What the replicas of all partitions take on the disks of their nodes.
public final class ReplicaSizes {

    /// By partition and node.
    private final Map<TopicPartition, Map<Integer, Long>> sizes = new HashMap<>();

    private final Map<TopicPartition, List<Copies>> copies = new HashMap<>();
    private boolean isComplete = true;

    /// Asks all nodes that are not fenced.
    public static ReplicaSizes of(RequestSender kafka) throws IOException, InterruptedException {
        var nodes = NodeRequests.unfencedNodes(kafka);
        var responses = NodeRequests.sendToAll(
                nodes,
                node -> kafka.send(
                        node, Call.of(new DescribeLogDirsRequestData().setTopics(null)), kafka.figureTimeout()));
        var found = new ReplicaSizes();
        for (int node : nodes) {
            var response = responses.get(node);
            if (response == null || response.errorCode() != Errors.NONE.code()) found.isComplete = false;
            else for (var directory : response.results()) found.add(node, directory.topics());
        }
        return found;
    }

    /// See [#byPrefix]; empty if the sizes are not completely known.
    public static Map<String, Long> ofPrefixes(RequestSender kafka, Collection<String> prefixes)
            throws IOException, InterruptedException {
        if (prefixes.isEmpty()) return Map.of();
        var sizes = of(kafka);
        return sizes.isComplete ? sizes.byPrefix(new TreeSet<>(prefixes)) : Map.of();
    }

    /// Adds what a node has reported.
    public void add(int node, List<DescribeLogDirsTopic> topics) {
        for (var topic : topics) {
            for (var replica : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), replica.partitionIndex());
                sizes.computeIfAbsent(partition, _ -> new HashMap<>()).merge(node, replica.partitionSize(), Math::max);
                var found = CopiesField.read(replica);
                if (!found.isEmpty()) copies.put(partition, found);
            }
        }
    }

    /// False if a node has not responded, or if the client may not see sizes.
    public boolean isComplete() {
        return isComplete;
    }

    /// The topics that take space, without internal topics.
    public Set<String> topicsWithRecords() {
        var topics = new HashSet<String>();
        sizes.forEach((partition, byNode) -> {
            if (!Topic.isInternal(partition.topic()) && Collections.max(byNode.values()) > 0)
                topics.add(partition.topic());
        });
        return topics;
    }

    /// The bytes of a partition by node.
    public Map<Integer, Long> byNode(TopicPartition partition) {
        return sizes.getOrDefault(partition, Map.of());
    }

    /// The bytes of the topics with each prefix, counted as for disk quotas: each partition once.
    public Map<String, Long> byPrefix(Collection<String> prefixes) {
        var largest = new HashMap<TopicPartition, Long>();
        sizes.forEach((partition, byNode) -> largest.put(partition, Collections.max(byNode.values())));
        var sums = sums(largest, prefixes);
        copies.forEach((partition, found) -> addCopies(partition.topic(), found, sums));
        return sums;
    }

    /// Adds the dead letters or delayed records in a topic to the prefixes of their sources, unless the topic
    /// itself counts there.
    static void addCopies(String topic, List<Copies> copies, Map<String, Long> sums) {
        for (var prefix : List.copyOf(sums.keySet())) {
            if (topic.startsWith(prefix) && !Topic.isInternal(topic)) continue;
            for (var each : copies)
                if (each.topics().stream().anyMatch(source -> source.startsWith(prefix)))
                    sums.merge(prefix, each.sizeBytes(), Long::sum);
        }
    }

    /// @param sizes the size of the largest replica of each partition
    static Map<String, Long> sums(Map<TopicPartition, Long> sizes, Collection<String> prefixes) {
        var sums = new TreeMap<String, Long>();
        for (var prefix : prefixes) sums.put(prefix, 0L);
        sizes.forEach((partition, size) -> {
            if (Topic.isInternal(partition.topic())) return;
            for (var prefix : prefixes) if (partition.topic().startsWith(prefix)) sums.merge(prefix, size, Long::sum);
        });
        return sums;
    }
}
