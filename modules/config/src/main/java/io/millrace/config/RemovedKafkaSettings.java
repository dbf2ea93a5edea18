package io.millrace.config;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/// Explains settings that Kafka 4 has removed, most of them for ZooKeeper.
///
/// A configuration file for an older Kafka may still contain them. They are rejected like unknown names, with a
/// hint what to do.
public final class RemovedKafkaSettings {

    private static final String REMOVE = "removed in Kafka 4; remove it";

    private static final Map<String, String> NAMES = Map.ofEntries(
            entry("advertised.host.name", "removed in Kafka 4; use advertised.listeners"),
            entry("advertised.port", "removed in Kafka 4; use advertised.listeners"),
            entry("auto.include.jmx.reporter", REMOVE),
            entry("broker.id.generation.enable", "node ids are set by node.id; remove it"),
            entry("control.plane.listener.name", REMOVE),
            entry("controlled.shutdown.max.retries", REMOVE),
            entry("controlled.shutdown.retry.backoff.ms", REMOVE),
            entry("host.name", "removed in Kafka 4; use listeners, or --listen"),
            entry("inter.broker.protocol.version", REMOVE),
            entry("leader.imbalance.per.broker.percentage", REMOVE),
            entry("log.message.format.version", REMOVE),
            entry("log.message.timestamp.difference.max.ms", "Kafka 4 calls it log.message.timestamp.before.max.ms"),
            entry("offsets.commit.required.acks", REMOVE),
            entry("port", "removed in Kafka 4; use listeners, or --listen"),
            entry("quota.consumer.default", REMOVE),
            entry("quota.producer.default", REMOVE),
            entry("reserved.broker.max.id", "node ids are set by node.id; remove it"));

    private static final Map<String, String> PREFIXES = Map.of(
            "zookeeper.", "there is no ZooKeeper in Kafka 4 or Millrace; remove it", "password.encoder.", REMOVE);

    private RemovedKafkaSettings() {}

    /// The hint for `name`, without a subject; nothing when Kafka never had the setting, or still has it.
    public static Optional<String> hintFor(String name) {
        var prefixed = PREFIXES.entrySet().stream()
                .filter(prefix -> name.startsWith(prefix.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
        return Optional.ofNullable(NAMES.get(name)).or(() -> prefixed);
    }
}
