package io.millrace.config;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The settings of dead-letter topics, to which share groups send records that they cannot process (KIP-1191),
/// under Kafka's names.
public final class DeadLetterSettings {

    /// After the name of a dead-letter topic: the group and the transactional id of its redrives.
    public static final String REDRIVE_SUFFIX = ".redrive";

    /// How the name of a group's own dead-letter topic begins.
    public static final String DEFAULT_PREFIX = "dlq.";
    private static final int MAX_TOPIC_LENGTH = 249;

    // ---- of a server

    public static final ConfigKey<Boolean> AUTO_CREATE = ConfigKey.ofBoolean(
                    "errors.deadletterqueue.auto.create.topics.enable", true)
            .doc("Whether dead-letter topics are created when they are needed. Without it, groups that have not chosen"
                    + " a dead-letter topic have none.")
            .differsFromKafka("a record that cannot be processed should not vanish");

    public static final ConfigKey<String> TOPIC_PREFIX = ConfigKey.ofString(
                    "errors.deadletterqueue.topic.name.prefix", DEFAULT_PREFIX)
            .doc("How the names of dead-letter topics must begin.");

    // ---- of a group

    public static final ConfigKey<String> TOPIC = ConfigKey.ofString("errors.deadletterqueue.topic.name", "")
            .doc("The topic for the share group's records that were rejected, have expired or were delivered too"
                    + " often. An empty name turns that off.")
            .derived("errors.deadletterqueue.topic.name.prefix of the server, followed by the group");

    public static final ConfigKey<Boolean> COPY_RECORD = ConfigKey.ofBoolean(
                    "errors.deadletterqueue.copy.record.enable", true)
            .doc("Whether dead letters contain the key, the value and the headers of the record. Those of a topic"
                    + " with retention.consumers always do, and so do those of jobs that are past its retention.")
            .differsFromKafka("the record may be deleted when somebody looks for the cause");

    /// The settings of a server.
    public static final List<ConfigKey<?>> SERVER_KEYS = List.of(AUTO_CREATE, TOPIC_PREFIX);

    private DeadLetterSettings() {}

    /// The dead-letter topic of a share group; empty if the group has none.
    ///
    /// @param configured the group's own setting; null if it is not set
    public static Optional<String> topicOf(String group, @Nullable String configured, ConfigValues server) {
        if (configured == null) return Optional.of(defaultTopic(group, server));
        return configured.isBlank() ? Optional.empty() : Optional.of(configured.strip());
    }

    /// Why share groups cannot use a topic for dead letters; empty if they can.
    ///
    /// @param settings of the topic; null if it does not exist
    public static Optional<String> refusal(String topic, @Nullable ConfigValues settings, ConfigValues server) {
        var prefix = server.get(TOPIC_PREFIX);
        if (!topic.startsWith(prefix))
            return Optional.of("the name %s does not begin with '%s'".formatted(topic, prefix));
        if (settings != null)
            return settings.get(TopicSettings.DEAD_LETTER_QUEUE)
                    ? Optional.empty()
                    : Optional.of("topic %s needs the setting %s=true"
                            .formatted(topic, TopicSettings.DEAD_LETTER_QUEUE.name()));
        return server.get(AUTO_CREATE)
                ? Optional.empty()
                : Optional.of("topic %s does not exist, and %s is off".formatted(topic, AUTO_CREATE.name()));
    }

    /// Characters that topic names cannot have become `_`. Then a hash of the group's name follows, so that
    /// different groups have different topics.
    public static String defaultTopic(String group, ConfigValues server) {
        var name = defaultPrefix(server) + group;
        var valid = name.replaceAll("[^a-zA-Z0-9._-]", "_");
        if (valid.equals(name) && name.length() <= MAX_TOPIC_LENGTH) return name;
        var hash = "-" + Integer.toHexString(group.hashCode());
        return valid.substring(0, Math.min(valid.length(), MAX_TOPIC_LENGTH - hash.length())) + hash;
    }

    /// The group that has this dead-letter topic by default; empty if its name lacks the prefix.
    public static Optional<String> defaultGroup(String topic, ConfigValues server) {
        var prefix = defaultPrefix(server);
        return topic.startsWith(prefix) ? Optional.of(topic.substring(prefix.length())) : Optional.empty();
    }

    private static String defaultPrefix(ConfigValues server) {
        var prefix = server.get(TOPIC_PREFIX);
        return prefix.isEmpty() ? DEFAULT_PREFIX : prefix;
    }
}
