package io.millrace.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The generation and the leader of a classic group, which Kafka does not describe. A tagged field of a group in a
/// DescribeGroups response, if the request has the same tag. Older nodes ignore it.
///
/// @param leader the id of a member; empty if there is no leader
public record GenerationField(int generation, String leader) {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_043;

    /// Asks for the field, and returns `request`.
    public static DescribeGroupsRequestData request(DescribeGroupsRequestData request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
        return request;
    }

    public static boolean isRequested(DescribeGroupsRequestData request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    public void addTo(DescribeGroupsResponseData.DescribedGroup group) {
        var id = leader.getBytes(StandardCharsets.UTF_8);
        var content = ByteBuffer.allocate(Integer.BYTES + id.length)
                .putInt(generation)
                .put(id);
        group.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
    }

    /// Generation -1 without a leader if the field is missing or malformed.
    public static GenerationField read(DescribeGroupsResponseData.DescribedGroup group) {
        for (var field : group.unknownTaggedFields()) {
            if (field.tag() != TAG || field.size() < Integer.BYTES) continue;
            var content = ByteBuffer.wrap(field.data());
            return new GenerationField(
                    content.getInt(), StandardCharsets.UTF_8.decode(content).toString());
        }
        return new GenerationField(-1, "");
    }
}
