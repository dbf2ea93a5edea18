package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.http.rest.route.BodyMemory;
import io.millrace.http.rest.route.PercentEncoding;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestBodies;
import io.millrace.http.rest.route.ResponseSize;
import io.millrace.http.rest.security.BrowserRequests;
import io.millrace.http.rest.security.KafkaSessions;
import io.millrace.http.rest.security.KafkaSessions.Credentials;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.UserText;
import io.millrace.model.access.AuditTrail;
import io.millrace.registry.rest.RegistryReply;
import io.millrace.registry.rest.RegistryRequest;
import io.millrace.registry.state.RegistryError;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.message.MetadataRequestData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the REST API of the schema registry, as Confluent's at the root of the HTTP port, and below `/registry`.
/// Each request has a virtual thread.
public final class SchemaApi {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaApi.class);

    private static final String PREFIX = "/registry";

    /// Where the paths of the API begin.
    public static final List<String> PATHS = List.of(
            PREFIX,
            "/subjects",
            "/schemas",
            "/compatibility",
            "/config",
            "/mode",
            "/contexts",
            "/associations",
            "/v1/metadata");

    /// More does not fit into a record of the topic, whose limit is 1 MB, even if half of it are escapes.
    private static final int MAX_BODY_BYTES = 2 << 20;

    /// Requests that may be in progress at once. Further requests get status 503.
    private static final int MAX_REQUESTS = 1_024;

    /// The segments of the longest path.
    private static final int MAX_SEGMENTS = 5;

    private final KafkaSessions sessions;
    private final SchemaStore store;
    private final AuditTrail audit;
    private final AccessPolicy policy;
    private final Semaphore permits = new Semaphore(MAX_REQUESTS);
    private final RequestBodies bodies = new RequestBodies(MAX_BODY_BYTES);

    /// By the kind of path; see [#responseSizeOf].
    private final Map<List<Integer>, ResponseSize> responseSizes = new ConcurrentHashMap<>();

    public SchemaApi(KafkaSessions sessions, SchemaStore store, AccessPolicy policy, AuditTrail audit) {
        this.audit = audit;
        this.sessions = sessions;
        this.store = store;
        this.policy = policy;
    }

    /// Whether a path belongs to the API.
    public static boolean hasPath(String path) {
        return PATHS.stream().anyMatch(path::startsWith);
    }

    /// Answers a request, and closes it.
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!permits.tryAcquire()) {
                send(exchange, busy());
                return;
            }
            try (var memory = new BodyMemory(store.memory())) {
                var reply = respond(exchange, memory);
                long bytes = 2L * reply.body().length(); // as text and as bytes
                // Only GET has large responses, and may fail after it was handled.
                if (!methodOf(exchange).equals("GET") || reply.status() != 200) memory.keep(bytes);
                else if (!memory.tryKeep(bytes)) reply = busy();
                send(exchange, reply);
            } finally {
                permits.release();
            }
        }
    }

    /// Paths are of one kind if they have the same beginning and the same number of segments.
    private ResponseSize responseSizeOf(String path) {
        int beginning = PATHS.indexOf(
                PATHS.stream().filter(path::startsWith).findFirst().orElse(PREFIX));
        int segments = (int)
                Math.min(MAX_SEGMENTS, path.chars().filter(each -> each == '/').count());
        return responseSizes.computeIfAbsent(List.of(beginning, segments), _ -> new ResponseSize());
    }

    /// The server leaves out the body of a response to HEAD.
    private static String methodOf(HttpExchange exchange) {
        return exchange.getRequestMethod().equals("HEAD") ? "GET" : exchange.getRequestMethod();
    }

    private static RegistryReply busy() {
        return refusal(RegistryError.UNAVAILABLE, "This node has too many requests. Try again later.");
    }

    private RegistryReply respond(HttpExchange exchange, BodyMemory memory) throws IOException {
        try {
            BrowserRequests.check(exchange);
            var session = sessions.open(Credentials.of(exchange));
            BrowserRequests.checkName(exchange);

            awaitQuota(session, exchange);
            var body = bodies.read(exchange, memory);
            // the login may end before the body has arrived
            return respond(exchange, body, sessions.open(Credentials.of(exchange)), memory);
        } catch (SharedSchemas.BusyException _) {
            return busy();
        } catch (Problem problem) {
            return refusal(
                    switch (problem.status()) {
                        case 400 -> RegistryError.BAD_REQUEST;
                        case 415 -> RegistryError.UNSUPPORTED_MEDIA_TYPE;
                        case 401 -> RegistryError.UNAUTHORIZED;
                        case 403 -> RegistryError.FORBIDDEN;
                        case 413 -> RegistryError.REQUEST_TOO_LARGE;
                        default -> RegistryError.UNAVAILABLE;
                    },
                    String.valueOf(problem.getMessage()));
        } catch (UnansweredException e) {
            return refusal(RegistryError.UNAVAILABLE, "The cluster did not answer: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return refusal(RegistryError.UNAVAILABLE, "This node is stopping. Ask another one.");
        } catch (RuntimeException e) {
            LOG.error("{} {} failed", exchange.getRequestMethod(), exchange.getRequestURI(), e);
            return refusal(RegistryError.STORE_FAILED, "The request failed. The log of the node says why.");
        }
    }

    /// A request that costs nothing waits as long as the quotas of the client demand.
    private void awaitQuota(KafkaSession session, HttpExchange exchange)
            throws Problem, UnansweredException, InterruptedException {
        try {
            session.send(Call.of(new MetadataRequestData().setTopics(List.of())), Duration.ofSeconds(30));
        } catch (UnansweredException e) {
            var _ = sessions.open(Credentials.of(exchange)); // refuses a login that has ended meanwhile
            throw e;
        }
    }

    private RegistryReply respond(HttpExchange exchange, byte[] body, KafkaSession session, BodyMemory memory)
            throws Problem, InterruptedException {
        memory.addValuesOf(body);
        var uri = exchange.getRequestURI();
        PercentEncoding.check(uri.toString());
        String path = uri.getRawPath();
        String query = uri.getRawQuery();
        String type = exchange.getRequestHeaders().getFirst("Content-Type");
        var relativePath = path.startsWith(PREFIX) ? path.substring(PREFIX.length()) : path;
        var request = new RegistryRequest(
                methodOf(exchange), relativePath, query == null ? "" : query, type == null ? "" : type, text(body));
        var access = SchemaRights.of(policy, session);
        var audited = new AuditedRequest(request, session, audit);
        if (!request.method().equals("GET")) return audited.handle(store, access);
        var size = responseSizeOf(relativePath);
        memory.add(size.expectedBytes(store.memory()));
        var reply = audited.handle(store, access);
        size.onResponse(reply.body().length());
        return reply;
    }

    private static RegistryReply refusal(RegistryError error, String message) {
        return RegistryReply.refusal(error, message);
    }

    private static void send(HttpExchange exchange, RegistryReply reply) throws IOException {
        var headers = exchange.getResponseHeaders();
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        reply.headers().forEach(headers::set);
        if (reply.status() == 401) headers.set("WWW-Authenticate", BrowserRequests.challenge(exchange));
        if (reply.status() == 503) headers.set("Retry-After", "1");
        var body = reply.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    /// The body may be a file that curl sends as it is.
    static String text(byte[] body) {
        try {
            return UserText.decode(body);
        } catch (IOException _) {
            return new String(body, UTF_8); // the registry says that it is not JSON
        }
    }
}
