package io.millrace.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The ranges that a server allows for the settings of groups: `group.share.min.session.timeout.ms` is the
/// smallest `share.session.timeout.ms` that can be set for a group.
public final class GroupSettingRanges {

    /// No server allows a longer `share.record.lock.duration.ms`: 12 hours.
    public static final int MAX_LOCK_MS = 12 * 3_600_000;

    /// No server allows a larger `share.delivery.count.limit`: the first delivery and 1,000 retries.
    public static final int MAX_DELIVERIES = 1_001;

    /// The largest values for queues, unless the server's limit is set. A queue is known by its own backoff, which
    /// Kafka does not have, so other share groups have Kafka's ranges.
    private static final Map<String, Integer> MAX_FOR_QUEUES =
            Map.of("share.record.lock.duration.ms", MAX_LOCK_MS, "share.delivery.count.limit", MAX_DELIVERIES);

    /// The range of one setting of a group.
    ///
    /// @param setting the name of the group's setting
    /// @param min     the server's setting with the smallest value; null if there is none
    /// @param max     the server's setting with the largest value; null if there is none
    public record Range(
            String setting,
            @Nullable ConfigKey<Integer> min,
            @Nullable ConfigKey<Integer> max) {

        /// Why a group cannot have this value, in Kafka's words; empty if it can.
        private Optional<String> validate(int value, ConfigValues server, boolean isQueue) {
            int smallest = min == null ? Integer.MIN_VALUE : server.get(min);
            int largest = max == null ? Integer.MAX_VALUE : server.get(max);
            if (isQueue && max != null && !server.isSet(max.name()))
                largest = MAX_FOR_QUEUES.getOrDefault(setting, largest);
            if (smallest <= value && value <= largest) return Optional.empty();
            if (min == null) return Optional.of("%s must be less than or equal to %d".formatted(setting, largest));
            if (max == null) return Optional.of("%s must be greater than or equal to %d".formatted(setting, smallest));
            return Optional.of("%s must be in the range %d to %d inclusive.".formatted(setting, smallest, largest));
        }
    }

    public static final List<Range> ALL = List.of(
            new Range(
                    "consumer.heartbeat.interval.ms",
                    CoordinatorSettings.CONSUMERS_MIN_HEARTBEAT_MS,
                    CoordinatorSettings.CONSUMERS_MAX_HEARTBEAT_MS),
            new Range(
                    "consumer.session.timeout.ms",
                    CoordinatorSettings.CONSUMERS_MIN_SESSION_MS,
                    CoordinatorSettings.CONSUMERS_MAX_SESSION_MS),
            new Range(
                    "consumer.assignment.interval.ms",
                    CoordinatorSettings.CONSUMERS_MIN_ASSIGNMENT_MS,
                    CoordinatorSettings.CONSUMERS_MAX_ASSIGNMENT_MS),
            new Range(
                    "share.heartbeat.interval.ms",
                    ShareGroupSettings.MIN_HEARTBEAT_MS,
                    ShareGroupSettings.MAX_HEARTBEAT_MS),
            new Range("share.session.timeout.ms", ShareGroupSettings.MIN_SESSION_MS, ShareGroupSettings.MAX_SESSION_MS),
            new Range(
                    "share.assignment.interval.ms",
                    ShareGroupSettings.MIN_ASSIGNMENT_MS,
                    ShareGroupSettings.MAX_ASSIGNMENT_MS),
            new Range(
                    "share.record.lock.duration.ms",
                    key("group.share.min.record.lock.duration.ms", 15_000, 1_000, 30_000),
                    key("group.share.max.record.lock.duration.ms", 60_000, 30_000, 3_600_000)),
            new Range(
                    "share.delivery.count.limit",
                    key("group.share.min.delivery.count.limit", 2, 2, 5),
                    key("group.share.max.delivery.count.limit", 10, 5, 25)),
            new Range(
                    "share.partition.max.record.locks",
                    key("group.share.min.partition.max.record.locks", 100, 100, 2_000),
                    key("group.share.max.partition.max.record.locks", 4_000, 2_000, 10_000)),
            range("streams", "heartbeat.interval.ms", 5_000, 15_000, 1),
            range("streams", "session.timeout.ms", 45_000, 60_000, 1),
            range("streams", "assignment.interval.ms", 0, 15_000, 0),
            new Range("streams.num.standby.replicas", null, key("group.streams.max.standby.replicas", 2, 0)),
            new Range("streams.num.warmup.replicas", null, key("group.streams.max.warmup.replicas", 20, 0)),
            new Range(
                    "streams.task.offset.interval.ms",
                    key("group.streams.min.task.offset.interval.ms", 15_000, 1),
                    null));

