package io.millrace.faults;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// Sends one request to a specific node, on its own connection. A Kafka client would choose a node by itself.
final class SingleNodeRequest {

    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private SingleNodeRequest() {}

    /// @throws IOException when the node does not respond within two seconds, or does not support the request
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller knows the response type
    static <A extends ApiMessage> A send(String host, ApiKeys api, int version, ApiMessage request) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, 9092), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            var header = new RequestHeaderData()
                    .setRequestApiKey(api.id)
                    .setRequestApiVersion((short) version)
                    .setClientId("cluster-faults");
            var head = MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version))
                    .buffer();
            var body =
                    MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
            int size = head.remaining() + body.remaining();
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4 + size)
                            .putInt(size)
                            .put(head)
                            .put(body)
                            .array());

            var in = new DataInputStream(socket.getInputStream());
            int responseBytes = in.readInt();
            if (responseBytes < 0 || responseBytes > MAX_RESPONSE_BYTES)
                throw new IOException("invalid response size: " + responseBytes + " bytes");
            var responseBody = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(responseBytes)));
            new ResponseHeaderData().read(responseBody, api.responseHeaderVersion((short) version));
            var response = api.messageType.newResponse();
            response.read(responseBody, (short) version);
            return (A) response;
        } catch (BufferUnderflowException e) {
            throw new IOException(host + " does not support " + api, e);
        }
    }
}
