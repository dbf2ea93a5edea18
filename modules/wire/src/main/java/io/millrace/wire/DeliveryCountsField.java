package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import io.millrace.model.IgnoredHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The [DeliveryCounts] of share groups, as tagged fields of DescribeShareGroupOffsets. A request with the field
/// goes to
/// the leader of its partitions instead of the group coordinator, and names its topics. Each partition of the
/// response has the counts or an error, and no offsets. Older nodes ignore the field.
public final class DeliveryCountsField {
    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    /// The labels of the ignored headers, with commas between them.
    private static final int HEADERS_TAG = 20_010;

    private static final int NUMBERS_BYTES = 5 * Long.BYTES;

    private DeliveryCountsField() {}

    /// Asks the leader of these partitions.
    public static DescribeShareGroupOffsetsRequestData request(String group, String topic, List<Integer> partitions) {
        var wanted =
                new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(partitions);
        var request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(wanted))));
        request(request);
        return request;
    }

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
        var headers = counts.ignoredHeaders().stream().map(IgnoredHeader::label).collect(Collectors.joining(","));
        if (!headers.isEmpty())
            partition.unknownTaggedFields().add(new RawTaggedField(HEADERS_TAG, headers.getBytes(UTF_8)));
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
                        DeliveryStall.ofLabel(UTF_8.decode(content).toString()).orElse(null),
                        ignoredHeaders(partition)));
    }

    private static List<IgnoredHeader> ignoredHeaders(DescribeShareGroupOffsetsResponsePartition partition) {
        var labels = partition.unknownTaggedFields().stream()
                .filter(field -> field.tag() == HEADERS_TAG)
                .flatMap(field -> Stream.of(new String(field.data(), UTF_8).split(",", -1)))
                .toList();
        return Stream.of(IgnoredHeader.values())
                .filter(header -> labels.contains(header.label()))
                .toList();
    }
}
