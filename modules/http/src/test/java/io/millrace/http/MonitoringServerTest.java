package io.millrace.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.LogDirStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a real server on a free port. Uses the JDK's HTTP client, and plain sockets for malformed requests.
class MonitoringServerTest {

    private final PrometheusMetrics metrics = new PrometheusMetrics();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private volatile Supplier<Readiness> readiness = () -> Readiness.READY;
    private MonitoringServer server;

    @BeforeEach
    void open() throws IOException {
        server = MonitoringServer.open("127.0.0.1", 0, null, metrics, "", () -> readiness.get());
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    @Test
    void theIndexListsThePages() throws Exception {
        var page = get("/");
        assertEquals(200, page.statusCode());
        for (var path : List.of("/health/live", "/health/ready", "/metrics")) {
            assertTrue(page.body().contains(path), path);
            assertEquals(200, get(path).statusCode(), path);
        }
    }

    @Test
    void withATokenOnlyTheMetricsNeedIt() throws Exception {
        for (boolean hasApis : List.of(true, false)) {
            server.close();
            server = hasApis
                    ? MonitoringServer.open("127.0.0.1", 0, null, metrics, "secret", () -> Readiness.READY)
                    : MonitoringServer.openWithoutApis("127.0.0.1", 0, metrics, "secret", () -> Readiness.READY);
            assertEquals(200, get("/health/caught-up").statusCode());
            assertEquals("Bearer", header(get("/metrics"), "WWW-Authenticate"));
            for (var login : List.of("Bearer", "Bearer secre", "Basic secret", "Bearer secret")) {
                var page = client.send(
                        request("/metrics").header("Authorization", login).build(), BodyHandlers.ofString());
                assertEquals(login.equals("Bearer secret") ? 200 : 401, page.statusCode(), login);
            }
        }
    }

    @Test
    void theMonitoringPortHasNeitherApisNorTheConsole() throws Exception {
        server.close();
        server = MonitoringServer.openWithoutApis("127.0.0.1", 0, metrics, "", () -> Readiness.READY);
        for (var path : List.of("/health/caught-up", "/metrics"))
            assertEquals(200, get(path).statusCode(), path);
        for (var path : List.of("/api/v1/topics", "/subjects"))
            assertEquals(404, get(path).statusCode(), path);
        var index = client.send(request("/").header("Accept", "text/html").build(), BodyHandlers.ofString());
        assertEquals("text/plain; charset=utf-8", header(index, "Content-Type"));
    }

    @Test
    void livenessDoesNotDependOnReadiness() throws Exception {
        readiness = () -> new Readiness(List.of("metadata"), LogDirStatus.WRITABLE);
        assertEquals("{\"live\":true}\n", get("/health/live").body());
    }

    @Test
    void readinessNamesTheIncompleteStages() throws Exception {
        assertEquals("{\"ready\":true,\"waiting\":[]}\n", get("/health/ready").body());

        readiness = () -> new Readiness(List.of("metadata", "listener \"A\""), LogDirStatus.WRITABLE);
        var page = get("/health/ready");
        assertEquals(503, page.statusCode());
        assertEquals("{\"ready\":false,\"waiting\":[\"metadata\",\"listener \\\"A\\\"\"]}\n", page.body());
        assertEquals("application/json; charset=utf-8", header(page, "Content-Type"));
        assertEquals("no-store", header(page, "Cache-Control"));
    }

    @Test
    void aNodeWhoseDiskHasFailedIsNotReadyAndSaysWhy() throws Exception {
        readiness = () -> withDisk(LogDirStatus.State.FAILED, "the disk of /data has failed: Input/output error");
        var failed = get("/health/ready");
        assertEquals(503, failed.statusCode());
        assertEquals(
                "{\"ready\":false,\"waiting\":[],\"disk\":\"the disk of /data has failed: Input/output error\"}\n",
                failed.body());
        readiness = () -> withDisk(LogDirStatus.State.STALLED, "the disk of /data does not respond");
        assertEquals(503, get("/health/ready").statusCode());
    }

    @Test
    void aNodeWithAFullDiskServesReadersAndSaysWhyItRefusesProducers() throws Exception {
        readiness = () -> withDisk(LogDirStatus.State.FULL, "the disk of /data is full");
        var full = get("/health/ready");
        assertEquals(200, full.statusCode());
        assertEquals("{\"ready\":true,\"waiting\":[],\"disk\":\"the disk of /data is full\"}\n", full.body());
    }

    private static Readiness withDisk(LogDirStatus.State state, String reason) {
        return new Readiness(List.of(), new LogDirStatus(state, reason));
    }

    @Test
    void aFailingReadinessCheckFailsThatRequestOnly() throws Exception {
        readiness = () -> {
            throw new IllegalStateException("nobody knows");
        };
        assertEquals(500, get("/health/ready").statusCode());
        assertEquals(200, get("/health/live").statusCode());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "text/plain | text/plain; version=0.0.4; charset=utf-8",
                "*/* | text/plain; version=0.0.4; charset=utf-8",
                "application/openmetrics-text;version=1.0.0,text/plain;q=0.5 | "
                        + "application/openmetrics-text; version=1.0.0; charset=utf-8",
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.7,"
                        + "text/plain;q=0.3 | text/plain; version=0.0.4; charset=utf-8"
            })
    void metricsHaveTheFormatThatIsAccepted(String accept, String type) throws Exception {
        metrics.counter("millrace_requests_total", "Requests.", "api", "Fetch").add(2);
        var page = client.send(request("/metrics").header("Accept", accept).build(), BodyHandlers.ofString());
        assertEquals(200, page.statusCode());
        assertEquals(type, header(page, "Content-Type"));
        assertTrue(page.body().contains("millrace_requests_total{api=\"Fetch\"} 2.0"), page.body());
        assertEquals(type.startsWith("application/openmetrics"), page.body().endsWith("# EOF\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gzip | true",
                "deflate, GZIP;q=0.5 | true",
                "* | true",
                "gzip;q=0 | false",
                "gzip; q=0.0 | false",
                "identity | false",
                "br | false"
            })
    void metricsAreCompressedIfThatIsAccepted(String encodings, boolean packed) throws Exception {
        var page = client.send(
                request("/metrics").header("Accept-Encoding", encodings).build(), BodyHandlers.ofByteArray());
        assertEquals(
                packed ? "gzip" : "",
                page.headers().firstValue("Content-Encoding").orElse(""));
        var plain = packed ? new GZIPInputStream(new ByteArrayInputStream(page.body())).readAllBytes() : page.body();
        assertTrue(new String(plain, StandardCharsets.UTF_8).contains("jvm_memory_used_bytes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/nothing", "/metrics/", "/health", "/metrics/../etc/passwd", "/%01", "/metrics%2f"})
    void otherPathsAreNotFound(String path) throws Exception {
        var page = get(path);
        assertEquals(404, page.statusCode());
        assertTrue(page.body().startsWith("{\"status\":404,\"error\":"), page.body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE", "OPTIONS", "PATCH"})
    void otherMethodsAreNotAllowed(String method) throws Exception {
        var page = client.send(
                request("/metrics").method(method, BodyPublishers.ofString("x")).build(), BodyHandlers.ofString());
        assertEquals(405, page.statusCode());
        assertEquals("GET, HEAD", header(page, "Allow"));
        assertEquals(
                "{\"status\":405,\"error\":\"/metrics can be read with GET or HEAD, not " + method + "\"}\n",
                page.body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/health/live", "/metrics"})
    void headReturnsTheSameHeadersWithoutABody(String path) throws Exception {
        var page = client.send(request(path).HEAD().build(), BodyHandlers.ofString());
        assertEquals(200, page.statusCode());
        assertEquals("", page.body());
        var read = get(path);
        assertEquals(header(read, "Content-Type"), header(page, "Content-Type"));
        assertEquals(
                read.headers().firstValue("Content-Length").isPresent(),
                page.headers().firstValue("Content-Length").isPresent());
    }

    @Test
    void aQueryStringIsIgnored() throws Exception {
        assertEquals(200, get("/health/live?x=y").statusCode());
    }

    @Test
    void largeBodiesAreRejectedUnread() throws Exception {
        var response = raw("GET /metrics HTTP/1.1\r\nHost: x\r\nContent-Length: 70000\r\n\r\n");
        assertTrue(response.startsWith("HTTP/1.1 413 "), response);
        assertTrue(response.contains("Connection: close"), response);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\0\0\0\u0012\0\u0012\0\4 no http\r\n\r\n",
                "GET\r\n\r\n",
                "GET /metrics HTTP/1.1\r\nHost: a\r\nContent-Length: -5\r\n\r\n",
                "GET /metrics HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n",
                "GET http://[ HTTP/1.1\r\nHost: a\r\n\r\n"
            })
    void malformedRequestsDoNotAffectOthers(String bytes) throws Exception {
        var response = raw(bytes);
        assertTrue(response.isEmpty() || response.startsWith("HTTP/1.1 4"), response);
        assertEquals(200, get("/health/live").statusCode());
    }

    @Test
    void oversizedHeadersAreRejected() throws Exception {
        var response = raw("GET / HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(200_000) + "\r\n\r\n");
        assertFalse(response.startsWith("HTTP/1.1 200"), response);
        var lines = raw("GET / HTTP/1.1\r\nHost: a\r\n" + "A: b\r\n".repeat(5_000) + "\r\n");
        assertFalse(lines.startsWith("HTTP/1.1 200"), lines);
        assertEquals(200, get("/health/live").statusCode());
    }

    @Test
    void tooManyConcurrentRequestsGet503WithRetryAfter() throws Exception {
        var inside = new CountDownLatch(MonitoringServer.MAX_CONCURRENT_REQUESTS);
        var go = new CountDownLatch(1);
        readiness = () -> {
            inside.countDown();
            try {
                assertTrue(go.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return Readiness.READY;
        };
        var responses = new ArrayList<CompletableFuture<HttpResponse<String>>>();
        for (int i = 0; i < MonitoringServer.MAX_CONCURRENT_REQUESTS; i++)
            responses.add(client.sendAsync(request("/health/ready").build(), BodyHandlers.ofString()));
        assertTrue(inside.await(30, TimeUnit.SECONDS));

        assertEquals(200, get("/health/live").statusCode());
        var refused = get("/metrics");
        assertEquals(503, refused.statusCode());
        assertEquals("1", header(refused, "Retry-After"));

        go.countDown();
        for (var response : responses)
            assertEquals(200, response.get(30, TimeUnit.SECONDS).statusCode());
        assertEquals(200, get("/health/live").statusCode());
    }

    @Test
    void aPortInUseIsReported() {
        var failed = assertThrows(
                IOException.class,
                () -> MonitoringServer.open(
                                "127.0.0.1", server.address().getPort(), null, metrics, "", () -> Readiness.READY)
                        .close());
        assertEquals(
                "cannot serve HTTP on 127.0.0.1:" + server.address().getPort()
                        + ": Address already in use; is another program listening there? Choose another address with "
                        + "--http HOST:PORT",
                failed.getMessage());
    }

    @Test
    void anUnknownHostIsReported() {
        var failed = assertThrows(
                IOException.class,
                () -> MonitoringServer.open("no such host", 0, null, metrics, "", () -> Readiness.READY)
                        .close());
        assertEquals("cannot serve HTTP on no such host: there is no such host", failed.getMessage());
    }

    @Test
    void aClosedServerReleasesItsPort() throws Exception {
        int port = server.address().getPort();
        // a connection that the server has closed keeps the system from giving the port to another test
        assertEquals(200, get("/").statusCode());
        server.close();
        assertThrows(IOException.class, () -> get("/"));
        server = MonitoringServer.open("127.0.0.1", port, null, metrics, "", () -> Readiness.READY);
        assertEquals(200, get("/").statusCode());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + path))
                .timeout(Duration.ofSeconds(30));
    }

    /// Sends bytes, and reads the response until the server closes the connection.
    private String raw(String bytes) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(server.address(), 30_000);
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (java.net.SocketException e) {
            return ""; // the server reset the connection without reading everything
        }
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void aPathWithNulIsMalformed() throws Exception {
        assertEquals(400, get("/%00").statusCode());
    }
}
