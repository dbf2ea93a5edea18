package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Frame;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.PendingRequest;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcHeader;
import io.millrace.rpc.RpcResult.Failed;
import io.millrace.rpc.replication.FetchResult.Fetched;
import io.millrace.rpc.replication.FetchResult.SessionLost;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Fetches from another broker with Kafka's Fetch API and an incremental fetch session (KIP-227): the first fetch
/// names all positions, later ones only what changed.
///
/// The positions are kept here as well, because the leader may have no free session; then each fetch names all of
/// them. They are cleared whenever a fetch is [SessionLost]. If the connection was lost between two fetches, the
/// next fetch is [SessionLost] too: reports of durable offsets may have been lost, and must be sent again.
public final class RemoteLeaderEndpoint implements LeaderEndpoint {

    private static final long RESPONSE_TIMEOUT_MS = 30_000;
    private static final int NEW_SESSION = 0;

    /// Identifies this node as a follower in its fetch requests.
    ///
    /// @param nodeId this node's id
    /// @param epoch  the broker epoch, by which the controller tells an earlier registration from the current one
    public record Follower(int nodeId, long epoch) {}

    private final RpcChannel channel;
    private final Supplier<Follower> follower;
    private final Map<PartitionId, FetchPosition> positions = new LinkedHashMap<>();

    /// The id that the leader has assigned to the session, 0 when there is none.
    private int sessionId;

    /// The epoch of the next fetch in the session.
    private int sessionEpoch = NEW_SESSION;

    /// Whether a fetch has succeeded, and neither the connection nor the session has been lost since.
    private boolean isSessionIntact;

    /// @param channel  used by this endpoint alone, and closed with it
    /// @param follower this node, read for each fetch
    public RemoteLeaderEndpoint(RpcChannel channel, Supplier<Follower> follower) {
        this.channel = channel;
        this.follower = follower;
    }

    @Override
    public Promise<FetchResult> fetch(
            List<FetchPosition> changed, List<PartitionId> removed, int maxWaitMs, int maxBytes) {
        if (isSessionIntact && !channel.isOpen()) return Promise.completed(resetSession("the connection was lost"));
        removed.forEach(positions::remove);
        for (var each : changed) positions.put(each.partition(), each);

        boolean isFull = sessionEpoch == NEW_SESSION;
        Collection<FetchPosition> included = isFull ? positions.values() : changed;
        var request = FetchMessages.newRequest(follower.get(), included, isFull ? List.of() : removed)
                .setSessionId(sessionId)
                .setSessionEpoch(sessionEpoch)
                .setMaxWaitMs(maxWaitMs)
                .setMaxBytes(maxBytes);
        var promise = new Promise<FetchResult>();
        var timeout = Duration.ofMillis(maxWaitMs + RESPONSE_TIMEOUT_MS);
        channel.send(
                new PendingRequest(FetchMessages.encodeRequest(request), null, new ResponseReader(promise)), timeout);
        return promise;
    }

    @Override
    public void sendDurableOffsets(List<DurableOffset> offsets) {
        var frame = RpcHeader.newRequest(PeerApi.DURABLE_OFFSETS, DurableOffsetsMessage.sizeBytes(offsets));
        DurableOffsetsMessage.encode(offsets, frame);
        channel.sendOneWay(frame.flip());
    }

    @Override
    public void close() {
        channel.close();
    }

    private FetchResult onFetchResponse(FetchResponseData response, Frame frame) {
        if (response.errorCode() != Errors.NONE.code()) {
            frame.release();
            return resetSession("the fetch was refused: " + Errors.forCode(response.errorCode()));
        }
        isSessionIntact = true;
        sessionId = response.sessionId();
        // The leader drops a session that has no positions.
        if (sessionId == 0 || positions.isEmpty()) {
            sessionEpoch = NEW_SESSION;
        } else {
            sessionEpoch = sessionEpoch == Integer.MAX_VALUE ? 1 : sessionEpoch + 1;
        }
        return new Fetched(FetchMessages.partitionsOf(response), frame::release);
    }

    /// Keeps the session id: if the session still exists, the next fetch closes it.
    private FetchResult resetSession(String reason) {
        isSessionIntact = false;
        sessionEpoch = NEW_SESSION;
        positions.clear();
        return new SessionLost(reason);
    }

    /// Decodes the response directly from the receive buffer. Its records stay there until they are released.
    private final class ResponseReader implements PendingRequest.Callback {

        private final Promise<FetchResult> promise;

        ResponseReader(Promise<FetchResult> promise) {
            this.promise = promise;
        }

        @Override
        public void onResponse(PeerIdentity responder, Frame response) {
            promise.complete(read(response));
        }

        @Override
        public void onFailure(Failed failure) {
            promise.complete(resetSession(failure.reason()));
        }

        private FetchResult read(Frame response) {
            try {
                return onFetchResponse(FetchMessages.decodeResponse(response.bytes()), response);
            } catch (RuntimeException e) {
                response.release();
                return resetSession("cannot decode the response: " + e);
            }
        }
    }
}
