package io.millrace.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The settings of a group, under Kafka's names. Those of consumer groups apply to the consumer protocol
/// (KIP-848), within the server's limits `group.consumer.min.*` and `group.consumer.max.*`, those of share groups
/// (KIP-932) within `group.share.min.*` and `group.share.max.*`. Those of streams groups are defined in
/// [StreamsGroupSettings].
public final class GroupSettings {

    private static final String SERVER_VALUE = "the server's value";

    public static final ConfigKey<Integer> CONSUMER_ASSIGNMENT_MS = ConfigKey.ofInt(
                    "consumer.assignment.interval.ms", 1_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The minimum time between two assignments of the group."
                    + " The default is group.consumer.assignment.interval.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> CONSUMER_HEARTBEAT_MS = ConfigKey.ofInt(
                    "consumer.heartbeat.interval.ms", 5_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("How often members send heartbeats."
                    + " The default is group.consumer.heartbeat.interval.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> CONSUMER_SESSION_MS = ConfigKey.ofInt("consumer.session.timeout.ms", 45_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("A member is removed if it sends no heartbeat for this long."
                    + " The default is group.consumer.session.timeout.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> SHARE_ASSIGNMENT_MS = ConfigKey.ofInt("share.assignment.interval.ms", 1_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The minimum time between two assignments of the share group."
                    + " The default is group.share.assignment.interval.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> SHARE_HEARTBEAT_MS = ConfigKey.ofInt("share.heartbeat.interval.ms", 5_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("How often members of the share group send heartbeats."
                    + " The default is group.share.heartbeat.interval.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> SHARE_SESSION_MS = ConfigKey.ofInt("share.session.timeout.ms", 45_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("A member of the share group is removed if it sends no heartbeat for this long."
                    + " The default is group.share.session.timeout.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<String> SHARE_OFFSET_RESET = ConfigKey.ofString("share.auto.offset.reset", "latest")
            .allow(GroupSettings::isOffsetReset, "latest, earliest or by_duration:PnDTnHnMn.nS")
            .doc("Where a share group begins in a partition that it has not consumed before: with new records,"
                    + " with the first record, or with the records of this duration. If retention.consumers of the topic"
                    + " names the group, it begins with the first record.");

    public static final ConfigKey<String> SHARE_ISOLATION = ConfigKey.oneOf(
                    "share.isolation.level", "read_uncommitted", "read_committed", "read_uncommitted")
            .doc("Whether the members of a share group get records of transactions that are open or aborted.");

    public static final ConfigKey<Integer> SHARE_DELIVERY_LIMIT = ConfigKey.ofInt("share.delivery.count.limit", 5)
            .allow(v -> v >= 2, "2 or more")
            .doc("A record that was delivered this often without success is not delivered again."
                    + " The default is group.share.delivery.count.limit of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> SHARE_LOCK_MS = ConfigKey.ofInt("share.record.lock.duration.ms", 30_000)
            .allow(v -> v >= 1_000, "1000 or more milliseconds")
            .doc("For how long a member of a share group has a record. After that, another member can get it."
                    + " The default is group.share.record.lock.duration.ms of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Integer> SHARE_MAX_LOCKS = ConfigKey.ofInt("share.partition.max.record.locks", 2_000)
            .allow(v -> v >= 100, "100 or more")
            .doc("How many records of a partition the members of a share group may have at a time."
                    + " The default is group.share.partition.max.record.locks of the server.")
            .derived(SERVER_VALUE);

    public static final ConfigKey<Boolean> SHARE_RENEW = ConfigKey.ofBoolean("share.renew.acknowledge.enable", true)
            .doc("Whether members of a share group may extend the time for which they have a record.");

    public static final ConfigKey<String> SHARE_ORDER = ConfigKey.oneOf("share.order", "none", "none", "key")
            .doc("With key, a share group gets one record of a key at a time, in their order."
                    + " Records of different keys are processed in parallel.");

    public static final ConfigKey<Boolean> SHARE_PRIORITY = ConfigKey.ofBoolean("share.priority", false)
            .doc("Whether a share group gets records with a higher number in the header priority first.");

    public static final ConfigKey<Boolean> SHARE_PAUSED = ConfigKey.ofBoolean("share.paused", false)
            .doc("Whether a share group gets no records for now. Its members stay connected, and can acknowledge the"
                    + " records that they have. Set by millrace queue pause.");

    public static final ConfigKey<Duration> SHARE_BACKOFF = ConfigKey.ofMillis("share.retry.backoff.ms", Duration.ZERO)
            .allow(v -> v.toMillis() >= 0, "0 or more milliseconds")
            .doc("For how long a record is not delivered again to a share group after it was released or its lock has"
                    + " expired. The time doubles with each delivery.");

    public static final ConfigKey<Duration> SHARE_MAX_BACKOFF = ConfigKey.ofMillis(
                    "share.retry.backoff.max.ms", Duration.ofMinutes(10))
            .allow(v -> v.toMillis() >= 0, "0 or more milliseconds")
            .doc("The longest time between two deliveries of a record to a share group.");

    public static final ConfigKey<List<String>> QUEUE_TOPICS = ConfigKey.ofList("share.queue.topics", "")
            .doc("The topics and views whose retention and compaction wait for the unfinished jobs of this queue."
                    + " queue create sets it, and the cluster keeps it equal to what the queue reads.");

    public static final ConfigKey<List<String>> QUEUE_RESUME = ConfigKey.ofList("share.queue.resume.offsets", "")
            .allow(ResumePoints::isValid, "a list of TOPIC_ID:OFFSET:OFFSET..., with an offset for each partition")
            .doc("Where a queue of this name begins instead of at the first record, since an earlier queue has"
                    + " finished the jobs before. queue delete sets it, and it is removed with the topics.");

    public static final ConfigKey<Boolean> SPLIT_WAIT = ConfigKey.ofBoolean("split.wait", true)
            .doc("Whether the group gets the new partitions of a topic that has grown in key order only after the"
                    + " earlier records of their keys. With false it gives up that order.");

    private static final Pattern CONSOLE_CONSUMER = Pattern.compile("console-consumer-[0-9]+");

    /// Every setting of a group.
    public static final List<ConfigKey<?>> ALL = List.of(
            CONSUMER_ASSIGNMENT_MS,
            ConfigKey.ofBoolean("consumer.assignor.offload.enable", true).withoutEffect(),
            CONSUMER_HEARTBEAT_MS,
            CONSUMER_SESSION_MS,
            DeadLetterSettings.COPY_RECORD,
            DeadLetterSettings.TOPIC,
            SHARE_ASSIGNMENT_MS,
            ConfigKey.ofBoolean("share.assignor.offload.enable", true).withoutEffect(),
            SHARE_OFFSET_RESET,
            SHARE_DELIVERY_LIMIT,
            SHARE_HEARTBEAT_MS,
            SHARE_ISOLATION,
            SHARE_MAX_LOCKS,
            SHARE_LOCK_MS,
            SHARE_RENEW,
            SHARE_ORDER,
            SHARE_PAUSED,
            SHARE_PRIORITY,
            SHARE_BACKOFF,
            SHARE_MAX_BACKOFF,
            SHARE_SESSION_MS,
            QUEUE_RESUME,
            QUEUE_TOPICS,
            SPLIT_WAIT,
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.RECOVERY_LAG),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.ASSIGNMENT_MS),
            ConfigKey.ofString("streams.assignor.name", "").withoutEffect(),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.OFFLOAD),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.HEARTBEAT_MS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.INITIAL_DELAY_MS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.STANDBYS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.WARMUPS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.RACK_TAGS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.SESSION_MS),
            StreamsGroupSettings.ofGroup(StreamsGroupSettings.TASK_OFFSET_MS));

