package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A user gets rights from `kafka-acls.sh` and from `millrace acl`, uses them with the Java client, and loses
/// them.
@MillraceOnly("the settings file is for one process without a controller listener")
@Tag("full")
@Tag("security")
class AccessScenario {

    @TempDir
    private Path directory;

    private final int httpPort = Ports.free();

    @Test
    void aUserMayDoWhatAclsAllow() throws Exception {
        var open = "127.0.0.1:" + Ports.free();
        var address = "127.0.0.1:" + Ports.free();
        try (var broker = start(open, address);
                var admin = TestTopics.admin(open)) {
            createTopicsAndUser(admin);
            try (var producer = new KafkaProducer<>(billing(address), new StringSerializer(), new StringSerializer())) {
                assertInstanceOf(TopicAuthorizationException.class, refusal(producer, "orders"));
                kafkaAcls(open, "--add --allow-principal User:billing --operation Write --topic orders");
                producer.send(new ProducerRecord<>("orders", "first")).get();
                assertInstanceOf(TopicAuthorizationException.class, refusal(producer, "bills"));
                consume(open, address);
                readView(open, address);
                shareView(open, address);
                kafkaAcls(open, "--remove --force --allow-principal User:billing --operation Write --topic orders");
                Await.until("the permission is revoked", () -> isRefused(producer));
            }
            delayRecords(open, address);
            limitTenant(open, address);
            var http = new HttpApi(path -> URI.create("http://127.0.0.1:" + httpPort + path), Map.of());
            localClientsOfHttpLogIn(http);
            aUserOfPlainSettingsLogsInOverHttp(open, http);
            new CopiedRecordsSteps(open, address, http).run();
            namesAreNotLimitedToAscii(open, address, http);
            broker.terminate();
            broker.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    /// They may be those of a proxy, so the listener without logins does not count. Probes and Prometheus need
    /// none.
    private static void localClientsOfHttpLogIn(HttpApi anonymous) throws Exception {
        for (var path : List.of("/api/v1/topics", "/subjects", "/registry/subjects"))
            assertEquals(401, CopiedRecordsSteps.status(anonymous, path, ""), path);
        for (var path : List.of("/health/live", "/health/ready", "/metrics", "/"))
            assertEquals(200, CopiedRecordsSteps.status(anonymous, path, ""), path);
    }

    private void aUserOfPlainSettingsLogsInOverHttp(String open, HttpApi http) throws Exception {
        millrace(open, 0, "acl", "allow", "paula", "read", "topic", "bills");
        assertEquals(
                List.of("bills"), http.as("paula", "paula-secret").get("topics").findValuesAsText("name"));
        assertEquals(401, CopiedRecordsSteps.status(http.as("paula", "wrong"), "/api/v1/topics", ""));
    }

    /// With the Java client, librdkafka and HTTP; ACLs apply to such a user.
    private void namesAreNotLimitedToAscii(String open, String address, HttpApi http) throws Exception {
        var name = "jörg=山,1";
        var password = "pä,ss=wört";
        CliRun.at(open, password.getBytes(UTF_8), "user", "create", name).exits(ExitCode.OK);
        millrace(open, 0, "acl", "allow", name, "read", "topic", "bills");
        try (var admin = Admin.create(login(address, "SCRAM-SHA-512", name, password))) {
            assertEquals(Set.of("bills"), admin.listTopics().names().get());
        }
        var settings = Files.writeString(directory.resolve("kcat.conf"), """
                security.protocol=sasl_plaintext
                sasl.mechanism=PLAIN
                sasl.username=%s
                sasl.password=%s
                """.formatted(name, password));
        try (var kcat = Kcat.start(address, List.of("-L", "-F", settings.toString()))) {
            assertTrue(kcat.awaitSuccess().lines().toString().contains("topic \"bills\""));
        }
        assertEquals(
                "bills",
                http.as(name, password).get("topics").at("/topics/0/name").asText());
    }

    /// The right to write is enough to delay records and to cancel them.
    private void delayRecords(String open, String address) throws Exception {
        millrace(open, 0, "topic", "create", "reminders", "--config", "delivery.delay=on");
        var settings = new StringBuilder();
        billing(address)
                .forEach((name, value) ->
                        settings.append(name).append('=').append(value).append('\n'));
        var login = Files.writeString(directory.resolve("billing.properties"), settings)
                .toString();
        var delay =
                new String[] {"produce", "reminders", "later", "--key", "7", "--delay", "1h", "--command-config", login
                };
        var cancel = new String[] {"topic", "cancel-delayed", "reminders", "--key", "7", "--command-config", login};
        for (var command : List.of(delay, cancel)) {
            var refused = CliRun.of(command).exits(ExitCode.FAILED);
            assertTrue(refused.err().contains("acl allow billing write topic reminders"), refused.err());
        }
        millrace(open, 0, "acl", "allow", "billing", "write", "topic", "reminders");
        CliRun.of(delay).exits(ExitCode.OK);
        var cancelled = CliRun.of(cancel).exits(ExitCode.OK);
        assertTrue(cancelled.out().contains("cancelled 1 delayed record"), cancelled.out());
        millrace(open, 0, "topic", "alter", "reminders", "--config", "delivery.delay=off");
        for (var command : List.of(delay, cancel)) {
            var refused = CliRun.of(command).exits(ExitCode.FAILED);
            assertTrue(refused.err().contains("does not delay records"), refused.err());
        }
        CliRun.of("topic", "delayed", "count", "reminders", "--command-config", login)
                .exits(ExitCode.OK);
        requireRight(open, "read", "topic", "delayed", "list", "reminders", "--command-config", login);
        requireRight(open, "delete", "topic", "delayed", "purge", "reminders", "--yes", "--command-config", login);
    }

    /// The command is refused until billing has this right on the topic `reminders`.
    private void requireRight(String open, String operation, String... command) throws Exception {
        var refused = CliRun.of(command).exits(ExitCode.FAILED);
        assertTrue(refused.err().contains("acl allow billing %s topic reminders".formatted(operation)), refused.err());
        millrace(open, 0, "acl", "allow", "billing", operation, "topic", "reminders");
        CliRun.of(command).exits(ExitCode.OK);
    }

    /// A tenant manages the topics with its prefix, and writes to them up to its disk limit.
    private void limitTenant(String open, String address) throws Exception {
        var password = Files.writeString(directory.resolve("password"), "acme-secret");
        millrace(
                open,
                0,
                "user",
                "create",
                "acme-app",
                "--prefix",
                "acme.",
                "--disk-limit",
                "1MB",
                "--password-file",
                password.toString());
        var settings = login(address, "SCRAM-SHA-512", "acme-app", "acme-secret");
        try (var tenant = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var refused = assertThrows(ExecutionException.class, () -> create(tenant, "other.orders"));
            assertInstanceOf(TopicAuthorizationException.class, refused.getCause());
            create(tenant, "acme.orders");
            var violation = new AtomicReference<@Nullable Throwable>();
            Await.until("the disk limit", () -> {
                try {
                    producer.send(new ProducerRecord<>("acme.orders", "x".repeat(100_000)))
                            .get();
                } catch (ExecutionException e) {
                    violation.set(e.getCause());
                }
                return violation.get() != null;
            });
            var cause = assertInstanceOf(PolicyViolationException.class, violation.get());
            assertTrue(String.valueOf(cause.getMessage()).contains("disk quota of 1048576 bytes"), cause::toString);
            assertTrue(millrace(open, 0, "user", "list").contains("MiB of 1.0 MiB"));
            assertTrue(millrace(open, 0, "quota", "list").contains("topic prefix acme.  disk_bytes"));

            tenant.deleteTopics(List.of("acme.orders")).all().get();
            create(tenant, "acme.bills");
            Await.until("space", () -> isAccepted(producer, "acme.bills"));
        }
        millrace(open, 0, "user", "delete", "acme-app", "--yes");
        assertFalse(millrace(open, 0, "acl", "list").contains("acme-app"));
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static boolean isAccepted(KafkaProducer<String, String> producer, String topic)
            throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>(topic, "x")).get();
            return true;
        } catch (ExecutionException e) {
            assertInstanceOf(PolicyViolationException.class, e.getCause());
            return false;
        }
    }

