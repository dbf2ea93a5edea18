package io.millrace.acceptance;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A broker implementation that the tests can start: Millrace, or Apache Kafka as the reference.
sealed interface BrokerKind permits Millrace, ApacheKafka {

    /// The implementation that the system property `acceptance.peer` selects: `millrace` (default) or `kafka`.
    static BrokerKind underTest() {
        var peer = System.getProperty("acceptance.peer", "millrace");
        return switch (peer) {
            case "millrace" -> new Millrace();
            case "kafka" -> new ApacheKafka(Path.of(System.getProperty("acceptance.kafka.lib", "")));
            default -> throw new IllegalArgumentException("acceptance.peer must be millrace or kafka, but is " + peer);
        };
    }

    /// Prepares the directory of a broker, once before its first start.
    void prepare(BrokerSetup setup);

    List<String> command(BrokerSetup setup);

    Map<String, String> environment();

    /// Waits until the broker serves requests. Fails if its process ends.
    void awaitReady(BrokerSetup setup, ChildProcess process);
}
