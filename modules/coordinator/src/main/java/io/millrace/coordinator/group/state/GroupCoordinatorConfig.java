package io.millrace.coordinator.group.state;

import io.millrace.config.ConfigValues;
import java.util.List;

/// Settings of the group coordinator.
///
/// @param streams         the settings of the server, of which streams groups use `group.streams.*`
/// @param commitTimeoutMs how long a response waits at most until its records are committed
///                        (`offsets.commit.timeout.ms`)
public record GroupCoordinatorConfig(
        Sessions sessions,
        Sizes sizes,
        Retention retention,
        Consumers consumers,
        ShareGroups shareGroups,
        ConfigValues streams,
        int commitTimeoutMs) {

    private static final int DEFAULT_COMMIT_TIMEOUT_MS = 5_000;

    public GroupCoordinatorConfig {
        if (commitTimeoutMs < 1) throw new IllegalArgumentException("commitTimeoutMs is below 1: " + commitTimeoutMs);
    }

    /// With the defaults for share and streams groups, and the default commit timeout.
    public GroupCoordinatorConfig(Sessions sessions, Sizes sizes, Retention retention, Consumers consumers) {
        this(
                sessions,
                sizes,
                retention,
                consumers,
                ShareGroups.defaults(),
                ConfigValues.EMPTY,
                DEFAULT_COMMIT_TIMEOUT_MS);
    }

    /// With the defaults for consumer groups.
    public GroupCoordinatorConfig(Sessions sessions, Sizes sizes, Retention retention) {
        this(sessions, sizes, retention, Consumers.defaults());
    }

    /// Timeouts of classic members, in milliseconds.
    ///
    /// @param minTimeoutMs            shortest allowed session timeout (`group.min.session.timeout.ms`)
    /// @param maxTimeoutMs            longest allowed session timeout (`group.max.session.timeout.ms`)
    /// @param initialRebalanceDelayMs how long an empty group waits for more members
    ///     (`group.initial.rebalance.delay.ms`)
    /// @param newMemberTimeoutMs      how long a new member waits at most for its first response
    public record Sessions(int minTimeoutMs, int maxTimeoutMs, int initialRebalanceDelayMs, int newMemberTimeoutMs) {

        public Sessions {
            if (minTimeoutMs < 1) throw new IllegalArgumentException("minTimeoutMs is below 1: " + minTimeoutMs);
            if (maxTimeoutMs < minTimeoutMs) {
                throw new IllegalArgumentException(
                        "maxTimeoutMs " + maxTimeoutMs + " is below minTimeoutMs " + minTimeoutMs);
            }
            if (initialRebalanceDelayMs < 0)
                throw new IllegalArgumentException("initialRebalanceDelayMs is negative: " + initialRebalanceDelayMs);
            if (newMemberTimeoutMs < 1)
                throw new IllegalArgumentException("newMemberTimeoutMs is below 1: " + newMemberTimeoutMs);
        }
    }

    /// Limits on memory and record sizes.
    ///
    /// @param maxMembers       in one group (`group.max.size`); also limits member ids that were issued and not
    ///                         used yet
    /// @param maxMetadataChars of one committed offset (`offset.metadata.max.bytes`, counted in chars)
    /// @param maxStoredBytes   of the record of one member, or of a topology
    /// @param maxGroups        on one shard
    /// @param maxClassicBytes  of the metadata of all members of a classic group, for all their protocols
    public record Sizes(int maxMembers, int maxMetadataChars, int maxStoredBytes, int maxGroups, int maxClassicBytes) {

        /// The record of such a group still fits into a frame between nodes, and into a response for librdkafka.
        private static final int MAX_CLASSIC_BYTES = 32 << 20;

        private static final int MIN_CLASSIC_BYTES = 4 << 20;

        /// A classic group is one record, which each rebalance copies several times.
        private static final int HEAP_PER_CLASSIC_BYTE = 32;

        /// With the highest limit for classic groups.
        public Sizes(int maxMembers, int maxMetadataChars, int maxStoredBytes, int maxGroups) {
            this(maxMembers, maxMetadataChars, maxStoredBytes, maxGroups, MAX_CLASSIC_BYTES);
        }

        /// The [#maxClassicBytes] of a node with this heap.
        public static int classicBytesFor(long heapBytes) {
            return Math.clamp(heapBytes / HEAP_PER_CLASSIC_BYTE, MIN_CLASSIC_BYTES, MAX_CLASSIC_BYTES);
        }

        /// The limit of a classic group's record. It leaves room for assignments that repeat all subscriptions.
        /// So a group that grows is refused in JoinGroup: librdkafka does not report an error of SyncGroup.
        public long maxClassicRecordBytes() {
            return 5L * maxClassicBytes / 2;
        }

        public Sizes {
            if (maxMembers < 1) throw new IllegalArgumentException("maxMembers is below 1: " + maxMembers);
            if (maxMetadataChars < 0)
                throw new IllegalArgumentException("maxMetadataChars is negative: " + maxMetadataChars);
            if (maxStoredBytes < 1) throw new IllegalArgumentException("maxStoredBytes is below 1: " + maxStoredBytes);
            if (maxGroups < 1) throw new IllegalArgumentException("maxGroups is below 1: " + maxGroups);
            if (maxClassicBytes < 1)
                throw new IllegalArgumentException("maxClassicBytes is below 1: " + maxClassicBytes);
        }
    }

    /// Retention of committed offsets, in milliseconds.
    ///
    /// @param offsetsMs    after the group became empty, or after the last commit in a group without members
    ///                     (`offsets.retention.minutes`)
    /// @param checkEveryMs interval between checks (`offsets.retention.check.interval.ms`)
    public record Retention(long offsetsMs, long checkEveryMs) {

        public Retention {
            if (offsetsMs < 1) throw new IllegalArgumentException("offsetsMs is below 1: " + offsetsMs);
            if (checkEveryMs < 1) throw new IllegalArgumentException("checkEveryMs is below 1: " + checkEveryMs);
        }
    }

    /// Settings of consumer groups (`group.consumer.*`).
    ///
    /// @param defaultTimes times of a group without its own configuration
    /// @param minTimes     lower limits; smaller values of a group are raised to them
    /// @param maxTimes     upper limits; larger values of a group are reduced to them
    /// @param maxMembers   in one group
    /// @param assignors    names of the allowed server-side assignors; the first is the default
    /// @param migration    whether a group may change its protocol while it has members
    public record Consumers(
            ClusterView.Times defaultTimes,
            ClusterView.Times minTimes,
            ClusterView.Times maxTimes,
            int maxMembers,
            List<String> assignors,
            Migration migration) {

        public Consumers {
            if (maxMembers < 1) throw new IllegalArgumentException("maxMembers is below 1: " + maxMembers);
            if (assignors.isEmpty()) throw new IllegalArgumentException("assignors is empty");
            assignors = List.copyOf(assignors);
        }

        /// Kafka's defaults, except that there is no minimum time between two assignments.
        public static Consumers defaults() {
            var usual = new ClusterView.Times(45_000, 5_000, 0);
            var longest = new ClusterView.Times(60_000, 15_000, 15_000);
            return new Consumers(usual, usual, longest, 5_000, List.of("uniform", "range"), Migration.BIDIRECTIONAL);
        }

        /// The times of a group with this configuration of its own.
        ClusterView.Times times(ClusterView.Times groupTimes) {
            return effectiveTimes(groupTimes, defaultTimes, minTimes, maxTimes);
        }
    }

    /// Settings of share groups (`group.share.*`).
    ///
    /// @param defaultTimes times of a group without its own configuration
    /// @param minTimes     lower limits; smaller values of a group are raised to them
    /// @param maxTimes     upper limits; larger values of a group are reduced to them
    /// @param maxMembers   in one group
    public record ShareGroups(
            ClusterView.Times defaultTimes, ClusterView.Times minTimes, ClusterView.Times maxTimes, int maxMembers) {

        public ShareGroups {
            if (maxMembers < 1) throw new IllegalArgumentException("maxMembers is below 1: " + maxMembers);
        }

        /// Kafka's defaults, except that there is no minimum time between two assignments.
        public static ShareGroups defaults() {
            var consumers = Consumers.defaults();
            return new ShareGroups(consumers.defaultTimes(), consumers.minTimes(), consumers.maxTimes(), 200);
        }

        /// The times of a group with this configuration of its own.
        ClusterView.Times times(ClusterView.Times groupTimes) {
            return effectiveTimes(groupTimes, defaultTimes, minTimes, maxTimes);
        }
    }

    private static ClusterView.Times effectiveTimes(
            ClusterView.Times groupTimes, ClusterView.Times defaults, ClusterView.Times min, ClusterView.Times max) {
        return new ClusterView.Times(
                clampOrDefault(
                        groupTimes.sessionTimeoutMs(),
                        defaults.sessionTimeoutMs(),
                        min.sessionTimeoutMs(),
                        max.sessionTimeoutMs()),
                clampOrDefault(
                        groupTimes.heartbeatIntervalMs(),
                        defaults.heartbeatIntervalMs(),
                        min.heartbeatIntervalMs(),
                        max.heartbeatIntervalMs()),
                clampOrDefault(
                        groupTimes.assignmentIntervalMs(),
                        defaults.assignmentIntervalMs(),
                        min.assignmentIntervalMs(),
                        max.assignmentIntervalMs()));
    }

    private static int clampOrDefault(int configured, int defaultMs, int min, int max) {
        return configured < 0 ? defaultMs : Math.clamp(configured, min, max);
    }

    /// Whether a group with members may migrate between the classic and the consumer protocol
    /// (`group.consumer.migration.policy`).
    public enum Migration {
        DISABLED,
        UPGRADE,
        DOWNGRADE,
        BIDIRECTIONAL;

        public boolean mayUpgrade() {
            return this == UPGRADE || this == BIDIRECTIONAL;
        }

        public boolean mayDowngrade() {
            return this == DOWNGRADE || this == BIDIRECTIONAL;
        }
    }

    /// Kafka's defaults, except: no initial rebalance delay, at most 5,000 members in a group, and offsets are
    /// kept for 30 days.
    public static GroupCoordinatorConfig defaults() {
        return new GroupCoordinatorConfig(
                new Sessions(6_000, 1_800_000, 0, 300_000),
                new Sizes(5_000, 4_096, 4 << 20, 100_000),
                new Retention(30L * 24 * 60 * 60 * 1000, 600_000));
    }
}
