package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka clients use a listener with TLS, and its certificate is renewed while they do.
@MillraceOnly("the settings file is for one process without a controller listener")
@Tag("full")
@Tag("security")
class TlsScenario {

    private static final int RECORDS = 2_000;
    private static final String PASSWORD = "changeit";

    @TempDir
    private Path directory;

    @Test
    void javaAndLibrdkafkaClientsUseEachVersionOfTls() throws Exception {
        createCertificate("server");
        var address = "127.0.0.1:" + Ports.free();
        try (var broker = start(address)) {
            for (var version : List.of("TLSv1.2", "TLSv1.3")) {
                var topic = "over-" + version;
                produce(address, version, topic);
                assertEquals(RECORDS, consume(address, version, topic).size());
                try (var kcat = Kcat.start(address, kcatArguments(version, topic))) {
                    assertEquals(RECORDS, kcat.awaitSuccess().lines().size());
                }
            }
            assertUnusableKeyStoreIsRefused(address);
            renewCertificate();
            Await.until("the new certificate", () -> broker.transcript().contains("use the changed certificates"));
            assertEquals(RECORDS, consume(address, "TLSv1.3", "over-TLSv1.2").size());
            broker.terminate();
            broker.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    private ChildProcess start(String address) throws Exception {
        var settings = """
                listeners=SSL://%s
                http.listen=off
                auto.create.topics.enable=true
                log.dirs=%s
                ssl.keystore.type=PKCS12
                ssl.keystore.location=%s
                ssl.keystore.password=%s
                """.formatted(address, directory.resolve("data"), directory.resolve("server.p12"), PASSWORD);
        return Millrace.start(directory, settings, "");
    }

    private void assertUnusableKeyStoreIsRefused(String address) throws Exception {
        try (var admin = Admin.create(clientSettings(address, "TLSv1.3"))) {
            var node = admin.describeCluster().nodes().get().iterator().next();
            var missingFile = directory.resolve("missing.p12").toString();
            var change = new AlterConfigOp(
                    new ConfigEntry("listener.name.ssl.ssl.keystore.location", missingFile), AlterConfigOp.OpType.SET);
            var resource = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
            var result = admin.incrementalAlterConfigs(Map.of(resource, List.of(change)));
            var failure =
                    assertThrows(ExecutionException.class, () -> result.all().get());
            assertInstanceOf(InvalidRequestException.class, failure.getCause());
            assertTrue(String.valueOf(failure.getMessage()).contains(missingFile), failure.getMessage());
        }
    }

    /// Replaces the certificate; from then on clients trust only the new one.
    private void renewCertificate() throws Exception {
        createCertificate("next");
        Files.move(directory.resolve("next.p12"), directory.resolve("server.p12"), StandardCopyOption.REPLACE_EXISTING);
        Files.move(directory.resolve("next.pem"), directory.resolve("server.pem"), StandardCopyOption.REPLACE_EXISTING);
    }

    /// Creates NAME.p12 for the server, and NAME.pem for its clients.
    private void createCertificate(String name) throws Exception {
        var authority = CertificateAuthority.ofCluster(name);
        var server = CertificateSubject.server("localhost", List.of("127.0.0.1"));
        var store = authority.issue(server, Instant.now(), Duration.ofDays(1)).toKeyStore(PASSWORD);
        try (var out = Files.newOutputStream(directory.resolve(name + ".p12"))) {
            store.store(out, PASSWORD.toCharArray());
        }
        Files.writeString(directory.resolve(name + ".pem"), CertifiedKey.toPem(authority.certificate()));
    }

    private Map<String, Object> clientSettings(String address, String version) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SSL",
                "ssl.enabled.protocols",
                version,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("server.pem").toString()));
    }

    private void produce(String address, String version, String topic) {
        try (var producer =
                new KafkaProducer<>(clientSettings(address, version), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, 0, "", "record %d %s".formatted(i, "x".repeat(1_000))));
            }
        }
    }

    private List<String> consume(String address, String version, String topic) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                clientSettings(address, version), new StringDeserializer(), new StringDeserializer())) {
            var partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < end)
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    private List<String> kcatArguments(String version, String topic) {
        return List.of(
                "-C",
                "-t",
                topic,
                "-o",
                "beginning",
                "-e",
                "-q",
                "-X",
                "security.protocol=ssl",
                "-X",
                "ssl.ca.location=" + directory.resolve("server.pem"),
                "-X",
                "ssl.cipher.suites=" + (version.equals("TLSv1.2") ? "ECDHE-ECDSA-AES128-GCM-SHA256" : "ALL"));
    }
}
