package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.AccessDecision.Derived;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;

/// Asks a node whether a user may do something. The filter of the carrier has the user, the host, the operation
/// and the resource, and the tag has the user's groups. The response has an answer only if the ACLs do not decide
/// alone.
public final class AccessQuestionOperation
        extends PrivateOperation<
                AccessQuestionOperation.Question, Derived, DescribeAclsRequestData, DescribeAclsResponseData> {

    public static final AccessQuestionOperation ACCESS_QUESTION = new AccessQuestionOperation();

    /// More than a token can have. Further groups are ignored.
    private static final int MAX_GROUPS = 20_000;

    /// Whether `client` may do `operation` with the resource `type`, `name`.
    public record Question(Client client, Operation operation, ResourceType type, String name) {}

    private AccessQuestionOperation() {
        super(ApiKeys.DESCRIBE_ACLS, PrivateTag.ACCESS_QUESTION);
    }

    @Override
    public DescribeAclsRequestData request(Question question) {
        var request = new DescribeAclsRequestData()
                .setResourceTypeFilter(question.type().code())
                .setResourceNameFilter(question.name())
                .setPatternTypeFilter(PatternType.LITERAL.code())
                .setPrincipalFilter(question.client().principal())
                .setHostFilter(question.client().host())
                .setOperation(question.operation().code())
                .setPermissionType(Acl.Permission.ALLOW.code());
        return tag().add(String.join("\n", question.client().groups()).getBytes(UTF_8), request);
    }

    @Override
    public Question readRequest(DescribeAclsRequestData request, DecodedSize size) {
        var operation = Operation.of(request.operation());
        var type = ResourceType.of(request.resourceTypeFilter());
        var name = request.resourceNameFilter();
        var principal = request.principalFilter();
        if (operation.isEmpty() || type.isEmpty() || name == null || principal == null)
            throw new IllegalArgumentException("the question must name one user, one operation and one resource");
        var groups = UTF_8.decode(contents(request))
                .toString()
                .lines()
                .limit(MAX_GROUPS)
                .toList();
        var host = Objects.requireNonNullElse(request.hostFilter(), "");
        return new Question(
                new Client(principal, host, InsertionOrdered.copyOf(groups)), operation.get(), type.get(), name);
    }

    @Override
    public DescribeAclsResponseData response(DescribeAclsRequestData request, Derived answer) {
        var reason = answer.reason().getBytes(UTF_8);
        var contents = ByteBuffer.allocate(1 + reason.length)
                .put((byte) (answer.isAllowed() ? 1 : 0))
                .put(reason);
        return tag().add(contents.array(), new DescribeAclsResponseData());
    }

    @Override
    public Optional<Derived> readResponse(DescribeAclsResponseData response) {
        return tag().find(response, 1)
                .map(in -> new Derived(in.get() != 0, UTF_8.decode(in).toString()));
    }

    @Override
    public DescribeAclsResponseData refusal(DescribeAclsRequestData request, Errors code, String reason) {
        return new DescribeAclsResponseData().setErrorCode(code.code()).setErrorMessage(reason);
    }
}
