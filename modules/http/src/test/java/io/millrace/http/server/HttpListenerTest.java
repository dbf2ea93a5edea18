package io.millrace.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends requests byte by byte over real sockets.
class HttpListenerTest {

    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofHours(1);

    @AutoClose
    private HttpListener listener;

    @BeforeEach
    void open() throws IOException {
        listener = HttpListener.bind(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                100,
                new Timeouts(LONG, LONG, LONG, LONG));
        listener.handle("/", HttpListenerTest::echo);
        listener.handle("/unread", exchange -> exchange.sendResponseHeaders(403, -1));
        listener.handle("/failing", _ -> {
            throw new IllegalStateException("as the test wants it");
        });
        listener.handle("/streamed", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            for (var part : new String[] {"one", "two"}) {
                exchange.getResponseBody().write(part.getBytes(ISO_8859_1));
                exchange.getResponseBody().flush();
            }
        });
        listener.start();
    }

    /// Responds with the method, the path and the body of the request.
    private static void echo(HttpExchange exchange) throws IOException {
        var body = exchange.getRequestBody().readAllBytes();
        var text = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + new String(body, ISO_8859_1);
        exchange.sendResponseHeaders(200, text.length());
        exchange.getResponseBody().write(text.getBytes(ISO_8859_1));
    }

    private Socket connect() throws IOException {
        var socket = new Socket();
        socket.connect(listener.address(), 30_000);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /// Sends bytes, and reads until the server closes the connection.
    private String send(String bytes) throws IOException {
        try (var socket = connect()) {
            socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    /// The handler responds when its watch completes.
    private void handleWatched(Semaphore started, Semaphore ended) {
        listener.handle("/watched", exchange -> {
            var watch = ClientWatch.of(exchange).start();
            if (!watch.isDone()) started.release();
            watch.join();
            ended.release();
            echo(exchange);
        });
    }

    @Test
    void aHandlerThatWaitsLearnsThatItsClientHasGone() throws Exception {
        var started = new Semaphore(0);
        var ended = new Semaphore(0);
        handleWatched(started, ended);
        try (var socket = connect()) {
            socket.getOutputStream().write("GET /watched HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
            assertTrue(started.tryAcquire(30, TimeUnit.SECONDS));
            assertEquals(0, ended.availablePermits());
        }
        assertTrue(ended.tryAcquire(30, TimeUnit.SECONDS));
    }

    @Test
    void aWatchLosesNothingOfTheNextRequest() throws Exception {
        var started = new Semaphore(0);
        handleWatched(started, new Semaphore(0));
        try (var socket = connect()) {
            socket.getOutputStream().write("GET /watched HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
            assertTrue(started.tryAcquire(30, TimeUnit.SECONDS));
            socket.getOutputStream()
                    .write("GET /next HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n".getBytes(ISO_8859_1));
            var responses = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertTrue(responses.endsWith("\r\nGET /next "), responses);
        }
    }

    private static int count(String text, String part) {
        return text.split(Pattern.quote(part), -1).length - 1;
    }

    @Test
    void requestsOfAConnectionAreAnsweredInOrder() throws IOException {
        var responses = send("""
            POST /a HTTP/1.1\r
            Host: a\r
            Content-Length: 3\r
            \r
            xyzPOST /b HTTP/1.1\r
            Host: a\r
            Transfer-Encoding: chunked\r
            \r
            2;name=value\r
            uv\r
            1\r
            w\r
            0\r
            Trailer: t\r
            \r
            GET /c HTTP/1.1\r
            Host: a\r
            Connection: close\r
            \r
            """);
        assertEquals(3, count(responses, "HTTP/1.1 200 OK\r\n"), responses);
        assertTrue(responses.contains("\r\n\r\nPOST /a xyzHTTP/1.1"), responses);
        assertTrue(responses.contains("\r\n\r\nPOST /b uvwHTTP/1.1"), responses);
        assertTrue(responses.endsWith("\r\n\r\nGET /c "), responses);
    }

    @Test
    void aBodyOfUnknownLengthIsSentInChunks() throws IOException {
        var response = send("GET /streamed HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertTrue(response.endsWith("\r\n\r\n3\r\none\r\n3\r\ntwo\r\n0\r\n\r\n"), response);
        assertTrue(send("GET /streamed HTTP/1.0\r\n\r\n").endsWith("\r\n\r\nonetwo"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Host: a\r\nHost: b\r\n"})
    void aRequestHasExactlyOneHost(String hosts) throws IOException {
        assertTrue(
                send("GET / HTTP/1.1\r\n" + hosts + "Connection: close\r\n\r\n").startsWith("HTTP/1.1 400 "));
    }

    @Test
    void aTargetKeepsItsBytes() throws IOException {
        var response = send("GET /a?key=\u00e2\u0082\u00ac HTTP/1.0\r\n\r\n");
        assertTrue(response.endsWith("GET /a?key=%e2%82%ac "), response);
    }

    /// Java's client would escape the target. curl reads it from its input, so the locale does not matter.
    @Test
    @Tag("full")
    void aTargetKeepsItsBytesWithHttp2() throws IOException {
        var curl = new ProcessBuilder("curl", "-sS", "-m", "60", "--noproxy", "*", "--http2-prior-knowledge", "-K", "-")
                .redirectErrorStream(true)
                .start();
        try (var options = curl.outputWriter(UTF_8)) {
            options.write("url = http://127.0.0.1:%d/a?key=€\n"
                    .formatted(listener.address().getPort()));
        }
        assertEquals("GET /a?key=%e2%82%ac ", new String(curl.getInputStream().readAllBytes(), UTF_8));
    }

    @Test
    void headHasNoBody() throws IOException {
        var response = send("HEAD /a HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertFalse(response.contains("/a"), response);
        assertTrue(response.contains("Content-Length: 8\r\n"), response);
        assertTrue(response.startsWith("HTTP/1.1 200"), response);
    }

    @Test
    void aClientIsToldWhenToSendTheBody() throws IOException {
        try (var socket = connect()) {
            var out = socket.getOutputStream();
            out.write(
                    "POST /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\nConnection: close\r\n\r\n"
                            .getBytes(ISO_8859_1));
            var expected = "HTTP/1.1 100 Continue\r\n\r\n";
            assertEquals(expected, new String(socket.getInputStream().readNBytes(expected.length()), ISO_8859_1));
            out.write('x');
            assertTrue(new String(socket.getInputStream().readAllBytes(), ISO_8859_1).endsWith("POST /a x"));
        }
    }

    /// The server asks for the body when it has read the headers, so no byte of the body can arrive with them.
    @Test
    void theFirstChunkMayArriveAfterTheHeaders() throws IOException {
        try (var socket = connect()) {
            var out = socket.getOutputStream();
            out.write("POST /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n"
                    .getBytes(ISO_8859_1));
            socket.getInputStream().readNBytes("HTTP/1.1 100 Continue\r\n\r\n".length());
            out.write("3\r\nxyz\r\n0\r\n\r\n".getBytes(ISO_8859_1));
            socket.shutdownOutput();
            var responses = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertTrue(responses.endsWith("POST /a xyz"), responses);
            assertEquals(1, count(responses, "HTTP/1.1 "), responses);
        }
    }

    @Test
    void theRestOfABodyThatCouldNotBeReadIsNoRequest() throws IOException {
        listener.handle("/refusing", exchange -> {
            assertThrows(IOException.class, exchange.getRequestBody()::readAllBytes);
            exchange.sendResponseHeaders(400, -1);
        });
        var responses = send("""
            POST /refusing HTTP/1.1\r
            Host: a\r
            Transfer-Encoding: chunked\r
            \r
            x\r
            \r
            0\r
            \r
            GET /hidden HTTP/1.1\r
            Host: a\r
            Connection: close\r
            \r
            """);
        assertEquals(1, count(responses, "HTTP/1.1 "), responses);
        assertTrue(responses.contains("Connection: close\r\n"), responses);
    }

    /// Closing the connection at once would destroy the response on its way.
    @Test
    void aClientThatGoesOnSendingGetsTheResponse() throws IOException {
        var head = "POST /unread HTTP/1.1\r\nHost: a\r\nContent-Length: 2000000\r\n\r\n";
        assertTrue(send(head + "x".repeat(2_000_000)).startsWith("HTTP/1.1 403 Forbidden\r\n"));
    }

    @Test
    void aFailingHandlerClosesOnlyItsConnection() throws IOException {
        assertEquals("", send("GET /failing HTTP/1.1\r\nHost: a\r\n\r\n"));
        assertTrue(
                send("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n").startsWith("HTTP/1.1 200 "));
    }

    /// A proxy before this server could take these for other requests than the server does.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 3\r\nTransfer-Encoding: chunked",
                "Content-Length: 3\r\nContent-Length: 4",
                "Content-Length: 3, 3",
                "Content-Length: +3",
                "Content-Length: 99999999999999999999",
                "Transfer-Encoding: chunked, identity",
                "Content-Length : 3",
                "A: b\r\n Content-Length: 3",
                "A: b\nContent-Length: 3",
                "A: b\rContent-Length: 3",
                "A: \0"
            })
    void ambiguousRequestsAreRefused(String headers) throws IOException {
        var response = send("POST /a HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n\r\nxyz");
        assertTrue(response.matches("(?s)HTTP/1.1 (400|501) .*Connection: close\r\n.*"), response);
        assertEquals(1, count(response, "HTTP/1.1"), response);
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET / HTTP/2.0", "GET /", "G(T / HTTP/1.1", "GET //x/y HTTP/1.1", "\0"})
    void otherFirstLinesAreRefused(String line) throws IOException {
        assertTrue(send(line + "\r\nHost: a\r\n\r\n").matches("(?s)HTTP/1.1 (400|426|505) .*"));
    }

    /// A proxy may take them for a part of the value, or for the end of the line.
    @ParameterizedTest
    @ValueSource(strings = {"\13", "\f", "\r", "\34"})
    void controlCharactersAreNoBlanks(String control) throws IOException {
        var start = "POST /a HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding:";
        assertTrue(send(start + control + "chunked\r\n\r\n0\r\n\r\n").startsWith("HTTP/1.1 400"));
        assertEquals("", send(start + "chunked\r\n\r\n0" + control + "\r\n\r\n"));
        assertEquals("", send(start + "chunked\r\n\r\n0;a" + control + "b\r\n\r\n"));
    }

    @Test
    void anInvalidChunkEndsTheConnection() throws IOException {
        assertEquals("", send("POST /a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n-1\r\nx"));
        assertEquals("", send("POST /a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nxyz\r\n"));
    }

    @Test
    void aConnectionBeyondTheLimitReplacesAnUnusedConnection() throws IOException {
        try (var unused = connect()) {
            unused.getOutputStream().write("GET /a HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
            assertEquals('H', unused.getInputStream().read());
            listener.setMaxConnections(1);

            assertTrue(send("GET /b HTTP/1.1\r\nHost: a\r\n\r\n").startsWith("HTTP/1.1 200"));
            assertTrue(send("GET /c HTTP/1.1\r\nHost: a\r\n\r\n").startsWith("HTTP/1.1 200"));
            assertTrue(new String(unused.getInputStream().readAllBytes(), ISO_8859_1).startsWith("TTP/1.1 200"));
        }
    }

    private void reopen(Timeouts timeouts) throws IOException {
        listener.close();
        listener = HttpListener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, 100, timeouts);
        listener.handle("/", HttpListenerTest::echo);
        listener.start();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\nA: ",
                "GET / HTTP/1.1\r\nHost: a\r\n\r\nGET /",
                "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9999\r\n\r\n"
            })
    void aSlowClientCannotExtendTheDeadline(String start) throws IOException {
        reopen(new Timeouts(SHORT, SHORT, SHORT, SHORT));
        try (var socket = connect()) {
            socket.getOutputStream().write(start.getBytes(ISO_8859_1));
            assertThrows(IOException.class, () -> {
                for (int i = 0; i < 1_000; i++) {
                    socket.getOutputStream().write('x');
                    Thread.sleep(20); // the pace of the slow client
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\n"})
    void aReadThatIsBlockedAtTheDeadlineEnds(String start) throws IOException {
        reopen(new Timeouts(start.isEmpty() ? SHORT : LONG, LONG, LONG, SHORT));
        assertEquals("", send(start));
    }

    @Test
    void aClientThatDoesNotReadLosesItsConnection() throws Exception {
        reopen(new Timeouts(LONG, LONG, LONG, SHORT));
        var failure = new CompletableFuture<IOException>();
        listener.handle("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            failure.complete(assertThrows(IOException.class, () -> {
                while (true) exchange.getResponseBody().write(new byte[1 << 20]);
            }));
        });
        try (var socket = connect()) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
            assertInstanceOf(SocketTimeoutException.class, failure.get(30, TimeUnit.SECONDS));
            assertFalse(new String(socket.getInputStream().readAllBytes(), ISO_8859_1).endsWith("\r\n0\r\n\r\n"));
        }
    }

    @Test
    void aRequestMayWaitForLongerThanAnIdleConnection() throws IOException {
        reopen(new Timeouts(LONG, SHORT, SHORT, SHORT));
        listener.handle("/waiting", exchange -> {
            var gone = ClientWatch.of(exchange).start();
            assertTrue(send("GET /idle HTTP/1.1\r\nHost: a\r\n\r\n").endsWith("GET /idle "));
            exchange.sendResponseHeaders(gone.isDone() ? 500 : 204, -1);
        });
        assertTrue(send("GET /waiting HTTP/1.0\r\n\r\n").startsWith("HTTP/1.1 204"));
    }

    /// RFC 9112, section 3, allows it.
    @Test
    void severalSpacesInTheFirstLineCountAsOne() throws IOException {
        assertTrue(send("GET  /a HTTP/1.0\r\n\r\n").endsWith("GET /a "));
    }

    @Test
    void anUpgradeIsIgnored() throws IOException {
        var response = send("""
            POST /a HTTP/1.1\r
            Host: a\r
            Connection: Upgrade, HTTP2-Settings, close\r
            Upgrade: h2c\r
            HTTP2-Settings: \r
            \r
            """);
        assertTrue(response.startsWith("HTTP/1.1 200 "), response);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a%2Fb", "/a%25", "/%2E%2E/a", "/a;b", "/a%5Cb", "/a//b", "/a%0Ab?c=%00"})
    void namesInAPathStayAsTheyAre(String path) throws IOException {
        var response = send("GET /groups" + path + " HTTP/1.0\r\n\r\n");
        assertTrue(response.endsWith("GET /groups" + path + " "), response);
    }

    @Test
    void randomBytesDoNotDisturbOthers() throws IOException {
        long seed = Seeds.any();
        var random = new Random(seed);
        var parts = new String[] {
            "GET ", "POST ", "/a", " HTTP/1.1", "\r\n", "\n", "Content-Length: ", "3", "\r\n\r\n", "chunked",
            "Transfer-Encoding: ", ":", " ", "\0", "x", "0\r\n", "Expect: 100-continue", "Connection: close", ";", "ff"
        };
        for (int i = 0; i < 300; i++) {
            var bytes = new StringBuilder();
            for (int n = random.nextInt(12); n >= 0; n--) bytes.append(parts[random.nextInt(parts.length)]);
            try (var socket = connect()) {
                socket.getOutputStream().write(bytes.toString().getBytes(ISO_8859_1));
                socket.shutdownOutput();
                var response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
                assertTrue(response.isEmpty() || response.startsWith("HTTP/1.1 "), () -> "seed " + seed + ": " + bytes);
            }
        }
        assertTrue(
                send("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n").startsWith("HTTP/1.1 200 "),
                "seed " + seed);
    }

    /// A node starts again in the same process after a recovery of the quorum.
    @Test
    void thePortIsFreeWhenTheListenerIsClosed() throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        for (int round = 0; round < 200; round++) {
            try (var reopened = HttpListener.bind(address, null, 1)) {
                address = reopened.address();
                reopened.start();
                try (var client = new Socket(address.getAddress(), address.getPort())) {
                    client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
                    assertEquals('H', client.getInputStream().readAllBytes()[0]);
                }
            }
        }
    }
}
