package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.InflaterInputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The token of three nodes is replaced while a Java client and librdkafka write, with a kill in each step.
@Tag("full")
@Tag("security")
@Weight(4)
@MillraceOnly("Kafka has no token")
class ReplaceTokenScenario {

    private static final String NEXT_TOKEN = "8".repeat(64);
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SECRET_SETTING = "listener.name.ssl.plain.sasl.jaas.config";
    private static final int BACKUP_HEADER_BYTES = 12;
    private static final String APP = "username=\"app\" password=\"app-secret\"";

    private final Path directory;
    private final TokenCluster cluster;
    private final List<String> written = new ArrayList<>();

    ReplaceTokenScenario(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.cluster = new TokenCluster(directory, operatorPassword(TokenCluster.FIRST_TOKEN));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void noWriteFailsAndNothingOfTheOldTokenOpensAnything() throws Exception {
        cluster.startAll();
        createApplication();
        var sourceAddress = "127.0.0.1:" + Ports.free();
        try (var _ = startLink(sourceAddress)) {
            var oldAdmin = adminSettings(1);
            var oldDelegation = createDelegationToken();
            run("cert", "issue", "old", "--data", "data-1");
            run("cert", "issue", "renewed", "--data", "data-1");
            var oldAuthority = cluster.read(1, "ca.pem");

            try (var load = new Load("first")) {
                beginWithAKill(load);
            }
            assertTrue(cluster.read(3, "ca.pem").startsWith(oldAuthority));
            var newDelegation = createDelegationToken();
            run("cert", "renew", "renewed.pem", "--data", "data-2");
            for (var name : List.of("old", "renewed")) assertAccepted(withCertificate(name));

            runAsAdmin("config", "set", "--broker", "default", SECRET_SETTING + "=" + PLAIN + "user_a=\"hush-hush\";");
            runAsAdmin("storage", "flush");
            var beforeSwitch = Instant.now();

            try (var load = new Load("second");
                    var openWithCertificate = connect(withCertificate("old"));
                    var openAsAdmin = connect(withCurrentAuthority(oldAdmin))) {
                finishWithAKill(load);
                for (var open : List.of(openWithCertificate, openAsAdmin))
                    Await.until("the end of an open connection", () -> !isServed(open));
            }

            putBackAndRepair(oldAuthority);
            for (int id = 1; id <= 3; id++) {
                assertFalse(cluster.read(id, "ca.pem").contains(oldAuthority));
                assertAccepted(adminSettings(id));
                assertAccepted(asOperator(NEXT_TOKEN, id));
                assertRefused(asOperator(TokenCluster.FIRST_TOKEN, id));
            }
            assertRefused(withCurrentAuthority(oldAdmin));
            assertRefused(withLogin(oldDelegation));
            assertAccepted(withLogin(newDelegation));
            assertRefused(withCertificate("old"));
            assertAccepted(withCertificate("renewed"));
            assertOldNodesAreRefused();
            assertEquals(sorted(written), sorted(consume("orders")));
            assertLinkStillLogsIn(sourceAddress);
            assertRemovedRecipientIsNamed();
            assertBackupsNeedTheirToken(beforeSwitch);
        }
    }

    /// Node 3 is killed before it has the token, and so is the command that waits for it.
    private void beginWithAKill(Load load) throws Exception {
        cluster.node(3).kill9();
        copy(cluster.dataDir(3), directory.resolve("copy"));
        Files.writeString(directory.resolve("token"), NEXT_TOKEN + "\n");
        try (var unconfirmed = replaceToken("--token-file", "token")) {
            assertEquals(2, unconfirmed.awaitExit(Await.DEFAULT_TIMEOUT), unconfirmed.transcript());
        }
        try (var command = replaceToken("--yes", "--token-file", "token")) {
            awaitError(command, "node 3 has not confirmed the new token");
            command.kill9();
        }
        try (var early = replaceToken("--yes", "--finish", "--timeout", "1s")) {
            assertEquals(3, early.awaitExit(Await.DEFAULT_TIMEOUT), early.transcript());
        }
        try (var command = replaceToken("--yes")) {
            cluster.start(3);
            command.awaitSuccess();
            assertFalse(command.transcript().matches("(?s).*(" + NEXT_TOKEN + "|millrace-[\\w-]{48}).*"));
        }
        load.awaitProgress();
    }

    /// Node 2 is killed while it switches. Its key file is put back, as if the kill had come before the last
    /// write.
    private void finishWithAKill(Load load) throws Exception {
        var bothTokens = cluster.read(2, "cluster.key");
        int logged = cluster.node(2).errorLines().size();
        try (var command = replaceToken("--yes", "--finish")) {
            awaitError(cluster.node(2), "issued the certificate", logged);
            cluster.node(2).kill9();
            Files.writeString(cluster.dataDir(2).resolve("cluster.key"), bothTokens);
            load.awaitProgress();
            cluster.start(2);
            command.awaitSuccess();
        }
        assertEquals(
                cluster.read(1, "cluster.key").lines().findFirst(),
                cluster.read(2, "cluster.key").lines().findFirst());
        assertTrue(String.join("\n", cluster.node(1).errorLines()).contains("FinishTokenReplacement"));
        try (var again = replaceToken("--yes", "--finish")) {
            again.awaitSuccess();
        }
        load.awaitProgress();
    }

    /// Node 3 is put back to the old authority, and is repaired as the manual says.
    private void putBackAndRepair(String oldAuthority) throws Exception {
        cluster.node(3).kill9();
        Files.writeString(cluster.dataDir(3).resolve("ca.pem"), oldAuthority);
        for (var file : List.of("cluster.key", "admin.properties"))
            Files.delete(cluster.dataDir(3).resolve(file));
        // the chart derives the password from the token with which it starts the node
        var settings = directory.resolve("3.properties");
        Files.writeString(
                settings,
                Files.readString(settings)
                        .replace(operatorPassword(TokenCluster.FIRST_TOKEN), operatorPassword(NEXT_TOKEN)));
        cluster.start(3, "--token", NEXT_TOKEN);
    }

    private void assertOldNodesAreRefused() {
        var addresses = List.of("--listen", "127.0.0.1:0", "--cluster", "127.0.0.1:0", "--http", "off");
        try (var joining = spawn(addresses, "start", "--data", "new", "--join", cluster.peerAddress(1));
                var copy = spawn(addresses, "start", "--data", "copy");
                var command = cluster.spawn("cluster", "replace-token", "--yes", "--data", "copy")) {
            for (var process : List.of(joining, copy, command)) awaitError(process, "have different keys");
            assertNotEquals(0, joining.awaitExit(Await.DEFAULT_TIMEOUT));
            assertEquals(3, command.awaitExit(Await.DEFAULT_TIMEOUT));
        }
    }

    /// In another replacement, node 3 is removed between the steps. Its disk has the new token.
    private void assertRemovedRecipientIsNamed() {
        run("cluster", "replace-token", "--yes", "--data", "data-1");
        cluster.node(3).kill9();
        try (var command = replaceToken("--yes", "--finish")) {
            awaitError(command, "node 3 has not confirmed the new token");
            runAsAdmin("node", "remove", "3", "--yes", "--fewer-copies");
            assertTrue(String.join("\n", command.awaitSuccess().lines()).contains("WARNING: node 3 was removed"));
        }
    }

    /// The dry runs have the old token.
    private void assertBackupsNeedTheirToken(Instant beforeSwitch) throws IOException {
        runAsAdmin("storage", "flush");
        var restore = List.of("--restore-from", cluster.store().toUri().toString(), "--dry-run");
        try (var newest = spawn(restore, "start");
                var older = spawn(restore, "start", "--at", beforeSwitch.toString())) {
            assertTrue(String.join("\n", newest.awaitSuccess().lines()).contains("not restored: " + SECRET_SETTING));
            assertFalse(String.join("\n", older.awaitSuccess().lines()).contains("token"));
        }
        cluster.close();
        try (var files = Files.walk(cluster.store())) {
            var backups = files.filter(file -> file.toString().endsWith(".backup"))
                    .map(ReplaceTokenScenario::inflate)
                    .toList();
            assertTrue(backups.stream().anyMatch(backup -> backup.contains(SECRET_SETTING)));
            assertFalse(backups.stream().anyMatch(backup -> backup.contains("hush-hush")));
        }
    }

    private static String inflate(Path backup) {
        try (var in = Files.newInputStream(backup)) {
            in.skipNBytes(BACKUP_HEADER_BYTES);
            return new String(new InflaterInputStream(in).readAllBytes(), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A source that asks for a login, and a link to it.
    private ChildProcess startLink(String address) throws IOException {
        var home = Files.createDirectory(directory.resolve("source"));
        var source = Millrace.start(home, """
                listeners=SASL_PLAINTEXT://%s
                cluster.listen=127.0.0.1:0
                http.listen=off
                sasl.enabled.mechanisms=PLAIN
                listener.name.sasl_plaintext.plain.sasl.jaas.config=%s user_app="app-secret";
                """.formatted(address, PLAIN), "");
        Files.writeString(directory.resolve("source.properties"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.jaas.config=%s%s;
                """.formatted(PLAIN, APP));
        run("produce", "mirrored", "before", "--bootstrap", address, "--command-config", "source.properties");
        runAsAdmin(
                "link",
                "create",
                "old",
                "--topics",
                "mirrored",
                "--from",
                address,
                "--source-config",
                "source.properties");
        return source;
    }

    private void assertLinkStillLogsIn(String sourceAddress) {
        run("produce", "mirrored", "after", "--bootstrap", sourceAddress, "--command-config", "source.properties");
        Await.until("the record of the source", () -> consume("mirrored").equals(List.of("before", "after")));
    }

    private void createApplication() throws IOException {
        try (var admin = Admin.create(adminSettings(1))) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            TestTopics.get(admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("app", credential, "app-secret")))
                    .all());
            TestTopics.get(admin.createTopics(List.of(new NewTopic("orders", 3, (short) 3)))
                    .all());
        }
        runAsAdmin("acl", "allow", "app", "producer", "topic", "orders");
    }

    /// The options of the login module for a new token of the application.
    private String createDelegationToken() {
        try (var app = Admin.create(withLogin(APP))) {
            var token = TestTopics.get(app.createDelegationToken().delegationToken());
            return "username=\"%s\" password=\"%s\" tokenauth=\"true\""
                    .formatted(token.tokenInfo().tokenId(), token.hmacAsBase64String());
        }
    }

    /// A Java producer and kcat, which trust what `ca.pem` has at their start. Closing it checks that no write has
    /// failed.
    private final class Load implements AutoCloseable {

        private final String name;
        private final KafkaProducer<String, String> producer;
        private final ChildProcess kcat;
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

        /// Guarded by itself, as is `written`: the test and the thread that writes share them.
        private final List<Future<RecordMetadata>> results = new ArrayList<>();

        Load(String name) throws Exception {
            this.name = name;
            var authorities = Files.writeString(directory.resolve(name + "-ca.pem"), cluster.read(1, "ca.pem"));
            producer = new KafkaProducer<>(withLogin(APP), new StringSerializer(), new StringSerializer());
            var arguments = new ArrayList<>(List.of("-P", "-E", "-t", "orders"));
            for (var setting : List.of(
                    "security.protocol=sasl_ssl",
                    "sasl.mechanism=PLAIN",
                    "sasl.username=app",
                    "sasl.password=app-secret",
                    "enable.idempotence=true",
                    "sticky.partitioning.linger.ms=0",
                    "ssl.ca.location=" + authorities)) arguments.addAll(List.of("-X", setting));
            kcat = Kcat.start(cluster.bootstrap(), arguments);
            var _ = thread.scheduleWithFixedDelay(this::write, 0, 10, TimeUnit.MILLISECONDS);
            awaitProgress();
        }

        /// The values are long, because kcat waits until it has read a kilobyte.
        private void write() {
            var value = name + "-" + count() + ".".repeat(200);
            var result = producer.send(new ProducerRecord<>("orders", value, "java-" + value));
            kcat.writeLine("kcat-" + value);
            synchronized (results) {
                results.add(result);
                written.addAll(List.of("java-" + value, "kcat-" + value));
            }
        }

        private int count() {
            synchronized (results) {
                return results.size();
            }
        }

        void awaitProgress() throws Exception {
            int end = count() + 30;
            Await.until("further writes", () -> count() >= end);
            List<Future<RecordMetadata>> sent;
            synchronized (results) {
                sent = List.copyOf(results);
            }
            for (var result : sent) result.get();
        }

        @Override
        public void close() {
            thread.close();
            try (kcat) {
                producer.close();
                assertTrue(results.stream().allMatch(result -> result.state() == Future.State.SUCCESS));
                kcat.closeInput();
                kcat.awaitSuccess();
            }
        }
    }

    private Map<String, Object> adminSettings(int id) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(cluster.read(id, "admin.properties")));
        var settings = new HashMap<String, Object>();
        properties.forEach((name, value) -> settings.put(name.toString(), value));
        return settings;
    }

    private Map<String, Object> withCurrentAuthority(Map<String, Object> settings) {
        var changed = new HashMap<>(settings);
        changed.put("ssl.truststore.type", "PEM");
        changed.put("ssl.truststore.certificates", cluster.read(1, "ca.pem"));
        return changed;
    }

    private Map<String, Object> withLogin(String options) {
        return withCurrentAuthority(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                SCRAM + options + ";"));
    }

    private Map<String, Object> asOperator(String token, int id) throws Exception {
        return withCurrentAuthority(Map.of(
                "bootstrap.servers",
                cluster.loginAddress(id),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=\"millrace-operator\" password=\"%s\";".formatted(operatorPassword(token))));
    }

    private Map<String, Object> withCertificate(String name) {
        return withCurrentAuthority(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + cluster.certificatePort(1),
                "security.protocol",
                "SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                directory.resolve(name + ".pem").toString()));
    }

    private static String operatorPassword(String token) throws Exception {
        var text = "millrace-operator:" + token;
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    /// A client with open connections.
    private static Admin connect(Map<String, Object> settings) {
        var admin = Admin.create(settings);
        TestTopics.get(admin.describeCluster().nodes());
        return admin;
    }

    private static boolean isServed(Admin admin) throws InterruptedException {
        try {
            admin.describeCluster().nodes().get();
            return true;
        } catch (ExecutionException e) {
            assertInstanceOf(AuthenticationException.class, e.getCause());
            return false;
        }
    }

    private static boolean isAccepted(Map<String, Object> settings) throws InterruptedException {
        try (var admin = Admin.create(settings)) {
            return isServed(admin);
        }
    }

    private static void assertAccepted(Map<String, Object> settings) throws InterruptedException {
        assertTrue(isAccepted(settings));
    }

    private static void assertRefused(Map<String, Object> settings) throws InterruptedException {
        assertFalse(isAccepted(settings));
    }

    private ChildProcess replaceToken(String... options) {
        return spawn(List.of(options), "cluster", "replace-token", "--data", "data-1");
    }

    private ChildProcess spawn(List<String> options, String... arguments) {
        return cluster.spawn(
                Stream.concat(Stream.of(arguments), options.stream()).toArray(String[]::new));
    }

    private List<String> consume(String topic) {
        return runAsAdmin("consume", topic, "--from", "earliest");
    }

    private List<String> runAsAdmin(String... arguments) {
        try (var command = spawn(List.of("--command-config", "data-1/admin.properties"), arguments)) {
            return command.awaitSuccess().lines();
        }
    }

    private void run(String... arguments) {
        try (var command = cluster.spawn(arguments)) {
            command.awaitSuccess();
        }
    }

    private static void awaitError(ChildProcess process, String text) {
        awaitError(process, text, 0);
    }

    /// Waits for a line on standard error, after the lines that it has had before.
    private static void awaitError(ChildProcess process, String text, int before) {
        Await.until(text, () -> process.errorLines().stream().skip(before).anyMatch(line -> line.contains(text)));
    }

    private static List<String> sorted(List<String> values) {
        return values.stream().sorted().toList();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) Files.copy(file, to.resolve(from.relativize(file)));
        }
    }
}
