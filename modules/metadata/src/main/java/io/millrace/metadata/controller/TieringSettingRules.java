package io.millrace.metadata.controller;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.TopicNameRules;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Checks the tiering settings of a topic against each other, the cluster, and the topic's records in the store.
///
/// Only what changes is checked: earlier releases accepted any combination.
final class TieringSettingRules {

    private static final String ENABLE = TopicSettings.REMOTE_STORAGE.name();
    private static final long AS_TOTAL = -2;

    private final ClusterImage image;
    private final LayeredServerConfig server;

    /// @param startup the settings that the controller's node was started with
    TieringSettingRules(ClusterImage image, ConfigValues startup) {
        this.image = image;
        this.server = ConfigSchema.serverConfig(image, startup);
    }

    /// Whether a change of these settings can break a rule.
    static boolean applyTo(Set<String> changed) {
        return changed.stream().anyMatch(name -> name.equals(ENABLE) || name.contains("retention."));
    }

    /// @param after   all settings that the topic would have
    /// @param changed the names of those that are new, different or removed; their values are valid
    Optional<ConfigSchema.ConfigError> validate(String topic, Map<String, String> after, Set<String> changed) {
        var values = server.topicDefaults().overriddenBy(after);
        boolean isSwitched = changed.contains(ENABLE);
        if (!values.get(TopicSettings.REMOTE_STORAGE))
            return isSwitched
                    ? validateDisabling(
                            topic, after.containsKey(ENABLE) && values.get(TopicSettings.REMOTE_DELETE_ON_DISABLE))
                    : Optional.empty();
        var refusal = isSwitched && after.containsKey(ENABLE)
                ? validateEnabling(topic)
                : Optional.<ConfigSchema.ConfigError>empty();
        if (refusal.isPresent() || !TopicPolicy.of(values).deletesByRetention()) return refusal;
        return validateLocalRetention(TopicSettings.LOCAL_RETENTION_MS, TopicSettings.RETENTION, after, changed)
                .or(() -> validateLocalRetention(
                        TopicSettings.LOCAL_RETENTION_BYTES, TopicSettings.RETENTION_BYTES, after, changed));
    }

    private Optional<ConfigSchema.ConfigError> validateEnabling(String topic) {
        if (!server.hasObjectStore())
            return invalid(ENABLE + "=true needs an object store: start all nodes with --object-store URL.");
        if (server.values().get(ObjectStoreSettings.READ_ONLY))
            return invalid("A read-only cluster uploads nothing, so its topics cannot have " + ENABLE + "=true.");
        if (!image.level().includes(ClusterLevel.OBJECT_STORAGE))
            return Optional.of(ConfigChanges.needsUpgrade(ENABLE));
        if (TopicNameRules.isInternal(topic)) return invalid("An internal topic cannot have " + ENABLE + "=true.");
        return Optional.empty();
    }

    private Optional<ConfigSchema.ConfigError> validateDisabling(String topic, boolean isDeletionRequested) {
        boolean hasRemoteRecords = image.topic(topic).stream()
                .flatMap(found -> image.remoteLogs().ofTopic(found.id()).values().stream())
                .anyMatch(RemoteLog::hasRecords);
        if (!hasRemoteRecords || isDeletionRequested) return Optional.empty();
        return invalid(("Topic %s has records in the object store. To keep them and stop uploads, set %s=true instead."
                        + " To delete them, set %s=true together with %s=false.")
                .formatted(
                        topic,
                        TopicSettings.REMOTE_COPY_DISABLE.name(),
                        TopicSettings.REMOTE_DELETE_ON_DISABLE.name(),
                        ENABLE));
    }

    /// Checks only the topic's own local retention. A default for all topics does not prevent a shorter retention.
    private Optional<ConfigSchema.ConfigError> validateLocalRetention(
            ConfigKey<Long> localKey, ConfigKey<?> totalKey, Map<String, String> after, Set<String> changed) {
        if (Stream.of(ENABLE, localKey.name(), totalKey.name()).noneMatch(changed::contains)) return Optional.empty();
        long local = ConfigValues.of(after).get(localKey);
        var totalText = server.topicDefaults().overriddenBy(after).text(totalKey.name());
        long total = Long.parseLong(totalText == null ? totalKey.defaultText() : totalText.trim());
        if (local == AS_TOTAL || total < 0 || (local >= 0 && local <= total)) return Optional.empty();
        return invalid("%s (%s) must not be more than %s (%d), which counts the records on the disks too."
                .formatted(localKey.name(), local < 0 ? "no limit" : Long.toString(local), totalKey.name(), total));
    }

    private static Optional<ConfigSchema.ConfigError> invalid(String message) {
        return Optional.of(new ConfigSchema.ConfigError(Errors.INVALID_CONFIG, message));
    }
}
