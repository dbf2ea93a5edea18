package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// A cluster image in which node 8 is active, node 7 is shutting down and node 9 is fenced.
public final class ThreeNodeImage {

    public static final Uuid ORDERS = new Uuid(3, 3);

    private ThreeNodeImage() {}

    /// With these records in addition.
    public static ClusterImage with(MetadataRecord... records) {
        var all = new ArrayList<MetadataRecord>(
                List.of(node(7, NodeState.RESIGNED), node(8, NodeState.ACTIVE), node(9, NodeState.FENCED)));
        all.addAll(Arrays.asList(records));
        return ClusterImage.EMPTY.after(all, 1);
    }

    /// Topic `orders`: partition 0 has a leader although node 9 is fenced, partition 1 waits for node 9.
    public static ClusterImage withOrders(MetadataRecord... more) {
        var records = new ArrayList<MetadataRecord>(List.of(
                new TopicCreated(ORDERS, "orders"),
                new PartitionCreated(
                        ORDERS, 0, new PartitionState(List.of(9, 8, 7), List.of(8, 7), List.of(), 8, 4, 5)),
                new PartitionCreated(ORDERS, 1, new PartitionState(List.of(9, 8), List.of(), List.of(9), -1, 6, 7))));
        records.addAll(Arrays.asList(more));
        return with(records.toArray(MetadataRecord[]::new));
    }

    /// Each has a listener for clients, and one for nodes.
    private static MetadataRecord node(int id, NodeState standing) {
        var endpoints = List.of(
                new Endpoint("CLUSTER", "10.0.0." + id, 9093, "PLAINTEXT"),
                new Endpoint(TestRequests.LISTENER, "node-%d.example.org".formatted(id), 9092, "PLAINTEXT"));
        return new NodeRegistered(
                new Node(id, new Uuid(id, id), new Uuid(0, id), "rack-" + id % 2, endpoints, standing));
    }
}
