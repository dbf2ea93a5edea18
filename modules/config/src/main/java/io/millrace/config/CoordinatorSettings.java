package io.millrace.config;

import java.time.Duration;
import java.util.List;

/// The server settings of the group, transaction and share coordinators, under Kafka's names.
public final class CoordinatorSettings {

    private static final long MIB = 1L << 20;

    // ---- groups and their offsets

    public static final ConfigKey<Integer> OFFSETS_PARTITIONS = ConfigKey.ofInt("offsets.topic.num.partitions", 16)
            .allow(v -> v >= 1 && v <= 10_000, "between 1 and 10000")
            .doc("The number of partitions of __consumer_offsets. It cannot be changed after the topic is created.")
            .differsFromKafka("fewer files, and enough for every group");

    public static final ConfigKey<Integer> OFFSETS_REPLICATION = ConfigKey.ofInt("offsets.topic.replication.factor", 1)
            .allow(v -> v >= 1, "1 or more")
            .asShort()
            .doc("The replication factor of __consumer_offsets.")
            .derived("the number of nodes, at most 3")
            .differsFromKafka("a single node cannot have three replicas");

    public static final ConfigKey<Integer> OFFSETS_SEGMENT_BYTES = ConfigKey.ofInt(
                    "offsets.topic.segment.bytes", (int) (100 * MIB))
            .allow(v -> v >= MIB, "between 1048576 (1 MiB) and 2147483647 (2 GiB) bytes")
            .doc("segment.bytes of __consumer_offsets.")
            .differsFromKafka("segment.bytes has the same minimum");

    public static final ConfigKey<Integer> OFFSETS_RETENTION_MINUTES = ConfigKey.ofInt(
                    "offsets.retention.minutes", 30 * 24 * 60)
            .allow(v -> v >= 1, "1 or more minutes")
            .doc("Committed offsets of a group without members are deleted after this time.")
            .differsFromKafka("an application that is stopped for a week should not lose its offsets");

    public static final ConfigKey<Duration> OFFSETS_RETENTION_CHECK = ConfigKey.ofMillis(
                    "offsets.retention.check.interval.ms", Duration.ofMinutes(10))
            .allow(v -> v.toMillis() >= 1, "1 or more milliseconds")
            .doc("How often expired offsets are searched for and deleted.");

    public static final ConfigKey<Integer> OFFSET_METADATA_MAX_BYTES = ConfigKey.ofInt(
                    "offset.metadata.max.bytes", 4096)
            .allow(v -> v >= 0, "0 or more bytes")
            .doc("The maximum size of the metadata that a client commits with an offset.")
            .differsFromKafka("a negative length has no meaning");

