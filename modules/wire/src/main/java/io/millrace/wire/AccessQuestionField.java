package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.AccessDecision.Derived;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;

/// Asks a node whether a user may do something, as a tagged field of DescribeAcls: the filter of the request has
/// the user, the host, the operation and the resource. The response has a field if the ACLs do not decide alone.
/// Other brokers ignore the field.
public final class AccessQuestionField {

    /// More than a token can have.
    private static final int MAX_GROUPS = 20_000;

    private AccessQuestionField() {}

    /// @param groups the principals of the user's groups
    public static void add(Set<String> groups, DescribeAclsRequestData request) {
        PrivateTag.ACCESS_QUESTION.add(String.join("\n", groups).getBytes(UTF_8), request);
    }

    /// The groups of the user that a request asks about; at most [#MAX_GROUPS].
    public static Set<String> groupsIn(DescribeAclsRequestData request) {
        return InsertionOrdered.copyOf(PrivateTag.ACCESS_QUESTION
                .findText(request)
                .orElse("")
                .lines()
                .limit(MAX_GROUPS)
                .toList());
    }

    public static boolean isIn(DescribeAclsRequestData request) {
        return PrivateTag.ACCESS_QUESTION.isIn(request);
    }

    public static void write(Derived decision, DescribeAclsResponseData response) {
        var reason = decision.reason().getBytes(UTF_8);
        var content = ByteBuffer.allocate(1 + reason.length)
                .put((byte) (decision.isAllowed() ? 1 : 0))
                .put(reason);
        PrivateTag.ACCESS_QUESTION.add(content.array(), response);
    }

    /// Empty if the ACLs decide alone.
    public static Optional<Derived> read(DescribeAclsResponseData response) {
        return PrivateTag.ACCESS_QUESTION
                .find(response, 1)
                .map(in -> new Derived(in.get() != 0, UTF_8.decode(in).toString()));
    }
}
