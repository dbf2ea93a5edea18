package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.access.AccessDecision.Derived;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Asks a node whether a user may do something, as a tagged field of DescribeAcls: the filter of the request has
/// the user, the host, the operation and the resource. The response has a field if the ACLs do not decide alone.
/// Other brokers ignore the field.
public final class AccessQuestionField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_003;

    private AccessQuestionField() {}

    public static void add(DescribeAclsRequestData request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isIn(DescribeAclsRequestData request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    public static void write(Derived decision, DescribeAclsResponseData response) {
        var reason = decision.reason().getBytes(UTF_8);
        var content = ByteBuffer.allocate(1 + reason.length)
                .put((byte) (decision.isAllowed() ? 1 : 0))
                .put(reason);
        response.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
    }

    /// Empty if the ACLs decide alone.
    public static Optional<Derived> read(DescribeAclsResponseData response) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG && field.size() > 0)
                .findFirst()
                .map(field -> new Derived(field.data()[0] != 0, new String(field.data(), 1, field.size() - 1, UTF_8)));
    }
}
