package io.millrace.rpc.replication;

import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PushListener;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcHeader;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/// A [ReplicationStream] over a connection to another node.
public final class RemoteReplicationStream implements ReplicationStream {

    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(30);

    /// Frames are acknowledged with the next durable offsets, unless they fill this much of the window before.
    private static final int MAX_UNACKNOWLEDGED_BYTES = WINDOW_BYTES / 4;

    private final RpcChannel channel;
    private final long brokerEpoch;
    private final Listener listener;
    private int unacknowledgedFrames;
    private long unacknowledgedBytes;
    private boolean isClosed;

    /// @param channel     used by this stream alone, and closed with it
    /// @param brokerEpoch the epoch of this node's registration
    public RemoteReplicationStream(RpcChannel channel, long brokerEpoch, Listener listener) {
        this.channel = channel;
        this.brokerEpoch = brokerEpoch;
        this.listener = listener;
        channel.setPushListener(new Receiver());
    }

    @Override
    public void sendHeartbeat() {
        var body = ByteBuffer.allocate(Long.BYTES).putLong(0, brokerEpoch);
        channel.send(PeerApi.STREAM_HEARTBEAT, body, HEARTBEAT_TIMEOUT).thenAccept(result -> {
            if (result instanceof RpcResult.Failed failure) onLost(failure.reason());
            else if (!isClosed) listener.onHeartbeat();
        });
    }

    @Override
    public void report(List<FollowerReport.Change> changes) {
        var report = new FollowerReport(unacknowledgedFrames, changes);
        unacknowledgedFrames = 0;
        unacknowledgedBytes = 0;
        channel.sendOneWay(report.encode(RpcHeader.newRequest(PeerApi.STREAM_REPORT, report.sizeBytes()))
                .flip());
    }

    @Override
    public void close() {
        isClosed = true;
        channel.close();
    }

    private void onLost(String reason) {
        if (isClosed) return;
        close();
        listener.onLost(reason);
    }

    private final class Receiver implements PushListener {

        @Override
        public void onPushed(ByteBuffer body) {
            unacknowledgedFrames++;
            unacknowledgedBytes += PushMessage.windowBytes(body.remaining());
            listener.onPushed(PushMessage.decode(body));
            if (unacknowledgedBytes >= MAX_UNACKNOWLEDGED_BYTES) report(List.of());
        }

        @Override
        public void onConnectionClosed(String reason) {
            onLost(reason);
        }
    }
}
