package io.millrace.registry.rest;

import io.millrace.model.SlashedNames;
import io.millrace.registry.rest.RegistryAccess.Action;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SubjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Answers requests to the REST API. It changes nothing: the reply has the records that do.
public final class RegistryApi {

    private final List<Route> routes = new ArrayList<>();
    private final RegistryState state;

    /// @param clusterId of the Kafka cluster
    /// @param version   of the product
    public RegistryApi(RegistryRules rules, String clusterId, String version) {
        state = rules.state();
        routes.addAll(new SubjectRoutes(rules).routes());
        routes.addAll(new CompatibilityRoutes(rules).routes());
        routes.addAll(new SchemaRoutes(rules).routes());
        routes.addAll(new SettingRoutes(rules).routes());
        routes.addAll(new AssociationRoutes(rules).routes());
        routes.addAll(new ServerRoutes(rules, clusterId, version).routes());
    }

    /// All routes, as in `GET subjects/{subject}/versions`.
    public List<String> routes() {
        return routes.stream()
                .map(route -> route.method() + " " + String.join("/", route.pattern()))
                .toList();
    }

    /// @param access what the sender may do
    public RegistryReply handle(RegistryRequest request, RegistryAccess access) {
        RequestTarget target;
        try {
            target = RequestTarget.parse(request.path(), request.query());
        } catch (IllegalArgumentException e) {
            return RegistryReply.refusal(RegistryError.BAD_REQUEST, "The URL is invalid: " + e.getMessage());
        }
        String context = SubjectName.DEFAULT_CONTEXT;
        var path = target.segments();
        if (path.size() > 2 && path.getFirst().equals("contexts")) {
            context = contextNamed(path.get(1));
            path = path.subList(2, path.size());
        }
        path = withWholeSubject(request.method(), path);
        var otherMethods = new TreeSet<String>();
        for (var route : routes) {
            var variables = route.match(path);
            if (variables.isEmpty()) continue;
            var methods = route.methods();
            if (methods.contains(request.method())) {
                var parameters = QueryParameters.withUsualNames(target.parameters());
                var call = new Call(context, variables.get(), parameters, access, new ReferenceRights(state, access));
                return apply(route, call, request);
            }
            otherMethods.addAll(methods);
        }
        return otherMethods.isEmpty()
                ? RegistryReply.refusal(RegistryError.NOT_FOUND, "There is nothing at " + request.path() + ".")
                : RegistryReply.refusal(
                                RegistryError.METHOD_NOT_ALLOWED,
                                request.path() + " can be used with " + String.join(", ", otherMethods) + " only.")
                        .withHeader("Allow", String.join(", ", otherMethods));
    }

    private RegistryReply apply(Route route, Call call, RegistryRequest request) {
        boolean needsRight = route.action() != Action.READ || call.variables().containsKey("subject");
        if (needsRight) {
            for (var subject : List.of(call.subject(), SubjectRoutes.subject(call, state))) {
                if (!call.access().allows(route.action(), subject)) {
                    var forbidden = RegistryReply.forbidden(route.action(), subject);
                    if (!route.servesReferences() || !call.rights().mayReadPartOf(subject)) return forbidden;
                    // an error would tell which other versions the subject has
                    var reply = applyIfValid(route, call, request);
                    return reply.status() < 300 ? reply : forbidden;
                }
            }
        }
        return applyIfValid(route, call, request);
    }

    private static RegistryReply applyIfValid(Route route, Call call, RegistryRequest request) {
        try {
            QueryParameters.check(call);
        } catch (IllegalArgumentException e) {
            return RegistryReply.refusal(RegistryError.BAD_REQUEST, "The query is invalid: " + e.getMessage());
        }
        return route.handler().apply(call, request);
    }

    /// Clients write contexts as `name`, `.name` or `:.name:`.
    static String contextNamed(String text) {
        String name = text.replace(":", "");
        return name.startsWith(".") ? name : "." + name;
    }

    /// A proxy may have decoded the slashes in the name of a subject.
    private List<String> withWholeSubject(String method, List<String> path) {
        if (routes.stream().anyMatch(route -> route.match(path).isPresent())) return path;
        var patterns = routes.stream()
                .filter(route -> route.methods().contains(method))
                .map(Route::pattern)
                .toList();
        return SlashedNames.rejoin(path, patterns, "{subject}").orElse(path);
    }
}
