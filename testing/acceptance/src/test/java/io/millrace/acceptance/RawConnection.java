package io.millrace.acceptance;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// A connection to a broker that sends requests as Kafka's message classes or as arbitrary bytes. Not thread-safe.
///
/// Every response must arrive in the order of the requests, carry the correlation id of its request, and have no
/// bytes left over. Otherwise [#receive] throws an [AssertionError].
final class RawConnection implements AutoCloseable {

    private record PendingRequest(int correlationId, ApiKeys api, short version) {}

    private final Socket socket;
    private final DataInputStream in;
    private final ArrayDeque<PendingRequest> pending = new ArrayDeque<>();
    private int nextCorrelationId = 1;

    private RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
    }

    static RawConnection connect(BrokerProcess broker) throws IOException {
        return connect(broker.port(), Await.DEFAULT_TIMEOUT);
    }

    /// @param timeout how long a read may wait for bytes
    static RawConnection connect(int port, Duration timeout) throws IOException {
        var socket = new Socket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 5_000);
        socket.setSoTimeout((int) timeout.toMillis());
        socket.setTcpNoDelay(true);
        return new RawConnection(socket);
    }

    /// Sends a request and waits for its response. No other request may be pending.
    @SuppressWarnings("TypeParameterUnusedInFormals") // the caller knows the response type
    <A extends ApiMessage> A call(ApiKeys api, int version, ApiMessage request) throws IOException {
        send(api, version, request);
        return receive();
    }

    /// Sends a request. A later [#receive] returns the response.
    void send(ApiKeys api, int version, ApiMessage request) throws IOException {
        var body = MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
        sendBody(api, version, body);
    }

    /// Sends a request that has no response, such as Produce with `acks=0`.
    void sendWithoutResponse(ApiKeys api, int version, ApiMessage request) throws IOException {
        send(api, version, request);
        pending.removeLast();
    }

    /// Sends a valid header and these bytes as the body.
    void sendBody(ApiKeys api, int version, ByteBuffer body) throws IOException {
        var head = header(api, version, nextCorrelationId);
        pending.add(new PendingRequest(nextCorrelationId, api, (short) version));
        nextCorrelationId++;
        sendFrame(head, body);
    }

    /// Sends bytes as one frame, with their size in front.
    void sendFrame(ByteBuffer... parts) throws IOException {
        int size = 0;
        for (var part : parts) size += part.remaining();
        var frame = ByteBuffer.allocate(4 + size).putInt(size);
        for (var part : parts) frame.put(part.duplicate());
        sendRaw(frame.flip());
    }

    /// Sends bytes without a size in front, from a buffer with an array.
    void sendRaw(ByteBuffer bytes) throws IOException {
        var out = socket.getOutputStream();
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        out.flush();
    }

    /// Waits for the response to the oldest pending request.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller knows the response type
    <A extends ApiMessage> A receive() throws IOException {
        var request = pending.remove();
        var bytes = receiveFrame();
        var what = request.api() + " version " + request.version();
        try {
            var reader = new ByteBufferAccessor(bytes);
            var head = new ResponseHeaderData();
            head.read(reader, request.api().responseHeaderVersion(request.version()));
            if (head.correlationId() != request.correlationId()) {
                throw new AssertionError("the response to %s has correlation id %d instead of %d"
                        .formatted(what, head.correlationId(), request.correlationId()));
            }
            var response = request.api().messageType.newResponse();
            response.read(reader, request.version());
            if (bytes.hasRemaining())
                throw new AssertionError(bytes.remaining() + " bytes left over in the response to " + what);
            return (A) response;
        } catch (RuntimeException e) {
            throw new AssertionError("cannot parse the response to " + what, e);
        }
    }

    /// The bytes of one frame, without its size.
    ByteBuffer receiveFrame() throws IOException {
        int size = in.readInt();
        if (size < 0 || size > 200 << 20)
            throw new AssertionError("received a frame with a size of " + size + " bytes");
        var bytes = new byte[size];
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /// Whether the broker closes the connection within this time. Bytes that arrive before that are dropped.
    boolean isClosedByPeer(Duration atMost) throws IOException {
        socket.setSoTimeout((int) atMost.toMillis());
        try {
            while (in.read() >= 0) {
                in.skipNBytes(in.available());
            }
            return true;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (SocketException | EOFException reset) {
            return true;
        }
    }

    Socket socket() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    static ByteBuffer header(ApiKeys api, int version, int correlationId) {
        var header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setCorrelationId(correlationId)
                .setClientId("acceptance");
        return MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version))
                .buffer();
    }
}
