package io.millrace.broker.security;

import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.DeleteAcls;
import io.millrace.metadata.command.AccessCommand.NewAcl;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AclsDeleted;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Promise;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.ResourcePattern;
import io.millrace.quorum.Quorum;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.LastAdministratorField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// DescribeAcls, CreateAcls and DeleteAcls, versions 1 to 3. On a broker without access control each has the error
/// SECURITY_DISABLED, after which MirrorMaker 2 and other tools leave out ACLs.
///
/// The response to a change is sent when every event loop of this node obeys it.
public final class AclHandlers {

    /// The wording of Kafka, which some tools search for.
    static final String NO_AUTHORIZER = "No Authorizer is configured on the broker";

    private static final String LAST_ADMINISTRATOR =
            "Nobody could change users and ACLs afterwards: give another user that permission first, or confirm it with "
                    + "the option --last-administrator of 'millrace acl'";

    /// For each filter without a resource and a principal, the controller looks at all ACLs.
    private static final int MAX_BROAD_FILTERS = 100;

    private static final String TOO_MANY_BROAD_FILTERS = "More than " + MAX_BROAD_FILTERS
            + " filters name neither a resource nor a principal: send fewer at a time.";

    private final AccessPolicy policy;
    private final LastAdministratorCheck lastAdministrator;
    private final Quorum quorum;
    private final MetadataBarrier barrier;
    private final Supplier<Uuid> newIds;

    /// @param newIds generates a new unique id on each call
    public AclHandlers(
            AccessPolicy policy,
            LastAdministratorCheck lastAdministrator,
            Quorum quorum,
            MetadataBarrier barrier,
            Supplier<Uuid> newIds) {
        this.policy = policy;
        this.lastAdministrator = lastAdministrator;
        this.quorum = quorum;
        this.barrier = barrier;
        this.newIds = newIds;
    }

    public Promise<DescribeAclsResponseData> describe(RequestContext context, DescribeAclsRequestData request) {
        if (!policy.hasAcls(context.image()))
            return Promise.completed(refusedDescription(context, Errors.SECURITY_DISABLED, NO_AUTHORIZER));
        var filter = AclFields.filter(request);
        if (filter == null)
            return Promise.completed(refusedDescription(context, Errors.INVALID_REQUEST, AclFields.UNKNOWN_VALUE));
        var byResource = new LinkedHashMap<ResourcePattern, DescribeAclsResource>();
        for (var acl : context.image().accessControl().acls().selectedBy(filter)) {
            byResource
                    .computeIfAbsent(acl.resources(), AclHandlers::resource)
                    .acls()
                    .add(new AclDescription()
                            .setPrincipal(acl.principal())
                            .setHost(acl.host())
                            .setOperation(acl.operation().code())
                            .setPermissionType(acl.permission().code()));
        }
        return Promise.completed(new DescribeAclsResponseData().setResources(List.copyOf(byResource.values())));
    }

    private static DescribeAclsResource resource(ResourcePattern pattern) {
        return new DescribeAclsResource()
                .setResourceType(pattern.type().code())
                .setResourceName(pattern.name())
                .setPatternType(AclFields.patternType(pattern));
    }

    private static DescribeAclsResponseData refusedDescription(RequestContext context, Errors code, String message) {
        return new DescribeAclsResponseData()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(ErrorMessages.shorten(message));
    }