    private GroupSettings() {}

    /// Whether somebody has made a queue of the group whose own settings have these names. Creations that could
    /// not set [#QUEUE_TOPICS] have stored three others, and Kafka does not have [#SHARE_BACKOFF].
    public static boolean isQueue(Collection<String> own) {
        return own.contains(QUEUE_TOPICS.name())
                || (own.contains(SHARE_BACKOFF.name())
                        && own.contains(SHARE_ISOLATION.name())
                        && own.contains(SHARE_OFFSET_RESET.name()));
    }

    /// Whether a setting describes the topics of one cluster, so that it means nothing in another cluster.
    public static boolean isOfOneCluster(String name) {
        return name.equals(QUEUE_TOPICS.name()) || name.equals(QUEUE_RESUME.name());
    }

    private static boolean isOffsetReset(String text) {
        if (text.equals("latest") || text.equals("earliest")) return true;
        if (!text.startsWith("by_duration:")) return false;
        try {
            return !Duration.parse(text.substring("by_duration:".length())).isNegative();
        } catch (DateTimeParseException e) {
            return false; // the error message says what is allowed
        }
    }

    /// Whether a consumer group waits at splits. The groups that `kafka-console-consumer` names itself never
    /// commit, so with `--from-beginning` they would wait for ever.
    ///
    /// @param value of [#SPLIT_WAIT]; null if the group has none
    public static boolean waitsAtSplits(String group, @Nullable String value) {
        return value == null ? !CONSOLE_CONSUMER.matcher(group).matches() : SPLIT_WAIT.parse(value);
    }
}
