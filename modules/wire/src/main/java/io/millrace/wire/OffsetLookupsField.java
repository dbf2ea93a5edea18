package io.millrace.wire;

import io.millrace.model.PartitionId;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.activity.ParentReading;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Message;

/// A group coordinator's question about the [ParentReading] of a client, as a tagged field of a ListOffsets
/// request without topics. The answer has the same tag.
///
/// @param address the client's IP address
public record OffsetLookupsField(PartitionId partition, String address, String clientId) {

    private static final int PARTITION_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int LOOKUPS_BYTES = 3 * Long.BYTES;

    public ListOffsetsRequestData toRequest() {
        byte[] client = (address + ' ' + clientId).getBytes(StandardCharsets.UTF_8);
        var contents = ByteBuffer.allocate(PARTITION_BYTES + client.length)
                .putLong(partition.topicId().getMostSignificantBits())
                .putLong(partition.topicId().getLeastSignificantBits())
                .putInt(partition.index())
                .put(client);
        return PrivateTag.OFFSET_LOOKUPS.add(contents.array(), new ListOffsetsRequestData().setReplicaId(-1));
    }

    /// @param request of a node
    public static Optional<OffsetLookupsField> read(ListOffsetsRequestData request) {
        return PrivateTag.OFFSET_LOOKUPS.find(request, PARTITION_BYTES).map(in -> {
            var partition = new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
            var client = StandardCharsets.UTF_8.decode(in).toString().split(" ", 2);
            return new OffsetLookupsField(partition, client[0], client[1]);
        });
    }

    public static ListOffsetsResponseData toResponse(ParentReading reading) {
        var contents = ByteBuffer.allocate(LOOKUPS_BYTES + 2 * Long.BYTES)
                .putLong(reading.lookups().end())
                .putLong(reading.lookups().endAgeMs())
                .putLong(reading.lookups().otherAgeMs())
                .putLong(reading.behindAgeMs())
                .putLong(reading.pastAgeMs());
        return PrivateTag.OFFSET_LOOKUPS.add(contents.array(), new ListOffsetsResponseData());
    }

    /// Nodes of 0.5 tell only the lookups.
    public static ParentReading answer(Message response) {
        return PrivateTag.OFFSET_LOOKUPS
                .find(response, LOOKUPS_BYTES)
                .map(in -> new ParentReading(
                        new OffsetLookups(in.getLong(), in.getLong(), in.getLong()),
                        in.hasRemaining() ? in.getLong() : ClientReport.NEVER,
                        in.hasRemaining() ? in.getLong() : ClientReport.NEVER))
                .orElse(ParentReading.UNKNOWN);
    }
}
