package io.millrace.acceptance;

import static io.millrace.acceptance.LinkOperator.assertShows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Links log in at Apache Kafka with tickets of a real KDC and tokens of a real OpenID Connect server, from the
/// files that other clients use. Kafka ends each session after two seconds.
@MillraceOnly("Kafka has no links")
@Tag("nightly")
@Tag("links")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Weight(2)
@ResourceLock(Kdc.REALM)
class SourceLoginScenario {

    private static final Duration SESSION = Duration.ofSeconds(2);

    private final Path directory = TempDirectories.createTemporary("source-logins");
    private final Path nodeTemp = Files.createDirectory(directory.resolve("tmp"));
    private final Kdc kdc = new Kdc(directory);
    private final LinkOperator atMillrace = new LinkOperator("127.0.0.1:" + Ports.free());
    private final IdentityProvider provider;
    private final BrokerProcess kafka;
    private final ChildProcess node;

    SourceLoginScenario() throws Exception {
        for (var name : List.of("kafka/localhost", "ada", "bob", "outdated")) kdc.create(name);
        provider = new IdentityProvider(
                SecureBroker.createServerCertificate(CertificateAuthority.ofCluster("logins"), directory));
        kafka = startKafka();
        node = Millrace.start(
                directory,
                "listeners=PLAINTEXT://%s\nhttp.listen=off\nlog.dirs=%s\n"
                        .formatted(atMillrace.bootstrap(), directory.resolve("data")),
                "-Djava.security.krb5.conf=%s -Djava.io.tmpdir=%s".formatted(kdc.config(), nodeTemp));
    }

    private BrokerProcess startKafka() {
        var oauth = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,DETOUR:SASL_PLAINTEXT");
        settings.put("connections.max.reauth.ms", "" + SESSION.toMillis());
        settings.put("sasl.enabled.mechanisms", "GSSAPI,OAUTHBEARER");
        settings.put("sasl.kerberos.service.name", "kafka");
        settings.put("sasl.oauthbearer.jwks.endpoint.url", provider.keysUrl());
        settings.put("sasl.oauthbearer.expected.issuer", provider.issuer());
        settings.put("sasl.oauthbearer.expected.audience", "kafka");
        settings.put("listener.name.detour.gssapi.sasl.jaas.config", kdc.loginModule("kafka/localhost"));
        settings.put("listener.name.detour.oauthbearer.sasl.jaas.config", oauth + "LoginModule required;");
        settings.put(
                "listener.name.detour.oauthbearer.sasl.server.callback.handler.class",
                oauth + "ValidatorCallbackHandler");
        var options = List.of(
                "-Djava.security.krb5.conf=" + kdc.config(),
                "-Djavax.net.ssl.trustStore=" + directory.resolve("ca.p12"),
                "-Djavax.net.ssl.trustStorePassword=changeit",
                "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + provider.keysUrl());
        int port = Ports.free();
        return BrokerProcess.start(
                new ApacheKafka(Programs.jars("kafka-broker"), options), settings, new BrokerSetup.Detour(port, port));
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
        kafka.close();
        provider.close();
        kdc.close();
        TempDirectories.delete(directory);
    }

    @Test
    void kerberosAsJavaSpellsIt() throws Exception {
        create("java", "sasl.kerberos.service.name=kafka\nsasl.jaas.config=" + kdc.loginModule("ada"))
                .exits(0);
        assertCopies("java");
    }

    @Test
    void kerberosAsLibrdkafkaSpellsItLeavesNoKeysBehind() throws Exception {
        var keytab = Base64.getEncoder().encodeToString(Files.readAllBytes(kdc.keytab("bob")));
        create("native", """
                sasl.mechanisms=GSSAPI
                sasl.kerberos.principal=bob
                sasl.kerberos.keytab=bob.keytab
                sasl.kerberos.min.time.before.relogin=60000
                """).exits(0);
        assertCopies("native");

        assertFalse(node.errorLines().toString().contains(keytab));
        try (var files = Files.list(nodeTemp)) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.toString().endsWith(".keytab")).toList());
        }
    }

    @Test
    void clientCredentialsAsStrimziSpellsThem() throws Exception {
        create("strimzi", """
                sasl.mechanism=OAUTHBEARER
                sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
                sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required \
                  oauth.client.id="orders-app" oauth.client.secret="orders-app" oauth.token.endpoint.uri="%s" \
                  oauth.ssl.truststore.location="ca.p12" oauth.ssl.truststore.password="changeit" \
                  oauth.ssl.truststore.type="PKCS12";
                """.formatted(IdentityProvider.tokenUrl(provider.issuer())))
                .exits(0);
        assertCopies("strimzi");
    }

    @Test
    void clientCredentialsAsLibrdkafkaSpellsThem() throws Exception {
        create("oidc", oidc("hasty") + "https.ca.location=ca.pem").exits(0);
        assertCopies("oidc");
    }

    @Test
    void aFailedLoginSaysWhatToCheck() throws Exception {
        kdc.changeKeys("outdated");
        assertRefused("sasl.jaas.config=" + kdc.loginModule("outdated"), "got no Kerberos ticket");
        assertRefused("sasl.kerberos.principal=ada\nsasl.kerberos.keytab=bob.keytab", "no usable key");
        assertRefused(
                "sasl.kerberos.service.name=other\nsasl.jaas.config=" + kdc.loginModule("ada"), "other/localhost");
        assertRefused(oidc("hasty"), "https.ca.location");
        assertRefused(oidc("hunter2") + "https.ca.location=ca.pem", "HTTP status 401");
        assertRefused(
                "sasl.mechanism=OAUTHBEARER\nsasl.login.callback.handler.class="
                        + "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler",
                "link.iam.brokers");
        assertFalse(node.errorLines().toString().contains("hunter2"));
    }

    private String oidc(String secret) {
        return """
                sasl.mechanisms=OAUTHBEARER
                sasl.oauthbearer.method=oidc
                sasl.oauthbearer.client.id=hasty
                sasl.oauthbearer.client.secret=%s
                sasl.oauthbearer.token.endpoint.url=%s
                """.formatted(secret, IdentityProvider.tokenUrl(provider.issuer()));
    }

    private CliRun create(String name, String login) throws IOException {
        var file =
                Files.writeString(directory.resolve("client.properties"), "security.protocol=sasl_plaintext\n" + login);
        return atMillrace.type("link create %1$s --topics '%1$s*' --from %2$s --source-config %3$s"
                .formatted(name, kafka.detourBootstrap(), file));
    }

    private void assertRefused(String login, String advice) throws IOException {
        var error = create("refused", login).exits(1).err();
        System.out.println(error);
        assertShows(error, advice);
    }

    /// Copies for longer than sessions and the tokens of `hasty` last.
    private void assertCopies(String name) {
        var atKafka = new LinkOperator(kafka.bootstrap());
        atKafka.run("topic create " + name + " --partitions 1");
        var written = new ArrayList<String>();
        var end = Instant.now().plus(IdentityProvider.HASTY_LIFETIME).plus(SESSION);
        do {
            written.add("record-" + written.size());
            atKafka.produce(name, written.getLast()).exits(0);
            atMillrace.awaitValues(name, written);
        } while (Instant.now().isBefore(end));
        assertShows(atMillrace.run("link verify " + name), " 0 differences");
        atMillrace.run("link delete " + name + " --yes");
    }
}
