package io.millrace.node.cluster;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/// The first day of a cluster that was founded without proof that its machines have no cluster yet. In that time it
/// gives way to an older and larger cluster with the same key: its nodes may have started without their disks.
///
/// The id of such a cluster is a UUID of version 7, which has the time of its creation. So every node knows that
/// time from the handshake, also without a quorum. All other clusters have random ids, and never give way.
final class Probation {

    static final Duration LENGTH = Duration.ofDays(1);

    private static final int VERSION = 7;
    private static final int VERSION_SHIFT = 12;
    private static final int TIME_SHIFT = 16;

    /// The size of a cluster whose release does not report its nodes.
    private static final int USUAL_NODES = 3;

    private Probation() {}

    /// Whether a cluster has to stop for the cluster of `other`. Nodes that have lost their disks are only a part of
    /// their cluster, so a cluster that has replaced all nodes of an abandoned cluster goes on.
    static boolean givesWay(String clusterId, int nodes, PeerAnswer.Member other, long nowMs) {
        int otherNodes = other.nodes().isEmpty() ? USUAL_NODES : other.nodes().size();
        return includes(clusterId, nowMs)
                && foundedMs(other.clusterId()).orElse(0) < foundedMs(clusterId).orElseThrow()
                && nodes < otherNodes;
    }

    /// Whether the cluster is on probation. The clock of its founder may have been ahead.
    static boolean includes(String clusterId, long nowMs) {
        return foundedMs(clusterId).stream().anyMatch(time -> Math.abs(nowMs - time) < LENGTH.toMillis());
    }

    /// The id of a cluster whose probation begins now.
    static String clusterId(Uuid random, long nowMs) {
        long high = (nowMs << TIME_SHIFT) | (VERSION << VERSION_SHIFT) | (random.getMostSignificantBits() & 0xfff);
        return new Uuid(high, random.getLeastSignificantBits()).toString();
    }

    private static OptionalLong foundedMs(String clusterId) {
        if (!clusterId.matches("[\\w-]{22}")) return OptionalLong.empty();
        long high = Uuid.fromString(clusterId).getMostSignificantBits();
        return new UUID(high, 0).version() == VERSION ? OptionalLong.of(high >>> TIME_SHIFT) : OptionalLong.empty();
    }
}
