package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three nodes with all that follows from a token: the cluster's own authority, `admin`, a listener for
/// certificates, and the operator of the Helm chart. As in a StatefulSet, each start has the first token in its
/// environment.
final class TokenCluster implements AutoCloseable {

    static final String FIRST_TOKEN = "7".repeat(64);

    private record Node(int loginPort, int certificatePort, int peerPort) {}

    private final Path directory;
    private final List<Node> nodes = Stream.generate(() -> new Node(Ports.free(), Ports.free(), Ports.free()))
            .limit(3)
            .toList();
    private final Map<Integer, ChildProcess> processes = new HashMap<>();

    /// @param operatorPassword what the chart derives from [#FIRST_TOKEN]
    TokenCluster(Path directory, String operatorPassword) throws IOException {
        this.directory = directory;
        Files.createDirectory(store());
        for (int id = 1; id <= nodes.size(); id++) {
            var node = nodes.get(id - 1);
            Files.writeString(directory.resolve(id + ".properties"), """
                    listeners=SASL_SSL://127.0.0.1:%d,SSL://127.0.0.1:%d
                    cluster.listen=127.0.0.1:%d
                    http.listen=off
                    log.dirs=%s
                    object.store.url=%6$s
                    sasl.enabled.mechanisms=SCRAM-SHA-512,PLAIN
                    listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
                    required user_millrace-operator="%s";
                    ssl.keystore.type=PEM
                    ssl.keystore.location=%4$s/server.pem
                    listener.name.ssl.ssl.client.auth=required
                    listener.name.ssl.ssl.truststore.type=PEM
                    listener.name.ssl.ssl.truststore.location=%4$s/server.pem
                    """.formatted(
                            node.loginPort(),
                            node.certificatePort(),
                            node.peerPort(),
                            dataDir(id),
                            operatorPassword,
                            store().toUri()));
        }
    }

    /// Starts the nodes one after the other, so that they get their ids in order.
    void startAll() {
        start(1, "--new-cluster");
        start(2, "--join", peerAddress(1));
        start(3, "--join", peerAddress(1));
    }

    void start(int id, String... options) {
        var arguments = Stream.concat(Stream.of("start", "--config", id + ".properties"), Stream.of(options));
        processes.put(id, spawn(arguments.toArray(String[]::new)));
        Millrace.awaitReady(node(id));
    }

    /// Runs `millrace` with the first token in its environment.
    ChildProcess spawn(String... arguments) {
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("MILLRACE_TOKEN", FIRST_TOKEN);
        var command = new ArrayList<>(List.of(Millrace.launcher().toString()));
        command.addAll(List.of(arguments));
        return ChildProcess.start("millrace " + String.join(" ", arguments), directory, command, environment);
    }

    ChildProcess node(int id) {
        return processes.computeIfAbsent(id, _ -> {
            throw new IllegalArgumentException("node " + id + " has not been started");
        });
    }

    Path store() {
        return directory.resolve("store");
    }

    Path dataDir(int id) {
        return directory.resolve("data-" + id);
    }

    String read(int id, String file) {
        try {
            return Files.readString(dataDir(id).resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String peerAddress(int id) {
        return "127.0.0.1:" + nodes.get(id - 1).peerPort();
    }

    String loginAddress(int id) {
        return "127.0.0.1:" + nodes.get(id - 1).loginPort();
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, nodes.size())
                .mapToObj(this::loginAddress)
                .collect(Collectors.joining(","));
    }

    int certificatePort(int id) {
        return nodes.get(id - 1).certificatePort();
    }

    @Override
    public void close() {
        processes.values().forEach(ChildProcess::close);
    }
}
