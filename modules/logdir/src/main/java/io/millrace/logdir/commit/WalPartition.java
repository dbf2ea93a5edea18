package io.millrace.logdir.commit;

import io.millrace.logdir.PartitionName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/// Identifies the partition of an entry in the write-ahead log, by topic id and name.
public record WalPartition(Uuid topicId, PartitionName name) {

    private static final int FIXED_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /// The topic id, the partition number, and the topic name up to the end.
    byte[] encode() {
        var topic = name.topic().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FIXED_BYTES + topic.length)
                .putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits())
                .putInt(name.partition())
                .put(topic)
                .array();
    }

    /// @throws RuntimeException when the bytes are not a result of [#encode]
    static WalPartition decode(ByteBuffer in) {
        var topicId = new Uuid(in.getLong(), in.getLong());
        int partition = in.getInt();
        return new WalPartition(
                topicId, new PartitionName(StandardCharsets.UTF_8.decode(in).toString(), partition));
    }
}
