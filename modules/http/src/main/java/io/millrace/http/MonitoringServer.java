package io.millrace.http;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.client.read.WorkMemory;
import io.millrace.http.rest.RestApi;
import io.millrace.http.rest.route.RouteTable;
import io.millrace.http.rest.security.BrowserRequests;
import io.millrace.http.schemas.SchemaApi;
import io.millrace.http.server.HttpListener;
import io.millrace.http.server.ServerTls;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.http.sso.SingleSignOnApi;
import io.millrace.model.system.Interruptions;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP server for health checks, metrics and the web console. It has a few pages, each served for GET and HEAD.
///
/// Every request has its own virtual thread. At most [#MAX_CONCURRENT_REQUESTS] are processed concurrently;
/// further ones get status 503 with `Retry-After`. Connections, headers, bodies, and the time to send a request or
/// to read a response are limited. The [RestApi] has limits of its own, so that its waiting requests leave these
/// pages room.
public final class MonitoringServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MonitoringServer.class);

    static final int MAX_CONCURRENT_REQUESTS = 32;
    static final int MAX_BODY_BYTES = 64 << 10;

    /// Smaller bodies are not compressed.
    private static final int MIN_GZIP_BYTES = 1 << 10;

    /// Connections beyond those of the REST API's requests.
    private static final int CONNECTIONS_FOR_PAGES = 256;

    private static final String INDEX = """
        Millrace

        /health/live           200 while the process works
        /health/ready          200 when it can serve clients, else 503 with the parts it waits for
        /health/caught-up      200 when its replicas have also caught up since its start
        /metrics               for Prometheus, as text or OpenMetrics
        """;

    private static final String API_INDEX = """
        /api/v1/openapi.json   the paths of the REST API
        /subjects              the schema registry, with the paths of Confluent's; also below /registry

        A browser gets the web console here.
        """;

    /// The response of the REST API until it can be used.
    private static final String STARTING = """
        {"type":"about:blank","title":"starting","status":503,"detail":"this node is starting",\
        "next":"retry later; the log of the node says what it waits for"}
        """;

    private final HttpListener listener;
    private final MetricsPage metrics;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore requestPermits = new Semaphore(MAX_CONCURRENT_REQUESTS);
    private final Map<String, HttpResource> pages = new LinkedHashMap<>();

    /// Null if this server has only health checks and metrics.
    private final @Nullable ConsoleFiles console;

    private MonitoringServer(
            HttpListener listener, MetricsPage metrics, HealthChecks health, @Nullable ConsoleFiles console) {
        this.listener = listener;
        this.metrics = metrics;
        this.console = console;
        var index =
                HttpResource.Response.of(200, "text/plain; charset=utf-8", console == null ? INDEX : INDEX + API_INDEX);
        pages.put("/", request -> console != null && ConsoleFiles.isWanted(request) ? console.page(request) : index);
        pages.put("/health/live", _ -> HttpResource.Response.json(200, "{\"live\":true}"));
        pages.put("/health/ready", _ -> toResponse(health.ready()));
        pages.put("/health/caught-up", _ -> toResponse(health.caughtUp()));
        pages.put("/metrics", metrics);
    }

    private static HttpResource.Response toResponse(Readiness readiness) {
        return HttpResource.Response.json(readiness.isReady() ? 200 : 503, readiness.json());
    }

    /// Starts a server.
    ///
    /// @param host      a name or address; empty for all interfaces
    /// @param port      0 for any free port, see [#address]
    /// @param tls       see [HttpListener#bind]
    /// @param metrics   the content of `/metrics`
    /// @param token     the bearer token that `/metrics` requires; empty for none
    /// @throws IOException when the address cannot be bound; the message says why, and what to do
    public static MonitoringServer open(
            String host,
            int port,
            @Nullable ServerTls tls,
            PrometheusMetrics metrics,
            String token,
            HealthChecks health)
            throws IOException {
        var server = new MonitoringServer(
                bind(host, port, tls, "--http HOST:PORT"), new MetricsPage(metrics, token), health, new ConsoleFiles());
        server.start();
        server.threads.execute(metrics.history());
        return server;
    }

    /// As [#open], but with health checks and metrics only. No page takes the password of a user, so there is no TLS.
    public static MonitoringServer openWithoutApis(
            String host, int port, PrometheusMetrics metrics, String token, HealthChecks health) throws IOException {
        var server = new MonitoringServer(
                bind(host, port, null, "monitoring.listen"), new MetricsPage(metrics, token), health, null);
        server.start();
        return server;
    }

    /// @param option with which the user chooses the address
    private static HttpListener bind(String host, int port, @Nullable ServerTls tls, String option) throws IOException {
        var address = host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        if (address.isUnresolved())
            throw new IOException("cannot serve HTTP on %s: there is no such host".formatted(host));
        try {
            return HttpListener.bind(address, tls, CONNECTIONS_FOR_PAGES);
        } catch (BindException e) {
            throw new IOException(
                    "cannot serve HTTP on %s:%d: %s; is another program listening there? Choose another address with %s"
                            .formatted(host, port, e.getMessage(), option),
                    e);
        }
    }

    private void start() {
        listener.handle("/", this::handle);
        listener.start();
        LOG.info(
                "health checks and metrics are served on {}:{}",
                address().getHostString(),
                address().getPort());
    }

    /// See [HttpListener#watch].
    public void watch(Interruptions interruptions) {
        listener.watch(interruptions);
    }

    /// Serves the REST API, too.
    public void serve(RestApi api) {
        listener.setMaxConnections(CONNECTIONS_FOR_PAGES + api.maxRequests());
        listener.handle(RouteTable.PATH, api);
    }

    /// Lets the console log in at an identity provider.
    public void serve(SingleSignOn login) {
        listener.handle(SingleSignOnApi.PATH, new SingleSignOnApi(login, metrics.account()));
    }

    /// Serves the schema registry, too.
    public void serve(SchemaApi api) {
        for (var path : SchemaApi.PATHS) listener.handle(path, api::handle);
    }

    /// The bound address, with the actual port.
    public InetSocketAddress address() {
        return listener.address();
    }

    /// Stops listening and aborts the requests in progress.
    @Override
    public void close() {
        listener.close();
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            // It costs nothing, and a node that fails this check is restarted.
            if (exchange.getRequestURI().getRawPath().equals("/health/live")) {
                send(exchange, respond(exchange));
                return;
            }
            if (!requestPermits.tryAcquire()) {
                send(exchange, busy());
                return;
            }
            try (var memory = new WorkMemory(metrics.account())) {
                long bytes = "/metrics".equals(exchange.getRequestURI().getPath()) ? metrics.expectedBytes() : 0;
                send(exchange, memory.await(bytes) == WorkMemory.Result.RESERVED ? respond(exchange) : busy());
            } finally {
                requestPermits.release();
            }
        }
    }

    private static HttpResource.Response busy() {
        return HttpResource.Response.error(503, "too many concurrent requests; retry later");
    }

    private HttpResource.Response respond(HttpExchange exchange) {
        var path = exchange.getRequestURI().getPath();
        var page = path == null ? null : pages.get(path);
        if (page instanceof MetricsPage && !BrowserRequests.hasOwnName(exchange))
            return HttpResource.Response.error(
                    403,
                    "a browser must use the address of this node, as "
                            + BrowserRequests.exampleAddress(exchange.getRequestHeaders()));
        if (page == null && console == null)
            return HttpResource.Response.error(404, "this port has only health checks and metrics; / lists the pages");
        if (page == null && path != null && console != null) page = console.file(path);
        if (page == null && path != null && path.startsWith(RouteTable.PATH))
            return HttpResource.Response.of(503, "application/problem+json", STARTING);
        if (page == null && path != null && SchemaApi.hasPath(path))
            return HttpResource.Response.json(
                    503, "{\"error_code\":503,\"message\":\"This node is starting. Try again later.\"}");
        if (page == null) return HttpResource.Response.error(404, "there is no page " + path + "; / lists the pages");

        var method = exchange.getRequestMethod();
        if (!method.equals("GET") && !method.equals("HEAD")) {
            exchange.getResponseHeaders().set("Allow", "GET, HEAD");
            return HttpResource.Response.error(405, path + " can be read with GET or HEAD, not " + method);
        }
        if (bodyBytes(exchange) > MAX_BODY_BYTES) {
            exchange.getResponseHeaders().set("Connection", "close");
            return HttpResource.Response.error(413, "the body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        try {
            return page.respond(exchange.getRequestHeaders());
        } catch (IOException | RuntimeException e) {
            LOG.error("{} {} failed", method, path, e);
            return HttpResource.Response.error(500, path + " failed; the log says why");
        }
    }

    private static void send(HttpExchange exchange, HttpResource.Response response) throws IOException {
        var headers = exchange.getResponseHeaders();
        headers.set("Content-Type", response.contentType());
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        response.headers().forEach(headers::set);
        if (response.status() == 401) headers.set("WWW-Authenticate", "Bearer");
        if (response.status() == 503) headers.set("Retry-After", "1");
        if (response.status() == 304) {
            exchange.sendResponseHeaders(304, -1);
            return;
        }

        boolean mayCompress =
                response.length() == HttpResource.Response.UNKNOWN_LENGTH || response.length() >= MIN_GZIP_BYTES;
        boolean gzip = mayCompress && acceptsGzip(exchange.getRequestHeaders().getFirst("Accept-Encoding"));
        if (mayCompress) headers.set("Vary", "Accept-Encoding");
        if (gzip) headers.set("Content-Encoding", "gzip");

        boolean hasKnownLength = !gzip && response.length() != HttpResource.Response.UNKNOWN_LENGTH;
        if (exchange.getRequestMethod().equals("HEAD")) {
            if (hasKnownLength) headers.set("Content-Length", Long.toString(response.length()));
            exchange.sendResponseHeaders(response.status(), -1);
            return;
        }
        exchange.sendResponseHeaders(response.status(), hasKnownLength ? response.length() : 0);
        try (var raw = exchange.getResponseBody();
                var out = gzip ? new GZIPOutputStream(raw, 8 << 10) : raw) {
            response.body().writeTo(out);
        }
    }

    /// The `Content-Length` of the request; 0 if it is missing. The server refuses a malformed length.
    private static long bodyBytes(HttpExchange exchange) {
        var length = exchange.getRequestHeaders().getFirst("Content-Length");
        return length != null && length.matches("[0-9]{1,18}") ? Long.parseLong(length) : 0;
    }

    private static boolean acceptsGzip(@Nullable String encodings) {
        if (encodings == null) return false;
        for (var encoding : encodings.split(",", -1)) {
            var parts = encoding.trim().toLowerCase(Locale.ROOT).split("\\s*;\\s*", 2);
            boolean isGzip = parts[0].equals("gzip") || parts[0].equals("*");
            if (isGzip) return parts.length == 1 || !parts[1].matches("q\\s*=\\s*0(\\.0*)?");
        }
        return false;
    }
}
