import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.EventLoopGroup;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A node that sends heartbeats, fetches metadata without applying it, and reports its load, all over real
/// connections. The formats are those of `QuorumMessages` and `NodeLoadCodec`.
class ScriptedNode extends BenchNode {

    private static final long HEARTBEAT_INTERVAL_NS = 500_000_000;
    private static final long RETRY_DELAY_NS = 50_000_000;

    /// Without it, the scripted nodes would take most of the machine during a series of small commands.
    private static final long FETCH_PAUSE_NS = 100_000_000;

    private static final int MAX_WAIT_MS = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final List<RpcChannel> heartbeats = new ArrayList<>();
    private final List<RpcChannel> fetches = new ArrayList<>();
    private volatile ByteBuffer load;
    private volatile boolean isKilled;

    /// Of the metadata that has arrived; -1 asks for the whole image.
    volatile long index = -1;
    volatile boolean isReady = true;

    /// @param voters with the ids 1, 2, and so on
    ScriptedNode(int id, EventLoopGroup loops, List<Voter> voters) throws IOException {
        super(id, loops);
        for (var voter : voters) {
            heartbeats.add(channels.openToAnyNode(voter.address(), "heartbeats", loops.control()));
            fetches.add(channels.openToAnyNode(voter.address(), "metadata", loops.get(0)));
        }
        report(List.of());
        server.registerHandler(PeerApi.NODE_LOAD, (_, _) -> Promise.completed(load.duplicate()));
    }

    void start() {
        loops.control().execute(() -> sendHeartbeat(1));
        loops.get(0).execute(() -> fetch(1));
    }

    private void sendHeartbeat(int voter) {
        if (isKilled) return;
        var request = ByteBuffer.allocate(29)
                .putInt(id)
                .putLong(incarnation.getMostSignificantBits())
                .putLong(incarnation.getLeastSignificantBits())
                .put((byte) (isReady ? 1 : 0))
                .putLong(index);
        heartbeats
                .get(voter - 1)
                .send(PeerApi.HEARTBEAT, request.flip(), TIMEOUT)
                .thenAccept(result -> {
                    int next = nextTarget(voter, result);
                    loops.control()
                            .schedule(
                                    next == voter ? HEARTBEAT_INTERVAL_NS : RETRY_DELAY_NS, () -> sendHeartbeat(next));
                });
    }

    private void fetch(int voter) {
        if (isKilled) return;
        var request = ByteBuffer.allocate(12).putLong(index).putInt(MAX_WAIT_MS);
        fetches.get(voter - 1)
                .send(PeerApi.FETCH_METADATA, request.flip(), TIMEOUT)
                .thenAccept(result -> {
                    if (result instanceof RpcResult.Response(var _, var body))
                        index = Math.max(index, body.slice().getLong(5));
                    int next = nextTarget(voter, result);
                    loops.get(0).schedule(FETCH_PAUSE_NS, () -> fetch(next));
                });
    }

    /// Every response begins with the id of the controller.
    private int nextTarget(int voter, RpcResult result) {
        int controller = result instanceof RpcResult.Response(var _, var body) ? body.getInt() : -1;
        return controller > 0 ? controller : voter % fetches.size() + 1;
    }

    void report(List<PartitionId> replicas) {
        var out = ByteBuffer.allocate(24 + 46 * replicas.size());
        out.putLong(DISK_BYTES).putLong(DISK_BYTES / 2).putInt(replicas.size());
        for (var replica : replicas)
            out.putLong(replica.topicId().getMostSignificantBits())
                    .putLong(replica.topicId().getLeastSignificantBits())
                    .putInt(replica.index())
                    .putLong(PARTITION_BYTES)
                    .putLong(0);
        load = out.clear();
    }

    /// To the controller, this looks like the end of the process.
    void kill() {
        isKilled = true;
        listener.close();
        loops.control().execute(() -> heartbeats.forEach(RpcChannel::close));
    }
}
