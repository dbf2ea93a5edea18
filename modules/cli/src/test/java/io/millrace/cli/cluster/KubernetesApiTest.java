package io.millrace.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Against an HTTPS server with the certificate of an authority, as Kubernetes has it.
class KubernetesApiTest {

    private static final CertificateAuthority AUTHORITY =
            CertificateAuthority.ofCluster("millrace-token-of-a-test-that-nobody-can-guess");

    private record Response(int status, String body) {}

    @TempDir
    private Path serviceAccount;

    private final List<String> requests = new CopyOnWriteArrayList<>();

    /// The last one is repeated.
    private final Queue<Response> responses = new ArrayDeque<>();

    private HttpsServer server;

    @BeforeEach
    void start() throws Exception {
        Files.writeString(serviceAccount.resolve("token"), "secret\n");
        Files.writeString(serviceAccount.resolve("namespace"), "queues");
        Files.writeString(serviceAccount.resolve("ca.crt"), CertifiedKey.toPem(AUTHORITY.certificate()));
        var key = AUTHORITY.issue(
                CertificateSubject.server("api", List.of("127.0.0.1")), Instant.now(), Duration.ofDays(1));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(key.toKeyStore("password"), "password".toCharArray());
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            var response = responses.size() > 1 ? responses.remove() : responses.element();
            var body = response.body().getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status(), body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void itAsksWithTheTokenOfTheServiceAccountForTheSetInItsNamespace() throws Exception {
        responses.add(new Response(200, "{\"spec\":{\"replicas\":2}}"));
        var ordinals = ordinals().orElseThrow();
        assertEquals(List.of("/apis/apps/v1/namespaces/queues/statefulsets/millrace Bearer secret"), requests);
        assertTrue(ordinals.contains(0) && ordinals.contains(1));
        assertFalse(ordinals.contains(2));
        assertFalse(ordinals.isEmpty());
    }

    @Test
    void theFirstPodMayHaveAnotherOrdinalThanZero() throws Exception {
        responses.add(new Response(200, "{\"spec\":{\"replicas\":2,\"ordinals\":{\"start\":5}}}"));
        assertEquals(new KubernetesApi.Ordinals(5, 7), ordinals().orElseThrow());
    }

    @Test
    void aDeletedSetHasNoOrdinals() throws Exception {
        responses.add(new Response(404, "{\"message\":\"statefulsets.apps \\\"millrace\\\" not found\"}"));
        assertEquals(Optional.empty(), ordinals());
    }

    @Test
    void anOverloadedApiIsAskedAgain() throws Exception {
        responses.add(new Response(503, "overloaded"));
        responses.add(new Response(200, "{\"spec\":{\"replicas\":0}}"));
        assertTrue(ordinals().orElseThrow().isEmpty());
        assertEquals(2, requests.size());
    }

    @Test
    void aRefusalIsReportedWithItsReason() {
        responses.add(new Response(403, "{\"message\":\"statefulsets.apps is forbidden\"}"));
        var refused = assertThrows(CommandException.class, this::ordinals);
        assertTrue(
                String.valueOf(refused.getMessage()).endsWith("statefulsets.apps is forbidden"), refused.getMessage());
        assertFalse(KubernetesApi.isOutage(refused));
        assertEquals(1, requests.size());
    }

    @Test
    void aLastingOverloadIsAnOutage() {
        responses.add(new Response(503, "overloaded"));
        var failure = assertThrows(CommandException.class, () -> ordinals(Duration.ZERO));
        assertEquals(ExitCode.FAILED, failure.exitCode());
        assertTrue(KubernetesApi.isOutage(failure));
    }

    @Test
    void aResponseWithoutReplicasIsNoPermissionToRemoveTheNode() {
        for (var body : List.of("{}", "[]", "{\"spec\":{\"replicas\":\"2\"}}", "no JSON")) {
            responses.clear();
            responses.add(new Response(200, body));
            assertThrows(CommandException.class, this::ordinals, body);
        }
    }

    @Test
    void aServerOfAnotherAuthorityGetsNoToken() throws Exception {
        responses.add(new Response(200, "{\"spec\":{\"replicas\":0}}"));
        var other = CertificateAuthority.ofCluster("another " + "millrace-token-of-a-test-that-nobody-can-guess");
        Files.writeString(serviceAccount.resolve("ca.crt"), CertifiedKey.toPem(other.certificate()));
        var failure = assertThrows(CommandException.class, () -> ordinals(Duration.ZERO));
        assertEquals(ExitCode.UNREACHABLE, failure.exitCode());
        assertTrue(KubernetesApi.isOutage(failure));
        assertEquals(List.of(), requests);
    }

    @Test
    void terminatingPodsAreOrderedByTimeAndThenByName() throws Exception {
        responses.add(new Response(200, """
                {"items":[{"metadata":{"name":"m-0"}},
                  {"metadata":{"name":"m-2","deletionTimestamp":"2026-01-01T10:00:05Z"}},
                  {"metadata":{"name":"m-1","deletionTimestamp":"2026-01-01T10:00:05Z"}},
                  {"metadata":{"name":"m-3","deletionTimestamp":"2026-01-01T10:00:04Z"}}]}"""));
        try (var api = open(Duration.ZERO)) {
            assertEquals(List.of(), api.terminatingBefore("m-3"));
            assertEquals(List.of("m-3", "m-1"), api.terminatingBefore("m-2"));
            assertEquals(List.of("m-3", "m-1", "m-2"), api.terminatingBefore("m-0"));
        }
    }

    @Test
    void outsideOfAPodThereIsNoApi() {
        var failure =
                assertThrows(CommandException.class, () -> KubernetesApi.open(Map.of(), serviceAccount, Duration.ZERO));
        assertTrue(String.valueOf(failure.getMessage()).contains("KUBERNETES_SERVICE_HOST"), failure.getMessage());
    }

    private Optional<KubernetesApi.Ordinals> ordinals() throws Exception {
        return ordinals(Duration.ofSeconds(30));
    }

    private Optional<KubernetesApi.Ordinals> ordinals(Duration retryTime) throws Exception {
        try (var api = open(retryTime)) {
            return api.ordinals("millrace");
        }
    }

    private KubernetesApi open(Duration retryTime) throws CommandException {
        var port = Integer.toString(server.getAddress().getPort());
        var environment = Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", port);
        return KubernetesApi.open(environment, serviceAccount, retryTime);
    }
}
