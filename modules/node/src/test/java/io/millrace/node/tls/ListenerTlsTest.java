package io.millrace.node.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.TlsSettings;
import io.millrace.http.MonitoringServer;
import io.millrace.http.PrometheusMetrics;
import io.millrace.http.Readiness;
import io.millrace.http.server.HttpListener;
import io.millrace.net.Loop;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListenerTlsTest {

    private static final String PASSWORD = "changeit";
    private static final InetSocketAddress CLIENT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    @TempDir
    private static Path dir;

    /// The same key and certificate in each format.
    @BeforeAll
    static void createStores() throws Exception {
        var server = CertificateAuthority.ofCluster("a test")
                .issue(CertificateSubject.server("localhost", List.of("localhost")), Instant.now(), Duration.ofDays(1));
        Files.writeString(dir.resolve("server.PEM"), server.toPem());
        store(server.toKeyStore(PASSWORD));
        var jks = KeyStore.getInstance("JKS");
        jks.load(null, null);
        jks.setKeyEntry(
                "server", server.key(), PASSWORD.toCharArray(), server.chain().toArray(Certificate[]::new));
        store(jks);
    }

    private static void store(KeyStore store) throws IOException, GeneralSecurityException {
        try (var out = Files.newOutputStream(dir.resolve("server." + store.getType()))) {
            store.store(out, PASSWORD.toCharArray());
        }
    }

    private static Map<String, String> settings(String type) {
        var settings = new HashMap<String, String>();
        settings.put("ssl.keystore.type", type);
        settings.put("ssl.keystore.location", dir.resolve("server." + type).toString());
        if (!type.equals("PEM")) settings.put("ssl.keystore.password", PASSWORD);
        return settings;
    }

    @ParameterizedTest
    @ValueSource(strings = {"PKCS12", "JKS", "PEM"})
    void everyFormatIsReadWithTheSettingsOfTheListener(String type) throws Exception {
        var settings = settings(type);
        settings.put("ssl.enabled.protocols", "TLSv1.2,TLSv1.3");
        settings.put("listener.name.external.ssl.enabled.protocols", "TLSv1.3");
        settings.put("ssl.client.auth", "required");
        var engine = ListenerTls.load("EXTERNAL", ConfigValues.of(settings)).createEngine(CLIENT);
        assertArrayEquals(new String[] {"TLSv1.3"}, engine.getEnabledProtocols());
        assertTrue(engine.getNeedClientAuth());
        assertEquals(false, engine.getUseClientMode());
    }

    @Test
    void aCertificateThatCannotBeReadIsAnErrorWithItsReason() {
        var settings = settings("PKCS12");
        settings.put("ssl.keystore.password", "wrong");
        var error = assertThrows(StartupException.class, () -> ListenerTls.load("EXTERNAL", ConfigValues.of(settings)));
        var message = String.valueOf(error.getMessage());
        assertTrue(message.startsWith("listener EXTERNAL: ") && message.contains("password was incorrect"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl.enabled.protocols", "ssl.cipher.suites"})
    void unknownProtocolsAndCipherSuitesAreAnError(String setting) {
        var settings = settings("PKCS12");
        settings.put(setting, "unknown");
        var error = assertThrows(StartupException.class, () -> ListenerTls.load("EXTERNAL", ConfigValues.of(settings)));
        assertTrue(String.valueOf(error.getMessage()).contains("unknown"), error.getMessage());
    }

    @Test
    void theRulesOfTheListenerSayWhoAClientIs() throws Exception {
        var settings = settings("PEM");
        var name = "CN=Ada,OU=Engines,O=Example";
        assertEquals("User:" + name, principal(settings, name));
        settings.put("ssl.principal.mapping.rules", "RULE:^CN=(.*?),OU=Engines.*$/$1/L");
        assertEquals("User:ada", principal(settings, name));
        assertEquals("User:ANONYMOUS", principal(settings, ""));
        var refusal = assertThrows(IllegalArgumentException.class, () -> principal(settings, "CN=Eve"));
        assertEquals("ssl.principal.mapping.rules has no rule for the certificate of 'CN=Eve'", refusal.getMessage());
        settings.put("listener.name.external.ssl.principal.mapping.rules", "nonsense");
        assertThrows(StartupException.class, () -> principal(settings, name));
    }

    private static String principal(Map<String, String> settings, String certificateName) throws StartupException {
        return ListenerTls.load("EXTERNAL", ConfigValues.of(settings))
                .principal(certificateName)
                .toString();
    }

    @Test
    void invalidChangesLeaveTheOldSettingsInUse() throws Exception {
        var settings = settings("PKCS12");
        var tls = ListenerTls.load("EXTERNAL", ConfigValues.of(settings));
        settings.put("ssl.enabled.protocols", "TLSv1.2");
        settings.put("ssl.keystore.password", "wrong");
        assertTrue(tls.findProblem(ConfigValues.of(settings)).orElse("").contains("password was incorrect"));
        tls.renew(ConfigValues.of(settings));
        assertEquals(2, enabledProtocols(tls));
        settings.put("ssl.keystore.password", PASSWORD);
        assertEquals(Optional.empty(), tls.findProblem(ConfigValues.of(settings)));
        tls.renew(ConfigValues.of(settings));
        assertEquals(1, enabledProtocols(tls));
    }

    @Test
    void newHttpConnectionsGetTheRenewedCertificate() throws Exception {
        var file = dir.resolve("http.pem");
        var authority = CertificateAuthority.ofCluster("a test");
        var subject = CertificateSubject.server("http", List.of("127.0.0.1"));
        var first = authority.issue(subject, Instant.now(), Duration.ofDays(1));
        Files.writeString(file, first.toPem());
        var values = ConfigValues.of(Map.of(
                "listener.name.http.ssl.keystore.type",
                "PEM",
                "listener.name.http.ssl.keystore.location",
                file.toString()));
        var tls = ListenerTls.load(TlsSettings.HTTP, values);
        try (var server =
                MonitoringServer.open("127.0.0.1", 0, tls, new PrometheusMetrics(), "", () -> Readiness.READY)) {
            assertEquals(first.certificate(), certificateOf(server, authority));
            var renewed = authority.issue(subject, Instant.now(), Duration.ofDays(2));
            Files.writeString(file, renewed.toPem());
            tls.renew(values);
            assertEquals(renewed.certificate(), certificateOf(server, authority));
        }
    }

    /// Metrics have the names of topics and groups.
    @Test
    void httpClientsNeedACertificateIfTheListenerRequiresIt() throws Exception {
        var authority = CertificateAuthority.ofCluster("a test");
        var subject = CertificateSubject.server("http", List.of("127.0.0.1"));
        var file = dir.resolve("protected.pem");
        Files.writeString(
                file,
                authority.issue(subject, Instant.now(), Duration.ofDays(1)).toPem());
        var issuer = Files.writeString(dir.resolve("issuer.pem"), CertifiedKey.toPem(authority.certificate()));
        var tls = ListenerTls.load(
                TlsSettings.HTTP,
                ConfigValues.of(Map.of(
                        "listener.name.http.ssl.keystore.type", "PEM",
                        "listener.name.http.ssl.keystore.location", file.toString(),
                        "listener.name.http.ssl.truststore.type", "PEM",
                        "listener.name.http.ssl.truststore.location", issuer.toString(),
                        "listener.name.http.ssl.client.auth", "required")));
        try (var server =
                MonitoringServer.open("127.0.0.1", 0, tls, new PrometheusMetrics(), "", () -> Readiness.READY)) {
            assertThrows(IOException.class, () -> certificateOf(server, authority));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP_1_1", "HTTP_2"})
    void anOpenHttpConnectionEndsWhenItsIssuerIsNoLongerTrusted(HttpClient.Version version) throws Exception {
        var authority = CertificateAuthority.ofCluster("a test");
        var key = authority.issue(
                CertificateSubject.server("http", List.of("127.0.0.1")), Instant.now(), Duration.ofDays(1));
        var file = Files.writeString(dir.resolve(version + ".pem"), key.toPem());
        Function<CertificateAuthority, ConfigValues> trusting = issuer -> ConfigValues.of(Map.of(
                "listener.name.http.ssl.keystore.type", "PEM",
                "listener.name.http.ssl.keystore.location", file.toString(),
                "listener.name.http.ssl.truststore.type", "PEM",
                "listener.name.http.ssl.truststore.certificates", CertifiedKey.toPem(issuer.certificate()),
                "listener.name.http.ssl.client.auth", "required"));
        var tls = ListenerTls.load(TlsSettings.HTTP, trusting.apply(authority));
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(key.toKeyStore(PASSWORD), PASSWORD.toCharArray());
        try (var server =
                        MonitoringServer.open("127.0.0.1", 0, tls, new PrometheusMetrics(), "", () -> Readiness.READY);
                var client = HttpClient.newBuilder()
                        .version(version)
                        .sslContext(trusting(authority, keys.getKeyManagers()))
                        .build()) {
            var page = URI.create(
                    "https://127.0.0.1:%d/metrics".formatted(server.address().getPort()));
            var request = HttpRequest.newBuilder(page).build();
            assertEquals(200, client.send(request, BodyHandlers.discarding()).statusCode());
            tls.renew(trusting.apply(CertificateAuthority.ofCluster("another test")));
            assertThrows(IOException.class, () -> client.send(request, BodyHandlers.discarding()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP_1_1", "HTTP_2"})
    void largeBodiesAreEncrypted(HttpClient.Version version) throws Exception {
        var authority = CertificateAuthority.ofCluster("a test");
        var file = dir.resolve("large.pem");
        var subject = CertificateSubject.server("http", List.of("127.0.0.1"));
        Files.writeString(
                file,
                authority.issue(subject, Instant.now(), Duration.ofDays(1)).toPem());
        var tls = ListenerTls.load(
                TlsSettings.HTTP,
                ConfigValues.of(Map.of(
                        "listener.name.http.ssl.keystore.type",
                        "PEM",
                        "listener.name.http.ssl.keystore.location",
                        file.toString())));
        var body = new byte[3_000_000];
        new Random(1).nextBytes(body);
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (var listener = HttpListener.bind(loopback, tls, 10);
                var client =
                        HttpClient.newBuilder().sslContext(trusting(authority)).build()) {
            listener.handle("/", exchange -> {
                var received = exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, received.length);
                exchange.getResponseBody().write(received);
            });
            listener.start();
            var echo = URI.create(
                    "https://127.0.0.1:%d/".formatted(listener.address().getPort()));
            for (int i = 0; i < 2; i++) {
                var request = HttpRequest.newBuilder(echo)
                        .version(version)
                        .POST(BodyPublishers.ofByteArray(body))
                        .build();
                var response = client.send(request, BodyHandlers.ofByteArray());
                assertEquals(version, response.version());
                assertArrayEquals(body, response.body());
            }
        }
    }

    /// Reads a page over a new connection. Returns the certificate of the server.
    private static Certificate certificateOf(MonitoringServer server, CertificateAuthority authority) throws Exception {
        var page = URI.create(
                "https://127.0.0.1:%d/health/live".formatted(server.address().getPort()));
        try (var client =
                HttpClient.newBuilder().sslContext(trusting(authority)).build()) {
            var response = client.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString());
            assertEquals(200, response.statusCode());
            return response.sslSession().orElseThrow().getPeerCertificates()[0];
        }
    }

    private static SSLContext trusting(CertificateAuthority authority, KeyManager... keys) throws Exception {
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authority.toTrustStore());
        var context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagers(), null);
        return context;
    }

    private static int enabledProtocols(ListenerTls tls) {
        return tls.createEngine(CLIENT).getEnabledProtocols().length;
    }

    /// The timers of a loop are not thread-safe, and the renewal is started by the thread that starts the node.
    @Test
    void theRenewalIsScheduledOnTheLoop() throws Exception {
        var values = ConfigValues.of(settings("PEM"));
        var loop = new RecordingLoop(new ArrayList<>(), new ArrayList<>());

        ListenerTls.load("EXTERNAL", values).startRenewal(loop, Runnable::run, () -> values);

        assertEquals(0, loop.timers().size());
        loop.tasks().forEach(Runnable::run);
        assertEquals(1, loop.timers().size());
    }

    private record RecordingLoop(List<Runnable> tasks, List<Runnable> timers) implements Loop {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer schedule(long delayNs, Runnable task) {
            timers.add(task);
            return () -> timers.remove(task);
        }

        @Override
        public void atIterationEnd(Runnable task) {
            tasks.add(task);
        }

        @Override
        public boolean inEventLoop() {
            return false;
        }

        @Override
        public int index() {
            return 0;
        }
    }
}
