package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The directory, ports and settings of one broker, which stay the same when it restarts.
///
/// @param home     directory for all files of the broker
/// @param port     port for Kafka clients on 127.0.0.1
/// @param httpPort port for health and metrics on 127.0.0.1
/// @param detour   second listener, for clients that connect through a proxy
/// @param settings broker settings by their Kafka names
record BrokerSetup(Path home, int port, int httpPort, Detour detour, Map<String, String> settings) {

    /// Anonymous clients may do everything; users log in at the second listener.
    static final Map<String, String> ACCESS_CONTROL = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS",
            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,DETOUR:SASL_PLAINTEXT",
            "http.anonymous.ok", "true");

    /// The settings of every broker, with names that Millrace and Kafka share. Tests add their own.
    private static final Map<String, String> DEFAULT_SETTINGS = Map.of(
            "auto.create.topics.enable", "false",
            "group.initial.rebalance.delay.ms", "0",
            "offsets.topic.num.partitions", "4");

    /// A new temporary directory and free ports.
    static BrokerSetup temporary(Map<String, String> settings, Detour detour) {
        return in(TempDirectories.createTemporary("broker"), settings, detour);
    }

    /// Creates `home` if necessary, and chooses free ports.
    static BrokerSetup in(Path home, Map<String, String> settings, Detour detour) {
        var all = new HashMap<>(DEFAULT_SETTINGS);
        all.putAll(settings);
        try {
            return new BrokerSetup(Files.createDirectories(home), Ports.free(List.of(0, 1)), Ports.free(), detour, all);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A listener that advertises the port of a proxy instead of its own. Port 0: no such listener.
    record Detour(int port, int advertisedPort) {

        static final Detour NONE = new Detour(0, 0);

        boolean isEnabled() {
            return port != 0;
        }
    }

    Path dataDir() {
        return home.resolve("data");
    }

    String bootstrap() {
        return "127.0.0.1:" + port;
    }

    /// Where Millrace listens for other nodes, also if no option says so.
    String clusterAddress() {
        return "127.0.0.1:" + (port + 1);
    }

    /// The listener settings for these ports, without Kafka's controller listener.
    Map<String, String> listeners() {
        var main = "PLAINTEXT://" + bootstrap();
        if (!detour.isEnabled()) return Map.of("listeners", main, "advertised.listeners", main);
        return Map.of(
                "listeners", main + ",DETOUR://127.0.0.1:" + detour.port(),
                "advertised.listeners", main + ",DETOUR://127.0.0.1:" + detour.advertisedPort(),
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,DETOUR:PLAINTEXT");
    }
}
