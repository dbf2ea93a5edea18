package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginContext;
import javax.security.sasl.Sasl;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Logs in with tickets of a real KDC. Each user may use only the topic with its own name, so the topics that a
/// client sees tell who it is.
@Tag("full")
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(Kdc.REALM)
class KerberosScenario {

    private static final String RULES = "sasl.kerberos.principal.to.local.rules";

    private final Path directory = TempDirectories.createTemporary("kerberos");
    private final Kdc kdc = new Kdc(directory);
    private final String openAddress = "127.0.0.1:" + Ports.free();

    /// Of the service `kafka`, whose login module is in the settings.
    private final int port = Ports.free();

    /// Of the service `brief`, whose login module is in a JAAS file, and whose sessions are short.
    private final int briefPort = Ports.free();

    private final ChildProcess node;

    KerberosScenario() throws Exception {
        for (var name : List.of("kafka/localhost", "brief/localhost", "ada", "ETL/worker")) kdc.create(name);
        var jaas = Files.writeString(
                directory.resolve("jaas.conf"), "KafkaServer { %s };".formatted(kdc.loginModule("brief/localhost")));
        var settings = """
                listeners=PLAINTEXT://%1$s,MAIN://127.0.0.1:%2$d,BRIEF://127.0.0.1:%3$d
                advertised.listeners=PLAINTEXT://%1$s,MAIN://localhost:%2$d,BRIEF://localhost:%3$d
                listener.security.protocol.map=PLAINTEXT:PLAINTEXT,MAIN:SASL_PLAINTEXT,BRIEF:SASL_PLAINTEXT
                http.listen=127.0.0.1:0
                log.dirs=%4$s
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS
                sasl.enabled.mechanisms=GSSAPI,SCRAM-SHA-256
                sasl.kerberos.service.name=kafka
                sasl.kerberos.ticket.renew.jitter=0.1
                sasl.kerberos.principal.to.local.rules=RULE:[2:$1-$2@$0](.*@MILLRACE.TEST)s/@.*///L,DEFAULT
                listener.name.main.gssapi.sasl.jaas.config=%5$s
                listener.name.brief.gssapi.connections.max.reauth.ms=2000
                """.formatted(
                        openAddress, port, briefPort, directory.resolve("data"), kdc.loginModule("kafka/localhost"));
        // The node is not told where the KDC is.
        var noRealms = Files.writeString(directory.resolve("node.conf"), "[libdefaults]\ndns_lookup_kdc = false\n");
        node = Millrace.start(
                directory,
                settings,
                "-Djava.security.krb5.conf=%s -Djava.security.auth.login.config=%s".formatted(noRealms, jaas));
        try (var admin = TestTopics.admin(openAddress)) {
            for (var user : List.of("ada", "etl-worker")) {
                Millrace.run(openAddress, "topic", "create", user);
                TestTopics.get(admin.createAcls(List.of(SecureBroker.mayUse(user, user)))
                        .all());
            }
        }
    }

    @AfterAll
    void stop() throws Exception {
        node.close();
        kdc.close();
        TempDirectories.delete(directory);
    }

    @Test
    void aPrincipalHasTheRightsOfTheUserThatTheRulesGive() throws Exception {
        assertEquals(Set.of("ada"), topics(client("ada", "kafka", port)));
        assertEquals(Set.of("etl-worker"), topics(client("ETL/worker", "kafka", port)));
    }

    @Test
    void aTicketForAnotherServiceIsRefused() {
        assertRefused(client("ada", "brief", port), "invalid credentials");
    }

    @Test
    void librdkafkaWritesAndReads() throws Exception {
        kcat("-P", Files.writeString(directory.resolve("record"), "hello").toString());
        assertEquals(List.of("hello"), kcat("-C", "-e"));
    }

    @Test
    void theCommandLineLogsIn() throws Exception {
        var file = toFile(client("ada", "kafka", port));
        var command = List.of(Millrace.launcher().toString(), "topic", "list", "--command-config", file.toString());
        var environment =
                Map.of("MILLRACE_AOT", "off", "MILLRACE_CLI_JVM_OPTS", "-Djava.security.krb5.conf=" + kdc.config());
        try (var list = ChildProcess.start("topic list", directory, command, environment)) {
            var output = String.join("\n", list.awaitSuccess().lines());
            assertTrue(output.contains("ada") && !output.contains("etl-worker"), output);
            assertEquals(List.of(), list.errorLines());
        }
    }

    @Test
    void theCommandLineSaysWhatALoginLacks() throws Exception {
        assertCommandFails(client("nobody", "kafka", port), "run kinit");
        var withoutService = client("ada", "kafka", port);
        withoutService.remove("sasl.kerberos.service.name");
        assertCommandFails(withoutService, "sasl.kerberos.service.name=kafka");
        kdc.create("outdated");
        kdc.changeKeys("outdated");
        assertCommandFails(client("outdated", "kafka", port), "cannot get a ticket");
    }

