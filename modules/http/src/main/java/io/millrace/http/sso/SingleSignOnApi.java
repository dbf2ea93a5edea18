package io.millrace.http.sso;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.millrace.client.Failure;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestBodies;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.http.rest.security.BrowserRequests;
import io.millrace.json.Json;
import io.millrace.json.JsonText;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the steps of a [SingleSignOn] below [#PATH], without a login. Only the console uses them, so they are no
/// part of the REST API.
public final class SingleSignOnApi implements HttpHandler {

    public static final String PATH = "/sso/";

    private static final Logger LOG = LoggerFactory.getLogger(SingleSignOnApi.class);

    /// Steps that wait for the provider at once. Further steps get status 503.
    private static final int MAX_STEPS = 32;

    private static final int MAX_BODY_BYTES = 1 << 20;

    private record Input(String ticket, String query) {}

    private final SingleSignOn login;
    private final MemoryAccount account;
    private final Semaphore stepPermits = new Semaphore(MAX_STEPS);
    private final RequestBodies bodies = new RequestBodies(MAX_BODY_BYTES);

    public SingleSignOnApi(SingleSignOn login, MemoryAccount account) {
        this.account = account;
        this.login = login;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var response = respond(exchange);
            response.setHeaders(exchange);
            if (response.status() == 401)
                exchange.getResponseHeaders().set("WWW-Authenticate", BrowserRequests.challenge(exchange));
            response.sendBody(exchange);
        }
    }

    private RestResponse respond(HttpExchange exchange) throws IOException {
        try (var memory = new BodyMemory(account)) {
            BrowserRequests.check(exchange);
            var body = bodies.read(exchange, memory);
            memory.addValuesOf(body);
            return run(exchange, parse(body));
        } catch (Problem problem) {
            return RestResponse.problem(problem);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return RestResponse.problem(Problem.of(new Failure.Stopping()));
        }
    }

    private RestResponse run(HttpExchange exchange, Input input) throws Problem, InterruptedException {
        var step = exchange.getRequestMethod() + " " + exchange.getRequestURI().getRawPath();
        if (step.equals("GET /sso/status")) return RestResponse.ofTree(200, Map.of("enabled", true));
        if (!stepPermits.tryAcquire())
            throw Problem.of(503, "busy", "too many logins wait for the identity provider", "retry later");
        try {
            return switch (step) {
                case "POST /sso/start" -> respond(login.start());
                case "POST /sso/finish" -> respond(finish(exchange, input));
                case "POST /sso/renew" -> respond(login.renew(input.ticket()));
                case "POST /sso/logout" -> respond(login.logout(input.ticket()));
                default -> throw Problem.of(404, "no such path", step + " does not exist", "");
            };
        } finally {
            stepPermits.release();
        }
    }

    private SingleSignOn.Session finish(HttpExchange exchange, Input input) throws Problem, InterruptedException {
        var session = login.finish(input.ticket(), input.query());
        LOG.info(
                "user {} at {} has logged in to the console with single sign-on",
                JsonText.quote(session.user()),
                exchange.getRemoteAddress().getAddress().getHostAddress());
        return session;
    }

    private static RestResponse respond(SingleSignOn.Attempt attempt) {
        return RestResponse.ofTree(200, Json.object("url", attempt.url().toString(), "ticket", attempt.ticket()));
    }

    private static RestResponse respond(SingleSignOn.Session session) {
        return RestResponse.ofTree(
                200, Json.object("user", session.user(), "token", session.token(), "ticket", session.ticket()));
    }

    /// A refusal has the provider's page too, because the user can still log out there.
    private static RestResponse respond(SingleSignOn.Logout logout) {
        var url = logout.page().toString();
        return logout.isRecorded()
                ? RestResponse.ofTree(200, Map.of("url", url))
                : RestResponse.problem(SingleSignOn.Logout.notRecorded()).with("Location", url);
    }

    private static Input parse(byte[] body) throws Problem {
        if (body.length == 0) return new Input("", "");
        return RequestJson.parse(body, "log in with the console", json -> {
            var ticket = "";
            var query = "";
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                switch (field) {
                    case "ticket" -> ticket = json.text();
                    case "query" -> query = json.text();
                    default -> throw json.unknownField();
                }
            }
            return new Input(ticket, query);
        });
    }
}
