package io.millrace.broker.admin;

import io.millrace.wire.ResponseWriter;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.jspecify.annotations.Nullable;

/// A setting that many resources of one response have. It is encoded once, and the response refers to these bytes.
/// With its documentation, the settings of 10,000 topics are 100 MB, and nearly all of them are equal.
final class SharedSettingEntry extends DescribeConfigsResourceResult {

    /// Null until [#encode].
    private @Nullable ByteBuffer encoded;

    private short encodedVersion;

    /// Called once, when all fields are set. Returns the number of bytes.
    int encode(short version) {
        var bytes = MessageUtil.toByteBufferAccessor(this, version).buffer();
        encoded = bytes;
        encodedVersion = version;
        return bytes.remaining();
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        if (encoded == null || version != encodedVersion) super.addSize(size, cache, version);
        else size.addZeroCopyBytes(encoded.remaining());
    }

    @Override
    public void write(Writable out, ObjectSerializationCache cache, short version) {
        if (encoded == null || version != encodedVersion) super.write(out, cache, version);
        else if (out instanceof ResponseWriter response) response.writeShared(encoded);
        else out.writeByteBuffer(encoded.duplicate());
    }
}
