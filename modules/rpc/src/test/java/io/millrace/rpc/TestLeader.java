package io.millrace.rpc;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.net.OutboundFrame.Bytes;
import io.millrace.net.OutboundFrame.Part;
import io.millrace.wire.Request;
import io.millrace.wire.ResponseWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/// The Kafka request handler of a partition leader. It responds to each fetch with the next prepared
/// response, and holds the fetch while there is none.
final class TestLeader implements FrameHandler {

    final Queue<FetchRequestData> requests = new ConcurrentLinkedQueue<>();
    final Queue<PeerConnection> followers = new ConcurrentLinkedQueue<>();
    final Queue<FetchResponseData> preparedResponses = new ConcurrentLinkedQueue<>();

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        var request = Request.read(frame.bytes());
        if (request.version() != 18) throw new IllegalArgumentException("version " + request.version());
        followers.add((PeerConnection) connection);
        requests.add((FetchRequestData) request.parseUnlimited());
        frame.release();
        var response = preparedResponses.poll();
        return response == null ? new Promise<>() : Promise.completed(encode(request, response));
    }

    @Override
    public void onClosed(Connection connection) {}

    static OutboundFrame encode(Request request, ApiMessage response) {
        List<Part> parts = new ArrayList<>();
        ResponseWriter.write(request, response, new ResponseWriter.Sink() {
            @Override
            public void writeBytes(ByteBuffer bytes) {
                parts.add(new Bytes(bytes));
            }

            @Override
            public void writeZeroCopy(Object slice) {
                throw new IllegalStateException("records are not sent from files here");
            }
        });
        return OutboundFrame.of(parts);
    }
}
