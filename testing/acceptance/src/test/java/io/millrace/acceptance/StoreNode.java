package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.store.S3Server;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;

/// A node with an object store and access control. On one listener everybody may do everything, on the other
/// users log in. [#close] kills it and deletes its directory.
final class StoreNode implements AutoCloseable {

    private final Path home = TempDirectories.createTemporary("store-node");
    private final String bootstrap = "127.0.0.1:" + Ports.free();
    private final String loginAddress = "127.0.0.1:" + Ports.free();
    private final String clusterAddress = "127.0.0.1:" + Ports.free();
    private final String httpAddress = "127.0.0.1:" + Ports.free();
    private final List<String> command =
            new ArrayList<>(List.of(Millrace.launcher().toString(), "start"));
    private ChildProcess process;

    /// Starts the process, and does not wait for it.
    StoreNode(Map<String, String> settings, String... options) {
        command.addAll(List.of("--data", dataDir().toString(), "--cluster", clusterAddress, "--http", httpAddress));
        command.addAll(List.of(options));
        var all = new HashMap<>(Map.of(
                "listeners", "PLAINTEXT://%s,SASL_PLAINTEXT://%s".formatted(bootstrap, loginAddress),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "http.anonymous.ok", "true",
                "offsets.topic.num.partitions", "2",
                "share.coordinator.state.topic.num.partitions", "2",
                "transaction.state.log.num.partitions", "1"));
        all.putAll(settings);
        all.forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
        process = spawn();
    }

    private ChildProcess spawn() {
        var environment = new HashMap<>(new Millrace().environment());
        environment.putAll(S3Server.ENVIRONMENT);
        return ChildProcess.start("node " + bootstrap, home, command, environment);
    }

    StoreNode awaitReady() {
        process.awaitLines("a ready line", lines -> lines.stream().anyMatch(line -> line.contains("is ready")));
        return this;
    }

    /// Kills the process, and starts it with the same command and more options.
    void restart(String... options) {
        command.addAll(List.of(options));
        process.kill9();
        process = spawn();
    }

    ChildProcess process() {
        return process;
    }

    Path dataDir() {
        return home.resolve("data");
    }

    String bootstrap() {
        return bootstrap;
    }

    String clusterAddress() {
        return clusterAddress;
    }

    URI httpUri(String path) {
        return URI.create("http://" + httpAddress + path);
    }

    /// Runs a command, which must succeed, and returns the lines of its output.
    List<String> run(String... arguments) {
        return Millrace.run(bootstrap, arguments);
    }

    Admin admin() {
        return TestTopics.admin(bootstrap);
    }

    Admin logIn(String user, String password) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                loginAddress,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(ScramLoginModule.class.getName(), user, password)));
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /// The committed values of a topic.
    List<String> values(String topic) {
        return TestTopics.readCommitted(bootstrap, topic).stream()
                .map(record -> new String(record.value(), UTF_8))
                .toList();
    }

    @Override
    public void close() {
        process.close();
        TempDirectories.delete(home);
    }
}
