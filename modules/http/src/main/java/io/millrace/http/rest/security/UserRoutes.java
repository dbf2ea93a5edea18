package io.millrace.http.rest.security;

import io.millrace.client.ClientException;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.AccessControl;
import io.millrace.client.security.Acls;
import io.millrace.client.security.Users;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.Set;

/// `/api/v1/users`: the users that log in with a password.
public final class UserRoutes {

    private static final String EXAMPLE = "for example {\"name\": \"billing\", \"password\": \"...\"}";

    public static final Set<String> DELETE_PARAMETERS = Set.of("dry_run", "delete_acls");

    private record User(String name, String password) {}

    private UserRoutes() {}

    /// `GET users`.
    public static RestResponse list(RestRequest request) throws IOException, InterruptedException {
        var users = Users.read(request.kafka());
        var documents = users.mechanisms().keySet().stream()
                .map(name -> Json.object("name", name, "mechanisms", users.mechanismNames(name)))
                .toList();
        return RestResponse.ofTree(200, Map.of("users", documents));
    }

    /// `POST users`.
    public static RestResponse create(RestRequest request) throws Problem, IOException, InterruptedException {
        var user = parse(request);
        var problem = Users.problemOfName(user.name());
        if (problem.isPresent()) throw Problem.invalid(problem.get(), EXAMPLE);
        var users = Users.read(request.kafka(), user.name());
        Plan plan;
        try {
            plan = users.create(user.name(), user.password(), null);
        } catch (ClientException e) {
            throw Problem.of(e.failure()).withNext("to change its password: PUT /api/v1/users/{name}");
        }
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(201, Map.of("name", user.name())));
    }

    /// `PUT users/{user}`.
    public static RestResponse setPassword(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("user");
        var users = Users.read(request.kafka(), name);
        users.require(name);
        var plan = users.setPassword(name, parse(request).password());
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(200, Map.of("name", name)));
    }

    /// `DELETE users/{user}`. Its permissions end with it. Its denials stay, unless `delete_acls` is set.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var name = request.parameter("user");
        boolean deletesAcls = request.flag("delete_acls", false);
        if (deletesAcls && request.kafka().user().equals("User:" + name))
            throw Problem.of(
                    400,
                    "own ACLs",
                    "a user cannot delete itself with its ACLs: it would lose the permission to finish",
                    "ask another administrator");
        var users = Users.read(request.kafka(), name);
        var acls = Acls.readIfEnabled(request.kafka(), "User:" + name);
        var plan = users.delete(name, acls, request.kafka().user(), false);
        if (!deletesAcls) plan = AccessControl.keepClosed(request.kafka(), acls).then(plan);
        // the denials end last, so the user never gains a permission
        var denials = acls.stream().filter(acl -> !acl.isAllowing()).toList();
        if (deletesAcls && !denials.isEmpty()) plan = plan.then(Plan.of(new Acls.Delete(denials, false)));
        var result = Json.object(
                "name", name, "acls", acls.stream().map(AclRoutes::toJson).toList(), "acls_deleted", deletesAcls);
        return DryRun.run(request, plan, _ -> RestResponse.ofTree(200, result));
    }

    private static User parse(RestRequest request) throws Problem {
        return RequestJson.parse(request.body().array(), EXAMPLE, json -> {
            var name = "";
            var password = "";
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "name" -> name = json.text();
                    case "password" -> password = json.text();
                    default -> throw json.unknownField();
                }
            }
            var weakness = Users.weaknessOf(password);
            if (weakness.isPresent()) throw json.invalid(weakness.get());
            return new User(name, password);
        });
    }
}
