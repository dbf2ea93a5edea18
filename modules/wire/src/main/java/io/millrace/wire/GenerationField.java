package io.millrace.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;

/// The generation and the leader of a classic group, which Kafka does not describe. A tagged field of a group in a
/// DescribeGroups response, if the request has the same tag. Older nodes ignore it.
///
/// @param leader the id of a member; empty if there is no leader
public record GenerationField(int generation, String leader) {

    /// Asks for the field, and returns `request`.
    public static DescribeGroupsRequestData request(DescribeGroupsRequestData request) {
        return PrivateTag.GENERATION.add(request);
    }

    public static boolean isRequested(DescribeGroupsRequestData request) {
        return PrivateTag.GENERATION.isIn(request);
    }

    public void addTo(DescribeGroupsResponseData.DescribedGroup group) {
        var id = leader.getBytes(StandardCharsets.UTF_8);
        var content = ByteBuffer.allocate(Integer.BYTES + id.length)
                .putInt(generation)
                .put(id);
        PrivateTag.GENERATION.add(content.array(), group);
    }

    /// Generation -1 without a leader if the field is missing or malformed.
    public static GenerationField read(DescribeGroupsResponseData.DescribedGroup group) {
        return PrivateTag.GENERATION
                .find(group, Integer.BYTES)
                .map(in -> new GenerationField(
                        in.getInt(), StandardCharsets.UTF_8.decode(in).toString()))
                .orElse(new GenerationField(-1, ""));
    }
}
