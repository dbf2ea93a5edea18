package io.millrace.client.read;

import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A message that a topic has.
///
/// @param timestamp in milliseconds
/// @param key       null without one
/// @param value     null if it deletes the key in a compacted topic
public record StoredMessage(
        int partition,
        long offset,
        long timestamp,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<Header> headers) {

    /// A response sends a larger key or value from its bytes. As JSON it could take six times their size.
    public static final int MAX_COPIED_BYTES = 1 << 20;

    /// The memory of a header besides its name and value.
    private static final int HEADER_BYTES = 64;

    /// A message of this partition.
    public static StoredMessage of(int partition, LogRecord record) {
        var headers = new ArrayList<Header>(record.headers().size());
        for (var header : record.headers())
            headers.add(new RecordHeader(header.key(), Utils.toNullableArray(header.value())));
        return new StoredMessage(
                partition, record.offset(), record.timestampMs(), record.key(), record.value(), headers);
    }

    /// A message of this partition, as Kafka's classes have read it.
    public static StoredMessage of(int partition, Record record) {
        var headers = List.of(record.headers());
        return new StoredMessage(partition, record.offset(), record.timestamp(), record.key(), record.value(), headers);
    }

    /// About the size of key, value and headers.
    public long sizeBytes() {
        long bytes = (key == null ? 0L : key.remaining()) + (value == null ? 0 : value.remaining());
        for (var header : headers)
            bytes += HEADER_BYTES + header.key().length() + (header.value() == null ? 0 : header.value().length);
        return bytes;
    }

    /// The same message without its partition.
    public LogRecord toLogRecord() {
        var copies = new ArrayList<LogRecord.Header>(headers.size());
        for (var header : headers) copies.add(new LogRecord.Header(header.key(), Utils.wrapNullable(header.value())));
        return new LogRecord(offset, timestamp, key, value, List.copyOf(copies));
    }

    /// The same message with bytes of its own. A message that was read from an uncompressed batch otherwise keeps the
    /// whole response of the leader in memory, up to 4 MiB.
    public StoredMessage copy() {
        var copies = new ArrayList<Header>(headers.size());
        for (var header : headers) copies.add(new RecordHeader(header.key(), header.value()));
        return new StoredMessage(partition, offset, timestamp, copy(key), copy(value), copies);
    }

    @SuppressWarnings("ByteBufferBackingArray") // only the length of the whole array matters
    private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
        if (bytes == null) return null;
        boolean fillsLargeArray = bytes.remaining() > MAX_COPIED_BYTES
                && bytes.hasArray()
                && bytes.remaining() > bytes.array().length / 8 * 7;
        return fillsLargeArray ? bytes : ByteBuffer.wrap(Utils.toArray(bytes));
    }
}
