package io.millrace.checker;

import java.util.Arrays;

/// The outcome of each record of one producer, by sequence number: acknowledged, refused, seen by a consumer,
/// in the log after the test.
final class RecordOutcomes {

    private static final int INITIAL_SIZE = 1024;
    private static final byte ACKED = 1;
    private static final byte REFUSED = 2;
    private static final byte SEEN = 4;
    private static final byte DELETABLE = 8;

    final boolean isIdempotent;
    private int count;
    private byte[] flags = new byte[INITIAL_SIZE];
    private byte[] partitions = new byte[INITIAL_SIZE];
    private long[] ackedAtNs = new long[INITIAL_SIZE];
    private int[] offsetsPlusOne = new int[INITIAL_SIZE]; // offset + 1; 0: not in the log

    RecordOutcomes(boolean isIdempotent) {
        this.isIdempotent = isIdempotent;
    }

    /// Adds a sent record. Records must be added in the order of their sequence numbers, from 0.
    void onSent(int sequence, int partition) {
        if (sequence != count) throw new IllegalStateException("sent " + sequence + " after " + count + " records");
        if (count == flags.length) grow(2 * count);
        partitions[count++] = (byte) partition;
    }

    void onAcked(int sequence, long atNs) {
        flags[sequence] |= ACKED;
        ackedAtNs[sequence] = atNs;
    }

    void onRefused(int sequence) {
        flags[sequence] |= REFUSED;
    }

    void onSeen(int sequence) {
        flags[sequence] |= SEEN;
    }

    void onKept(int sequence, long offset) {
        flags[sequence] |= SEEN;
        offsetsPlusOne[sequence] = Math.toIntExact(offset + 1);
    }

    void markDeletable(int sequence) {
        flags[sequence] |= DELETABLE;
    }

    /// Whether retention or compaction may have deleted the record.
    boolean isDeletable(int sequence) {
        return (flags[sequence] & DELETABLE) != 0;
    }

    int count() {
        return count;
    }

    int partition(int sequence) {
        return partitions[sequence];
    }

    boolean isAcked(int sequence) {
        return (flags[sequence] & ACKED) != 0;
    }

    /// Whether the producer has given up a record for the partition, without knowing whether it was appended. An
    /// idempotent producer then begins a new epoch, in which it may repeat the records that are in flight.
    boolean hasGivenUp(int partition) {
        for (int sequence = 0; sequence < count; sequence++) {
            if (partitions[sequence] == partition && (flags[sequence] & (ACKED | REFUSED)) == 0) return true;
        }
        return false;
    }

    boolean isRefusedAndSeen(int sequence) {
        return (flags[sequence] & (REFUSED | SEEN)) == (REFUSED | SEEN);
    }

    long ackedAtNs(int sequence) {
        return ackedAtNs[sequence];
    }

    /// The offset of the record after the test, or -1.
    long keptOffset(int sequence) {
        return offsetsPlusOne[sequence] - 1L;
    }

    private void grow(int size) {
        flags = Arrays.copyOf(flags, size);
        partitions = Arrays.copyOf(partitions, size);
        ackedAtNs = Arrays.copyOf(ackedAtNs, size);
        offsetsPlusOne = Arrays.copyOf(offsetsPlusOne, size);
    }
}
