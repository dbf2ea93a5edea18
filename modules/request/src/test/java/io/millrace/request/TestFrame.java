package io.millrace.request;

import io.millrace.net.Frame;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/// A request frame that must be released exactly once.
public final class TestFrame implements Frame {

    private final ByteBuffer bytes;
    private boolean isReleased;

    public TestFrame(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /// A frame with a request of a client named `app`.
    public static TestFrame of(ApiKeys api, int version, ApiMessage body) {
        var header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setClientId("app");
        var head = MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version));
        var rest = MessageUtil.toByteBufferAccessor(body, (short) version);
        var bytes =
                ByteBuffer.allocate(head.buffer().remaining() + rest.buffer().remaining());
        return new TestFrame(bytes.put(head.buffer()).put(rest.buffer()).flip());
    }

    public boolean isReleased() {
        return isReleased;
    }

    @Override
    public ByteBuffer bytes() {
        return bytes;
    }

    @Override
    public void release() {
        if (isReleased) throw new IllegalStateException("the frame was released before");
        isReleased = true;
    }
}
