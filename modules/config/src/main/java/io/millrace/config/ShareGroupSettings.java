package io.millrace.config;

import java.util.List;

/// The server settings for share groups (KIP-932), under Kafka's names.
public final class ShareGroupSettings {

    public static final ConfigKey<Integer> SESSION_MS = time("group.share.session.timeout.ms", 45_000, 1)
            .doc("A member of a share group is removed if it sends no heartbeat for this long.");

    public static final ConfigKey<Integer> MIN_SESSION_MS = time("group.share.min.session.timeout.ms", 45_000, 1)
            .doc("The smallest session timeout that can be set for a share group.");

    public static final ConfigKey<Integer> MAX_SESSION_MS = time("group.share.max.session.timeout.ms", 60_000, 1)
            .doc("The largest session timeout that can be set for a share group.");

    public static final ConfigKey<Integer> HEARTBEAT_MS = time("group.share.heartbeat.interval.ms", 5_000, 1)
            .doc("How often members of share groups send heartbeats.");

    public static final ConfigKey<Integer> MIN_HEARTBEAT_MS = time("group.share.min.heartbeat.interval.ms", 5_000, 1)
            .doc("The smallest heartbeat interval that can be set for a share group.");

    public static final ConfigKey<Integer> MAX_HEARTBEAT_MS = time("group.share.max.heartbeat.interval.ms", 15_000, 1)
            .doc("The largest heartbeat interval that can be set for a share group.");

    public static final ConfigKey<Integer> ASSIGNMENT_MS = time("group.share.assignment.interval.ms", 0, 0)
            .doc("The minimum time between two assignments of a share group.")
            .differsFromKafka("otherwise a member that joins shortly after another waits until its next heartbeat");

    public static final ConfigKey<Integer> MIN_ASSIGNMENT_MS = time("group.share.min.assignment.interval.ms", 0, 0)
            .doc("The smallest assignment interval that can be set for a share group.");

    public static final ConfigKey<Integer> MAX_ASSIGNMENT_MS = time("group.share.max.assignment.interval.ms", 15_000, 0)
            .doc("The largest assignment interval that can be set for a share group.");

    public static final ConfigKey<Integer> MAX_SIZE = ConfigKey.ofInt("group.share.max.size", 200)
            .allow(v -> v >= 1 && v <= 1_000, "between 1 and 1000")
            .doc("The maximum number of members in a share group.");

    public static final ConfigKey<Integer> DELIVERY_LIMIT = ConfigKey.ofInt("group.share.delivery.count.limit", 5)
            .allow(v -> 2 <= v && v <= 10, "between 2 and 10")
            .doc("A record that was delivered this often to a share group without success is not delivered again.");

    public static final ConfigKey<Integer> LOCK_MS = ConfigKey.ofInt("group.share.record.lock.duration.ms", 30_000)
            .allow(v -> 1_000 <= v && v <= 3_600_000, "between 1000 and 3600000 milliseconds")
            .doc("For how long a member of a share group has a record. After that, another member can get it.");

    public static final ConfigKey<Integer> MAX_LOCKS = ConfigKey.ofInt("group.share.partition.max.record.locks", 4_000)
            .allow(v -> 100 <= v && v <= 10_000, "between 100 and 10000")
            .doc("How many records of a partition the members of a share group may have at a time. Unless it"
                    + " is set, a member without records may exceed it.")
            .differsFromKafka("a client waits for its acknowledgements before it fetches more, so quick members are"
                    + " quicker with many records at a time");

    public static final ConfigKey<Integer> MAX_SESSIONS = ConfigKey.ofInt("group.share.max.share.sessions", 2_000)
            .allow(v -> v >= 1, "1 or more")
            .doc("How many members of share groups can fetch from this node at a time.");

    /// Every setting of this class.
    public static final List<ConfigKey<?>> ALL = List.of(
            SESSION_MS,
            MIN_SESSION_MS,
            MAX_SESSION_MS,
            HEARTBEAT_MS,
            MIN_HEARTBEAT_MS,
            MAX_HEARTBEAT_MS,
            ASSIGNMENT_MS,
            MIN_ASSIGNMENT_MS,
            MAX_ASSIGNMENT_MS,
            MAX_SIZE,
            DELIVERY_LIMIT,
            LOCK_MS,
            MAX_LOCKS,
            MAX_SESSIONS);

    private ShareGroupSettings() {}

    private static ConfigKey<Integer> time(String name, int defaultMs, int smallestMs) {
        return ConfigKey.ofInt(name, defaultMs).allow(v -> v >= smallestMs, smallestMs + " or more milliseconds");
    }
}
