package io.millrace.rpc;

import io.millrace.model.Promise;
import io.millrace.net.Frame;
import io.millrace.rpc.BrokerClient.Outcome.NoResponse;
import io.millrace.rpc.BrokerClient.Outcome.Response;
import io.millrace.rpc.RpcResult.Failed;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Sends Kafka requests to another broker over its own [RpcChannel]. Requests are pipelined: they do not wait for
/// earlier responses, which arrive in the order of the requests.
public final class RemoteBrokerClient implements BrokerClient {

    private final RpcChannel channel;

    /// @param channel used by this client alone, and closed with it
    public RemoteBrokerClient(RpcChannel channel) {
        this.channel = channel;
    }

    @Override
    public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
        var promise = new Promise<Outcome>();
        var frame = KafkaFrames.encodeRequest(api, version, request);
        channel.send(new PendingRequest(frame, null, new ResponseReader(api, version, promise)), timeout);
        return promise;
    }

    @Override
    public void close() {
        channel.close();
    }

    /// Decodes a copy of the response: records in the message are views of the bytes, and other threads read them
    /// after the receive buffer is in use again.
    private record ResponseReader(ApiKeys api, short version, Promise<Outcome> promise)
            implements PendingRequest.Callback {

        @Override
        public void onResponse(PeerIdentity responder, Frame response) {
            promise.complete(read(response));
        }

        @Override
        public void onFailure(Failed failure) {
            promise.complete(new NoResponse(failure.reason()));
        }

        private Outcome read(Frame response) {
            response.bytes().rewind(); // the correlation id is a part of the header
            var copy = PendingRequest.Callback.takeBytes(response);
            try {
                return new Response(KafkaFrames.decodeResponse(api, version, copy));
            } catch (RuntimeException e) {
                return new NoResponse("cannot decode the response: " + e);
            }
        }
    }
}
