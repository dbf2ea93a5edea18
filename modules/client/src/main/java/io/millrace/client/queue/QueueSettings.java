package io.millrace.client.queue;

import io.millrace.config.ConfigKey;
import io.millrace.config.GroupSettings;
import io.millrace.config.TopicSettings;
import io.millrace.model.DurationText;
import java.util.ArrayList;
import java.util.List;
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

    private static final long MIN_PLAUSIBLE_TTL_MS = 10_000;

    /// Nobody looks at a dead letter in less time.
    private static final long MIN_PLAUSIBLE_DEAD_RETENTION_MS = 600_000;

    /// Changes nothing.
    public static final QueueSettings NONE = new QueueSettings(null, null, null, null, null, null, null, null, null);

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

    /// The warnings about times so short that they were probably meant in another unit: `--keep-dead 30`.
    List<String> warnings(String queue) {
        var warnings = new ArrayList<String>();
        if (ttlMs != null && ttlMs > 0 && ttlMs < MIN_PLAUSIBLE_TTL_MS)
            warnings.add("queue %s gives up a job after only %s; for a longer time to live, add a unit, as in 7d"
                    .formatted(queue, DurationText.formatShort(ttlMs)));
        if (deadRetentionMs != null && deadRetentionMs >= 0 && deadRetentionMs < MIN_PLAUSIBLE_DEAD_RETENTION_MS)
            warnings.add("queue %s deletes dead letters after only %s; to keep them longer, add a unit, as in 30d"
                    .formatted(queue, DurationText.formatShort(deadRetentionMs)));
        return warnings;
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
