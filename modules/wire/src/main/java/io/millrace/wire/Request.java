package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// A Kafka request with parsed header and unparsed body.
///
/// @param api           the API key
/// @param version       the API version; not checked against the versions that the broker supports
/// @param correlationId to be repeated in the response
/// @param clientId      the client id that the client sent; may be null
/// @param body          the rest of the frame, from its position
public record Request(
        ApiKeys api,
        short version,
        int correlationId,
        @Nullable String clientId,
        ByteBuffer body) {

    private static final int FIRST_HEADER_VERSION_WITH_TAGGED_FIELDS = 2;

    /// Parses the request header of a frame (without its size field).
    ///
    /// An ApiVersions request of an unknown version is parsed only up to its correlation id, which is at the same
    /// position in every version (KIP-511).
    ///
    /// @throws MalformedRequestException when the bytes are no request header, or the API or its version does not
    ///                                   exist
    public static Request read(ByteBuffer frame) {
        if (frame.remaining() < 8)
            throw new MalformedRequestException(
                    "a frame of " + frame.remaining() + " bytes is too short for a request header");
        short key = frame.getShort(frame.position());
        short version = frame.getShort(frame.position() + 2);
        if (!ApiKeys.hasId(key)) throw new MalformedRequestException("API key " + key + " does not exist");

        var api = ApiKeys.forId(key);
        if (api == ApiKeys.API_VERSIONS && !api.isVersionSupported(version)) {
            return new Request(api, version, frame.getInt(frame.position() + 4), null, frame);
        }
        if (!api.isVersionSupported(version)) {
            throw new MalformedRequestException("%s version %d does not exist".formatted(api.name, version));
        }
        try {
            return readHeader(frame, api, version);
        } catch (RuntimeException e) {
            throw new MalformedRequestException("the header of a request of API " + api.name, e);
        }
    }

    /// Afterwards the frame's position is at the body.
    private static Request readHeader(ByteBuffer frame, ApiKeys api, short version) {
        var fields = new ByteBufferAccessor(frame.position(frame.position() + 4));
        int correlationId = fields.readInt();
        short clientIdBytes = fields.readShort();
        var clientId = clientIdBytes < 0 ? null : fields.readString(clientIdBytes);
        if (api.requestHeaderVersion(version) >= FIRST_HEADER_VERSION_WITH_TAGGED_FIELDS) skipTaggedFields(fields);
        return new Request(api, version, correlationId, clientId, frame);
    }

    /// No tagged field of the header has a meaning. They are skipped without creating objects, so their number
    /// needs no limit of its own.
    private static void skipTaggedFields(ByteBufferAccessor fields) {
        int count = fields.readUnsignedVarint();
        for (int i = 0; i < count; i++) {
            fields.readUnsignedVarint(); // the tag
            int sizeBytes = fields.readUnsignedVarint();
            if (sizeBytes < 0 || sizeBytes > fields.remaining())
                throw new IllegalArgumentException("a tagged field has a size of " + sizeBytes + " bytes");
            fields.buffer().position(fields.buffer().position() + sizeBytes);
        }
    }

    /// A parsed request body.
    ///
    /// @param heapBytes the estimated heap size of its objects, rather too high than too low
    public record Parsed(ApiMessage message, long heapBytes) {}

    /// Parses the body without limits for memory and time; see [#parse].
    public ApiMessage parseUnlimited() {
        return parse(Long.MAX_VALUE, () -> 0).message();
    }

    /// Parses the body. Byte fields and records of the message are views of the frame; everything else is copied.
    ///
    /// Bytes after the body are ignored, as in Apache Kafka: librdkafka 2.12 and newer sends three of them after a
    /// request for the metadata of all topics.
    ///
    /// @param maxHeapBytes the maximum heap size of the objects
    /// @param clockNs      the CPU time of this thread, to abort parsing that takes much too long
    /// @throws MalformedRequestException when the bytes are not a body of this API and version
    /// @throws RequestTooLargeException when parsing would take too much heap or time
    public Parsed parse(long maxHeapBytes, LongSupplier clockNs) {
        return parse(new HeapLimitedAccessor(body.duplicate(), maxHeapBytes, clockNs));
    }

    /// The same, but null if the objects need more than `maxHeapBytes`.
    public @Nullable Parsed tryParse(long maxHeapBytes, LongSupplier clockNs) {
        var bytes = new HeapLimitedAccessor(body.duplicate(), maxHeapBytes, clockNs);
        try {
            return parse(bytes);
        } catch (RequestTooLargeException | MalformedRequestException e) {
            if (bytes.isAtLimit()) return null;
            throw e;
        }
    }

    private Parsed parse(HeapLimitedAccessor bytes) {
        var message = read(() -> {
            var read = api.messageType.newRequest();
            read.read(bytes, version);
            return read;
        });
        return new Parsed(message, bytes.heapBytes());
    }

    /// The response that refuses the whole request with this error, as Apache Kafka builds it. The other
    /// parameters and the exceptions are those of [#parse].
    public ApiMessage errorResponse(Errors code, long maxHeapBytes, LongSupplier clockNs) {
        return errorResponse(code.exception(), maxHeapBytes, clockNs);
    }

    /// The same with a message of its own, if the response has one.
    public ApiMessage errorResponse(ApiException refusal, long maxHeapBytes, LongSupplier clockNs) {
        var bytes = new HeapLimitedAccessor(body.duplicate(), maxHeapBytes, clockNs);
        return read(() -> {
            var request = AbstractRequest.parseRequest(api, version, bytes).request;
            // null stands for all users, but the library fails with it
            if (request.data() instanceof DescribeUserScramCredentialsRequestData all && all.users() == null)
                all.setUsers(List.of());
            return request.getErrorResponse(refusal).data();
        });
    }

    private <T> T read(Supplier<T> reader) {
        try {
            return reader.get();
        } catch (RequestTooLargeException e) {
            throw new RequestTooLargeException(
                    "a request of API %s version %d: %s".formatted(api.name, version, e.getMessage()));
        } catch (RuntimeException e) {
            throw new MalformedRequestException(
                    "the body of a request of API %s version %d".formatted(api.name, version), e);
        }
    }

    /// The version of the response header; version 1 has tagged fields (KIP-482).
    public short responseHeaderVersion() {
        return api.responseHeaderVersion(version);
    }
}
