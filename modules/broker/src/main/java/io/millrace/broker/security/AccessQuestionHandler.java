package io.millrace.broker.security;

import io.millrace.metadata.rights.EffectiveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessDecision.Derived;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.AccessQuestionField;
import java.util.Objects;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Tells `millrace acl check` what only a node knows: the rights that are derived from those for other resources
/// ([AccessQuestionField]). All other DescribeAcls requests go to the handler that lists ACLs.
public final class AccessQuestionHandler implements ApiHandler<DescribeAclsRequestData, DescribeAclsResponseData> {

    private final ApiHandler<DescribeAclsRequestData, DescribeAclsResponseData> listing;
    private final @Nullable AccessRules rules;

    /// @param rules null without access control
    public AccessQuestionHandler(
            ApiHandler<DescribeAclsRequestData, DescribeAclsResponseData> listing, @Nullable AccessRules rules) {
        this.listing = listing;
        this.rules = rules;
    }

    @Override
    public Promise<DescribeAclsResponseData> handle(RequestContext context, DescribeAclsRequestData request) {
        if (rules == null || !AccessQuestionField.isIn(request)) return listing.handle(context, request);
        var operation = Operation.of(request.operation());
        var type = ResourceType.of(request.resourceTypeFilter());
        var name = request.resourceNameFilter();
        var principal = request.principalFilter();
        var response = new DescribeAclsResponseData();
        if (operation.isEmpty() || type.isEmpty() || name == null || principal == null)
            return Promise.completed(response.setErrorCode(
                    context.countError(Errors.INVALID_REQUEST).code()));
        var client = new Client(
                principal, Objects.requireNonNullElse(request.hostFilter(), ""), AccessQuestionField.groupsIn(request));
        var decision = new EffectiveRights(rules, context.image(), client).decide(operation.get(), type.get(), name);
        if (decision instanceof Derived derived) AccessQuestionField.write(derived, response);
        return Promise.completed(response);
    }
}
