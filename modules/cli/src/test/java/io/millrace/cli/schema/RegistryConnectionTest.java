package io.millrace.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.command.CommandException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegistryConnectionTest {

    private static final AdminClientConfig LOGIN = new AdminClientConfig(Map.of(
            "bootstrap.servers",
            "127.0.0.1:1",
            "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"a\" password=\"b\";"));

    /// Method, path, and whether there was a login.
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private HttpServer server;
    private List<URI> urls;

    /// A registry of the cluster `development`.
    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            boolean hasLogin = exchange.getRequestHeaders().containsKey("Authorization");
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + hasLogin);
            var body = "{\"scope\":{\"path\":[],\"clusters\":{\"kafka-cluster\":\"development\"}}}".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        urls = List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void anotherClusterGetsNeitherLoginNorRequest() {
        try (var connection = new RegistryConnection(urls, "production", LOGIN)) {
            assertThrows(CommandException.class, () -> connection.send("DELETE", "/subjects/a", null));
        }
        assertEquals(List.of("GET /v1/metadata/id false"), requests);
    }

    @Test
    void theRightClusterIsCheckedOnce() throws CommandException {
        try (var connection = new RegistryConnection(urls, "development", LOGIN)) {
            connection.get("/subjects");
            connection.get("/config");
        }
        assertEquals(List.of("GET /v1/metadata/id false", "GET /subjects true", "GET /config true"), requests);
    }

    @Test
    void aLoginLeavesTheMachineOnlyWithEncryption() {
        assertTrue(RegistryConnection.hidesLogin(URI.create("https://192.0.2.1:9644")));
        assertTrue(RegistryConnection.hidesLogin(URI.create("http://[::1]:9644")));
        assertFalse(RegistryConnection.hidesLogin(URI.create("http://192.0.2.1:9644")));
    }

    @Test
    void aPortForTheMachineOfANodeIsNotThatOfThisMachine() {
        var remote = new Node(1, "192.0.2.1", 9092);
        assertFalse(RegistryOptions.isReachable("127.0.0.1:9644", remote));
        assertTrue(RegistryOptions.isReachable("0.0.0.0:9644", remote));
        assertTrue(RegistryOptions.isReachable("127.0.0.1:9644", new Node(1, "127.0.0.1", 9092)));
    }
}
