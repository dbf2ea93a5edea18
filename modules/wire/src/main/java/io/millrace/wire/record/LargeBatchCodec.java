package io.millrace.wire.record;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

/// A codec with which Millrace itself compresses a batch that is too large otherwise. It tries them in this
/// order.
public enum LargeBatchCodec {

    /// Every client can read it, and every machine has it.
    GZIP(CompressionType.GZIP),

    /// Finds repetitions that are too far apart for gzip.
    ZSTD(CompressionType.ZSTD);

    private final CompressionType type;

    LargeBatchCodec(CompressionType type) {
        this.type = type;
    }

    /// The compressed batch; empty if the codec cannot be loaded on this machine. Takes long.
    ///
    /// @throws MalformedRecords if the batch is larger than `compressor` reads
    public Optional<ByteBuffer> compress(ByteBuffer batch, BatchCompressor compressor) throws MalformedRecords {
        return compressor.recompress(new RecordBatch(batch, batch.position()), type.id, type.defaultLevel());
    }

    /// A batch with one record and no producer, compressed without a copy of the record; empty if the codec
    /// cannot be loaded on this machine. Takes long.
    public Optional<ByteBuffer> compress(LogRecord record) {
        var withoutProducer =
                new BatchBuilder().add(LogRecord.of(0, null, null)).build();
        var compression = Compression.of(type).build();
        try (var writer =
                new BatchWriter(new RecordBatch(withoutProducer, 0), compression, BatchFilter.NO_DELETE_HORIZON)) {
            writer.add(record);
            return Optional.of(writer.buildNew());
        } catch (KafkaException e) {
            if (!KafkaBatchCompressor.isLibraryMissing(e)) throw e;
            return Optional.empty();
        }
    }
}
