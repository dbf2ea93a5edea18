package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.jspecify.annotations.Nullable;

/// Two nodes with every kind of login. The administrator uses the first node, and users the HTTPS port of the
/// second.
final class LoginCluster implements AutoCloseable {

    static final String MODULES = "org.apache.kafka.common.security.";
    static final String PLAIN_MODULE = MODULES + "plain.PlainLoginModule required";
    static final String PLAIN_USERS = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
    static final String PASSWORD = "long-secret";

    /// What a user shows.
    ///
    /// @param authorization the header; empty with a certificate
    /// @param kafka         the settings of a Java client
    /// @param handle        the id of a delegation token, or the ticket of a console session
    record Credentials(HttpClient http, String authorization, Map<String, Object> kafka, String handle) {}

    private final Path directory = TempDirectories.createTemporary("logins");
    private final CertificateAuthority authority = CertificateAuthority.ofCluster("logins");
    private final Path certificate = SecureBroker.createServerCertificate(authority, directory);
    private final StubProvider provider = new StubProvider();
    private final ECKey oldKey = new ECKeyGenerator(Curve.P_256).generate();
    private final Path keys = directory.resolve("keys.json");
    private final Kdc kdc = new Kdc(directory);
    private final HttpClient https = https(null);
    private final int saslPort = Ports.free();
    private final int tlsPort = Ports.free();
    private final BrokerProcess second;
    final BrokerProcess first;
    final HttpApi admin;

    /// @param plainUsers the login module of PLAIN
    LoginCluster(String plainUsers) throws Exception {
        kdc.create("kafka/localhost");
        Files.writeString(keys, new JWKSet(List.of(provider.keys().getKeys().getFirst(), oldKey)).toString());
        first = start(PLAIN_USERS + "=" + plainUsers, Ports.free(), Ports.free(), List.of());
        second = start("""
                %s=%s
                listener.name.http.ssl.keystore.location=%s
                listener.name.http.ssl.client.auth=requested
                """.formatted(PLAIN_USERS, plainUsers, certificate), saslPort, tlsPort, first.invitation());
        admin = HttpApi.of(first);
        Await.until(
                "the REST API",
                () -> send(new Credentials(https, "", Map.of(), ""), "GET /api/v1/topics")
                                .statusCode()
                        == 200);
    }

