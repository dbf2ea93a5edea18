package io.millrace.model.record;

import io.millrace.model.record.BatchDecompressor.RecordsTooLarge;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Recompresses batches with another codec: for topics whose `compression.type` names one.
public interface BatchCompressor {

    /// A batch with the same records, producer and sequence, compressed with `codec`, in a new buffer. Its base
    /// offset is 0.
    ///
    /// @param codec as numbered by [RecordBatch#codec]
    /// @param level the codec's compression level; ignored by codecs without levels
    /// @return empty if a codec's library cannot be loaded on this machine
    /// @throws MalformedRecords when the batch cannot be decompressed or parsed
    default Optional<ByteBuffer> recompress(RecordBatch batch, int codec, int level) throws MalformedRecords {
        return recompress(batch, codec, level, UnaryOperator.identity());
    }

    /// The same, but it may give up, so that a small batch cannot fill the memory.
    ///
    /// @throws RecordsTooLarge if the new batch has far more than `maxBytes`
    default Optional<ByteBuffer> recompressWithin(RecordBatch batch, int codec, int level, int maxBytes)
            throws MalformedRecords, RecordsTooLarge {
        return recompress(batch, codec, level);
    }

    /// The same with a change of each record, in order. Only one record at a time is in memory.
    Optional<ByteBuffer> recompress(RecordBatch batch, int codec, int level, UnaryOperator<LogRecord> change)
            throws MalformedRecords;
}
