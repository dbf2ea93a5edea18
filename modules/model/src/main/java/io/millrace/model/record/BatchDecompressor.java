package io.millrace.model.record;

import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;

/// Decompresses the records of batches piece by piece, into memory that it reuses. For one thread at a time.
public interface BatchDecompressor {

    /// Begins with the records of a compressed batch, and forgets those of the previous one.
    ///
    /// @param maxBytes the maximum decompressed size
    /// @return false if the codec's library cannot be loaded on this machine
    boolean start(RecordBatch batch, int maxBytes) throws MalformedRecords;

    /// The next decompressed bytes, from position to limit, valid until the next call. Empty at the end.
    ByteBuffer next() throws MalformedRecords, RecordsTooLarge;

    /// Releases what the current batch needs, except the memory that the next one can use. Called after every
    /// [#start].
    void end();

    /// The records of a batch decompress to more than was allowed. Without a stack trace, because well compressed
    /// batches are frequent.
    final class RecordsTooLarge extends Exception {

        private static final long serialVersionUID = 1;

        public RecordsTooLarge(int maxBytes) {
            super("decompresses to more than %d bytes".formatted(maxBytes), null, false, false);
        }
    }
}