    public static final ConfigKey<Integer> OFFSETS_COMMIT_TIMEOUT_MS = ConfigKey.ofInt(
                    "offsets.commit.timeout.ms", 5_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc(
                    "How long a change to a group or its offsets may take to commit. A large change gets a second more for each MiB, up to 20.");

    public static final ConfigKey<Integer> GROUP_MIN_SESSION_MS = ConfigKey.ofInt("group.min.session.timeout.ms", 6_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The shortest session timeout that a member may request.")
            .differsFromKafka("a negative time has no meaning");

    public static final ConfigKey<Integer> GROUP_MAX_SESSION_MS = ConfigKey.ofInt(
                    "group.max.session.timeout.ms", 1_800_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The longest session timeout that a member may request.")
            .differsFromKafka("a negative time has no meaning");

    public static final ConfigKey<Integer> GROUP_MAX_SIZE = ConfigKey.ofInt("group.max.size", 5_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("The maximum number of members in a group.")
            .differsFromKafka("one faulty client must not exhaust the server");

    public static final ConfigKey<Integer> GROUP_INITIAL_DELAY_MS = ConfigKey.ofInt(
                    "group.initial.rebalance.delay.ms", 500)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("How long an empty group waits for more members before its first assignment.")
            .derived("0 on a single node that listens on loopback only, else 500")
            .differsFromKafka("with Kafka's default, every test waits for 3 seconds");

    public static final ConfigKey<Integer> CONSUMERS_SESSION_MS = ConfigKey.ofInt(
                    "group.consumer.session.timeout.ms", 45_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("A member of a consumer-protocol group (KIP-848) is removed if it sends no heartbeat for this long.");

    public static final ConfigKey<Integer> CONSUMERS_MIN_SESSION_MS = ConfigKey.ofInt(
                    "group.consumer.min.session.timeout.ms", 45_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("The smallest session timeout that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_MAX_SESSION_MS = ConfigKey.ofInt(
                    "group.consumer.max.session.timeout.ms", 60_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("The largest session timeout that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_HEARTBEAT_MS = ConfigKey.ofInt(
                    "group.consumer.heartbeat.interval.ms", 5_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("How often members of consumer-protocol groups send heartbeats.");

    public static final ConfigKey<Integer> CONSUMERS_MIN_HEARTBEAT_MS = ConfigKey.ofInt(
                    "group.consumer.min.heartbeat.interval.ms", 5_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("The smallest heartbeat interval that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_MAX_HEARTBEAT_MS = ConfigKey.ofInt(
                    "group.consumer.max.heartbeat.interval.ms", 15_000)
            .allow(v -> v >= 1, "1 or more milliseconds")
            .doc("The largest heartbeat interval that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_ASSIGNMENT_MS = ConfigKey.ofInt(
                    "group.consumer.assignment.interval.ms", 0)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The minimum time between two assignments of a consumer-protocol group.")
            .differsFromKafka("otherwise a member that joins shortly after another waits until its next heartbeat");

    public static final ConfigKey<Integer> CONSUMERS_MIN_ASSIGNMENT_MS = ConfigKey.ofInt(
                    "group.consumer.min.assignment.interval.ms", 0)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The smallest assignment interval that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_MAX_ASSIGNMENT_MS = ConfigKey.ofInt(
                    "group.consumer.max.assignment.interval.ms", 15_000)
            .allow(v -> v >= 0, "0 or more milliseconds")
            .doc("The largest assignment interval that can be set for a group.");

    public static final ConfigKey<Integer> CONSUMERS_MAX_SIZE = ConfigKey.ofInt("group.consumer.max.size", 5_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("The maximum number of members in a consumer-protocol group.")
            .differsFromKafka("one faulty client must not exhaust the server");

    public static final ConfigKey<List<String>> CONSUMERS_ASSIGNORS = ConfigKey.subsetOf(
                    "group.consumer.assignors", "uniform,range", "uniform", "range")
            .allow(v -> !v.isEmpty() && List.of("uniform", "range").containsAll(v), "some of uniform, range")
            .doc("The available server-side assignors. The first is the default, unless members request another.")
            .differsFromKafka("custom classes cannot be loaded");

    public static final ConfigKey<String> CONSUMERS_MIGRATION = ConfigKey.oneOf(
                    "group.consumer.migration.policy",
                    "bidirectional",
                    "bidirectional",
                    "upgrade",
                    "downgrade",
                    "disabled")
            .doc("Whether a group with members may change from the classic to the consumer protocol, or back.");

    // ---- transactions

    public static final ConfigKey<Integer> TRANSACTION_MAX_MS =
            positive(ConfigKey.ofInt("transaction.max.timeout.ms", 900_000)
                    .doc("The longest transaction timeout that a producer may request."));

    public static final ConfigKey<Integer> TRANSACTION_PARTITIONS =
            positive(ConfigKey.ofInt("transaction.state.log.num.partitions", 16)
                    .doc("The number of partitions of __transaction_state.")
                    .differsFromKafka("fewer files, and enough for every producer"));

    public static final ConfigKey<Integer> TRANSACTION_REPLICATION = positive(
                    ConfigKey.ofInt("transaction.state.log.replication.factor", 1)
                            .doc("The replication factor of __transaction_state.")
                            .derived("the number of nodes, at most 3")
                            .differsFromKafka("a single node cannot have three replicas"))
            .asShort();

    public static final ConfigKey<Integer> TRANSACTION_MIN_ISR =
            positive(ConfigKey.ofInt("transaction.state.log.min.isr", 1)
                    .doc("min.insync.replicas of __transaction_state.")
                    .derived("2 with three nodes or more, else 1")
                    .differsFromKafka("a single node cannot have two replicas"));

    public static final ConfigKey<Integer> TRANSACTION_SEGMENT_BYTES =
            positive(ConfigKey.ofInt("transaction.state.log.segment.bytes", (int) (100 * MIB))
                    .doc("segment.bytes of __transaction_state."));

    public static final ConfigKey<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
            positive(ConfigKey.ofInt("transactional.id.expiration.ms", 604_800_000)
                    .doc("A transactional id that is not used for this long is deleted."));

    // ---- the state of share groups

    public static final ConfigKey<Integer> SHARE_PARTITIONS =
            positive(ConfigKey.ofInt("share.coordinator.state.topic.num.partitions", 16)
                    .doc("The number of partitions of __share_group_state.")
                    .differsFromKafka("fewer files, and enough for every group"));

    public static final ConfigKey<Integer> SHARE_REPLICATION = positive(
                    ConfigKey.ofInt("share.coordinator.state.topic.replication.factor", 1)
                            .doc("The replication factor of __share_group_state.")
                            .derived("the number of nodes, at most 3")
                            .differsFromKafka("a single node cannot have three replicas"))
            .asShort();

    public static final ConfigKey<Integer> SHARE_MIN_ISR = positive(
                    ConfigKey.ofInt("share.coordinator.state.topic.min.isr", 1)
                            .doc("min.insync.replicas of __share_group_state.")
                            .derived("2 with three nodes or more, else 1")
                            .differsFromKafka("a single node cannot have two replicas"))
            .asShort();

    public static final ConfigKey<Integer> SHARE_SEGMENT_BYTES =
            positive(ConfigKey.ofInt("share.coordinator.state.topic.segment.bytes", (int) (100 * MIB))
                    .doc("segment.bytes of __share_group_state."));

    public static final ConfigKey<Integer> SHARE_UPDATES_PER_SNAPSHOT = ConfigKey.ofInt(
                    "share.coordinator.snapshot.update.records.per.snapshot", 500)
            .allow(v -> v >= 0 && v <= 500, "between 0 and 500")
            .doc("How many changes of a share group's state are stored before the whole state is stored again.");

    public static final ConfigKey<Integer> SHARE_WRITE_TIMEOUT_MS =
            positive(ConfigKey.ofInt("share.coordinator.write.timeout.ms", 5_000)
                    .doc("How long a change of a share group's state may take to commit."));

    /// Every setting of this class.
    public static final List<ConfigKey<?>> ALL = List.of(
            OFFSETS_PARTITIONS,
            OFFSETS_REPLICATION,
            OFFSETS_SEGMENT_BYTES,
            OFFSETS_RETENTION_MINUTES,
            OFFSETS_RETENTION_CHECK,
            OFFSET_METADATA_MAX_BYTES,
            OFFSETS_COMMIT_TIMEOUT_MS,
            GROUP_MIN_SESSION_MS,
            GROUP_MAX_SESSION_MS,
            GROUP_MAX_SIZE,
            GROUP_INITIAL_DELAY_MS,
            CONSUMERS_SESSION_MS,
            CONSUMERS_MIN_SESSION_MS,
            CONSUMERS_MAX_SESSION_MS,
            CONSUMERS_HEARTBEAT_MS,
            CONSUMERS_MIN_HEARTBEAT_MS,
            CONSUMERS_MAX_HEARTBEAT_MS,
            CONSUMERS_ASSIGNMENT_MS,
            CONSUMERS_MIN_ASSIGNMENT_MS,
            CONSUMERS_MAX_ASSIGNMENT_MS,
            CONSUMERS_MAX_SIZE,
            CONSUMERS_ASSIGNORS,
            CONSUMERS_MIGRATION,
            TRANSACTION_MAX_MS,
            TRANSACTION_PARTITIONS,
            TRANSACTION_REPLICATION,
            TRANSACTION_MIN_ISR,
            TRANSACTION_SEGMENT_BYTES,
            TRANSACTIONAL_ID_EXPIRATION_MS,
            SHARE_PARTITIONS,
            SHARE_REPLICATION,
            SHARE_MIN_ISR,
            SHARE_SEGMENT_BYTES,
            SHARE_UPDATES_PER_SNAPSHOT,
            SHARE_WRITE_TIMEOUT_MS);

    private CoordinatorSettings() {}

    private static ConfigKey<Integer> positive(ConfigKey<Integer> key) {
        var name = key.name();
        var unit = name.endsWith(".ms") ? " milliseconds" : name.endsWith(".bytes") ? " bytes" : "";
        return key.allow(v -> v >= 1, "1 or more" + unit);
    }
}
