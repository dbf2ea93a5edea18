package io.millrace.sim.cluster;

/// The lasting conditions of a [SicknessRun], each with the time for which it may hold up writes.
enum Sickness {
    SLOW_DISK(5_000),

    HANGING_DISK(5_000),

    /// All links of the node lose packets. It takes five seconds to tell that from a single interruption.
    LOSSY_LINKS(10_000),

    /// No other node can connect to the node, while its own connections work.
    BLOCKED_PORT(5_000),

    /// All packets from the node are lost, or all packets to it, or both. Its clients have to move.
    ISOLATION(10_000),

    /// One link is cut or blocked, in one or both directions.
    BROKEN_LINK(5_000),

    /// Any of the links of the node are cut or blocked.
    BROKEN_LINKS(10_000),

    /// The node is isolated again and again. The bound counts anew each time, unless the node is demoted.
    FLAPPING(10_000),

    /// Any links are cut or blocked. No majority may be left, so writes may wait until the network is healed.
    ANY_PARTITION(10_000),

    /// Harmless.
    ALL_DISKS_SLOW(0),

    /// Harmless: the process stops once for 200 ms.
    SHORT_PAUSE(0),

    /// Harmless: each packet from and to the node takes 50 ms.
    DISTANCE(0);

    private final int boundMs;

    Sickness(int boundMs) {
        this.boundMs = boundMs;
    }

    int boundMs() {
        return boundMs;
    }
}
