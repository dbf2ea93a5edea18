package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.MetadataResponseData;

/// How many partitions each node leads and holds, of the topics that a client may describe. A tagged field of
/// Metadata, beside a [TopicOverviewField]. Not thread-safe.
public final class ReplicaCounts {

    private static final int NODE_BYTES = 3 * Integer.BYTES;

    private static final class Counts {
        private int leads;
        private int holds;
    }

    private final Map<Integer, Counts> byNode = new LinkedHashMap<>();

    /// Reads the field. The response of an older node has all partitions instead, which are counted.
    public static ReplicaCounts of(MetadataResponseData response) {
        var all = new ReplicaCounts();
        var in = PrivateTag.REPLICA_COUNTS.find(response).orElse(null);
        if (in == null) {
            for (var topic : response.topics())
                for (var partition : topic.partitions()) all.add(partition.leaderId(), partition.replicaNodes());
            return all;
        }
        while (in.remaining() >= NODE_BYTES) {
            var counts = all.ofNode(in.getInt());
            counts.leads = in.getInt();
            counts.holds = in.getInt();
        }
        return all;
    }

    /// Counts a partition.
    public void add(int leader, List<Integer> replicas) {
        for (int node : replicas) {
            var counts = ofNode(node);
            counts.holds++;
            if (node == leader) counts.leads++;
        }
    }

    /// Adds the field, and returns `response`.
    public MetadataResponseData addTo(MetadataResponseData response) {
        var out = ByteBuffer.allocate(NODE_BYTES * byNode.size());
        byNode.forEach((node, counts) -> out.putInt(node).putInt(counts.leads).putInt(counts.holds));
        return PrivateTag.REPLICA_COUNTS.add(out.array(), response);
    }

    public long leads(int node) {
        return ofNode(node).leads;
    }

    public long holds(int node) {
        return ofNode(node).holds;
    }

    private Counts ofNode(int node) {
        return byNode.computeIfAbsent(node, _ -> new Counts());
    }
}
