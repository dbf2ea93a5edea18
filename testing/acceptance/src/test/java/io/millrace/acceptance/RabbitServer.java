package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A RabbitMQ node on the loopback address, with a port for TLS, and a client of it.
final class RabbitServer implements AutoCloseable {

    static final int MAX_MESSAGE_BYTES = 6 << 20;

    private static final CertificateAuthority AUTHORITY = CertificateAuthority.ofCluster("rabbit");

    private final Path directory = TempDirectories.createTemporary("rabbitmq");
    private final int port = Ports.free();
    private final int tlsPort = Ports.free();
    private final Map<String, String> environment = new HashMap<>();
    private final ChildProcess portMapper;
    private ChildProcess server;
    private @Nullable Channel client;

    /// Starts the node without waiting for it.
    RabbitServer() throws IOException {
        var key = AUTHORITY.issue(
                CertificateSubject.server("rabbit", List.of("127.0.0.1")), Instant.now(), Duration.ofDays(1));
        Files.writeString(file("server.pem"), key.toPem());
        Files.writeString(file("ca.pem"), CertifiedKey.toPem(AUTHORITY.certificate()));
        Files.writeString(
                file("guest.pem"),
                AUTHORITY
                        .issue(CertificateSubject.client("guest"), Instant.now(), Duration.ofDays(1))
                        .toPem());
        Files.writeString(file("rabbitmq.conf"), """
                listeners.tcp.1 = 127.0.0.1:%d
                listeners.ssl.1 = 127.0.0.1:%d
                distribution.listener.interface = 127.0.0.1
                max_message_size = %d
                ssl_options.certfile = %s
                ssl_options.cacertfile = %s
                ssl_options.verify = verify_peer
                ssl_options.fail_if_no_peer_cert = false
                ssl_cert_login_from = common_name
                auth_mechanisms.1 = PLAIN
                auth_mechanisms.2 = EXTERNAL
                """.formatted(
                        port, tlsPort, MAX_MESSAGE_BYTES, file("server.pem"), file("ca.pem")));
        environment.put("PATH", Path.of(program("epmd")).getParent() + ":" + System.getenv("PATH"));
        environment.put("HOME", directory.toString());
        environment.put("LC_ALL", "C.UTF-8");
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", Integer.toString(Ports.free()));
        environment.put(
                "ERL_AFLAGS", "+sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}");
        environment.put("RABBITMQ_DIST_PORT", Integer.toString(Ports.free()));
        environment.put("RABBITMQ_NODENAME", "test@localhost");
        environment.put("RABBITMQ_CONFIG_FILE", file("rabbitmq.conf").toString());
        environment.put("RABBITMQ_MNESIA_BASE", file("data").toString());
        environment.put("RABBITMQ_LOG_BASE", file("log").toString());
        environment.put("RABBITMQ_PID_FILE", file("pid").toString());
        environment.put(
                "RABBITMQ_ENABLED_PLUGINS_FILE",
                Files.writeString(
                                file("plugins"),
                                "[rabbitmq_auth_mechanism_ssl, rabbitmq_consistent_hash_exchange, rabbitmq_random_exchange].")
                        .toString());
        portMapper = run("epmd");
        server = run("rabbitmq-server");
    }

    /// Where `.ci/install` installs it, or else on the PATH.
    private static String program(String name) {
        var cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        var installed = Path.of(cache, "millrace", "rabbitmq", "bin", name);
        return Programs.find(
                Files.exists(installed) ? installed.toString() : name, "rabbitmq-server, or see .ci/install");
    }

    private ChildProcess run(String name, String... arguments) {
        return ChildProcess.start(
                name,
                directory,
                Stream.concat(Stream.of(program(name)), Stream.of(arguments)).toList(),
                environment);
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    String uri() {
        return "amqp://127.0.0.1:" + port;
    }

    int tlsPort() {
        return tlsPort;
    }

    /// Runs `rabbitmqctl`.
    List<String> control(String... arguments) {
        try (var process = run("rabbitmqctl", arguments)) {
            return process.awaitSuccess().lines();
        }
    }

    /// A channel with confirms. Waits for the node.
    Channel channel() {
        if (client == null || !client.isOpen()) client = Await.value("RabbitMQ", Await.DEFAULT_TIMEOUT, this::connect);
        return client;
    }

    private Optional<Channel> connect() throws IOException, TimeoutException {
        assertTrue(server.isAlive(), server::transcript);
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setAutomaticRecoveryEnabled(false);
        try {
            var channel = factory.newConnection().createChannel();
            channel.confirmSelect();
            processes().forEach(ExitCleanup::register);
            return Optional.of(channel);
        } catch (ConnectException _) {
            return Optional.empty();
        }
    }

    /// The name of the quorum queue of a shadow.
    String shadowQueue(String link) {
        return control("list_queues", "name").stream()
                .filter(name -> name.matches("millrace\\." + link + "\\.[^.]+"))
                .findFirst()
                .orElseThrow();
    }

    void declareQueue(String queue) throws IOException {
        channel().queueDeclare(queue, true, false, false, Map.of());
    }

    /// Publishes persistent messages, and waits for their confirms.
    void publish(String exchange, String key, List<String> bodies) throws Exception {
        for (var body : bodies)
            channel().basicPublish(exchange, key, MessageProperties.PERSISTENT_TEXT_PLAIN, Utils.utf8(body));
        channel().waitForConfirmsOrDie();
    }

    /// Takes all messages off a queue, once it has at least `count`.
    List<GetResponse> take(String queue, int count) throws IOException {
        Await.until(count + " messages in " + queue, () -> channel().messageCount(queue) >= count);
        var messages = new ArrayList<GetResponse>();
        for (var next = channel().basicGet(queue, true);
                next != null;
                next = channel().basicGet(queue, true)) messages.add(next);
        return messages;
    }

    List<String> takeBodies(String queue, int count) throws IOException {
        return take(queue, count).stream()
                .map(message -> Utils.utf8(message.getBody()))
                .toList();
    }

    /// Sends a signal, such as `STOP`, to Erlang's virtual machine.
    void signal(String name) throws IOException {
        var command =
                "kill -%s %s".formatted(name, Files.readString(file("pid")).strip());
        try (var kill = ChildProcess.start("kill", directory, List.of("sh", "-c", command))) {
            kill.awaitSuccess();
        }
    }

    /// The node and its child processes, which outlive a script that is killed.
    private Stream<ProcessHandle> processes() {
        return server.isAlive()
                ? ProcessHandle.of(server.pid()).stream().flatMap(ProcessHandle::descendants)
                : Stream.empty();
    }

    void kill9() {
        processes().forEach(ProcessHandle::destroyForcibly);
        server.close();
    }

    void restart() {
        server = run("rabbitmq-server");
        client = Await.value("RabbitMQ", Await.DEFAULT_TIMEOUT, this::connect);
    }

    @Override
    public void close() {
        kill9();
        portMapper.close();
        TempDirectories.delete(directory);
    }
}
