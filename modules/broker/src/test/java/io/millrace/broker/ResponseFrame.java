package io.millrace.broker;

import io.millrace.net.OutboundFrame;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// The response to a request of an API and version, as a client gets it. Can be read once: that releases the files
/// that the records are sent from.
record ResponseFrame(ApiKeys api, int version, OutboundFrame frame) {

    private static final int MAX_BYTES = 1 << 16;

    /// All error codes in it.
    Set<Errors> errors() {
        return parse().errorCounts().keySet();
    }

    /// The response without its header.
    ApiMessage message() {
        return parse().data();
    }

    /// Its bytes, each as one character.
    String text() {
        return StandardCharsets.ISO_8859_1.decode(bytes()).toString();
    }

    private AbstractResponse parse() {
        var bytes = bytes();
        bytes.position(api.responseHeaderVersion((short) version) == 0 ? 8 : 9);
        return AbstractResponse.parseResponse(api, new ByteBufferAccessor(bytes), (short) version);
    }

    private ByteBuffer bytes() {
        var bytes = ByteBuffer.allocate(MAX_BYTES);
        for (var part : frame.parts()) {
            switch (part) {
                case OutboundFrame.Bytes(var more) -> bytes.put(more.duplicate());
                case OutboundFrame.FileRegion records -> {
                    bytes.put(new byte[records.remainingBytes()]);
                    records.release();
                }
            }
        }
        return bytes.flip();
    }
}