    /// The settings of the server that only limit those of groups and are documented nowhere else.
    static final List<ConfigKey<?>> SERVER_KEYS = serverKeys();

    /// The session timeout and the heartbeat interval of one kind of groups. The timeout must be longer, or
    /// members are removed between two heartbeats.
    ///
    /// @param session  the server's setting, which applies to groups without one
    /// @param interval likewise
    public record Heartbeats(ConfigKey<Integer> session, ConfigKey<Integer> interval) {

        /// Whether the members of a group with these settings stay in it.
        public boolean areConsistent(Map<String, String> settings, ConfigValues server) {
            return value(settings, sessionSetting(), server.get(session))
                    > value(settings, intervalSetting(), server.get(interval));
        }

        private String sessionSetting() {
            return session.name().substring(SERVER_PREFIX.length());
        }

        private String intervalSetting() {
            return interval.name().substring(SERVER_PREFIX.length());
        }

        private static int value(Map<String, String> settings, String name, int serverValue) {
            var text = settings.get(name);
            return text == null ? serverValue : Integer.parseInt(text.trim());
        }
    }

    /// What the name of a server's setting has in front of the group's.
    private static final String SERVER_PREFIX = "group.";

    public static final List<Heartbeats> HEARTBEATS = List.of(
            new Heartbeats(CoordinatorSettings.CONSUMERS_SESSION_MS, CoordinatorSettings.CONSUMERS_HEARTBEAT_MS),
            new Heartbeats(ShareGroupSettings.SESSION_MS, ShareGroupSettings.HEARTBEAT_MS),
            new Heartbeats(StreamsGroupSettings.SESSION_MS, StreamsGroupSettings.HEARTBEAT_MS));

    private GroupSettingRanges() {}

    /// Why a group cannot have these settings on this server; empty if it can.
    ///
    /// @param settings all settings of the group; the changed ones are valid by their own definition
    /// @param changed  the names of the settings to check
    /// @param server   the values of the server's settings
    public static Optional<String> validate(Map<String, String> settings, Set<String> changed, ConfigValues server) {
        for (var range : ALL) {
            var text = settings.get(range.setting());
            if (text == null || !changed.contains(range.setting())) continue;
            var problem = range.validate(
                    Integer.parseInt(text.trim()), server, settings.containsKey(GroupSettings.SHARE_BACKOFF.name()));
            if (problem.isPresent()) return problem;
        }
        for (var times : HEARTBEATS) {
            boolean isChanged = changed.contains(times.sessionSetting()) || changed.contains(times.intervalSetting());
            if (!isChanged || times.areConsistent(settings, server)) continue;
            return Optional.of("%s must be greater than %s".formatted(times.sessionSetting(), times.intervalSetting()));
        }
        return Optional.empty();
    }

    private static Range range(String kind, String suffix, int min, int max, int smallestAllowed) {
        var server = "group." + kind;
        return new Range(
                kind + "." + suffix,
                key(server + ".min." + suffix, min, smallestAllowed),
                key(server + ".max." + suffix, max, smallestAllowed));
    }

    private static ConfigKey<Integer> key(String name, int defaultValue, int smallestAllowed) {
        return key(name, defaultValue, smallestAllowed, Integer.MAX_VALUE);
    }

    private static ConfigKey<Integer> key(String name, int defaultValue, int smallestAllowed, int largestAllowed) {
        var unit = name.endsWith(".ms") ? " milliseconds" : "";
        var allowed = largestAllowed == Integer.MAX_VALUE
                ? smallestAllowed + " or more"
                : "between %d and %d".formatted(smallestAllowed, largestAllowed);
        return ConfigKey.ofInt(name, defaultValue)
                .allow(v -> smallestAllowed <= v && v <= largestAllowed, allowed + unit);
    }

    private static List<ConfigKey<?>> serverKeys() {
        var keys = new ArrayList<ConfigKey<?>>();
        for (var range : ALL) {
            if (range.min() != null && range.min().doc().isEmpty())
                keys.add(range.min().doc("The smallest %s that can be set for a group.".formatted(range.setting())));
            if (range.max() != null && range.max().doc().isEmpty())
                keys.add(range.max()
                        .doc("The largest %s that can be set for a group.".formatted(range.setting())
                                + (MAX_FOR_QUEUES.containsKey(range.setting())
                                        ? " A queue (a group with its own share.retry.backoff.ms) has this limit only if it is set."
                                        : "")));
        }
        return List.copyOf(keys);
    }
}
