package io.millrace.model.record;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A record of a batch.
///
/// @param offset      its offset in the partition
/// @param timestampMs create time or log append time, depending on the batch
/// @param key         the bytes of the key, from position to limit; null for none
/// @param value       the bytes of the value; null is a tombstone in a compacted topic
/// @param headers     in the producer's order; a key may repeat
public record LogRecord(
        long offset,
        long timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<Header> headers) {

    private static final int MAX_COPIED_BYTES = 1 << 20;

    /// @param value may be null, which is not the same as empty
    public record Header(String key, @Nullable ByteBuffer value) {}

    /// The value of the last header with this key; null if there is no such header, or it has no value.
    public @Nullable ByteBuffer lastHeader(String name) {
        var header = findLast(name);
        return header == null ? null : header.value();
    }

    private @Nullable Header findLast(String name) {
        if (headers instanceof EncodedHeaders many) return many.findLast(name);
        for (var header : headers.reversed()) if (header.key().equals(name)) return header;
        return null;
    }

    public boolean hasHeader(String name) {
        return findLast(name) != null;
    }

    /// Its headers, and then these.
    public List<Header> headersPlus(List<Header> more) {
        return headers instanceof EncodedHeaders many
                ? many.plus(more)
                : Stream.concat(headers.stream(), more.stream()).toList();
    }

    /// Its headers after a change, which may be applied more than once.
    public List<Header> changedHeaders(UnaryOperator<Stream<Header>> change) {
        return headers instanceof EncodedHeaders
                ? EncodedHeaders.encode(() -> change.apply(headers.stream()))
                : change.apply(headers.stream()).toList();
    }

    /// A record that stays valid after the batch from which it was read. The records of a compressed batch have
    /// bytes of their own, and may be too large for a second copy.
    public LogRecord detachedFrom(RecordBatch batch) {
        return batch.isCompressed() && sizeBytes() > MAX_COPIED_BYTES ? this : copy();
    }

    /// A copy with bytes of its own. Those of a record that was read are valid only for a moment.
    public LogRecord copy() {
        var copiedHeaders = EncodedHeaders.unencoded(headers).stream()
                .map(header -> new Header(header.key(), copyOf(header.value())))
                .toList();
        if (headers instanceof EncodedHeaders many) copiedHeaders = many.copy(copiedHeaders);
        return new LogRecord(offset, timestampMs, copyOf(key), copyOf(value), copiedHeaders);
    }

    private static @Nullable ByteBuffer copyOf(@Nullable ByteBuffer bytes) {
        if (bytes == null) return null;
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    /// The bytes of its contents, without the few that describe their lengths.
    public long sizeBytes() {
        long size = sizeOf(key) + sizeOf(value);
        if (headers instanceof EncodedHeaders many) size += many.sizeBytes();
        for (var header : EncodedHeaders.unencoded(headers))
            size += 3L * header.key().length() + sizeOf(header.value());
        return size;
    }

    private static long sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    /// A record without offset and headers.
    public static LogRecord of(long timestampMs, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return new LogRecord(-1, timestampMs, key, value, List.of());
    }
}
