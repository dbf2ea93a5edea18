package io.millrace.rpc;

import io.millrace.net.OutboundFrame;
import io.millrace.net.OutboundFrame.Bytes;
import java.nio.ByteBuffer;
import java.util.List;

/// The headers of requests and responses between nodes: Kafka's request header version 1, and the correlation id
/// before a response.
public final class RpcHeader {

    /// The correlation id of a one-way message.
    public static final int ONE_WAY_CORRELATION_ID = -1;

    private static final int SIZE_BYTES = 4;
    private static final short VERSION = 0;
    private static final short NO_CLIENT_ID = -1;

    /// API key, API version, correlation id, null client id.
    private static final int HEADER_BYTES = 2 + 2 + 4 + 2;

    // Offsets from the start of the header:
    private static final int VERSION_OFFSET = 2;
    private static final int CORRELATION_ID_OFFSET = 4;
    private static final int CLIENT_ID_OFFSET = 8;

    private RpcHeader() {}

    /// A request frame with size field and header, positioned at a body of `bodyBytes`.
    public static ByteBuffer newRequest(PeerApi api, int bodyBytes) {
        return allocateFrame(api, bodyBytes, bodyBytes);
    }

    /// The size field and header of a request whose body of `bodyBytes` follows in another buffer.
    static ByteBuffer newRequestHeader(PeerApi api, int bodyBytes) {
        return allocateFrame(api, bodyBytes, 0).flip();
    }

    private static ByteBuffer allocateFrame(PeerApi api, int bodyBytes, int bodyCapacityBytes) {
        return ByteBuffer.allocate(SIZE_BYTES + HEADER_BYTES + bodyCapacityBytes)
                .putInt(HEADER_BYTES + bodyBytes)
                .putShort(api.key())
                .putShort(VERSION)
                .putInt(ONE_WAY_CORRELATION_ID)
                .putShort(NO_CLIENT_ID);
    }

    /// Sets the correlation id in a frame that begins with its size field. All versions of Kafka's request header
    /// have it at the same offset.
    static void setCorrelationId(ByteBuffer frame, int correlationId) {
        frame.putInt(SIZE_BYTES + CORRELATION_ID_OFFSET, correlationId);
    }

    /// The API key of a received request.
    static short apiKey(ByteBuffer request) {
        if (request.remaining() < HEADER_BYTES)
            throw new IllegalArgumentException("a request of only " + request.remaining() + " bytes");
        return request.getShort(request.position());
    }

    /// Reads the header of a received request, and moves the position to its body.
    ///
    /// @return the correlation id
    static int readHeader(ByteBuffer request) {
        int start = request.position();
        short version = request.getShort(start + VERSION_OFFSET);
        if (version != VERSION) throw new IllegalArgumentException("unsupported request version " + version);
        int body = start + HEADER_BYTES + Math.max(0, request.getShort(start + CLIENT_ID_OFFSET));
        if (body > request.limit()) throw new IllegalArgumentException("the client id is longer than the frame");
        request.position(body);
        return request.getInt(start + CORRELATION_ID_OFFSET);
    }

    /// A response frame.
    static OutboundFrame newResponse(int correlationId, ByteBuffer body) {
        var header = ByteBuffer.allocate(SIZE_BYTES + Integer.BYTES);
        header.putInt(Integer.BYTES + body.remaining()).putInt(correlationId).flip();
        return OutboundFrame.of(List.of(new Bytes(header), new Bytes(body)));
    }
}
