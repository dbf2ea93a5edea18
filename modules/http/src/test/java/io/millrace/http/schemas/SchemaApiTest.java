package io.millrace.http.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.millrace.client.Failure;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.security.KafkaSessions;
import io.millrace.http.server.HttpListener;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.UserText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaApiTest {

    /// More than are processed at once.
    private static final int SLOW_CLIENTS = 65;

    @Test
    void clientsThatDoNotSendTheirBodiesDoNotKeepOthersWaiting() throws Exception {
        var topic = new SchemasInMemory();
        var opened = new CountDownLatch(SLOW_CLIENTS);
        var store = new SchemaStore(topic, topic, "1.0", () -> true);
        var api = new SchemaApi(
                _ -> {
                    opened.countDown();
                    return topic;
                },
                store,
                AccessPolicy.DEFAULT,
                _ -> {});
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        var sockets = new ArrayList<Socket>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                AutoCloseable _ = () -> stop(server, sockets)) {
            server.setExecutor(threads);
            server.createContext("/", api::handle);
            server.start();
            var address = server.getAddress();
            for (int i = 0; i < SLOW_CLIENTS; i++) {
                sockets.add(send(
                        address, "POST /subjects/a/versions HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n"));
            }
            assertTrue(opened.await(20, TimeUnit.SECONDS));
            try (var other = send(address, "GET /subjects HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
                other.setSoTimeout(30_000);
                assertEquals(
                        "HTTP/1.1 200 OK", new String(other.getInputStream().readNBytes(15), UTF_8));
            }
        }
    }

    /// A page whose name points to this node can send such a header, and the session is anonymous.
    @ParameterizedTest
    @ValueSource(
            strings = {"", "Authorization:\r\n", "Authorization: \t \r\n", "Authorization:\r\nAuthorization: x\r\n"})
    void anEmptyAuthorizationHeaderDoesNotLetAnotherSiteIn(String authorization) throws IOException {
        var topic = new SchemasInMemory();
        var api = new SchemaApi(
                _ -> topic, new SchemaStore(topic, topic, "1.0", () -> true), AccessPolicy.DEFAULT, _ -> {});
        try (var listener = HttpListener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, 10)) {
            listener.handle("/", api::handle);
            listener.start();
            var request = "GET /subjects HTTP/1.1\r\nHost: site.example\r\n" + authorization + "\r\n";
            try (var page = send(listener.address(), request)) {
                page.setSoTimeout(20_000);
                assertEquals("HTTP/1.1 403", new String(page.getInputStream().readNBytes(12), UTF_8));
            }
        }
    }

    @Test
    void aLoginThatEndsBeforeTheBodyArrivesIsRefused() throws Exception {
        var topic = new SchemasInMemory();
        var opened = new CountDownLatch(1);
        var hasEnded = new AtomicBoolean();
        KafkaSessions sessions = _ -> {
            if (hasEnded.get()) throw Problem.of(new Failure.SessionEnded());
            opened.countDown();
            return topic;
        };
        var api = new SchemaApi(
                sessions, new SchemaStore(topic, topic, "1.0", () -> true), AccessPolicy.DEFAULT, _ -> {});
        try (var listener = HttpListener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, 10)) {
            listener.handle("/", api::handle);
            listener.start();
            var body = "{\"compatibility\": \"NONE\"}";
            var head = "PUT /config HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n";
            try (var client = send(listener.address(), head)) {
                assertTrue(opened.await(20, TimeUnit.SECONDS));
                hasEnded.set(true);
                client.getOutputStream().write(body.getBytes(UTF_8));
                client.setSoTimeout(20_000);
                assertEquals("HTTP/1.1 401", new String(client.getInputStream().readNBytes(12), UTF_8));
            }
        }
    }

    private static void stop(HttpServer server, List<Socket> clients) throws IOException {
        for (var client : clients) client.close();
        server.stop(0);
    }

    private static Socket send(InetSocketAddress address, String request) throws IOException {
        var socket = new Socket(address.getAddress(), address.getPort());
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    @Test
    void aBodyMayBeAFileWithAByteOrderMark() {
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE))
            assertEquals("{}\n", SchemaApi.text((UserText.MARK + "{}\r\n").getBytes(encoding)));
    }
}
