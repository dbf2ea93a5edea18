package io.millrace.client.queue;

import io.millrace.config.ConfigKey;
import io.millrace.config.GroupSettings;
import io.millrace.config.ImplausibleValues;
import io.millrace.config.TopicSettings;
import io.millrace.model.Unit;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a queue delivers its records. In a change, null leaves a value as it is; in a description, it is unknown.
///
/// @param retries         how often a record is delivered again; that is one less than its deliveries
/// @param backoffMs       the pause before the first retry. It doubles with each further retry
/// @param maxBackoffMs    the longest pause
/// @param order           `key` or `none`
/// @param priority        whether the header `priority` counts
/// @param lockMs          for how long a worker has a record
/// @param ttlMs           for how long a record is delivered, or [#UNLIMITED]
/// @param delayMs         the delay of records without their own
/// @param deadRetentionMs for how long dead letters are kept, or [#UNLIMITED]
public record QueueSettings(
        @Nullable Long retries,
        @Nullable Long backoffMs,
        @Nullable Long maxBackoffMs,
        @Nullable String order,
        @Nullable Boolean priority,
        @Nullable Long lockMs,
        @Nullable Long ttlMs,
        @Nullable Long delayMs,
        @Nullable Long deadRetentionMs) {

    public static final long UNLIMITED = -1;

    /// How people write [#UNLIMITED].
    public static final String FOREVER = "forever";

    /// Changes nothing.
    public static final QueueSettings NONE = new QueueSettings(null, null, null, null, null, null, null, null, null);

    /// A time to live as people type it, or `forever`.
    ///
    /// @param bare the unit of a number without one
    /// @throws IllegalArgumentException with a message that continues a sentence about the text
    public static long parseTtlMs(String typed, Unit bare) {
        return parseLimitMs(TopicSettings.DELIVERY_TTL, typed, bare);
    }

    /// For how long dead letters are kept; see [#parseTtlMs].
    public static long parseDeadRetentionMs(String typed, Unit bare) {
        return parseLimitMs(TopicSettings.RETENTION, typed, bare);
    }

    private static long parseLimitMs(ConfigKey<Duration> setting, String typed, Unit bare) {
        var text = typed.strip();
        if (text.equalsIgnoreCase(FOREVER) || text.equals(Long.toString(UNLIMITED))) return UNLIMITED;
        ImplausibleValues.requirePlausible(setting, text, bare);
        try {
            return bare.parseMillis(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; for no limit, write " + FOREVER, e);
        }
    }

    /// Reads the settings of the parts of a queue.
    static QueueSettings of(ResourceConfig group, ResourceConfig topic, @Nullable Long deadRetentionMs) {
        var deliveries = group.number(GroupSettings.SHARE_DELIVERY_LIMIT);
        var priority = group.text(GroupSettings.SHARE_PRIORITY);
        return new QueueSettings(
                deliveries == null ? null : deliveries - 1,
                group.number(GroupSettings.SHARE_BACKOFF),
                group.number(GroupSettings.SHARE_MAX_BACKOFF),
                group.text(GroupSettings.SHARE_ORDER),
                priority == null ? null : Boolean.valueOf(priority),
                group.number(GroupSettings.SHARE_LOCK_MS),
                topic.number(TopicSettings.DELIVERY_TTL),
                topic.number(TopicSettings.DELIVERY_DELAY_MS),
                deadRetentionMs);
    }

    /// The same without what a new queue gets anyway, from its creation or from the cluster's defaults.
    static QueueSettings chosen(ResourceConfig group, ResourceConfig topic, @Nullable Long deadRetentionMs) {
        var initial = Map.of(GroupSettings.SHARE_BACKOFF.name(), Long.toString(QueueCreation.BACKOFF_MS));
        return of(
                group.ownExcept(initial),
                topic.ownExcept(Map.of()),
                Objects.equals(deadRetentionMs, DeadLetterTopic.RETENTION_MS) ? null : deadRetentionMs);
    }

    /// Without the settings that belong to the topic.
    QueueSettings withoutTopic() {
        return new QueueSettings(
                retries, backoffMs, maxBackoffMs, order, priority, lockMs, null, null, deadRetentionMs);
    }

    /// The settings of the share group, by name.
    Map<String, String> groupConfig() {
        var config = new TreeMap<String, String>();
        put(config, GroupSettings.SHARE_DELIVERY_LIMIT, retries == null ? null : retries + 1);
        put(config, GroupSettings.SHARE_BACKOFF, backoffMs);
        put(config, GroupSettings.SHARE_MAX_BACKOFF, maxBackoffMs);
        put(config, GroupSettings.SHARE_ORDER, order);
        put(config, GroupSettings.SHARE_PRIORITY, priority);
        put(config, GroupSettings.SHARE_LOCK_MS, lockMs);
        return config;
    }

    /// The same for a group that has `present`. A longest pause that is not given does not shorten the backoff.
    Map<String, String> groupConfig(ResourceConfig present) {
        var config = groupConfig();
        var longestMs = present.number(GroupSettings.SHARE_MAX_BACKOFF);
        if (maxBackoffMs == null && backoffMs != null && longestMs != null && backoffMs > longestMs)
            put(config, GroupSettings.SHARE_MAX_BACKOFF, backoffMs);
        return config;
    }

    /// The settings of the topic, by name.
    Map<String, String> topicConfig() {
        var config = new TreeMap<String, String>();
        put(config, TopicSettings.DELIVERY_TTL, ttlMs);
        put(config, TopicSettings.DELIVERY_DELAY_MS, delayMs);
        if (delayMs != null) put(config, TopicSettings.DELIVERY_DELAY, "on");
        return config;
    }

    /// The settings of the dead-letter topic, by name.
    Map<String, String> deadLetterConfig() {
        var config = new TreeMap<String, String>();
        put(config, TopicSettings.RETENTION, deadRetentionMs);
        return config;
    }

    private static void put(Map<String, String> config, ConfigKey<?> key, @Nullable Object value) {
        if (value != null) config.put(key.name(), value.toString());
    }
}
