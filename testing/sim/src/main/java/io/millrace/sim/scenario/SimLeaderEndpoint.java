package io.millrace.sim.scenario;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchResult;
import io.millrace.rpc.replication.FetchedPartition;
import io.millrace.rpc.replication.LeaderEndpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The connection over which a follower fetches from the partitions that another node leads.
final class SimLeaderEndpoint implements LeaderEndpoint {

    private final SimNetwork network;
    private final SimReplicaNode client;
    private final SimReplicaNode server;
    private SimNetwork.@Nullable Connection connection;
    private @Nullable SimFetchSession session;
    private @Nullable Promise<FetchResult> pendingFetch;
    private boolean isClosed;

    SimLeaderEndpoint(SimNetwork network, SimReplicaNode client, SimReplicaNode server) {
        this.network = network;
        this.client = client;
        this.server = server;
    }

    @Override
    public Promise<FetchResult> fetch(
            List<FetchPosition> changed, List<PartitionId> forgotten, int maxWaitMs, int maxBytes) {
        if (pendingFetch != null) throw new IllegalStateException("a fetch is already pending");
        var response = new Promise<FetchResult>();
        pendingFetch = response;
        var current = connection;
        var currentSession = session;
        if (current != null && current.isBroken()) {
            // the connection broke after the last fetch; the next fetch opens a new one
            connection = null;
            client.execute(() -> completeFetch(new FetchResult.SessionLost("the connection is lost")));
            return response;
        }
        if (current == null || currentSession == null) {
            current = network.connect(client, server);
            currentSession = new SimFetchSession(server, client.id(), client.processEpoch(), current, this::onFetched);
            connection = current;
            session = currentSession;
            current.onClientDisconnect(this::onDisconnect);
            current.onServerDisconnect(currentSession::close);
            if (current.isBroken()) client.execute(this::onDisconnect);
        }
        var target = currentSession;
        current.sendToServer(() -> target.fetch(List.copyOf(changed), List.copyOf(forgotten), maxWaitMs, maxBytes));
        return response;
    }

    private void onFetched(List<FetchedPartition> responses) {
        if (network.corruptsMessage()) corrupt(responses);
        completeFetch(new FetchResult.Fetched(responses, new BufferOverwriter(responses)));
    }

    /// Flips one bit of the records, as a network error would.
    private void corrupt(List<FetchedPartition> responses) {
        for (var each : responses) {
            int bytes = each.records().limit();
            if (bytes > 0) network.flipBit(each.records());
        }
    }

    private void onDisconnect() {
        if (connection == null || !connection.isBroken()) return;
        connection = null;
        completeFetch(new FetchResult.SessionLost("the connection broke"));
    }

    private void completeFetch(FetchResult result) {
        var response = pendingFetch;
        pendingFetch = null;
        if (response != null && !isClosed) response.complete(result);
    }

    @Override
    public void sendDurableOffsets(List<DurableOffset> ends) {
        var currentSession = session;
        if (connection != null && currentSession != null) connection.sendToServer(() -> currentSession.onDurable(ends));
    }

    @Override
    public void close() {
        isClosed = true;
        if (connection != null) connection.disconnect();
    }

    /// Overwrites the response buffers once they are released, because they may be reused from then on.
    private record BufferOverwriter(List<FetchedPartition> responses) implements Runnable {
        @Override
        public void run() {
            for (var each : responses) {
                var bytes = each.records();
                for (int at = 0; at < bytes.limit(); at++) bytes.put(at, (byte) 0x55);
            }
        }
    }
}