    private BrokerProcess start(String more, int sasl, int tls, List<String> options) throws IOException {
        // with a detour, the node takes its listeners from the settings
        var setup = BrokerSetup.temporary(BrokerSetup.ACCESS_CONTROL, new BrokerSetup.Detour(sasl, sasl));
        var settings = """
                listeners=PLAINTEXT://%1$s,SASL_PLAINTEXT://127.0.0.1:%2$d,SSL://127.0.0.1:%3$d
                advertised.listeners=PLAINTEXT://%1$s,SASL_PLAINTEXT://localhost:%2$d,SSL://127.0.0.1:%3$d
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL
                listener.name.ssl.ssl.keystore.location=%4$s
                listener.name.ssl.ssl.client.auth=required
                ssl.keystore.type=PEM
                ssl.truststore.type=PEM
                ssl.truststore.location=%4$s
                ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/
                sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER,GSSAPI
                listener.name.sasl_plaintext.gssapi.sasl.jaas.config=%5$s
                sasl.kerberos.principal.to.local.rules=RULE:[1:$1]
                sasl.oauthbearer.jwks.endpoint.url=%6$s
                sasl.oauthbearer.jwks.endpoint.refresh.ms=10000
                sasl.oauthbearer.expected.issuer=%7$s
                sasl.oauthbearer.expected.audience=kafka
                sasl.oauthbearer.clock.skew.seconds=1
                http.oidc.issuer=%7$s
                http.oidc.client.id=console
                http.oidc.redirect.url=http://localhost/
                authorizer.groups.claim=groups
                cluster.session.timeout.ms=60000
                super.users=User:ANONYMOUS;Group:admins
                share.coordinator.state.topic.num.partitions=1
                group.consumer.session.timeout.ms=600000
                group.consumer.max.session.timeout.ms=600000
                """.formatted(
                        setup.bootstrap(),
                        sasl,
                        tls,
                        certificate,
                        kdc.loginModule("kafka/localhost"),
                        keys.toUri(),
                        provider.issuer);
        (settings + more)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> setup.settings().put(pair[0], pair[1]));
        return BrokerProcess.launch(new Millrace(), setup, options).awaitReady();
    }

    Credentials password(String user, String password, String mechanism) {
        var module = mechanism.equals("PLAIN") ? PLAIN_MODULE : MODULES + "scram.ScramLoginModule required";
        var header = "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
        return new Credentials(
                https,
                header,
                sasl(mechanism, "%s username=\"%s\" password=\"%s\";".formatted(module, user, password)),
                "");
    }

    Credentials accessToken(String user, Duration lifetime, String... groups) throws Exception {
        return bearer(provider.sign(user, lifetime, Map.of("aud", "kafka", "groups", List.of(groups))));
    }

    /// A token that is valid until [#withdrawOldKey].
    Credentials accessTokenOfOldKey(String user, Duration lifetime) throws Exception {
        return bearer(provider.sign(oldKey, user, lifetime, Map.of("aud", "kafka")));
    }

    /// The nodes notice it within ten seconds.
    void withdrawOldKey() throws IOException {
        Files.writeString(keys, provider.keys().toString());
    }

    private Credentials bearer(String token) {
        var kafka = sasl(
                "OAUTHBEARER", MODULES + "oauthbearer.OAuthBearerLoginModule required token=\"%s\";".formatted(token));
        kafka.put("sasl.login.callback.handler.class", StubProvider.FixedToken.class);
        return new Credentials(https, "Bearer " + token, kafka, "");
    }

    Credentials console(String user, Duration lifetime) throws Exception {
        var attempt = signOn("start", "", "");
        var request = URI.create(attempt.path("url").asText()).getRawQuery();
        var code = provider.sign(
                user, lifetime, Map.of("aud", "console", "nonce", StubProvider.parameter(request, "nonce")));
        var session = signOn(
                "finish",
                attempt.path("ticket").asText(),
                "code=%s&state=%s".formatted(code, StubProvider.parameter(request, "state")));
        return new Credentials(
                https,
                "Bearer " + session.path("token").asText(),
                Map.of(),
                session.path("ticket").asText());
    }

    /// A step of single sign-on at the first node.
    JsonNode signOn(String step, String ticket, String query) throws Exception {
        var request = HttpRequest.newBuilder(first.httpUri("/sso/" + step))
                .POST(BodyPublishers.ofString("{\"ticket\": \"%s\", \"query\": \"%s\"}".formatted(ticket, query)));
        var response = https.send(request.build(), BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return new ObjectMapper().readTree(response.body());
    }

    Credentials delegationToken(Credentials owner, Duration lifetime) throws Exception {
        var response = send(owner, "POST /api/v1/tokens {\"lifetime_ms\": %d}".formatted(lifetime.toMillis()));
        assertEquals(201, response.statusCode(), response.body());
        var token = new ObjectMapper().readTree(response.body());
        return delegationToken(
                token.path("token_id").asText(), token.path("token").asText());
    }

    Credentials delegationToken(String id, String secret) {
        var module = "%sscram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=true;"
                .formatted(MODULES, id, secret);
        return new Credentials(https, "Bearer " + secret, sasl("SCRAM-SHA-512", module), id);
    }

    Credentials kerberos(String user) throws Exception {
        kdc.create(user);
        var kafka = sasl("GSSAPI", kdc.loginModule(user));
        kafka.put("sasl.kerberos.service.name", "kafka");
        return new Credentials(https, "", kafka, "");
    }

    Credentials certificate(String user, Duration lifetime) throws Exception {
        var key = authority.issue(CertificateSubject.client(user), Instant.now(), lifetime);
        var file =
                Files.writeString(directory.resolve(user + ".pem"), key.toPem()).toString();
        Map<String, Object> kafka = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + tlsPort,
                "security.protocol",
                "SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                file,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                file);
        return new Credentials(https(key.toKeyStore(PASSWORD)), "", kafka, "");
    }

    private Map<String, Object> sasl(String mechanism, String module) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "localhost:" + saslPort,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module));
    }

    private HttpClient https(@Nullable KeyStore identity) throws Exception {
        var own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(identity, PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authority.toTrustStore());
        var tls = SSLContext.getInstance("TLS");
        tls.init(own.getKeyManagers(), trust.getTrustManagers(), null);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build();
    }

    /// @param line the method, the path and perhaps a body, with spaces between them
    HttpRequest.Builder request(Credentials user, String line) {
        var parts = line.split(" ", 3);
        return HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + second.setup().httpPort() + parts[1]))
                .method(parts[0], BodyPublishers.ofString(parts.length > 2 ? parts[2] : ""))
                .headers("Authorization", user.authorization(), "Content-Type", "application/json");
    }

    HttpResponse<String> send(Credentials user, String line) throws IOException, InterruptedException {
        return user.http().send(request(user, line).build(), BodyHandlers.ofString());
    }

    @Override
    public void close() throws KrbException {
        second.close();
        first.close();
        https.shutdownNow();
        provider.close();
        kdc.close();
        TempDirectories.delete(directory);
    }
}
