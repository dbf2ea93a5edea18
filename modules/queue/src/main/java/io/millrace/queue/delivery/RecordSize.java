package io.millrace.queue.delivery;

/// The average size of the records that were delivered last.
final class RecordSize {

    private static final int MIN_READ_BYTES = 64 << 10;
    private static final int FIRST_READ_BYTES = 1 << 20;

    private long averageBytes;

    void add(int records, int bytes) {
        long newBytes = Math.ceilDiv(bytes, records);
        averageBytes = averageBytes == 0 ? newBytes : (averageBytes + newBytes) / 2;
    }

    /// How many bytes to read for so many records. A quarter more than they have: a read ends with the part of the log
    /// that was loaded, and otherwise a request would often get only the few records that are left of it.
    int estimateBytes(int records) {
        if (averageBytes == 0) return FIRST_READ_BYTES;
        return Math.clamp(records * averageBytes * 5 / 4, MIN_READ_BYTES, Integer.MAX_VALUE);
    }
}
