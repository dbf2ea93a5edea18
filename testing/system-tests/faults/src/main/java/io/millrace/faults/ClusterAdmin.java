package io.millrace.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;

/// Creates topics, changes settings, and reads the state of the cluster from each node separately.
final class ClusterAdmin {

    private static final int NO_NODE = -1;

    private final int nodes;

    /// Stays open like the client of an application, so that faults affect it, too.
    private final Admin admin;

    /// The nodes that [#drain] has excluded from leadership.
    private final Set<ConfigResource> drainedNodes = new HashSet<>();

    ClusterAdmin(NetworkPartitioner network, int nodes) {
        this.nodes = nodes;
        this.admin = Admin.create(Map.of("bootstrap.servers", network.bootstrapServers()));
    }

    void create(String topic, int partitions, Map<String, String> settings) throws Exception {
        var newTopic = new NewTopic(topic, partitions, (short) nodes).configs(settings);
        admin.createTopics(List.of(newTopic)).all().get();
    }

    void delete(String topic) throws ExecutionException, InterruptedException {
        admin.deleteTopics(List.of(topic)).all().get();
    }

    /// Moves leadership away from this node. Only Millrace has this setting.
    void drain(int node) throws Exception {
        var metadata = anyMetadata();
        for (var broker : metadata.brokers()) {
            if (nodeNumber(metadata, broker.nodeId()) != node) continue;
            var resource = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker.nodeId()));
            drainedNodes.add(resource);
            changeLeadershipAllowed(resource, AlterConfigOp.OpType.SET);
        }
    }

    /// Lets all nodes lead again.
    void undrain() throws Exception {
        for (var resource : drainedNodes) changeLeadershipAllowed(resource, AlterConfigOp.OpType.DELETE);
        drainedNodes.clear();
    }

    private void changeLeadershipAllowed(ConfigResource node, AlterConfigOp.OpType change) throws Exception {
        var setting = new AlterConfigOp(new ConfigEntry("leadership.allowed", "false"), change);
        admin.incrementalAlterConfigs(Map.of(node, List.of(setting))).all().get();
    }

    /// Whether every node responds, knows all brokers, and reports a leader and a full ISR for every
    /// partition.
    boolean isHealthy() {
        for (int node = 1; node <= nodes; node++) {
            try {
                var metadata = metadata(node);
                if (metadata.brokers().size() < nodes) return false;
                for (var topic : metadata.topics()) {
                    for (var partition : topic.partitions()) if (!isHealthy(partition)) return false;
                }
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }

    /// The number of the leader of each partition, according to the first node that responds.
    Map<Integer, Integer> leaders(String topic) throws IOException {
        var metadata = anyMetadata();
        var leaders = new TreeMap<Integer, Integer>();
        for (var partition : metadata.topics().find(topic).partitions()) {
            leaders.put(partition.partitionIndex(), nodeNumber(metadata, partition.leaderId()));
        }
        return leaders;
    }

    /// The number of the node that leads the metadata quorum: from DescribeQuorum, or from the metadata if no
    /// node supports that.
    int controller() throws IOException {
        var metadata = anyMetadata();
        int controller = quorum().map(quorum -> quorum.leaderId()).orElse(metadata.controllerId());
        return nodeNumber(metadata, controller);
    }

    /// Whether the metadata quorum survives the loss of a node. Nodes become voters a moment after they have joined.
    boolean hasEnoughVoters() {
        return nodes < 3
                || quorum().filter(quorum -> quorum.currentVoters().size() >= 3).isPresent();
    }

    private Optional<DescribeQuorumResponseData.PartitionData> quorum() {
        var metadata = new DescribeQuorumRequestData.TopicData()
                .setTopicName("__cluster_metadata")
                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)));
        for (int node = 1; node <= nodes; node++) {
            try {
                DescribeQuorumResponseData response = SingleNodeRequest.send(
                        NetworkPartitioner.host(node),
                        ApiKeys.DESCRIBE_QUORUM,
                        0,
                        new DescribeQuorumRequestData().setTopics(List.of(metadata)));
                if (response.errorCode() == 0 && !response.topics().isEmpty()) {
                    return Optional.of(response.topics().getFirst().partitions().getFirst());
                }
            } catch (IOException e) {
                // the node is down or does not support the request: try the next one
            }
        }
        return Optional.empty();
    }

    private MetadataResponseData anyMetadata() throws IOException {
        var failures = new ArrayList<String>();
        for (int node = 1; node <= nodes; node++) {
            try {
                return metadata(node);
            } catch (IOException e) {
                failures.add("node " + node + ": " + e.getMessage());
            }
        }
        throw new IOException("no node responds: " + failures);
    }

    private static MetadataResponseData metadata(int node) throws IOException {
        var allTopics = new MetadataRequestData().setTopics(null).setAllowAutoTopicCreation(false);
        return SingleNodeRequest.send(NetworkPartitioner.host(node), ApiKeys.METADATA, 9, allTopics);
    }

    private static boolean isHealthy(MetadataResponsePartition partition) {
        return partition.leaderId() >= 0
                && partition.isrNodes().size() == partition.replicaNodes().size();
    }

    /// The number, from 1, of the node with this broker id.
    private int nodeNumber(MetadataResponseData metadata, int id) {
        var broker = metadata.brokers().find(id);
        if (broker == null) return NO_NODE;
        var numbers = new HashMap<String, Integer>();
        for (int node = 1; node <= nodes; node++) numbers.put(NetworkPartitioner.host(node), node);
        return numbers.getOrDefault(broker.host(), NO_NODE);
    }
}
