package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients log in as users, which are created with Kafka's Admin client over a listener that only this machine can
/// reach.
@MillraceOnly("the settings file is for one process without a controller listener")
@Tag("full")
@Tag("security")
class LoginScenario {

    private static final String TOPIC = "orders";
    private static final int ITERATIONS = 4096;

    @TempDir
    private Path directory;

    @Test
    void clientsLogInAsUsers() throws Exception {
        var open = "127.0.0.1:" + Ports.free();
        var address = "127.0.0.1:" + Ports.free();
        try (var broker = start(open, address);
                var admin = TestTopics.admin(open)) {
            TestTopics.get(admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1)))
                    .all());
            alter(admin, upsertion("ada", "secret", ScramMechanism.SCRAM_SHA_512));
            alter(admin, upsertion("bob", "hunter2", ScramMechanism.SCRAM_SHA_256));

            assertEquals(List.of(TOPIC), topics(address, "ada", "secret", ScramMechanism.SCRAM_SHA_512));
            assertEquals(List.of(TOPIC), topics(address, "bob", "hunter2", ScramMechanism.SCRAM_SHA_256));
            var wrong = assertThrows(
                    ExecutionException.class, () -> topics(address, "ada", "guess", ScramMechanism.SCRAM_SHA_512));
            assertInstanceOf(SaslAuthenticationException.class, wrong.getCause());
            for (var user : Map.of("ada", "secret", "bob", "hunter2", "alice", "alice-secret")
                    .entrySet())
                assertEquals(List.of(TOPIC), topics(address, "PLAIN", plainLogin(user.getKey(), user.getValue())));
            programsLogInWithDelegationTokens(address);
            alter(admin, new UserScramCredentialDeletion("ada", ScramMechanism.SCRAM_SHA_512));
            assertThrows(
                    ExecutionException.class, () -> topics(address, "ada", "secret", ScramMechanism.SCRAM_SHA_512));
            broker.terminate();
            broker.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    /// The user bob creates a token with `kafka-delegation-tokens.sh`, and ends it while a client uses it.
    private void programsLogInWithDelegationTokens(String address) throws Exception {
        var bob =
                Files.writeString(directory.resolve("bob.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=%s
                """.formatted(scramLogin("bob", "hunter2", "")));
        var created = tokenCommands(
                address,
                bob,
                "--create --max-life-time-period -1 --renewer-principal User:ada",
                "--describe --owner-principal User:bob");
        var columns = created.getLast().getLast().split("\\s+");
        var id = columns[0];
        var secret = columns[1];
        assertEquals(
                List.of("User:bob", "User:bob", "[User:ada]"), List.of(columns).subList(2, 5));

        var login = scramLogin(id, secret, "tokenauth=\"true\"");
        try (var program = client(address, "SCRAM-SHA-512", login)) {
            assertEquals(Set.of(TOPIC), program.listTopics().names().get());
            var refused = assertThrows(
                    ExecutionException.class,
                    () -> program.createDelegationToken().delegationToken().get());
            assertInstanceOf(UnsupportedByAuthenticationException.class, refused.getCause());
            tokenCommands(
                    address,
                    bob,
                    "--renew --renew-time-period -1 --hmac " + secret,
                    "--expire --expiry-time-period -1 --hmac " + secret);
            var ended = assertThrows(
                    ExecutionException.class, () -> program.listTopics().names().get());
            assertInstanceOf(SaslAuthenticationException.class, ended.getCause());
        }
    }

    /// The output of each command of `kafka-delegation-tokens.sh`.
    private static List<List<String>> tokenCommands(String address, Path user, String... commands) {
        var all = Stream.of(commands)
                .map(command -> "DelegationTokenCommand --command-config " + user + " " + command)
                .toList();
        var outcomes = KafkaCommandRun.run(address, all);
        for (var outcome : outcomes)
            assertEquals(0, outcome.exitCode(), outcome.lines().toString());
        return outcomes.stream().map(KafkaCommandRun.Outcome::lines).toList();
    }

    @Test
    void aFirstStartOnANetworkAddressCreatesAnAdministrator() throws Exception {
        var data = directory.resolve("data");
        int port = Ports.free();
        try (var broker = Millrace.spawn(
                directory,
                "start",
                "--http",
                "off",
                "--data",
                data.toString(),
                "--listen",
                "0.0.0.0:" + port,
                "--advertise",
                "localhost:" + port)) {
            Millrace.awaitReady(broker);
            var settings = new Properties();
            try (var reader = Files.newBufferedReader(data.resolve("admin.properties"))) {
                settings.load(reader);
            }
            try (var admin = Admin.create(settings)) {
                assertEquals(
                        Set.of("admin"),
                        admin.describeUserScramCredentials().all().get().keySet());
            }
            settings.setProperty("security.protocol", "SSL");
            settings.setProperty("default.api.timeout.ms", "3000");
            settings.setProperty("request.timeout.ms", "3000");
            try (var anonymous = Admin.create(settings)) {
                assertThrows(
                        ExecutionException.class,
                        () -> anonymous.listTopics().names().get());
            }
            forgetTheSettings("localhost:" + port);
            deleteTheLastAdministrator(data.resolve("admin.properties"));
            broker.terminate();
            broker.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    /// The client would wait for a day.
    private static void forgetTheSettings(String address) {
        var run = CliRun.of("topic", "list", "--timeout", "24h", "--bootstrap", address)
                .exits(ExitCode.UNREACHABLE);
        assertTrue(run.err().contains("uses TLS, and --command-config is missing"), run.err());
    }

    private static void deleteTheLastAdministrator(Path settings) {
        var command = List.of("user", "delete", "admin", "--yes", "--command-config", settings.toString());
        var refused = CliRun.of(command.toArray(String[]::new)).exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("millrace user delete admin --last-administrator"), refused.err());
        var confirmed = new ArrayList<>(command);
        confirmed.add("--last-administrator");
        CliRun.of(confirmed.toArray(String[]::new)).exits(ExitCode.OK);
        CliRun.of("user", "list", "--command-config", settings.toString()).exits(ExitCode.FAILED);
    }

    private ChildProcess start(String open, String address) throws Exception {
        var settings = """
                listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s
                sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN
                listener.name.sasl_plaintext.plain.sasl.jaas.config=\
                    org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";
                http.listen=off
                log.dirs=%s
                """.formatted(open, address, directory.resolve("data"));
        return Millrace.start(directory, settings, "");
    }

    private static UserScramCredentialAlteration upsertion(String user, String password, ScramMechanism mechanism) {
        return new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, ITERATIONS), password);
    }

    private static void alter(Admin admin, UserScramCredentialAlteration alteration) {
        TestTopics.get(admin.alterUserScramCredentials(List.of(alteration)).all());
    }

    private static List<String> topics(String address, String user, String password, ScramMechanism mechanism)
            throws Exception {
        return topics(address, mechanism.mechanismName(), scramLogin(user, password, ""));
    }

    private static String scramLogin(String user, String password, String options) {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\" %s;"
                .formatted(user, password, options);
    }

    private static String plainLogin(String user, String password) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                .formatted(user, password);
    }

    private static List<String> topics(String address, String mechanism, String login) throws Exception {
        try (var admin = client(address, mechanism, login)) {
            return List.copyOf(admin.listTopics().names().get());
        }
    }

    private static Admin client(String address, String mechanism, String login) {
        return Admin.create(Map.of(
                "bootstrap.servers", address,
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", mechanism,
                "sasl.jaas.config", login));
    }
}
