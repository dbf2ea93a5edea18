package io.millrace.cli.query;

import io.millrace.cli.command.NodeRequest;
import io.millrace.model.retention.HeldRecords;
import io.millrace.wire.HeldRecordsField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopicCollection;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/// Asks the leaders of a topic which groups of `retention.consumers` keep its records from being deleted.
public final class HeldRecordsQuery {

    private static final int TIMEOUT_MS = 2_000;
    private static final short VERSION = 4;

    /// A response has a few hundred bytes for each partition.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private HeldRecordsQuery() {}

    /// The groups that keep records, with all partitions together. Leaders that do not respond are left out.
    public static List<HeldRecords> ask(Admin admin, TopicDescription topic) {
        var byLeader = new LinkedHashMap<Node, List<Integer>>();
        for (var partition : topic.partitions())
            if (TopicQueries.hasLeader(partition))
                byLeader.computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
                        .add(partition.partition());
        var held = new ArrayList<HeldRecords>();
        for (Map.Entry<Node, List<Integer>> leader : byLeader.entrySet()) {
            try {
                held.addAll(ask(admin, leader.getKey(), topic.name(), leader.getValue()));
            } catch (IOException | ApiException _) {
                // It has failed, or the user may not describe the cluster: the rest is shown.
            }
        }
        return HeldRecords.sumByGroup(held);
    }

    private static List<HeldRecords> ask(Admin admin, Node node, String topic, List<Integer> partitions)
            throws IOException {
        var topics = new DescribableLogDirTopicCollection();
        topics.add(new DescribableLogDirTopic().setTopic(topic).setPartitions(partitions));
        var request =
                new DescribeLogDirsRequest.Builder(new DescribeLogDirsRequestData().setTopics(topics)).build(VERSION);
        var response = (DescribeLogDirsResponse) NodeRequest.send(admin, node, request, TIMEOUT_MS, MAX_RESPONSE_BYTES);
        return response.data().results().stream()
                .flatMap(directory -> directory.topics().stream())
                .flatMap(found -> found.partitions().stream())
                .flatMap(partition -> HeldRecordsField.read(partition).stream())
                .toList();
    }
}
