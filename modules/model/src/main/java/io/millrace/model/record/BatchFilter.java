package io.millrace.model.record;

import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.BitSet;

/// Removes records from batches, for compaction.
public interface BatchFilter {

    /// No delete horizon (KIP-534).
    long NO_DELETE_HORIZON = -1;

    /// A copy of the batch with only some of its records, in a new buffer. The records keep their offsets and
    /// timestamps; the batch keeps its first and last offset, producer, sequences, epoch and codec.
    ///
    /// @param kept            the records to keep, by position in the batch from 0; at least one
    /// @param deleteHorizonMs until when tombstones in the batch are kept, or [#NO_DELETE_HORIZON]
    /// @throws MalformedRecords when the batch cannot be decompressed or parsed
    ByteBuffer filter(RecordBatch batch, BitSet kept, long deleteHorizonMs) throws MalformedRecords;
}
