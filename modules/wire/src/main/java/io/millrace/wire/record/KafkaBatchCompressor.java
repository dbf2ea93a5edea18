package io.millrace.wire.record;

import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.SnappyError;

/// Recompresses batches with kafka-clients' codecs.
public final class KafkaBatchCompressor implements BatchCompressor {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaBatchCompressor.class);

    /// A batch that is only a little too large is completed, so that the producer learns its size.
    private static final int TOLERANCE_BYTES = 1 << 20;

    private final RecordReader reader;

    /// The codecs whose libraries could not be loaded, a bit for each number.
    private final AtomicInteger unavailable = new AtomicInteger();

    /// @param reader reads the batches to recompress
    public KafkaBatchCompressor(RecordReader reader) {
        this.reader = reader;
    }

    @Override
    public Optional<ByteBuffer> recompress(RecordBatch batch, int codec, int level, UnaryOperator<LogRecord> change)
            throws MalformedRecords {
        return recompress(batch, codec, level, change, Long.MAX_VALUE);
    }

    @Override
    public Optional<ByteBuffer> recompressWithin(RecordBatch batch, int codec, int level, int maxBytes)
            throws MalformedRecords, RecordsTooLarge {
        try {
            return recompress(batch, codec, level, UnaryOperator.identity(), (long) maxBytes + TOLERANCE_BYTES);
        } catch (RecordBatchTooLargeException _) {
            throw new RecordsTooLarge(maxBytes);
        }
    }

    private Optional<ByteBuffer> recompress(
            RecordBatch batch, int codec, int level, UnaryOperator<LogRecord> change, long maxBytes)
            throws MalformedRecords {
        if (isUnavailable(codec) || isUnavailable(batch.codec())) return Optional.empty();
        try {
            return Optional.of(recompressed(batch, codec, level, change, maxBytes));
        } catch (MalformedRecords e) {
            if (!isLibraryMissing(e)) throw e;
            onLibraryMissing(batch.codec(), e);
        } catch (KafkaException e) {
            if (!isLibraryMissing(e)) throw e;
            onLibraryMissing(codec, e);
        }
        return Optional.empty();
    }

    private boolean isUnavailable(int codec) {
        return (unavailable.get() & 1 << codec) != 0;
    }

    private void onLibraryMissing(int codec, Exception failure) {
        int before = unavailable.getAndUpdate(codecs -> codecs | 1 << codec);
        if ((before & 1 << codec) != 0) return;
        LOG.warn(
                "the library of compression codec {} cannot be loaded: batches are stored as producers send them, whatever"
                        + " the compression.type of their topic",
                CompressionType.forId(codec).name,
                failure);
    }

    /// kafka-clients wraps every failure to load a library.
    static boolean isLibraryMissing(Throwable thrown) {
        for (var cause = thrown; cause != null; cause = cause.getCause())
            if (cause instanceof LinkageError || cause instanceof SnappyError) return true;
        return false;
    }

    private ByteBuffer recompressed(
            RecordBatch batch, int codec, int level, UnaryOperator<LogRecord> change, long maxBytes)
            throws MalformedRecords {
        var compression = compression(CompressionType.forId(codec), level);
        try (var writer = new BatchWriter(batch, compression, BatchFilter.NO_DELETE_HORIZON)) {
            writer.limitTo(maxBytes);
            reader.read(batch, record -> writer.add(change.apply(record)));
            return writer.buildNew();
        }
    }

    private static Compression compression(CompressionType codec, int level) {
        return switch (codec) {
            case GZIP -> Compression.gzip().level(level).build();
            case LZ4 -> Compression.lz4().level(level).build();
            case ZSTD -> Compression.zstd().level(level).build();
            case NONE, SNAPPY -> Compression.of(codec).build();
        };
    }
}
