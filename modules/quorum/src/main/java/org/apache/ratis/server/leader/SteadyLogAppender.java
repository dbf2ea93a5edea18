package org.apache.ratis.server.leader;

import org.apache.ratis.server.RaftServer;

/// Sends a follower four heartbeats a second, however long the election timeout is. Ratis would send fewer, but
/// partitions acknowledge records only while the last contact of the voters is recent. Has a thread of its own.
public final class SteadyLogAppender extends LogAppenderDefault {

    private static final long INTERVAL_MS = 250;

    public SteadyLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        long afterResponseMs =
                INTERVAL_MS - getFollower().getLastRpcResponseTime().elapsedTimeMs();
        long afterRequestMs =
                INTERVAL_MS / 2 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(super.getHeartbeatWaitTimeMs(), Math.max(afterResponseMs, afterRequestMs));
    }
}
