package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.NodeRequest;
import io.millrace.wire.CopiesField;
import io.millrace.wire.CopiesField.Copies;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/// What the topics with a common prefix take on disk, counted as for disk quotas: each partition once.
public final class PrefixSizes {

    private static final int TIMEOUT_MS = 10_000;
    private static final short VERSION = 4;

    /// A response has less than a hundred bytes for each partition.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private PrefixSizes() {}

    /// The bytes by prefix. Empty if this client may not see them, or a node does not respond.
    public static Optional<Map<String, Long>> read(Admin admin, Collection<String> prefixes) throws Exception {
        var largest = new HashMap<TopicPartition, Long>();
        var copies = new HashMap<TopicPartition, List<Copies>>();
        for (var node : AdminCommand.await(admin.describeCluster().nodes())) {
            var topics = ask(admin, node);
            if (topics.isEmpty()) return Optional.empty();
            for (var topic : topics.get()) {
                for (var replica : topic.partitions()) {
                    var partition = new TopicPartition(topic.name(), replica.partitionIndex());
                    largest.merge(partition, replica.partitionSize(), Math::max);
                    var found = CopiesField.read(replica);
                    if (!found.isEmpty()) copies.put(partition, found);
                }
            }
        }
        var sums = sums(largest, prefixes);
        copies.forEach((partition, found) -> addCopies(partition.topic(), found, sums));
        return Optional.of(sums);
    }

    private static Optional<List<DescribeLogDirsTopic>> ask(Admin admin, Node node) {
        var request =
                new DescribeLogDirsRequest.Builder(new DescribeLogDirsRequestData().setTopics(null)).build(VERSION);
        try {
            var response =
                    (DescribeLogDirsResponse) NodeRequest.send(admin, node, request, TIMEOUT_MS, MAX_RESPONSE_BYTES);
            if (response.data().errorCode() != Errors.NONE.code()) return Optional.empty();
            return Optional.of(response.data().results().stream()
                    .flatMap(directory -> directory.topics().stream())
                    .toList());
        } catch (IOException _) {
            return Optional.empty(); // the command shows the rest
        }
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
