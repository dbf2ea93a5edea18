package io.millrace.http.rest.security;

import io.millrace.client.plan.Plan;
import io.millrace.client.security.AccessControl;
import io.millrace.client.security.Acls;
import io.millrace.client.security.TypedAcls;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import io.millrace.json.JsonFields;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/// `/api/v1/acls`: which clients may do what. An ACL has the same fields in every request and response.
public final class AclRoutes {

    private static final String EXAMPLE = "for example {\"principal\": \"User:billing\", \"permission\": \"allow\", "
            + "\"operation\": \"read\", \"resource_type\": \"topic\", \"resource_name\": \"orders\"}";
    private static final Set<String> FIELDS =
            Set.of("principal", "host", "permission", "operation", "resource_type", "resource_name", "pattern_type");

    public static final Set<String> DELETE_PARAMETERS =
            Stream.concat(FIELDS.stream(), DryRun.PARAMETERS.stream()).collect(Collectors.toUnmodifiableSet());

    public static final Set<String> ENABLE_PARAMETERS = Set.of("dry_run", DryRun.ALLOW_LOSS, "prepare");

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
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var acls = Acls.read(request.kafka()).stream().map(AclRoutes::toJson).toList();
        return RestResponse.ofTree(200, Map.of("acls", acls));
    }

    /// `POST acls`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var acl = RequestJson.parse(request.body().array(), EXAMPLE, AclRoutes::read);
        var plan = new TypedAcls(List.of(acl)).plan(request.kafka(), false);
        var created = toJson(acl);
        if (!plan.warnings().isEmpty()) created.put("warnings", plan.warnings());
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(201, created));
    }

    /// `POST acls/enable`.
    public static RestResponse enable(RestRequest request) throws Problem, IOException, InterruptedException {
        boolean prepares = request.flag("prepare", false);
        var plan = prepares ? AccessControl.prepare(request.kafka()) : AccessControl.enable(request.kafka());
        boolean isEnabled = !prepares || plan.steps().isEmpty();
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(200, Map.of("enabled", isEnabled)));
    }

    /// Deletes exactly one ACL: the parameters are its fields.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var acl = of(request::option);
        if (!Acls.exists(request.kafka(), acl))
            throw Problem.of(404, "no such ACL", "there is no ACL with these fields", "list them: GET /api/v1/acls");
        return DryRun.run(
                request, Plan.of(new Acls.Delete(List.of(acl), false)), _ -> RestResponse.ofTree(200, toJson(acl)));
    }

    static Map<String, @Nullable Object> toJson(Acl acl) {
        return Json.object(
                "principal",
                acl.principal(),
                "host",
                acl.host(),
                "permission",
                lower(acl.permission()),
                "operation",
                lower(acl.operation()),
                "resource_type",
                lower(acl.resources().type()),
                "resource_name",
                acl.resources().name(),
                "pattern_type",
                acl.resources().isPrefix() ? "prefixed" : "literal");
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
        var principal = required(fields, "principal");
        var permission = one(fields, "permission", List.of(Acl.Permission.ALLOW, Acl.Permission.DENY));
        var operation = one(fields, "operation", List.of(Operation.values()));
        var resources = new ResourcePattern(
                one(fields, "resource_type", List.of(ResourceType.values())),
                required(fields, "resource_name"),
                fields.get("pattern_type").isPresent()
                        && one(fields, "pattern_type", List.of(PatternType.LITERAL, PatternType.PREFIXED))
                                == PatternType.PREFIXED);
        return new Acl(resources, principal, fields.get("host").orElse(Acl.ANY_HOST), operation, permission);
    }

    private static String required(Fields fields, String name) throws Problem {
        var value = fields.get(name);
        if (value.isEmpty() || value.get().isEmpty()) throw Problem.invalid(name + " is missing", EXAMPLE);
        return value.get();
    }

    private static <E extends Enum<E>> E one(Fields fields, String name, List<E> all) throws Problem {
        var text = required(fields, name);
        for (var value : all) if (lower(value).equals(text)) return value;
        var choices = all.stream().map(AclRoutes::lower).toList();
        throw Problem.invalid("%s is not '%s'".formatted(name, text), "it is one of " + String.join(", ", choices));
    }
}
