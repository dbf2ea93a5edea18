package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import io.millrace.model.IgnoredHeader;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks for the [DeliveryCounts] of share groups. The request goes to the leader of its partitions instead of the
/// group coordinator, and names its topics. Each partition of the response has the counts or an error, and no
/// offsets. The question and the answer are the carrier's own lists of groups.
public final class DeliveryCountsOperation
        extends PrivateOperation<
                List<DescribeShareGroupOffsetsRequestGroup>,
                List<DescribeShareGroupOffsetsResponseGroup>,
                DescribeShareGroupOffsetsRequestData,
                DescribeShareGroupOffsetsResponseData> {

    public static final DeliveryCountsOperation DELIVERY_COUNTS = new DeliveryCountsOperation();

    private static final int NUMBERS_BYTES = 5 * Long.BYTES;

    private DeliveryCountsOperation() {
        super(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, PrivateTag.DELIVERY_COUNTS);
    }

    @Override
    public DescribeShareGroupOffsetsRequestData request(List<DescribeShareGroupOffsetsRequestGroup> groups) {
        return tag().add(new DescribeShareGroupOffsetsRequestData().setGroups(groups));
    }

    @Override
    public List<DescribeShareGroupOffsetsRequestGroup> readRequest(
            DescribeShareGroupOffsetsRequestData request, DecodedSize size) {
        return request.groups();
    }

    @Override
    public DescribeShareGroupOffsetsResponseData response(
            DescribeShareGroupOffsetsRequestData request, List<DescribeShareGroupOffsetsResponseGroup> groups) {
        return new DescribeShareGroupOffsetsResponseData().setGroups(groups);
    }

    @Override
    public Optional<List<DescribeShareGroupOffsetsResponseGroup>> readResponse(
            DescribeShareGroupOffsetsResponseData response) {
        return Optional.of(response.groups())
                .filter(groups -> groups.stream().anyMatch(group -> group.errorCode() == Errors.NONE.code()));
    }

    @Override
    public DescribeShareGroupOffsetsResponseData refusal(
            DescribeShareGroupOffsetsRequestData request, Errors code, String reason) {
        return ShareGroupResponses.of(request, code, reason);
    }

    /// Asks the leader of these partitions.
    public DescribeShareGroupOffsetsRequestData requestFor(String group, String topic, List<Integer> partitions) {
        var wanted =
                new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic).setPartitions(partitions);
        return request(List.of(
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(List.of(wanted))));
    }

    /// Asks only whether the group has finished all records of a partition. For nodes.
    public DescribeShareGroupOffsetsRequestData finishedRequest(String group, String topic, int partition) {
        var request = requestFor(group, topic, List.of(partition));
        PrivateTag.FINISHED.add(request.groups().getFirst());
        return request;
    }

    /// The answer to a [#finishedRequest].
    public static boolean isFinished(DescribeShareGroupOffsetsResponseData response, Uuid topicId) {
        return response.groups().stream()
                .flatMap(group -> group.topics().stream())
                .filter(topic -> topic.topicId().equals(topicId))
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(PrivateTag.FINISHED::isIn);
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
        PrivateTag.DELIVERY_COUNTS.add(content.array(), partition);
        var headers = counts.ignoredHeaders().stream().map(IgnoredHeader::label).collect(Collectors.joining(","));
        if (!headers.isEmpty()) PrivateTag.IGNORED_HEADERS.add(headers.getBytes(UTF_8), partition);
        if (counts.deleted() != null) DeletedUnreadField.with(counts.deleted(), partition);
    }

    /// Empty if the partition has an error, or the node does not know the field.
    public static Optional<DeliveryCounts> read(DescribeShareGroupOffsetsResponsePartition partition) {
        return PrivateTag.DELIVERY_COUNTS
                .find(partition, NUMBERS_BYTES)
                .map(content -> new DeliveryCounts(
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        content.getLong(),
                        DeliveryStall.ofLabel(UTF_8.decode(content).toString()).orElse(null),
                        ignoredHeaders(partition),
                        DeletedUnreadField.read(partition).orElse(null)));
    }

    private static List<IgnoredHeader> ignoredHeaders(DescribeShareGroupOffsetsResponsePartition partition) {
        var labels = List.of(
                PrivateTag.IGNORED_HEADERS.findText(partition).orElse("").split(",", -1));
        return Stream.of(IgnoredHeader.values())
                .filter(header -> labels.contains(header.label()))
                .toList();
    }
}
