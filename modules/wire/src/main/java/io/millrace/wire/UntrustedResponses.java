package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Decodes the responses of another cluster, with the same care as requests. Any thread.
///
/// @param maxHeapBytes the largest estimated heap size of a decoded response, see [HeapLimitedAccessor]
/// @param clockNs      monotonic nanoseconds
public record UntrustedResponses(long maxHeapBytes, LongSupplier clockNs) {

    /// Decodes a response without its size field. Byte buffers and records in it are views of `frame`.
    ///
    /// @throws IllegalArgumentException if it is malformed or exceeds a limit
    public ApiMessage decode(ApiKeys api, short version, ByteBuffer frame) {
        var in = new HeapLimitedAccessor(frame, maxHeapBytes, clockNs).forResponse();
        var response = api.messageType.newResponse();
        try {
            new ResponseHeaderData().read(in, api.responseHeaderVersion(version));
            response.read(in, version);
        } catch (RuntimeException e) { // the generated code throws no more specific type
            throw new IllegalArgumentException(e.getMessage() == null ? "it ends too early" : e.getMessage(), e);
        }
        if (frame.hasRemaining()) throw new IllegalArgumentException(frame.remaining() + " bytes follow its end");
        return response;
    }
}
