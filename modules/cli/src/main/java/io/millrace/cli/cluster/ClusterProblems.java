package io.millrace.cli.cluster;

import io.millrace.cli.query.LogDir;
import io.millrace.cli.query.NodeQueries.RegisteredNode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.Call;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.config.ServerSettings;
import io.millrace.wire.LogDirStatusField;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/// Finds the problems that the REST API and the console show, in what Kafka's Admin client has described.
final class ClusterProblems {

    private ClusterProblems() {}

    /// The problems of nodes and partitions, causes before their effects.
    static List<ClusterProblem> find(List<RegisteredNode> nodes, Collection<TopicDescription> topics) {
        return ClusterProblem.causesFirst(
                nodes.stream().map(ClusterProblems::status).toList(),
                topics.stream().map(ClusterProblems::metadata).toList());
    }

    private static NodeStatus status(RegisteredNode node) {
        return new NodeStatus(
                new DescribeClusterBroker().setBrokerId(node.id()),
                node.state(),
                node.logDirs().stream().map(ClusterProblems::disk).toList(),
                Map.of(ServerSettings.REPLICAS_MOVE_TO.name(), node.movesTo()),
                node.build());
    }

    private static DescribeLogDirsResult disk(LogDir directory) {
        var disk = new DescribeLogDirsResult()
                .setLogDir(directory.path())
                .setTotalBytes(directory.totalBytes())
                .setUsableBytes(directory.usableBytes());
        LogDirStatusField.write(directory.status(), disk, (short)
                Call.of(new DescribeLogDirsRequestData()).version());
        return disk;
    }

    private static MetadataResponseTopic metadata(TopicDescription topic) {
        var metadata = new MetadataResponseTopic().setName(topic.name());
        for (var partition : topic.partitions())
            metadata.partitions()
                    .add(new MetadataResponsePartition()
                            .setPartitionIndex(partition.partition())
                            .setLeaderId(
                                    TopicQueries.hasLeader(partition)
                                            ? partition.leader().id()
                                            : -1)
                            .setReplicaNodes(TopicQueries.nodeIds(partition.replicas()))
                            .setIsrNodes(TopicQueries.nodeIds(partition.isr())));
        return metadata;
    }
}
