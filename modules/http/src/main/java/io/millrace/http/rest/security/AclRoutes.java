package io.millrace.http.rest.security;

import io.millrace.client.Call;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/// `/api/v1/acls`: which clients may do what. An ACL has the same fields in every request and response.
public final class AclRoutes {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String EXAMPLE = "for example {\"principal\": \"User:billing\", \"permission\": \"allow\", "
            + "\"operation\": \"read\", \"resource_type\": \"topic\", \"resource_name\": \"orders\"}";
    private static final String ANY_HOST = "*";
    public static final Set<String> FIELDS =
            Set.of("principal", "host", "permission", "operation", "resource_type", "resource_name", "pattern_type");

    private record Acl(
            String principal,
            String host,
            AclPermissionType permission,
            AclOperation operation,
            ResourceType type,
            String name,
            PatternType pattern) {

        void writeTo(JsonOutput out) {
            out.startObject()
                    .field("principal", principal)
                    .field("host", host)
                    .field("permission", lower(permission))
                    .field("operation", lower(operation))
                    .field("resource_type", lower(type))
                    .field("resource_name", name)
                    .field("pattern_type", lower(pattern))
                    .endObject();
        }
    }

    /// Reads a field; empty if it is missing.
    @FunctionalInterface
    private interface Fields {
        Optional<String> get(String name);
    }

    private AclRoutes() {}

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /// `GET acls`.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var response = request.kafka()
                .send(
                        Call.of(new DescribeAclsRequestData()
                                .setResourceTypeFilter(ResourceType.ANY.code())
                                .setResourceNameFilter(null)
                                .setPrincipalFilter(null)
                                .setHostFilter(null)
                                .setPatternTypeFilter(PatternType.ANY.code())
                                .setOperation(AclOperation.ANY.code())
                                .setPermissionType(AclPermissionType.ANY.code())),
                        TIMEOUT);
        require(response.errorCode(), Optional.ofNullable(response.errorMessage()));
        return RestResponse.json(200, out -> {
            out.startObject().startArray("acls");
            for (var resource : response.resources())
                for (var acl : resource.acls())
                    new Acl(
                                    acl.principal(),
                                    acl.host(),
                                    AclPermissionType.fromCode(acl.permissionType()),
                                    AclOperation.fromCode(acl.operation()),
                                    ResourceType.fromCode(resource.resourceType()),
                                    resource.resourceName(),
                                    PatternType.fromCode(resource.patternType()))
                            .writeTo(out);
            out.endArray().endObject();
        });
    }

    /// `POST acls`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var acl = RequestJson.parse(request.body().array(), EXAMPLE, AclRoutes::read);
        var creation = new CreateAclsRequestData.AclCreation()
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setPermissionType(acl.permission().code())
                .setOperation(acl.operation().code())
                .setResourceType(acl.type().code())
                .setResourceName(acl.name())
                .setResourcePatternType(acl.pattern().code());
        var response =
                request.kafka().send(Call.of(new CreateAclsRequestData().setCreations(List.of(creation))), TIMEOUT);
        for (var result : response.results()) require(result.errorCode(), Optional.ofNullable(result.errorMessage()));
        return RestResponse.json(201, acl::writeTo);
    }

    /// Deletes exactly one ACL: the parameters are its fields.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var acl = of(request::option);
        var filter = new DeleteAclsFilter()
                .setPrincipalFilter(acl.principal())
                .setHostFilter(acl.host())
                .setPermissionType(acl.permission().code())
                .setOperation(acl.operation().code())
                .setResourceTypeFilter(acl.type().code())
                .setResourceNameFilter(acl.name())
                .setPatternTypeFilter(acl.pattern().code());
        var response = request.kafka().send(Call.of(new DeleteAclsRequestData().setFilters(List.of(filter))), TIMEOUT);
        var result = response.filterResults().getFirst();
        require(result.errorCode(), Optional.ofNullable(result.errorMessage()));
        if (result.matchingAcls().isEmpty())
            throw Problem.of(404, "no such ACL", "there is no ACL with these fields", "list them: GET /api/v1/acls");
        for (var deleted : result.matchingAcls())
            require(deleted.errorCode(), Optional.ofNullable(deleted.errorMessage()));
        return RestResponse.json(200, acl::writeTo);
    }

    private static Acl read(JsonFields<Problem> json) throws Problem {
        var fields = new HashMap<String, String>();
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            if (!FIELDS.contains(name)) throw json.unknownField();
            fields.put(name, json.text());
        }
        return of(name -> Optional.ofNullable(fields.get(name)));
    }

    private static Acl of(Fields fields) throws Problem {
        return new Acl(
                required(fields, "principal"),
                fields.get("host").orElse(ANY_HOST),
                one(fields, "permission", List.of(AclPermissionType.ALLOW, AclPermissionType.DENY)),
                one(fields, "operation", known(AclOperation.values())),
                one(fields, "resource_type", known(ResourceType.values())),
                required(fields, "resource_name"),
                fields.get("pattern_type").isEmpty()
                        ? PatternType.LITERAL
                        : one(fields, "pattern_type", List.of(PatternType.LITERAL, PatternType.PREFIXED)));
    }

    /// All values but UNKNOWN and ANY, which only filters have.
    private static <E> List<E> known(E[] values) {
        return List.of(values).subList(2, values.length);
    }

    private static String required(Fields fields, String name) throws Problem {
        var value = fields.get(name);
        if (value.isEmpty() || value.get().isEmpty()) throw Problem.invalid(name + " is missing", EXAMPLE);
        return value.get();
    }

    private static <E extends Enum<E>> E one(Fields fields, String name, List<E> all) throws Problem {
        var text = required(fields, name);
        for (var value : all) if (lower(value).equals(text)) return value;
        throw Problem.invalid(
                "%s is not '%s'".formatted(name, text),
                "it is one of "
                        + String.join(", ", all.stream().map(AclRoutes::lower).toList()));
    }

    private static void require(short code, Optional<String> message) throws Problem {
        if (code != Errors.NONE.code()) throw Problem.of(Errors.forCode(code), message, "the ACLs");
    }
}
