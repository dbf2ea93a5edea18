package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The [DeliveryCounts] of share groups, as tagged fields of DescribeShareGroupOffsets. A request with the field
/// goes to
/// the leader of its partitions instead of the group coordinator, and names its topics. Each partition of the
/// response has the counts or an error, and no offsets. Older nodes ignore the field.
public final class DeliveryCountsField {
    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    private static final int NUMBERS_BYTES = 5 * Long.BYTES;

    private DeliveryCountsField() {}

    /// Makes a request ask for the counts.
    public static void request(DescribeShareGroupOffsetsRequestData request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isRequested(DescribeShareGroupOffsetsRequestData request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    public static void write(DeliveryCounts counts, DescribeShareGroupOffsetsResponsePartition partition) {
        var stall = (counts.stall() == null ? "" : counts.stall().label()).getBytes(UTF_8);
        var content = ByteBuffer.allocate(NUMBERS_BYTES + stall.length)
                .putLong(counts.ready())
                .putLong(counts.inFlight())
                .putLong(counts.retrying())
                .putLong(counts.failed())
                .putLong(counts.oldestMs())
                .put(stall);
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
    }

    /// Empty if the partition has an error, or the node does not know the field.
    public static Optional<DeliveryCounts> read(DescribeShareGroupOffsetsResponsePartition partition) {
        return partition.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG && field.size() >= NUMBERS_BYTES)
                .findFirst()
                .map(field -> ByteBuffer.wrap(field.data()))
                .map(content -> new DeliveryCounts(
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        DeliveryStall.ofLabel(UTF_8.decode(content).toString()).orElse(null)));
    }
}
