package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The body of `PeerApi.DURABLE_OFFSETS`: fixed-size entries, one after the other, without a header. It is
/// compact because nodes send it more often than any other message.
public final class DurableOffsetsMessage {

    /// Topic id, partition, leader epoch, durable offset.
    private static final int ENTRY_BYTES = 16 + 4 + 4 + 8;

    private DurableOffsetsMessage() {}

    /// The encoded size.
    public static int sizeBytes(List<DurableOffset> offsets) {
        return offsets.size() * ENTRY_BYTES;
    }

    /// Writes the entries at the position of `buffer`.
    public static void encode(List<DurableOffset> offsets, ByteBuffer buffer) {
        for (var each : offsets) {
            var topic = each.partition().topicId();
            buffer.putLong(topic.getMostSignificantBits())
                    .putLong(topic.getLeastSignificantBits())
                    .putInt(each.partition().index())
                    .putInt(each.leaderEpoch())
                    .putLong(each.end());
        }
    }

    /// Reads all that remains of `body`.
    ///
    /// @throws IllegalArgumentException when its size is not a multiple of the entry size
    public static List<DurableOffset> decode(ByteBuffer body) {
        if (body.remaining() % ENTRY_BYTES != 0) {
            throw new IllegalArgumentException(body.remaining() + " bytes are not a whole number of durable offsets");
        }
        var offsets = new ArrayList<DurableOffset>(body.remaining() / ENTRY_BYTES);
        while (body.hasRemaining()) {
            var topic = new Uuid(body.getLong(), body.getLong());
            offsets.add(new DurableOffset(new PartitionId(topic, body.getInt()), body.getInt(), body.getLong()));
        }
        return offsets;
    }
}
