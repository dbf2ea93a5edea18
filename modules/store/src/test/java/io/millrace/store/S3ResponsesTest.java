package io.millrace.store;

import static io.millrace.model.Failure.Kind.INVALID;
import static io.millrace.model.Failure.Kind.REFUSED;
import static io.millrace.model.Failure.Kind.UNAVAILABLE;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.millrace.model.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Responses that real servers give only rarely, from a scripted server.
class S3ResponsesTest {

    private static final ObjectBody LARGE = ObjectBody.of(new byte[2 << 20]);

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicLong nowNs = new AtomicLong();

    /// By how much each reading advances the clock of the store.
    private volatile long tickNs;

    private HttpServer server;
    private StoreCalls store;
    private volatile HttpHandler handler = exchange -> respondError(exchange, 500, "InternalError");

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                var headers = exchange.getRequestHeaders();
                requests.add(exchange.getRequestMethod() + " "
                        + exchange.getRequestURI().getPath()
                        + (headers.containsKey("Content-MD5") ? " md5" : "")
                        + (headers.containsKey("x-amz-checksum-crc32c") ? " crc" : ""));
                handler.handle(exchange);
            }
        });
        server.start();
        store = open(server.getAddress().getPort(), ObjectStoreContract.STALL_LIMIT);
    }

    private StoreCalls open(int port, Duration stallLimit) {
        return StoreCalls.open(
                S3Server.url("p"),
                S3Server.settingsFor("http://127.0.0.1:" + port),
                stallLimit,
                () -> nowNs.addAndGet(tickNs));
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            403 | RequestTimeTooSkewed | REFUSED     | the clock of this machine is wrong
            301 | PermanentRedirect    | REFUSED     | set object.store.region=eu-west-1
            400 | ExpiredToken         | REFUSED     | renew the credentials
            404 | Other                | REFUSED     | check object.store.endpoint
            400 | RequestTimeout       | UNAVAILABLE | responds 400 RequestTimeout
            503 | KMS.InternalFailure  | UNAVAILABLE | responds 503 KMS
            400 | KMS.Throttling       | UNAVAILABLE | throttles requests
            429 | TooManyRequests      | UNAVAILABLE | throttles requests
            503 | SlowDown             | UNAVAILABLE | throttles requests
            500 | InternalError        | UNAVAILABLE | responds 500 InternalError for *** with ***
            """)
    void anErrorIsExplainedAndNotRepeated(int status, String code, Failure.Kind kind, String message) {
        handler = exchange -> respondError(exchange, status, code);
        assertFails(kind, message, store.text("key", 10));
        assertEquals(List.of("GET /records/p/key"), requests);
    }

    @Test
    void anErrorThatIsCutShortIsNoRefusal() {
        handler = exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/xml");
            exchange.sendResponseHeaders(404, 100);
            exchange.getResponseBody().write("<Error><Code>NoSuch".getBytes(UTF_8));
            exchange.getResponseBody().flush();
            throw new IOException("the server closes the connection");
        };

        assertFails(UNAVAILABLE, "404", store.text("key", 10));
    }

    @Test
    void aListingThatTheServiceTakesForAnObjectPointsToTheEndpoint() {
        handler = exchange -> respondError(exchange, 404, "NoSuchKey");

        assertFails(REFUSED, "object.store.endpoint", store.list("", ""));
        assertFails(REFUSED, "object.store.endpoint", store.listFolders("", ""));
    }

    @Test
    void aMissingRightIsNamed() {
        handler = exchange -> respondError(exchange, 403, "AccessDenied");
        assertFails(REFUSED, "allow s3:PutObject on s3://records/p", store.put("key", "text"));
        assertFails(REFUSED, "allow s3:GetObject", store.get("key", 0, 1));
        assertFails(REFUSED, "allow s3:ListBucket", store.list("", ""));
        assertFails(REFUSED, "allow s3:DeleteObject", store.delete("key"));
    }

    @Test
    void anArchivedObjectIsNamed() {
        handler = exchange -> respondError(exchange, 403, "InvalidObjectState");
        assertFails(REFUSED, "the object a.log is archived", store.get("a.log", 0, 1));
    }

    @Test
    void anEndpointThatIsDownIsNamed() throws IOException {
        try (var portHolder = new Socket()) {
            portHolder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = portHolder.getLocalPort();
            try (var down = open(port, ObjectStoreContract.STALL_LIMIT)) {
                assertFails(UNAVAILABLE, "http://127.0.0.1:" + port + " cannot be reached", down.text("key", 10));
            }
        }
    }

    @Test
    void anotherRangeOrAPartOfItIsNoSuccess() {
        handler = exchange -> respond(exchange, 200, "12");
        assertFails(INVALID, "another range", store.get("key", 2, 2));
        handler = exchange -> {
            exchange.getResponseHeaders().add("Content-Range", "bytes 2-5/10");
            exchange.sendResponseHeaders(206, 4);
            exchange.getResponseBody().write(new byte[2]);
            exchange.getResponseBody().flush();
            throw new IOException("the server closes the connection");
        };
        assertFails(UNAVAILABLE, "has failed", store.get("key", 2, 4));
    }

    @Test
    void aListingContinuesAfterAnEmptyPage() {
        handler = exchange -> respond(
                exchange,
                200,
                "<ListBucketResult>%s</ListBucketResult>"
                        .formatted(
                                exchange.getRequestURI().getQuery().contains("continuation-token=next")
                                        ? "<Contents><Key>p/key</Key><Size>3</Size></Contents>"
                                        : "<IsTruncated>true</IsTruncated>"
                                                + "<NextContinuationToken>next</NextContinuationToken>"));
        assertEquals(new Listing(List.of(new Listing.Entry("key", 3)), false), value(store.list("", "")));
    }

    @Test
    void aListingIsNotCutOffSilently() {
        handler = exchange -> respond(exchange, 200, "<html><body>Please log in</body></html>");
        assertFails(UNAVAILABLE, "not a listing", store.list("", ""));

        var page = "<ListBucketResult><Contents><Key>p/key</Key><Size>3</Size></Contents>";
        handler = exchange -> respond(exchange, 200, page);
        assertFails(UNAVAILABLE, "has failed", store.list("", ""));

        handler = exchange ->
                respond(exchange, 200, page + "<NextContinuationToken>next</NextContinuationToken></ListBucketResult>");
        assertTrue(value(store.list("", "")).hasMore());
    }

    @ParameterizedTest
    @CsvSource({"verifies, crc", "ignores, md5", "refuses, md5"})
    void aLargeUploadHasAChecksumThatTheServerVerifies(String treatmentOfCrc, String expected) {
        handler = exchange -> {
            int crc = ObjectBody.of(exchange.getRequestBody().readAllBytes()).crc32c();
            var header = exchange.getRequestHeaders().getFirst("x-amz-checksum-crc32c");
            boolean isAccepted = header == null
                    || treatmentOfCrc.equals("ignores")
                    || (treatmentOfCrc.equals("verifies")
                            && ByteBuffer.wrap(Base64.getDecoder().decode(header))
                                            .getInt()
                                    == crc);
            if (isAccepted) exchange.sendResponseHeaders(200, -1);
            else respondError(exchange, 400, "BadDigest");
        };
        value(store.put("first", LARGE));
        assertTrue(requests.contains("DELETE /records/p/checks/checksum"), requests.toString());
        requests.clear();
        value(store.put("large", LARGE));
        value(store.put("small", "text"));
        assertEquals(List.of("PUT /records/p/large " + expected, "PUT /records/p/small md5"), requests);
    }

    @Test
    void theConnectionOfAStalledRequestIsClosed() throws IOException {

        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var stalled = open(silent.getLocalPort(), Duration.ofSeconds(1))) {
            var result = stalled.startPut("key", ObjectBody.of(new byte[4]));
            silent.setSoTimeout(120_000);
            try (var connection = silent.accept()) {
                connection.setSoTimeout(30_000);
                assertEquals('P', connection.getInputStream().read());
                tickNs = Duration.ofSeconds(1).toNanos();
                assertFails(UNAVAILABLE, "not responded for 1 s", stalled.await(result));
                assertThrowsExactly(SocketException.class, () -> {
                    connection.getInputStream().readAllBytes();
                    throw new SocketException("closed in order, not reset");
                });
            }
        }
    }

    private static void respondError(HttpExchange exchange, int status, String code) throws IOException {
        exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
        respond(
                exchange,
                status,
                "<Error><Code>%s</Code><Message>for %s\nwith %s</Message></Error>"
                        .formatted(code, S3Server.ACCESS_KEY_ID, S3Server.SECRET));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
}
