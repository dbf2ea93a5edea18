package io.millrace.rpc;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/// Encodes Kafka requests and decodes their responses, for clients.
public final class KafkaFrames {

    private static final int SIZE_BYTES = 4;

    private KafkaFrames() {}

    /// The encoded request, including its size field. The correlation id is set when it is sent.
    public static ByteBuffer encodeRequest(ApiKeys api, short version, ApiMessage request) {
        return encodeRequest(api, version, null, request);
    }

    /// The same with a client id.
    public static ByteBuffer encodeRequest(ApiKeys api, short version, @Nullable String clientId, ApiMessage request) {
        short headerVersion = api.requestHeaderVersion(version);
        var header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion(version)
                .setClientId(clientId);
        var cache = new ObjectSerializationCache();
        var size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        request.addSize(size, cache, version);

        var frame = ByteBuffer.allocate(SIZE_BYTES + size.totalSize()).putInt(size.totalSize());
        var out = new ByteBufferAccessor(frame);
        header.write(out, cache, headerVersion);
        request.write(out, cache, version);
        return frame.flip();
    }

    /// Decodes a response without its size field. Byte buffers and records in it are views of `frame`, so
    /// they are valid as long as its memory.
    public static ApiMessage decodeResponse(ApiKeys api, short version, ByteBuffer frame) {
        var in = new ByteBufferAccessor(frame.rewind());
        new ResponseHeaderData(in, api.responseHeaderVersion(version));
        var response = api.messageType.newResponse();
        response.read(in, version);
        return response;
    }
}
