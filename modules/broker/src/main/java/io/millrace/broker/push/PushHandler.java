package io.millrace.broker.push;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.metrics.Metrics.Counter;
import io.millrace.net.Connection;
import io.millrace.replica.Shards;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.replication.FollowerReport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Handles what followers send on their replication streams.
public final class PushHandler {

    private static final Promise<ByteBuffer> EMPTY = Promise.completed(ByteBuffer.allocate(0));

    private final Shards shards;
    private final Counter pushedBytes;

    /// Each stream is only accessed on the loop of its connection.
    private final Map<Connection, FollowerStream> streams = new ConcurrentHashMap<>();

    public PushHandler(Shards shards, Metrics metrics) {
        this.shards = shards;
        this.pushedBytes = metrics.counter(
                "millrace_replication_pushed_bytes_total", "Bytes that this node has pushed to followers");
    }

    /// The handler of [io.millrace.rpc.PeerApi#STREAM_HEARTBEAT], whose body is the follower's broker epoch.
    public Promise<ByteBuffer> onHeartbeat(RpcCaller caller, ByteBuffer body) {
        if (body.remaining() < Long.BYTES) throw new IllegalArgumentException("a heartbeat without a broker epoch");
        var connection = caller.connection();
        if (streams.containsKey(connection)) return EMPTY;
        var stream = new FollowerStream(shards, connection, caller.nodeId(), body.getLong(), pushedBytes);
        streams.put(connection, stream);
        caller.addCloseListener(() -> {
            streams.remove(connection);
            stream.close();
        });
        return EMPTY;
    }

    /// The handler of [io.millrace.rpc.PeerApi#STREAM_REPORT].
    public Promise<ByteBuffer> onReport(RpcCaller caller, ByteBuffer body) {
        var stream = streams.get(caller.connection());
        if (stream == null) throw new IllegalArgumentException("a report before the stream was opened");
        stream.onReport(FollowerReport.decode(body));
        return EMPTY;
    }
}
