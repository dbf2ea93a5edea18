package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ten thousand connections whose clients never log in, on listeners with and without TLS. They send nothing, the
/// beginning of a request, the beginning of a TLS handshake, or noise.
@MillraceOnly("the settings file is for one process without a controller listener")
@Tag("full")
@Tag("protocol")
class IdleConnectionsScenario {

    private static final int CONNECTIONS = 10_000;

    /// Before a login.
    private static final long MAX_BYTES_EACH = 64 << 10;

    private static final int SAMPLES = 200;

    @TempDir
    private Path directory;

    private final String open = "127.0.0.1:" + Ports.free();
    private final int plainPort = Ports.free();
    private final int tlsPort = Ports.free();

    @Test
    void othersAreServedMeanwhile() throws Exception {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        assumeTrue(system.getMaxFileDescriptorCount() > 1.2 * CONNECTIONS, "ulimit -n is too low for this test");
        var idle = new ArrayList<SocketChannel>();
        try (var node = Millrace.start(directory, settings(), "-Xmx320m");
                var producer = createTopicAndProducer()) {
            var before = latency(producer);
            long bytesBefore = residentBytes(node);
            open(idle);
            long bytesEach = (residentBytes(node) - bytesBefore) / CONNECTIONS;
            var meanwhile = latency(producer);
            try (var another = producer()) {
                latency(another);
            }
            System.out.printf(
                    "%d connections without a login take %d bytes each; a record takes %s before and %s meanwhile%n",
                    CONNECTIONS, bytesEach, before, meanwhile);
            assertTrue(bytesEach <= MAX_BYTES_EACH, bytesEach + " bytes");
            assertTrue(node.errorLines().stream().anyMatch(line -> line.contains("another one needed its place")));
        } finally {
            for (var connection : idle) connection.close();
        }
    }

    /// The node refuses connections, says why, and goes on when there are fewer.
    @Test
    void theLimitOfOpenFilesIsReached() throws Exception {
        var idle = new ArrayList<SocketChannel>();
        var command = """
                ulimit -n 400 && exec %s start --data %s --listen %s --http off \
                --set max.connections=5000 --set max.connections.per.ip=5000""".formatted(Millrace.launcher(), directory.resolve("data"), open);
        try (var node = ChildProcess.start(
                "millrace start", directory, List.of("bash", "-c", command), new Millrace().environment())) {
            Millrace.awaitReady(node);
            try (var producer = createTopicAndProducer()) {
                for (int i = 0; i < 500; i++) idle.add(SocketChannel.open(address(open)));
                var expected = "cannot accept connections: Too many open files; raise the limit";
                Await.until(expected, () -> node.errorLines().stream().anyMatch(line -> line.contains(expected)));
                latency(producer);
                for (var connection : idle) connection.close();
                try (var another = producer()) {
                    latency(another);
                }
            }
        } finally {
            for (var connection : idle) connection.close();
        }
    }

    private KafkaProducer<String, String> createTopicAndProducer() throws Exception {
        try (var admin = TestTopics.admin(open)) {
            TestTopics.get(admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all());
        }
        var producer = producer();
        latency(producer); // the first ones take longer
        return producer;
    }

    private static InetSocketAddress address(String hostAndPort) {
        var parts = hostAndPort.split(":", -1);
        return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
    }

    private String settings() throws Exception {
        var authority = CertificateAuthority.ofCluster("acceptance");
        var server = CertificateSubject.server("localhost", List.of("127.0.0.1"));
        var certificate = Files.writeString(
                directory.resolve("server.pem"),
                authority.issue(server, Instant.now(), Duration.ofDays(1)).toPem());
        Files.writeString(directory.resolve("ca.pem"), CertifiedKey.toPem(authority.certificate()));
        return """
                listeners=PLAINTEXT://%s,SASL_PLAINTEXT://127.0.0.1:%d,SASL_SSL://127.0.0.1:%d
                http.listen=off
                log.dirs=%s
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                """.formatted(open, plainPort, tlsPort, directory.resolve("data"), certificate);
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(Map.of("bootstrap.servers", open), new StringSerializer(), new StringSerializer());
    }

    private static String latency(KafkaProducer<String, String> producer) throws Exception {
        var us = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long startNs = System.nanoTime();
            producer.send(new ProducerRecord<>("orders", "x")).get();
            us[i] = (System.nanoTime() - startNs) / 1_000;
        }
        Arrays.sort(us);
        return "%d us (99%%: %d us)".formatted(us[SAMPLES / 2], us[SAMPLES * 99 / 100]);
    }

    private void open(List<SocketChannel> connections) throws Exception {
        var hello = tlsHello();
        var begun = ByteBuffer.allocate(10_004).putInt(60_000).clear();
        var noise = new byte[500];
        new Random(7).nextBytes(noise);
        // the node closes those with noise, and does not allow as many as the rest
        for (int i = 0; i < CONNECTIONS * 21 / 20; i++) {
            boolean isTls = i % 2 == 0;
            var socket = SocketChannel.open();
            connections.add(socket);
            // one address may have 9,000 connections
            socket.bind(new InetSocketAddress("127.0.0." + (2 + i % 3), 0));
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), isTls ? tlsPort : plainPort));
            if (i % 4 < 2) continue;
            var sent = i % 100 > 96 ? ByteBuffer.wrap(noise) : isTls ? hello.duplicate() : begun.duplicate();
            socket.write(sent);
        }
    }

    private static ByteBuffer tlsHello() throws Exception {
        var engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return hello.flip();
    }

    private static long residentBytes(ChildProcess node) throws IOException {
        try (var lines = Files.lines(Path.of("/proc/" + node.pid() + "/status"))) {
            var line = lines.filter(one -> one.startsWith("VmRSS:")).findFirst().orElseThrow();
            return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
        }
    }
}
