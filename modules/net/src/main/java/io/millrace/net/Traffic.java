package io.millrace.net;

/// What a connection receives. Each kind has receive memory of its own, so none waits for another kind.
public enum Traffic {
    /// Requests of clients, and responses of other clusters.
    CLIENTS,
    /// What other nodes send to the event loops that have asked for it: mostly the records of leaders.
    REPLICATION,
    /// Raft, heartbeats, metadata, and all other requests of nodes.
    CONTROL;

    /// A lower limit for clients must not stop the larger frames of replication and of snapshots.
    private static final int MIN_NODE_FRAME_LIMIT_BYTES = 100 << 20;

    /// The receive memory of all loops together.
    long maxMemoryBytes(NetLimits limits) {
        return switch (this) {
            case CLIENTS, REPLICATION -> limits.maxRequestBytesTotal();
            case CONTROL -> Math.max(NetLimits.MIN_REQUEST_BYTES_TOTAL, limits.maxRequestBytesTotal() / 4);
        };
    }

    int maxFrameBytes(NetLimits limits) {
        return this == CLIENTS ? limits.maxFrameBytes() : Math.max(limits.maxFrameBytes(), MIN_NODE_FRAME_LIMIT_BYTES);
    }
}
