package io.millrace.metadata.quota;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPrefixes;
import io.millrace.model.InsertionOrdered;
import io.millrace.model.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// What the topics with a [DiskQuota] take on disk, as far as the nodes have reported it.
///
/// @param byPrefix bytes by topic prefix
/// @param sizes    the last known size of each partition of these topics
public record DiskUse(SortedMap<String, Long> byPrefix, Map<PartitionId, Long> sizes) {

    public static final DiskUse UNKNOWN = new DiskUse(new TreeMap<>(), Map.of());

    public DiskUse {
        byPrefix = Collections.unmodifiableSortedMap(new TreeMap<>(byPrefix));
        sizes = InsertionOrdered.copyOf(sizes);
    }

    /// The use after new reports. A partition of which no replica was reported keeps its size.
    ///
    /// @param prefixes those with a quota
    /// @param loads    the reports by node id
    public DiskUse after(ClusterImage image, TopicPrefixes prefixes, Map<Integer, NodeLoad> loads) {
        var byPrefixNow = new TreeMap<String, Long>();
        prefixes.all().forEach(prefix -> byPrefixNow.put(prefix, 0L));
        var sizesNow = new HashMap<PartitionId, Long>();
        for (var topic : image.topics()) {
            var counting = DiskQuota.countingPrefixes(image, prefixes, topic);
            if (counting.isEmpty()) continue;
            long delayed = delayedBytes(topic.id(), loads);
            for (var prefix : counting) byPrefixNow.merge(prefix, delayed, Long::sum);
            for (int i = 0; i < topic.partitions().size(); i++) {
                var id = new PartitionId(topic.id(), i);
                long size = size(id, topic.partitions().get(i), loads);
                sizesNow.put(id, size);
                for (var prefix : counting) byPrefixNow.merge(prefix, size, Long::sum);
            }
        }
        return new DiskUse(byPrefixNow, sizesNow);
    }

    private static long delayedBytes(Uuid topic, Map<Integer, NodeLoad> loads) {
        return loads.values().stream()
                .mapToLong(load -> load.delayedBytes().getOrDefault(topic, 0L))
                .sum();
    }

    /// That of the largest replica: the others may still be copying.
    private long size(PartitionId id, PartitionState state, Map<Integer, NodeLoad> loads) {
        long size = -1;
        for (int node : state.replicas()) {
            var replica =
                    loads.getOrDefault(node, NodeLoad.UNKNOWN).partitions().get(id);
            if (replica != null) size = Math.max(size, replica.sizeBytes());
        }
        return size >= 0 ? size : sizes.getOrDefault(id, 0L);
    }
}
