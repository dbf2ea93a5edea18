package io.millrace.quorum.balance;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.StoreHealth;
import io.millrace.metadata.balance.Traffic;
import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Encodes the load of a node for the controller ([io.millrace.rpc.PeerApi#NODE_LOAD]). Later releases may add
/// fields at the end.
public final class NodeLoadCodec {

    private static final int HEADER_BYTES = 20;
    private static final int PARTITION_BYTES = 36;

    /// One more byte for each partition, after all of them: whether its disk is full.
    private static final int DISK_BYTES = 1;

    /// After those, the requests per second of each partition.
    private static final int REQUESTS_BYTES = 8;

    /// After those, the number of topics with delayed records, and the id and the bytes of each.
    private static final int DELAYED_BYTES = 24;

    /// After those, the [StoreHealth] of each partition.
    private static final int STORE_BYTES = 1;

    private static final List<StoreHealth> STORE_HEALTHS = List.of(StoreHealth.values());

    private NodeLoadCodec() {}

    public static ByteBuffer encode(NodeLoad load) {
        var out = ByteBuffer.allocate(HEADER_BYTES
                        + (PARTITION_BYTES + DISK_BYTES + REQUESTS_BYTES + STORE_BYTES)
                                * load.partitions().size()
                        + Integer.BYTES
                        + DELAYED_BYTES * load.delayedBytes().size())
                .putLong(load.totalBytes())
                .putLong(load.freeBytes())
                .putInt(load.partitions().size());
        load.partitions()
                .forEach((id, partition) -> out.putLong(id.topicId().getMostSignificantBits())
                        .putLong(id.topicId().getLeastSignificantBits())
                        .putInt(id.index())
                        .putLong(partition.sizeBytes())
                        .putLong(partition.traffic().bytesPerSecond()));
        load.partitions().values().forEach(partition -> out.put((byte) (partition.isDiskFull() ? 1 : 0)));
        load.partitions()
                .values()
                .forEach(partition -> out.putLong(partition.traffic().requestsPerSecond()));
        out.putInt(load.delayedBytes().size());
        load.delayedBytes()
                .forEach((topic, bytes) -> out.putLong(topic.getMostSignificantBits())
                        .putLong(topic.getLeastSignificantBits())
                        .putLong(bytes));
        load.partitions().values().forEach(partition -> out.put((byte) STORE_HEALTHS.indexOf(partition.store())));
        return out.flip();
    }

    static NodeLoad decode(ByteBuffer in) {
        long totalBytes = in.getLong();
        long freeBytes = in.getLong();
        int count = in.getInt();
        var partitions = LinkedHashMap.<PartitionId, PartitionLoad>newLinkedHashMap(Math.min(count, in.remaining()));
        var disks = section(in, count * PARTITION_BYTES);
        var requests = section(in, count * (PARTITION_BYTES + DISK_BYTES));
        var rest = section(in, count * (PARTITION_BYTES + DISK_BYTES + REQUESTS_BYTES));
        var delayed = delayedBytes(rest);
        for (int remaining = count; remaining > 0; remaining--) {
            var id = new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
            boolean isDiskFull = disks.hasRemaining() && disks.get() != 0;
            long sizeBytes = in.getLong();
            var traffic = new Traffic(in.getLong(), requests.hasRemaining() ? requests.getLong() : 0);
            partitions.put(id, new PartitionLoad(sizeBytes, traffic, isDiskFull, storeHealth(rest)));
        }
        return new NodeLoad(totalBytes, freeBytes, partitions, delayed);
    }

    private static StoreHealth storeHealth(ByteBuffer in) {
        int position = in.hasRemaining() ? in.get() : 0;
        return position < STORE_HEALTHS.size() ? STORE_HEALTHS.get(position) : StoreHealth.UNKNOWN;
    }

    private static Map<Uuid, Long> delayedBytes(ByteBuffer in) {
        var byTopic = new HashMap<Uuid, Long>();
        for (int remaining = in.hasRemaining() ? in.getInt() : 0; remaining > 0; remaining--)
            byTopic.put(new Uuid(in.getLong(), in.getLong()), in.getLong());
        return byTopic;
    }

    /// What follows after `offsetBytes`; empty if the release of the sender is older than this section.
    private static ByteBuffer section(ByteBuffer in, int offsetBytes) {
        return in.slice().position(Math.min(in.remaining(), offsetBytes));
    }
}