    /// Valid ACLs are created together, whatever is wrong with the others.
    public Promise<CreateAclsResponseData> create(RequestContext context, CreateAclsRequestData request) {
        var results = new ArrayList<AclCreationResult>();
        var pending = new ArrayList<AclCreationResult>();
        var acls = new ArrayList<NewAcl>();
        boolean isEnabled = policy.hasAcls(context.image());
        for (var creation : request.creations()) {
            var result = new AclCreationResult();
            results.add(result);
            var problem = isEnabled ? AclFields.problem(creation) : "";
            if (!isEnabled) {
                refuse(context, result, Errors.SECURITY_DISABLED, NO_AUTHORIZER);
            } else if (!problem.isEmpty()) {
                refuse(context, result, Errors.INVALID_REQUEST, problem);
            } else {
                acls.add(new NewAcl(newIds.get(), AclFields.acl(creation)));
                pending.add(result);
            }
        }
        var response = new CreateAclsResponseData().setResults(results);
        if (acls.isEmpty()) return Promise.completed(response);
        if (!LastAdministratorField.isIn(request)
                && lastAdministrator.isDeniedBy(
                        context.image(), acls.stream().map(NewAcl::acl).toList())) {
            for (var result : pending) refuse(context, result, Errors.POLICY_VIOLATION, LAST_ADMINISTRATOR);
            return Promise.completed(response);
        }
        return quorum.submit(new CreateAcls(acls), context.shard().loop(), context.requester())
                .flatMap(result -> whenApplied(context, result))
                .map(result -> {
                    if (result instanceof Refused(var code, var message))
                        for (var creation : pending) refuse(context, creation, code, message);
                    return response;
                });
    }

    private Promise<ControllerResponse> whenApplied(RequestContext context, ControllerResponse result) {
        return barrier.whenApplied(context.shard()).map(_ -> result);
    }

    private static void refuse(
            RequestContext context, AclCreationResult result, Errors code, @Nullable String message) {
        result.setErrorCode(context.countError(code).code()).setErrorMessage(ErrorMessages.shorten(message));
    }

    public Promise<DeleteAclsResponseData> delete(RequestContext context, DeleteAclsRequestData request) {
        int count = request.filters().size();
        if (!policy.hasAcls(context.image()))
            return Promise.completed(refusedDeletion(context, count, Errors.SECURITY_DISABLED, NO_AUTHORIZER));
        var filters = new ArrayList<AclFilter>();
        for (var requested : request.filters()) {
            var filter = AclFields.filter(requested);
            if (filter != null) filters.add(filter);
        }
        if (filters.size() < count)
            return Promise.completed(refusedDeletion(context, count, Errors.INVALID_REQUEST, AclFields.UNKNOWN_VALUE));
        if (filters.stream()
                        .filter(filter -> filter.name() == null && filter.principal() == null)
                        .count()
                > MAX_BROAD_FILTERS)
            return Promise.completed(refusedDeletion(context, count, Errors.INVALID_REQUEST, TOO_MANY_BROAD_FILTERS));
        if (!LastAdministratorField.isIn(request) && lastAdministrator.isAllowedBy(context.image(), filters))
            return Promise.completed(refusedDeletion(context, count, Errors.POLICY_VIOLATION, LAST_ADMINISTRATOR));
        return quorum.submit(new DeleteAcls(filters), context.shard().loop(), context.requester())
                .flatMap(result -> whenApplied(context, result))
                .map(result -> switch (result) {
                    case AclsDeleted(var byFilter) ->
                        new DeleteAclsResponseData()
                                .setFilterResults(byFilter.stream()
                                        .map(acls -> new DeleteAclsFilterResult()
                                                .setMatchingAcls(acls.stream()
                                                        .map(AclHandlers::deleted)
                                                        .toList()))
                                        .toList());
                    case Refused(var code, var message) -> refusedDeletion(context, count, code, message);
                    default -> throw new IllegalStateException("unexpected response of the controller: " + result);
                });
    }

    private static DeleteAclsMatchingAcl deleted(Acl acl) {
        return new DeleteAclsMatchingAcl()
                .setResourceType(acl.resources().type().code())
                .setResourceName(acl.resources().name())
                .setPatternType(AclFields.patternType(acl.resources()))
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setOperation(acl.operation().code())
                .setPermissionType(acl.permission().code());
    }

    /// The same error for each filter.
    private static DeleteAclsResponseData refusedDeletion(
            RequestContext context, int filters, Errors code, @Nullable String message) {
        var results = new ArrayList<DeleteAclsFilterResult>();
        for (int i = 0; i < filters; i++)
            results.add(new DeleteAclsFilterResult()
                    .setErrorCode(context.countError(code).code())
                    .setErrorMessage(ErrorMessages.shorten(message)));
        return new DeleteAclsResponseData().setFilterResults(results);
    }
}
