package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients log in in each way that they support.
///
/// For KafkaJS and librdkafka there is a program each. Its arguments are the address for logins, the one for
/// clients with a certificate, the directory with the files `ca.pem` and `client.pem`, and where tokens are issued.
/// For each way it prints the name of the way and the topics that it sees, after it has written a record to the
/// first one.
@MillraceOnly("the settings file is for one process without a controller listener")
@Tag("full")
@Tag("security")
@Slow
class ClientLoginsScenario {

    /// The ways to log in, and whose topic is then seen.
    private static final List<String> SEEN = List.of(
            "SCRAM-SHA-256 ada", "SCRAM-SHA-512 bob", "PLAIN alice", "OAUTHBEARER orders-app", "certificate billing");

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private static SecureBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new SecureBroker();
    }

    private static List<String> arguments() {
        return List.of(
                broker.loginAddress,
                broker.certificateAddress,
                broker.directory.toString(),
                IdentityProvider.tokenUrl(broker.provider.issuer()));
    }

    @Test
    void kafkaJs() {
        var environment = Map.of("KAFKAJS_NO_PARTITIONER_WARNING", "1");
        try (var client = ClientPrograms.node("login_client.js", arguments(), environment)) {
            assertEquals(SEEN, client.awaitSuccess().lines());
        }
    }

    @Test
    void librdkafka() {
        try (var client = ClientPrograms.librdkafka("1.11.1", "librdkafka_login_client.py", arguments())) {
            assertEquals(SEEN, client.awaitSuccess().lines());
        }
    }

    @Test
    void java() throws Exception {
        var seen = new ArrayList<String>();
        for (var way : SEEN) {
            var name = way.split(" ", -1)[0];
            try (var admin = Admin.create(new JavaLogins(broker).settings(name))) {
                seen.add(
                        name + " " + String.join(" ", admin.listTopics().names().get()));
            }
        }
        assertEquals(SEEN, seen);
    }

    @Test
    void kafkasTools() throws Exception {
        var commands = new ArrayList<String>();
        for (var way : SEEN) {
            var name = way.split(" ", -1)[0];
            var settings = new Properties();
            settings.putAll(new JavaLogins(broker).settings(name));
            var file = broker.directory.resolve(name + ".properties");
            try (var out = Files.newBufferedWriter(file)) {
                settings.store(out, null);
            }
            commands.add("TopicCommand --list --command-config %s --bootstrap-server %s"
                    .formatted(file, settings.get("bootstrap.servers")));
        }
        var seen = new ArrayList<String>();
        var allowed = Map.of(
                "JDK_JAVA_OPTIONS",
                "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="
                        + IdentityProvider.tokenUrl(broker.provider.issuer()));
        for (var outcome : KafkaCommandRun.run(commands, allowed)) {
            var topics = new ArrayList<>(outcome.lines()); // there are also lines about the logger
            topics.retainAll(SecureBroker.USERS);
            seen.add(SEEN.get(seen.size()).split(" ", -1)[0] + " " + String.join(" ", topics));
        }
        assertEquals(SEEN, seen);
    }

    /// Runs the launcher, because the class path of the tests has libraries that the distribution lacks.
    @Test
    void theCommandLineFetchesAnAccessToken() throws Exception {
        var settings = new Properties();
        settings.putAll(new JavaLogins(broker).settings("OAUTHBEARER"));
        var file = broker.directory.resolve("command-line.properties");
        try (var out = Files.newBufferedWriter(file)) {
            settings.store(out, null);
        }
        var environment = Map.of(
                "MILLRACE_AOT",
                "off",
                "MILLRACE_CLI_JVM_OPTS",
                "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="
                        + IdentityProvider.tokenUrl(broker.provider.issuer()));
        for (var arguments : List.of("produce orders-app hi", "topic list")) {
            var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
            command.addAll(List.of(arguments.split(" ", -1)));
            command.addAll(List.of("--command-config", file.toString()));
            try (var process = ChildProcess.start(arguments, broker.directory, command, environment)) {
                process.awaitSuccess();
            }
        }
    }

    @Test
    void tokensForOthersAreRefused() throws Exception {
        var logins = new JavaLogins(broker);
        var provider = broker.provider;
        assertRefused(logins.withToken("stranger", provider.issuer()), "its audience is [shop]");
        assertRefused(
                logins.withToken("orders-app", provider.otherIssuer()), "its issuer is '" + provider.otherIssuer());
        var old = Files.writeString(
                broker.directory.resolve("old.jwt"), provider.fetchToken("hasty", broker.authority.toTrustStore()));
        Await.until(
                "the end of the token",
                () -> isRefused(logins.withTokenFrom(old.toUri().toString(), "hasty")));
        awaitLog("it has expired");
    }

    private static void assertRefused(Map<String, Object> settings, String cause) {
        assertTrue(isRefused(settings));
        awaitLog("a token was refused: " + cause);
    }

    private static void awaitLog(String text) {
        Await.until(text, () -> broker.process.errorLines().stream().anyMatch(line -> line.contains(text)));
    }

    private static boolean isRefused(Map<String, Object> settings) {
        try (var admin = Admin.create(settings)) {
            admin.listTopics().names().get();
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } catch (ExecutionException e) {
            assertInstanceOf(SaslAuthenticationException.class, e.getCause());
            return true;
        }
    }

    /// The producer has to log in again every few seconds, with a new token. The node gets the new keys when the
    /// first one arrives that it cannot check.
    @Test
    void clientsGoOnWhenTheProviderReplacesItsKeys() throws Exception {
        var settings = new JavaLogins(broker).withToken("hasty", broker.provider.issuer());
        settings.put("sasl.login.refresh.buffer.seconds", "0");
        settings.put("sasl.login.refresh.min.period.seconds", "0");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            write(producer);
            var saved = broker.directory.resolve("data").resolve("token-keys-SASL_SSL");
            var before = Files.readString(saved);
            broker.provider.replaceKeys();
            Await.until("the new keys", () -> {
                write(producer);
                return !Files.readString(saved).equals(before);
            });
            long startNs = System.nanoTime();
            Await.until("the end of the old tokens", () -> {
                write(producer);
                return System.nanoTime() - startNs > IdentityProvider.HASTY_LIFETIME.toNanos();
            });
        }
    }

    private static void write(Producer<String, String> producer) throws Exception {
        producer.send(new ProducerRecord<>("hasty", "x")).get();
    }

    /// Kafka has no error code for it, so the message depends on the client.
    @Test
    void aClientWithTheWrongProtocolLearnsThat() {
        var logins = new JavaLogins(broker);
        assertFails(logins.settings("certificate"), SSLException.class, "SSL message");
        assertFails(logins.settings("PLAIN"), SSLException.class, "SSL message");
        var withoutTls = logins.settings("PLAIN");
        withoutTls.put("security.protocol", "SASL_PLAINTEXT");
        assertFails(withoutTls, IllegalSaslStateException.class, "Unexpected handshake request");

        assertKcatPrints(broker.openAddress, "ssl", "SSL routines::wrong version number");
        assertKcatPrints(broker.openAddress, "sasl_plaintext", "Request not valid in current SASL state");
        assertKcatPrints(broker.loginAddress, "plaintext", "connecting to a SSL listener?");
        awaitLog("the client does not use TLS, and this listener does");
    }

    /// Connects a Java client with these settings to the listener without TLS and logins.
    private static void assertFails(Map<String, Object> settings, Class<? extends Exception> cause, String message) {
        settings.put("bootstrap.servers", broker.openAddress);
        try (var admin = Admin.create(settings)) {
            Throwable failure = assertThrows(
                    ExecutionException.class, () -> admin.listTopics().names().get());
            while (failure.getCause() != null) failure = failure.getCause();
            assertInstanceOf(cause, failure);
            assertTrue(String.valueOf(failure.getMessage()).contains(message), failure.getMessage());
        }
    }

    private static void assertKcatPrints(String address, String protocol, String message) {
        var arguments =
                "-L -m 2 -X security.protocol=%s -X sasl.mechanism=PLAIN -X sasl.username=ada -X sasl.password=x"
                        .formatted(protocol);
        try (var kcat = Kcat.start(address, List.of(arguments.split(" ", -1)))) {
            Await.until(message, () -> kcat.errorLines().stream().anyMatch(line -> line.contains(message)));
        }
    }
}
