package io.millrace.model.record;

import java.util.function.Consumer;

/// Parses the records of a batch, and decompresses them first if needed.
public interface RecordReader {

    /// Passes every record of `batch` to `visitor`, in order. The records of a compressed batch have bytes of
    /// their own; other records share those of the batch.
    ///
    /// @throws MalformedRecords when the records do not match the header, or exceed the size limit when
    ///                          decompressed
    void read(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords;

    /// The same, but it may stop at a record above `maxRecordBytes` instead of decompressing it.
    ///
    /// @return false if it has stopped
    default boolean readUpTo(RecordBatch batch, long maxRecordBytes, Consumer<LogRecord> visitor)
            throws MalformedRecords {
        read(batch, visitor);
        return true;
    }

    /// The same for a visitor that needs only offsets and timestamps. Keys, values and headers may be left out, so
    /// that large records take no memory.
    default void readTimestamps(RecordBatch batch, Consumer<LogRecord> visitor) throws MalformedRecords {
        read(batch, visitor);
    }

    /// The records of a batch cannot be parsed, although its checksum may be valid.
    final class MalformedRecords extends Exception {

        private static final long serialVersionUID = 1;

        public MalformedRecords(String message) {
            super(message);
        }

        public MalformedRecords(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
