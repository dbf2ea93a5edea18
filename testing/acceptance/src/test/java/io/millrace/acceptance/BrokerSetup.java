package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.Map;

/// The directory, ports and settings of one broker, which stay the same when it restarts.
///
/// @param home     directory for all files of the broker
/// @param port     port for Kafka clients on 127.0.0.1
/// @param httpPort port for health and metrics on 127.0.0.1
/// @param detour   second listener, for clients that connect through a proxy
/// @param settings broker settings by their Kafka names
record BrokerSetup(Path home, int port, int httpPort, Detour detour, Map<String, String> settings) {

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
