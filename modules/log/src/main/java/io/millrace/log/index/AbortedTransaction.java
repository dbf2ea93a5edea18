package io.millrace.log.index;

import io.millrace.model.record.RecordBatch;

/// An aborted transaction, as Kafka's transaction index stores it. Consumers with `read_committed` skip the
/// producer's records from the first offset up to the marker.
///
/// @param firstOffset      offset of its first record
/// @param lastOffset       offset of its abort marker
/// @param lastStableOffset the last stable offset when the marker was appended: every other transaction before
///                         it had ended
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {

    /// Whether a transactional batch, or marker, belongs to this transaction.
    public boolean contains(RecordBatch batch) {
        return producerId == batch.producerId()
                && firstOffset <= batch.baseOffset()
                && batch.baseOffset() <= lastOffset;
    }

    /// Continues a [RunningChecksum] with this transaction.
    public long addTo(long checksum) {
        return RunningChecksum.add(
                RunningChecksum.add(checksum, producerId, firstOffset), lastOffset, lastStableOffset);
    }
}
