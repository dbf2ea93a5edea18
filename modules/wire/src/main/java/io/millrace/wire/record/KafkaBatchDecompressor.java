package io.millrace.wire.record;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchDecompressor;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.SnappyError;

/// Decompresses batches for a look at their records: from the request's memory into buffers that are reused for
/// all batches. The memory it takes is limited, whatever the compressed bytes say.
public final class KafkaBatchDecompressor implements BatchDecompressor {

    /// Decompresses what one codec has compressed.
    interface Codec {

        /// Begins with the bytes from the buffer's position to its limit. They are in direct memory.
        void start(ByteBuffer compressed, int maxBytes) throws MalformedRecords;

        /// See [BatchDecompressor#next].
        ByteBuffer next() throws MalformedRecords, RecordsTooLarge;

        /// See [BatchDecompressor#end].
        void end();
    }

    private static final int CODECS = 5;
    private static final int GZIP = 1;
    private static final int SNAPPY = 2;
    private static final int LZ4 = 3;
    private static final int ZSTD = 4;
    private static final Logger LOG = LoggerFactory.getLogger(KafkaBatchDecompressor.class);

    /// By codec number; created when first needed.
    private final @Nullable Codec[] codecs = new Codec[CODECS];

    private final boolean[] isUnavailable = new boolean[CODECS];
    private final MemoryAccount memory;
    private @Nullable Codec current;
    private long remainingBytes;
    private int maxBytes;

    /// Without a limit for the memory of large chunks.
    public KafkaBatchDecompressor() {
        this(MemoryAccount.UNLIMITED);
    }

    /// [#next] waits for the memory of a chunk above 8 MiB, and throws a `NoMemoryException` if it does not
    /// come.
    public KafkaBatchDecompressor(MemoryAccount memory) {
        this.memory = memory;
    }

    @Override
    public boolean start(RecordBatch batch, int maxBytes) throws MalformedRecords {
        int number = batch.codec();
        if (isUnavailable[number]) return false;
        try {
            var codec = codecs[number];
            if (codec == null) codecs[number] = codec = create(number);
            current = codec;
            this.maxBytes = maxBytes;
            remainingBytes = maxBytes;
            codec.start(records(batch), maxBytes);
            return true;
        } catch (LinkageError | SnappyError e) {
            LOG.warn(
                    "the library of compression codec {} cannot be loaded: batches are stored without a look at their"
                            + " records",
                    CompressionType.forId(number).name,
                    e);
            isUnavailable[number] = true;
            return false;
        }
    }

    @Override
    public ByteBuffer next() throws MalformedRecords, RecordsTooLarge {
        var piece = Objects.requireNonNull(current, "no batch was started").next();
        remainingBytes -= piece.remaining();
        if (remainingBytes < 0) throw new RecordsTooLarge(maxBytes);
        return piece;
    }

    @Override
    public void end() {
        if (current != null) current.end();
        current = null;
    }

    private Codec create(int number) {
        return switch (number) {
            case GZIP -> new GzipCodec();
            case SNAPPY -> new SnappyCodec(memory);
            case LZ4 -> new Lz4Codec();
            case ZSTD -> new ZstdCodec();
            default -> throw new IllegalArgumentException("no compression codec has number " + number);
        };
    }

    private static ByteBuffer records(RecordBatch batch) {
        var bytes = batch.bytes().position(RecordBatch.HEADER_BYTES);
        if (bytes.isDirect()) return bytes;
        return ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip();
    }
}