    @Test
    void aClientLogsInAgainOnItsConnection() {
        try (var admin = Admin.create(client("ada", "brief", briefPort))) {
            Await.until("a second login", () -> {
                assertEquals(Set.of("ada"), TestTopics.get(admin.listTopics().names()));
                return admin.metrics().values().stream()
                        .anyMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total")
                                && (double) metric.metricValue() > 0);
            });
        }
    }

    @Test
    void aJobGetsADelegationTokenForItsWorkers() throws Exception {
        var settings = client("ada", "kafka", port);
        try (var admin = Admin.create(settings)) {
            var token = TestTopics.get(admin.createDelegationToken().delegationToken());
            settings.put("sasl.mechanism", "SCRAM-SHA-256");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required tokenauth=true"
                            + " username=\"%s\" password=\"%s\";"
                                    .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String()));
        }
        assertEquals(Set.of("ada"), topics(settings));
    }

    @Test
    void newKeysInTheKeytabNeedNoRestart() throws Exception {
        kdc.changeKeys("kafka/localhost");
        try {
            assertRefused(client("ada", "kafka", port), "invalid credentials");
        } finally {
            kdc.export("kafka/localhost");
        }
        assertEquals(Set.of("ada"), topics(client("ada", "kafka", port)));
    }

    @Test
    void theRulesCanBeChangedToValidOnes() throws Exception {
        var refusal = assertThrows(ExecutionException.class, () -> changeRules(AlterConfigOp.OpType.SET, "RULE:x"));
        assertTrue(refusal.toString().contains("Invalid rule"), refusal::toString);

        changeRules(AlterConfigOp.OpType.SET, "RULE:[2:ada]");
        try {
            assertEquals(Set.of("ada"), topics(client("ETL/worker", "kafka", port)));
            assertRefused(client("ada", "kafka", port), "gives no user for ada@" + Kdc.REALM);
        } finally {
            changeRules(AlterConfigOp.OpType.DELETE, "");
        }
    }

    /// As kafka-python logs in: without request headers, and without a response to its last message.
    @Test
    void anOldClientIsWhoItsTicketSaysAndItsMessageIsValidOnce() throws Exception {
        var jaas = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(kdc.loginModule("ada"))));
        var login = new LoginContext(jaas.name(), null, null, jaas.configuration());
        login.login();
        var sasl = Sasl.createSaslClient(
                new String[] {"GSSAPI"}, "ETL/worker@" + Kdc.REALM, "kafka", "localhost", Map.of(), null);
        byte[] ticket = Subject.callAs(login.getSubject(), () -> sasl.evaluateChallenge(new byte[0]));
        try (var rpc = handshake(0)) {
            rpc.sendFrame(ByteBuffer.wrap(ticket));
            while (!sasl.isComplete())
                rpc.sendFrame(ByteBuffer.wrap(sasl.evaluateChallenge(Utils.toArray(rpc.receiveFrame()))));
            MetadataResponseData all = rpc.call(ApiKeys.METADATA, 12, new MetadataRequestData().setTopics(null));
            assertEquals(
                    List.of("ada"),
                    all.topics().stream().map(MetadataResponseTopic::name).toList());
        }
        assertThrows(EOFException.class, () -> authenticate(ticket));
        for (int length : List.of(0, 1, 20, ticket.length - 1))
            assertEquals(Errors.SASL_AUTHENTICATION_FAILED, authenticate(Arrays.copyOf(ticket, length)));
    }

    private void assertCommandFails(Map<String, Object> settings, String message) throws IOException {
        var run = CliRun.at(
                        "localhost:" + port,
                        new byte[0],
                        "topic",
                        "list",
                        "--command-config",
                        toFile(settings).toString())
                .exits(1);
        assertTrue(run.err().contains(message), run.err());
    }

    private Path toFile(Map<String, Object> settings) throws IOException {
        return Files.write(
                directory.resolve("client.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
    }

    private Errors authenticate(byte[] message) throws IOException {
        try (var rpc = handshake(1)) {
            SaslAuthenticateResponseData response =
                    rpc.call(ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(message));
            return Errors.forCode(response.errorCode());
        }
    }

    private RawConnection handshake(int version) throws IOException {
        var rpc = RawConnection.connect(port, Await.DEFAULT_TIMEOUT);
        rpc.call(ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism("GSSAPI"));
        return rpc;
    }

    private void changeRules(AlterConfigOp.OpType operation, String rules) throws Exception {
        try (var admin = TestTopics.admin(openAddress)) {
            var change = new AlterConfigOp(new ConfigEntry(RULES, rules), operation);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "1"), List.of(change)))
                    .all()
                    .get();
        }
    }

    private List<String> kcat(String... arguments) {
        var command = new ArrayList<>(List.of(
                Programs.find("kcat", "kcat libsasl2-modules-gssapi-mit"),
                "-b",
                "localhost:" + port,
                "-t",
                "ada",
                "-Xbroker.address.family=v4",
                "-Xsecurity.protocol=sasl_plaintext",
                "-Xsasl.mechanism=GSSAPI",
                "-Xsasl.kerberos.min.time.before.relogin=0"));
        command.addAll(List.of(arguments));
        var environment = Map.of(
                "KRB5_CONFIG",
                kdc.config().toString(),
                "KRB5_CLIENT_KTNAME",
                kdc.keytab("ada").toString(),
                "KRB5CCNAME",
                "MEMORY:ada");
        try (var kcat = ChildProcess.start("kcat", directory, command, environment)) {
            return kcat.awaitSuccess().lines();
        }
    }

    private Map<String, Object> client(String principal, String service, int listenerPort) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "localhost:" + listenerPort,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.kerberos.service.name",
                service,
                "sasl.jaas.config",
                kdc.loginModule(principal)));
    }

    private static Set<String> topics(Map<String, Object> settings) throws Exception {
        try (var admin = Admin.create(settings)) {
            return admin.listTopics().names().get();
        }
    }

    private static void assertRefused(Map<String, Object> settings, String message) {
        var refusal = assertThrows(ExecutionException.class, () -> topics(settings));
        assertInstanceOf(SaslAuthenticationException.class, refusal.getCause());
        assertTrue(refusal.toString().contains(message), refusal::toString);
    }
}
