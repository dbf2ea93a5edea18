package io.millrace.sim.workload.share;

import io.millrace.sim.workload.LeadershipView.Leadership;
import org.jspecify.annotations.Nullable;

/// A request in a share session, and its response, for one partition.
///
/// @param leadership in which the node has certainly processed it; null if that is not known
record ShareExchange(SimShareSession session, @Nullable Leadership leadership, long requestNs, long responseNs) {

    /// Whether the same leader has certainly processed both, without an interruption between them.
    boolean hasSameLeader(ShareExchange other) {
        return leadership != null && leadership.equals(other.leadership);
    }
}