    private ChildProcess start(String open, String address) throws Exception {
        var settings = """
                listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s
                sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS;User:root
                listener.name.sasl_plaintext.plain.sasl.jaas.config=\
                    org.apache.kafka.common.security.plain.PlainLoginModule required user_paula="paula-secret";
                http.listen=127.0.0.1:%d
                log.dirs=%s
                """.formatted(open, address, httpPort, directory.resolve("data"));
        return Millrace.start(directory, settings, "");
    }

    private static void createTopicsAndUser(Admin admin) {
        TestTopics.get(
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("bills", 1, (short) 1)))
                        .all());
        var password = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        TestTopics.get(admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion("billing", password, "secret")))
                .all());
    }

    private static Map<String, Object> billing(String address) {
        return login(address, "SCRAM-SHA-256", "billing", "secret");
    }

    static Map<String, Object> login(String address, String mechanism, String user, String password) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password)));
    }

    private static Throwable refusal(KafkaProducer<String, String> producer, String topic) {
        var failure = assertThrows(
                ExecutionException.class,
                () -> producer.send(new ProducerRecord<>(topic, "x")).get());
        return Objects.requireNonNull(failure.getCause());
    }

    private static boolean isRefused(KafkaProducer<String, String> producer) throws InterruptedException {
        try {
            producer.send(new ProducerRecord<>("orders", "late")).get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof TopicAuthorizationException;
        }
    }

    private static void kafkaAcls(String bootstrap, String arguments) {
        var outcomes = KafkaCommandRun.run(bootstrap, List.of("AclCommand " + arguments, "AclCommand --list"));
        for (var outcome : outcomes)
            assertEquals(0, outcome.exitCode(), outcome.lines().toString());
    }

    /// The right to read a view is none to read its source.
    private void readView(String open, String address) throws Exception {
        millrace(open, 0, "produce", "bills", "one", "--header", "tag=paid", "--partition", "0");
        millrace(open, 0, "topic", "view", "create", "bills.paid", "--from", "bills", "--where", "tag = 'paid'");
        millrace(open, 0, "acl", "allow", "billing", "read", "topic", "bills.paid");
        try (var consumer = new KafkaConsumer<>(billing(address), new StringDeserializer(), new StringDeserializer())) {
            var view = List.of(new TopicPartition("bills.paid", 0));
            consumer.assign(view);
            consumer.seekToBeginning(view);
            Await.until(
                    "the paid bill",
                    () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            var source = List.of(new TopicPartition("bills", 0));
            consumer.assign(source);
            consumer.seekToBeginning(source);
            assertThrows(TopicAuthorizationException.class, () -> consumer.poll(Duration.ofSeconds(20)));
        }
    }

    /// The same holds for a member of a share group.
    private void shareView(String open, String address) {
        millrace(open, 0, "produce", "bills", "two", "--header", "tag=open", "--partition", "0");
        millrace(open, 0, "acl", "allow", "billing", "consumer", "topic", "bills.paid", "--group", "clerks");
        millrace(open, 0, "config", "set", "share.auto.offset.reset=earliest", "--group", "clerks");
        var settings = billing(address);
        settings.put("group.id", "clerks");
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(Set.of("bills.paid"));
            var values = new ArrayList<String>();
            Await.until("the paid bill", () -> {
                member.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return !values.isEmpty();
            });
            assertEquals(List.of("one"), values);
            member.subscribe(Set.of("bills"));
            assertThrows(
                    TopicAuthorizationException.class,
                    () -> Await.until("a refusal", () -> {
                        member.poll(Duration.ofMillis(100)).forEach(record -> assertEquals("one", record.value()));
                        return false;
                    }));
        }
    }

    private void consume(String open, String address) throws Exception {
        var settings = billing(address);
        settings.putAll(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(Set.of("orders"));
            assertThrows(GroupAuthorizationException.class, () -> {
                while (consumer.poll(Duration.ofMillis(100)).isEmpty())
                    assertTrue(consumer.assignment().isEmpty());
            });
        }
        millrace(open, 0, "acl", "allow", "billing", "consumer", "topic", "orders", "--group", "billing");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(Set.of("orders"));
            Await.until(
                    "the record", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        var misspelt = CliRun.of("acl", "allow", "biling", "read", "topic", "order", "--bootstrap", open);
        assertTrue(misspelt.exits(ExitCode.OK).err().contains("no user biling with a password; did you mean billing?"));
        assertTrue(misspelt.err().contains("there is no topic order yet; did you mean orders?"), misspelt.err());
        millrace(open, 0, "acl", "check", "billing", "read", "topic", "orders");
        millrace(open, 1, "acl", "check", "billing", "read", "topic", "bills");
        assertTrue(millrace(open, 0, "acl", "list", "--group", "billing").contains("User:billing  allow"));
        millrace(open, 0, "acl", "remove", "billing", "read", "group", "billing");
        millrace(open, 4, "acl", "remove", "billing", "read", "group", "billing");
    }

    /// Returns what it prints.
    private String millrace(String bootstrap, int exitCode, String... arguments) {
        return CliRun.at(bootstrap, new byte[0], arguments)
                .exits(exitCode)
                .out()
                .stripTrailing();
    }
}
