package io.millrace.tiering.format;

/// A part of a [RemoteObject]: whole record batches as in a segment, followed by the aborted transactions that
/// overlap them.
///
/// @param endOffset      one past the last offset of its last batch
/// @param recordBytes    the size of the batches
/// @param abortedCount   the number of aborted transactions
/// @param crc            the CRC-32C of all its bytes, which covers base offsets and leader epochs too
/// @param maxTimestampMs the greatest timestamp of its batches
public record Chunk(long endOffset, int recordBytes, int abortedCount, int crc, long maxTimestampMs) {

    /// The producer id, first offset, offset of the marker, and last stable offset.
    static final int ABORTED_BYTES = 4 * Long.BYTES;

    public int sizeBytes() {
        return recordBytes + abortedCount * ABORTED_BYTES;
    }
}
