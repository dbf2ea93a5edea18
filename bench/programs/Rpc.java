import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// A blocking connection to a broker, for one request at a time.
final class Rpc {

    private final Socket socket = new Socket();
    private final DataInputStream in;

    Rpc(InetSocketAddress address) throws IOException {
        socket.connect(address);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    @SuppressWarnings("unchecked")
    <A extends ApiMessage> A call(ApiKeys api, int version, ApiMessage request) throws IOException {
        socket.getOutputStream().write(frame(api, version, request).array());
        var bytes = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        new ResponseHeaderData().read(bytes, api.responseHeaderVersion((short) version));
        var response = api.messageType.newResponse();
        response.read(bytes, (short) version);
        return (A) response;
    }

    static ByteBuffer frame(ApiKeys api, int version, ApiMessage request) {
        var header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setClientId("bench");
        var head = MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version))
                .buffer();
        var body = MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
        int size = head.remaining() + body.remaining();
        return ByteBuffer.allocate(4 + size).putInt(size).put(head).put(body).flip();
    }

    void close() throws IOException {
        socket.close();
    }
}
