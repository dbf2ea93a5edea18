package io.millrace.checker;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/// The records that clients saw at the offsets of one partition, and which of them are there after the test.
final class ObservedOffsets {

    /// Stands for no record. No record has this id, because producers are numbered from 1.
    static final long NO_RECORD = 0;

    private static final int INITIAL_SIZE = 1024;

    private long[] recordIds = new long[INITIAL_SIZE];
    private int end;
    private final BitSet keptOffsets = new BitSet();
    private final BitSet conflicts = new BitSet();
    private final Map<Integer, Integer> lastKeptByProducer = new HashMap<>();
    private boolean isReadAll;

    /// Records that a client saw this record at `offset`. Returns the record that was seen there first. After
    /// the first conflict at an offset it returns `recordId`, so that each conflict is reported once.
    long observe(long offset, long recordId) {
        int index = Math.toIntExact(offset);
        if (index >= recordIds.length) recordIds = Arrays.copyOf(recordIds, Math.max(index + 1, 2 * recordIds.length));
        end = Math.max(end, index + 1);
        if (recordIds[index] == NO_RECORD) recordIds[index] = recordId;
        if (recordIds[index] == recordId || conflicts.get(index)) return recordId;
        conflicts.set(index);
        return recordIds[index];
    }

    void markKept(long offset) {
        keptOffsets.set(Math.toIntExact(offset));
    }

    /// The record at `offset` may be deleted. One replica may have deleted it already and another not, so it
    /// is not checked any more.
    void markDeletable(int offset) {
        keptOffsets.clear(offset);
    }

    boolean isKept(int offset) {
        return keptOffsets.get(offset);
    }

    /// Whether there is a record from `first` to `end` (exclusive) after the test.
    boolean hasKept(long first, long end) {
        int next = keptOffsets.nextSetBit(Math.toIntExact(first));
        return next >= 0 && next < end;
    }

    /// Sets the last record of a producer that is in the log after the test. Returns the previous one, or -1.
    int replaceLastKept(int producer, int sequence) {
        var previous = lastKeptByProducer.put(producer, sequence);
        return previous == null ? -1 : previous;
    }

    void markReadAll() {
        isReadAll = true;
    }

    boolean isReadAll() {
        return isReadAll;
    }

    /// One past the last offset at which a record was seen.
    int end() {
        return end;
    }

    long recordAt(int offset) {
        return recordIds[offset];
    }
}
