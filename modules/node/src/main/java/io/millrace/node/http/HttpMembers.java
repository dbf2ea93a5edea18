package io.millrace.node.http;

import io.millrace.http.rest.RestApi;
import io.millrace.http.rest.group.OtherNodes;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.PeerChannelPool;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// Moves the members of consumer groups whose clients use HTTP to the node that they poll
/// ([PeerApi#HTTP_MEMBER]). The response is 1 if the node had the member, else 0.
public final class HttpMembers implements OtherNodes {

    private static final String PURPOSE = "http members";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PeerChannelPool channels;

    HttpMembers(ClusterPeers peers, List<Loop> loops) {
        channels = new PeerChannelPool((node, loop) -> peers.channel(node, loop, PURPOSE), loops);
    }

    @Override
    public boolean releaseMember(int node, ByteBuffer member) throws InterruptedException {
        try {
            var result =
                    channels.send(node, PeerApi.HTTP_MEMBER, member, TIMEOUT).get();
            return switch (result) {
                case RpcResult.Response response -> response.body().get() == 1;
                case RpcResult.Failed _ -> false; // the coordinator removes the member after its session
            };
        } catch (ExecutionException e) {
            throw new IllegalStateException("node %d could not be asked for a member".formatted(node), e);
        }
    }

    /// Handles the requests of other nodes.
    public static PeerHandler handler(RestApi api) {
        return (caller, body) -> release(api, caller, body);
    }

    private static Promise<ByteBuffer> release(RestApi api, RpcCaller caller, ByteBuffer body) {
        var promise = new Promise<ByteBuffer>();
        var callerLoop = caller.connection().loop();
        var _ = api.releaseMember(body)
                .handle((wasHere, failure) -> failure == null && wasHere)
                .thenAccept(wasHere -> callerLoop.execute(() -> promise.complete(
                        ByteBuffer.allocate(1).put((byte) (wasHere ? 1 : 0)).flip())));
        return promise;
    }
}
