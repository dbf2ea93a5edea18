package io.millrace.client.cluster;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.MetadataRequestData;

/// The id of a cluster, and the nodes that serve its clients. Every node knows both, even without a controller.
public record ClusterBrokers(String clusterId, List<Node> brokers) {

    /// Asks any node.
    public static ClusterBrokers of(RequestSender kafka) throws IOException, InterruptedException {
        var response = kafka.send(Call.of(new MetadataRequestData().setTopics(List.of())));
        var brokers = response.brokers().stream()
                .map(broker -> new Node(broker.nodeId(), broker.host(), broker.port(), broker.rack()))
                .toList();
        return new ClusterBrokers(response.clusterId(), brokers);
    }
}
