package io.millrace.metadata.controller;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.GroupSettingRanges;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ConfigResource.Kind;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Validates settings with the definitions in [SettingRegistry]: all of Kafka's and our own. The settings of a
/// group must also be in the range that the controller's node allows.
public final class KafkaConfigSchema implements ConfigSchema {

    /// Leaders on different nodes would acknowledge records under different conditions; see
    /// [io.millrace.metadata.image.MinInSyncReplicas]. Kafka rejects it with a similar message if eligible leader
    /// replicas are enabled (KIP-966).
    private static final ConfigError MIN_INSYNC_REPLICAS_OF_ONE_BROKER = new ConfigError(
            Errors.INVALID_CONFIG,
            "Broker-level min.insync.replicas cannot be altered: all nodes must agree on it. Set it for the topic, or for"
                    + " the cluster as the default of all brokers.");

    private static final ConfigError EMPTIED_CLUSTER = new ConfigError(
            Errors.INVALID_CONFIG,
            ServerSettings.REPLICAS_MOVE_TO.name() + " can only be set for one node: all nodes cannot be emptied.");

    /// The only one that Kafka has by default.
    private static final String STREAMS_ASSIGNOR = "sticky";

    private final ConfigValues server;

    /// With the default ranges for settings of groups.
    public KafkaConfigSchema() {
        this(ConfigValues.of(Map.of()));
    }

    /// @param server the settings of this node, which have the ranges for settings of groups
    public KafkaConfigSchema(ConfigValues server) {
        this.server = server;
    }

    @Override
    public Optional<ConfigError> validate(ConfigResource resource, Map<String, String> settings, Set<String> changed) {
        var newSettings = new TreeMap<>(settings);
        newSettings.keySet().retainAll(changed);
        boolean isOneBroker = resource.kind() == Kind.BROKER && !resource.equals(ConfigResource.ALL_BROKERS);
        if (isOneBroker && newSettings.containsKey(TopicSettings.MIN_INSYNC_REPLICAS.name())) {
            return Optional.of(MIN_INSYNC_REPLICAS_OF_ONE_BROKER);
        }
        if (resource.equals(ConfigResource.ALL_BROKERS)
                && newSettings.containsKey(ServerSettings.REPLICAS_MOVE_TO.name())) {
            return Optional.of(EMPTIED_CLUSTER);
        }
        for (var setting : newSettings.entrySet()) {
            var error = validateValue(resource.kind(), setting.getKey(), setting.getValue());
            if (error.isPresent()) return error;
        }
        return switch (resource.kind()) {
            case GROUP -> validateGroup(settings, changed);
            case TOPIC, BROKER, CLIENT_METRICS -> Optional.empty();
        };
    }

    private static Optional<ConfigError> validateValue(Kind kind, String name, String value) {
        var found = SettingRegistry.find(scope(kind), name);
        if (found instanceof SettingRegistry.Unknown unknown) return Optional.of(unknownSettingError(kind, unknown));
        if (kind == Kind.BROKER && !SettingRegistry.isDynamic(name)) return Optional.of(notDynamicError(name));
        var key = found instanceof SettingRegistry.Known known ? known.key() : SettingRegistry.key(scope(kind), name);
        if (key == null) return Optional.empty();
        try {
            key.parse(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(
                    new ConfigError(invalidValueCode(kind, name), "Invalid value for configuration " + e.getMessage()));
        }
    }

    private static ConfigError notDynamicError(String name) {
        return new ConfigError(
                Errors.INVALID_REQUEST,
                "Cannot update these configs dynamically: %s; start the server with another value".formatted(name));
    }

    /// Like Kafka, reports an invalid broker or client metrics setting as an invalid request.
    private static Errors invalidValueCode(Kind kind, String name) {
        return switch (kind) {
            case TOPIC, GROUP -> Errors.INVALID_CONFIG;
            case BROKER -> Errors.INVALID_REQUEST;
            case CLIENT_METRICS -> name.equals("match") ? Errors.INVALID_CONFIG : Errors.INVALID_REQUEST;
        };
    }

    private static ConfigError unknownSettingError(Kind kind, SettingRegistry.Unknown unknown) {
        var name = unknown.name() + suggestion(kind, unknown);
        return switch (kind) {
            case TOPIC -> new ConfigError(Errors.INVALID_CONFIG, "Unknown topic config name: " + name);
            case GROUP -> new ConfigError(Errors.INVALID_CONFIG, "Unknown group config name: " + name);
            case BROKER -> new ConfigError(Errors.INVALID_REQUEST, "Unknown broker config name: " + name);
            case CLIENT_METRICS ->
                new ConfigError(Errors.INVALID_REQUEST, "Unknown client metrics configuration: " + name);
        };
    }

    /// The nearest name, or else the kind of resource that has a setting with this name.
    private static String suggestion(Kind kind, SettingRegistry.Unknown unknown) {
        if (unknown.nearest() != null) return "; did you mean " + unknown.nearest() + "?";
        for (var other : Kind.values()) {
            if (other != kind && SettingRegistry.names(scope(other)).contains(unknown.name()))
                return switch (other) {
                    case TOPIC -> "; it is a setting of topics";
                    case GROUP -> "; it is a setting of groups";
                    case BROKER -> "; it is a setting of brokers";
                    case CLIENT_METRICS -> "; it is a setting of client metrics subscriptions";
                };
        }
        return "";
    }

    private Optional<ConfigError> validateGroup(Map<String, String> settings, Set<String> changed) {
        var problem = GroupSettingRanges.validate(settings, changed, server);
        var deadLetterTopic = settings.getOrDefault("errors.deadletterqueue.topic.name", "");
        if (problem.isEmpty()
                && changed.contains("errors.deadletterqueue.topic.name")
                && deadLetterTopic.startsWith("__"))
            problem = Optional.of("errors.deadletterqueue.topic.name: DLQ topic name must not start with '__'");
        var assignor = settings.getOrDefault("streams.assignor.name", "").trim();
        if (problem.isEmpty()
                && changed.contains("streams.assignor.name")
                && !assignor.isEmpty()
                && !assignor.equals(STREAMS_ASSIGNOR))
            problem = Optional.of(("streams.assignor.name '%s' is not a registered task assignor. Registered assignors"
                            + " are: [%s].")
                    .formatted(assignor, STREAMS_ASSIGNOR));
        return problem.map(message -> new ConfigError(Errors.INVALID_CONFIG, message));
    }

    @Override
    public ConfigValues server() {
        return server;
    }

    @Override
    public boolean isList(Kind kind, String name) {
        var key = SettingRegistry.key(scope(kind), name);
        return key != null && key.type() == ConfigKey.Type.LIST;
    }

    @Override
    public String canonicalText(Kind kind, String name, String value) {
        var key = SettingRegistry.key(scope(kind), name);
        return key == null ? value : key.canonicalText(value);
    }

    @Override
    public String defaultText(Kind kind, String name) {
        var key = SettingRegistry.key(scope(kind), name);
        return key == null ? "" : key.defaultText();
    }

    private static SettingRegistry.Scope scope(Kind kind) {
        return switch (kind) {
            case TOPIC -> SettingRegistry.Scope.TOPIC;
            case BROKER -> SettingRegistry.Scope.SERVER;
            case GROUP -> SettingRegistry.Scope.GROUP;
            case CLIENT_METRICS -> SettingRegistry.Scope.CLIENT_METRICS;
        };
    }
}
