package io.millrace.rpc.replication;

import java.nio.ByteBuffer;
import java.util.List;

/// A follower's end of the connection on which a leader pushes records (docs/decisions/0055). It never reconnects,
/// so no frame is missing before [Listener#onLost]. Belongs to one event loop.
public interface ReplicationStream {

    /// The leader stops pushing while so many bytes are unacknowledged, as [PushMessage#windowBytes] counts them.
    int WINDOW_BYTES = 8 << 20;

    /// Called on the event loop of the stream.
    interface Listener {

        /// The leader has answered [ReplicationStream#sendHeartbeat].
        void onHeartbeat();

        /// @param partitions their records are valid during the call
        void onPushed(List<PushedPartition<ByteBuffer>> partitions);

        /// The stream is closed, and the leader has forgotten its subscriptions. This is the last call.
        void onLost(String reason);
    }

    /// The first heartbeat opens the stream. If the leader does not answer in time, the stream is lost.
    void sendHeartbeat();

    /// Sends changes in one message, which also acknowledges the frames received so far. Only after the first
    /// [Listener#onHeartbeat].
    void report(List<FollowerReport.Change> changes);

    /// Closes the connection, without a call of the listener.
    void close();
}
