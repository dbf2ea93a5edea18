package io.millrace.replica.read;

import io.millrace.metadata.image.ClusterImage;

/// The reader of a partition: a consumer, a follower, or this node. Determines up to which offset it may read.
public sealed interface ReadContext {

    /// A consumer: it sees committed records.
    ///
    /// @param leaderEpoch         the leader epoch that it knows, -1 for any (KIP-320)
    /// @param lastEpoch           the epoch of the record before the requested offset, -1 when not given
    /// @param mayReadFromFollower whether a follower may serve it (KIP-392)
    /// @param isReadCommitted     whether it reads with `isolation.level=read_committed`: up to the last stable
    ///     offset, and with the list of aborted transactions
    record Consumer(int leaderEpoch, int lastEpoch, boolean mayReadFromFollower, boolean isReadCommitted)
            implements ReadContext {

        /// With `isolation.level=read_uncommitted`.
        public Consumer(int leaderEpoch, int lastEpoch, boolean mayReadFromFollower) {
            this(leaderEpoch, lastEpoch, mayReadFromFollower, false);
        }

        /// The same without the epoch of the record before the requested offset.
        public Consumer withoutLastEpoch() {
            return new Consumer(leaderEpoch, -1, mayReadFromFollower, isReadCommitted);
        }

        /// A consumer without a known leader epoch that reads from the leader.
        public static final Consumer ANY_EPOCH = new Consumer(-1, -1, false);
    }

    /// A follower: it sees everything that the leader has written.
    ///
    /// @param node        its node id
    /// @param brokerEpoch its broker epoch, which changes with every restart
    /// @param leaderEpoch the leader epoch in which it follows
    /// @param lastEpoch   the epoch of the last record in its log, -1 when it is empty
    record Follower(int node, long brokerEpoch, int leaderEpoch, int lastEpoch) implements ReadContext {

        /// Whether this is the follower's registered incarnation. A read for an earlier incarnation may happen
        /// after the follower has restarted, for example because it waited for the disk. The leader would take
        /// that for another restart, and discard the current durable offsets. If `image` still has the previous
        /// registration, the follower retries.
        public boolean isRegisteredIn(ClusterImage image) {
            return image.node(node).map(known -> known.epoch() == brokerEpoch).orElse(true);
        }
    }

    /// This node itself, as leader: it sees everything that it has written.
    record Local() implements ReadContext {}
}
