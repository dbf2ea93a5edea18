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

        /// Bytes that many responses or many places of this response share. The buffer must not be changed, not
        /// even its position.
        default void writeShared(ByteBuffer bytes) {
            writeBytes(bytes.duplicate());
        }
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
        new Measured(correlationId, headerVersion, bodyVersion, body).write(sink);
    }

    /// A response whose size is known, and whose buffer is not allocated yet.
    public static final class Measured {

        private final ObjectSerializationCache cache = new ObjectSerializationCache();
        private final MessageSizeAccumulator size = new MessageSizeAccumulator();
        private final ResponseHeaderData header;
        private final short headerVersion;
        private final short bodyVersion;
        private final ApiMessage body;

        public Measured(Request request, ApiMessage body) {
            this(request.correlationId(), request.responseHeaderVersion(), request.version(), body);
        }

        private Measured(int correlationId, short headerVersion, short bodyVersion, ApiMessage body) {
            this.header = new ResponseHeaderData().setCorrelationId(correlationId);
            this.headerVersion = headerVersion;
            this.bodyVersion = bodyVersion;
            this.body = body;
            header.addSize(size, cache, headerVersion);
            body.addSize(size, cache, bodyVersion);
        }

        /// What [#write] allocates. Kafka's sum is an `int`, which is read without its sign here.
        public long bufferBytes() {
            return SIZE_BYTES + Integer.toUnsignedLong(size.sizeExcludingZeroCopy());
        }

        public void write(Sink sink) {
            var writer = new ResponseWriter(ByteBuffer.allocate(Math.toIntExact(bufferBytes())), sink);
            writer.out.writeInt(size.totalSize());
            header.write(writer, cache, headerVersion);
            body.write(writer, cache, bodyVersion);
            writer.flushBuffer();
        }
    }

    /// Writes encoded fields without copying them, see [Sink#writeShared]. They count as zero-copy bytes.
    public void writeShared(ByteBuffer bytes) {
        flushBuffer();
        sink.writeShared(bytes);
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
