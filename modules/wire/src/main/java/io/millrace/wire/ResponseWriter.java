package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Serialises a response as size, header and body, for zero-copy sending: records in files ([ZeroCopyRecords]) are
/// passed on as references between the buffers.
public final class ResponseWriter implements Writable {

    /// Receives the parts of a response in order.
    public interface Sink {

        /// Bytes from position to limit, in a buffer that is not modified any more.
        void writeBytes(ByteBuffer bytes);

        /// The reference to the records of a [ZeroCopyRecords].
        void writeZeroCopy(Object source);
    }

    private static final int SIZE_BYTES = 4;

    private final ByteBuffer buffer;
    private final ByteBufferAccessor out;
    private final Sink sink;
    private int unflushedStart;

    private ResponseWriter(ByteBuffer buffer, Sink sink) {
        this.buffer = buffer;
        this.out = new ByteBufferAccessor(buffer);
        this.sink = sink;
    }

    /// Writes the response to `request` into `sink`.
    public static void write(Request request, ApiMessage body, Sink sink) {
        write(request.correlationId(), request.responseHeaderVersion(), request.version(), body, sink);
    }

    /// Writes a response in another version than the request's (ApiVersions only).
    public static void write(int correlationId, short headerVersion, short bodyVersion, ApiMessage body, Sink sink) {
        var cache = new ObjectSerializationCache();
        var header = new ResponseHeaderData().setCorrelationId(correlationId);
        var size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        body.addSize(size, cache, bodyVersion);

        var writer = new ResponseWriter(ByteBuffer.allocate(SIZE_BYTES + size.sizeExcludingZeroCopy()), sink);
        writer.out.writeInt(size.totalSize());
        header.write(writer, cache, headerVersion);
        body.write(writer, cache, bodyVersion);
        writer.flushBuffer();
    }

    private void flushBuffer() {
        int end = buffer.position();
        if (end > unflushedStart) sink.writeBytes(buffer.slice(unflushedStart, end - unflushedStart));
        unflushedStart = end;
    }

    @Override
    public void writeRecords(BaseRecords records) {
        switch (records) {
            case ZeroCopyRecords zeroCopy -> {
                if (zeroCopy.sizeInBytes() > 0) {
                    flushBuffer();
                    sink.writeZeroCopy(zeroCopy.source());
                }
            }
            case MemoryRecords inMemory -> writeByteBuffer(inMemory.buffer());
            default -> throw new IllegalArgumentException("unsupported type of records: " + records.getClass());
        }
    }

    @Override
    public void writeByteBuffer(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) return;
        flushBuffer();
        sink.writeBytes(bytes.slice());
    }

    @Override
    public void writeByte(byte value) {
        out.writeByte(value);
    }

    @Override
    public void writeShort(short value) {
        out.writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        out.writeInt(value);
    }

    @Override
    public void writeLong(long value) {
        out.writeLong(value);
    }

    @Override
    public void writeDouble(double value) {
        out.writeDouble(value);
    }

    @Override
    public void writeByteArray(byte[] bytes) {
        out.writeByteArray(bytes);
    }

    @Override
    public void writeUnsignedVarint(int value) {
        out.writeUnsignedVarint(value);
    }

    @Override
    public void writeVarint(int value) {
        out.writeVarint(value);
    }

    @Override
    public void writeVarlong(long value) {
        out.writeVarlong(value);
    }
}
