package io.millrace.acceptance;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// A broker on which clients can log in in every way. Each user may use only the topic with its own name, so the
/// topics that a client sees tell who it is.
///
/// | User | Logs in with |
/// |---|---|
/// | `ada` | SCRAM-SHA-256 |
/// | `bob`, and `björn` with the same topic | SCRAM-SHA-512 |
/// | `alice` | PLAIN |
/// | `orders-app`, `hasty` | tokens of the [IdentityProvider] |
/// | `billing` | a certificate |
///
/// The password of a user is its name and `-secret`.
final class SecureBroker implements AutoCloseable {

    static final List<String> USERS = List.of("ada", "bob", "alice", "orders-app", "hasty", "billing");

    private static final String STORE_PASSWORD = "changeit";
    private static final Duration VALIDITY = Duration.ofDays(1);

    /// Who issues the certificates of the servers and of `billing`.
    final CertificateAuthority authority = CertificateAuthority.ofCluster("acceptance");

    final Path directory = TempDirectories.createTemporary("secure-broker");
    final IdentityProvider provider;

    /// Everybody may use it, and do everything.
    final String openAddress = "127.0.0.1:" + Ports.free();

    /// With TLS and SASL.
    final String loginAddress = "127.0.0.1:" + Ports.free();

    /// With TLS, for clients with a certificate.
    final String certificateAddress = "127.0.0.1:" + Ports.free();

    final ChildProcess process;

    SecureBroker() throws Exception {
        createCertificates();
        provider = new IdentityProvider(directory.resolve("server.pem"));
        process = Millrace.start(
                directory,
                settings(),
                "-Djavax.net.ssl.trustStore=%s -Djavax.net.ssl.trustStorePassword=%s"
                        .formatted(directory.resolve("ca.p12"), STORE_PASSWORD));
        createUsers();
    }

    private void createCertificates() throws Exception {
        createServerCertificate(authority, directory);
        var client = authority.issue(CertificateSubject.client("billing"), Instant.now(), VALIDITY);
        Files.writeString(directory.resolve("client.pem"), client.toPem());
    }

    /// Writes `ca.pem`, `ca.p12` and `server.pem`, and returns the last.
    static Path createServerCertificate(CertificateAuthority authority, Path directory) throws Exception {
        Files.writeString(directory.resolve("ca.pem"), CertifiedKey.toPem(authority.certificate()));
        try (var out = Files.newOutputStream(directory.resolve("ca.p12"))) {
            authority.toTrustStore().store(out, STORE_PASSWORD.toCharArray());
        }
        var server = CertificateSubject.server("localhost", List.of("127.0.0.1"));
        return Files.writeString(
                directory.resolve("server.pem"),
                authority.issue(server, Instant.now(), VALIDITY).toPem());
    }

    private String settings() {
        return """
                listeners=PLAINTEXT://%s,SASL_SSL://%s,SSL://%s
                http.listen=off
                log.dirs=%s
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                listener.name.ssl.ssl.client.auth=required
                listener.name.ssl.ssl.truststore.type=PEM
                listener.name.ssl.ssl.truststore.location=%s
                ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/
                sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER
                listener.name.sasl_ssl.plain.sasl.jaas.config=\
                    org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";
                sasl.oauthbearer.jwks.endpoint.url=%s
                sasl.oauthbearer.expected.issuer=%s
                sasl.oauthbearer.expected.audience=kafka
                sasl.oauthbearer.clock.skew.seconds=0
                """.formatted(
                        openAddress,
                        loginAddress,
                        certificateAddress,
                        directory.resolve("data"),
                        directory.resolve("server.pem"),
                        directory.resolve("ca.pem"),
                        provider.keysUrl(),
                        provider.issuer());
    }

    private void createUsers() {
        try (var admin = TestTopics.admin(openAddress)) {
            var topics =
                    USERS.stream().map(user -> new NewTopic(user, 1, (short) 1)).toList();
            TestTopics.get(admin.createTopics(topics).all());
            TestTopics.get(admin.alterUserScramCredentials(List.of(
                            withPassword("ada", ScramMechanism.SCRAM_SHA_256),
                            withPassword("bob", ScramMechanism.SCRAM_SHA_512),
                            withPassword("björn", ScramMechanism.SCRAM_SHA_512)))
                    .all());
            var acls = new ArrayList<AclBinding>();
            for (var user : USERS) acls.add(mayUse(user, user));
            acls.add(mayUse("björn", "bob"));
            TestTopics.get(admin.createAcls(acls).all());
        }
    }

    static AclBinding mayUse(String user, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static UserScramCredentialAlteration withPassword(String user, ScramMechanism mechanism) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), user + "-secret");
    }

    @Override
    public void close() {
        process.close();
        provider.close();
        TempDirectories.delete(directory);
    }
}
