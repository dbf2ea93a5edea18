package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The [RecordTraits] and the states of up to [#MAX_RECORDS] records, in the order of their offsets. They are in
/// arrays, and an array exists only if a record needs it.
///
/// A record is *ready* if it is available, has not ended, and is the first of its key.
final class OrderedRecordsPage {
    /// It is not held by a member and does not wait for its retry.
    static final int AVAILABLE = 1;

    /// No earlier record of its key is left.
    static final int FIRST_OF_KEY = 2;

    /// It is not delivered any more.
    static final int ENDED = 4;

    /// Its end is stored, so no later leader delivers it either.
    static final int SETTLED = 8;

    /// Nothing refers to it any more.
    static final int REMOVED = 16;

    /// There is no later record of the key. No such record can have offset 0.
    static final long NO_NEXT = 0;

    static final int MAX_RECORDS = 1_024;

    private static final int MIN_CAPACITY = 16;
    private static final int OVERHEAD_BYTES = 250;
    private static final long[] NO_LONGS = {};
    private static final int[] NO_INTS = {};

    private final long baseOffset;
    private int[] offsetDeltas = NO_INTS;
    private byte[] flags = {};
    private long[] keys = NO_LONGS;
    private long[] nextOfKey = NO_LONGS;
    private int[] priorities = NO_INTS;

    /// The time of expiry, subtracted from `Long.MAX_VALUE`: 0 is never.
    private long[] urgencies = NO_LONGS;

    private int size;
    private int removedCount;
    private int readyCount;

    /// No record that has not ended expires before it.
    private long nextExpiryMs = Long.MAX_VALUE;

    /// Of the ready records; valid if `isHighestKnown`.
    private int highestPriority;

    private boolean isHighestKnown;

    OrderedRecordsPage(long baseOffset) {
        this.baseOffset = baseOffset;
    }

    long baseOffset() {
        return baseOffset;
    }

    boolean hasRoomFor(long offset) {
        return size < MAX_RECORDS && offset - baseOffset <= Integer.MAX_VALUE;
    }

    /// Adds a record without flags. Returns its index.
    int add(RecordTraits record) {
        if (size == flags.length) resize(Math.clamp(2L * size, MIN_CAPACITY, MAX_RECORDS));
        if (record.key() != RecordTraits.NO_KEY && keys.length == 0) {
            keys = new long[flags.length];
            nextOfKey = new long[flags.length];
        }
        if (record.priority() != 0 && priorities.length == 0) priorities = new int[flags.length];
        if (record.expiresAtMs() != Long.MAX_VALUE && urgencies.length == 0) urgencies = new long[flags.length];
        offsetDeltas[size] = (int) (record.offset() - baseOffset);
        flags[size] = 0;
        if (keys.length > 0) {
            keys[size] = record.key();
            nextOfKey[size] = NO_NEXT;
        }
        if (priorities.length > 0) priorities[size] = record.priority();
        if (urgencies.length > 0) urgencies[size] = Long.MAX_VALUE - record.expiresAtMs();
        nextExpiryMs = Math.min(nextExpiryMs, record.expiresAtMs());
        return size++;
    }

    private void resize(int capacity) {
        offsetDeltas = Arrays.copyOf(offsetDeltas, capacity);
        flags = Arrays.copyOf(flags, capacity);
        if (keys.length > 0) keys = Arrays.copyOf(keys, capacity);
        if (nextOfKey.length > 0) nextOfKey = Arrays.copyOf(nextOfKey, capacity);
        if (priorities.length > 0) priorities = Arrays.copyOf(priorities, capacity);
        if (urgencies.length > 0) urgencies = Arrays.copyOf(urgencies, capacity);
    }

    /// Frees the memory of removed records if they are the majority. That changes the indexes of the others.
    void compact() {
        if (removedCount <= size / 2) return;
        int kept = 0;
        for (int index = 0; index < size; index++) {
            if (has(index, REMOVED)) continue;
            offsetDeltas[kept] = offsetDeltas[index];
            flags[kept] = flags[index];
            if (keys.length > 0) keys[kept] = keys[index];
            if (nextOfKey.length > 0) nextOfKey[kept] = nextOfKey[index];
            if (priorities.length > 0) priorities[kept] = priorities[index];
            if (urgencies.length > 0) urgencies[kept] = urgencies[index];
            kept++;
        }
        size = kept;
        removedCount = 0;
        resize(kept);
    }

    /// The number of records, with those that are removed.
    int size() {
        return size;
    }

    long sizeBytes() {
        return OVERHEAD_BYTES
                + flags.length
                + (long) Integer.BYTES * (offsetDeltas.length + priorities.length)
                + (long) Long.BYTES * (keys.length + nextOfKey.length + urgencies.length);
    }

    /// The index of the first record from `offset` on; [#size] if there is none.
    int indexOf(long offset) {
        if (offset - baseOffset > Integer.MAX_VALUE) return size;
        int found = Arrays.binarySearch(offsetDeltas, 0, size, (int) Math.max(0, offset - baseOffset));
        return found >= 0 ? found : -found - 1;
    }

    long offset(int index) {
        return baseOffset + offsetDeltas[index];
    }

    long key(int index) {
        return keys.length == 0 ? RecordTraits.NO_KEY : keys[index];
    }

    int priority(int index) {
        return priorities.length == 0 ? 0 : priorities[index];
    }

    long expiresAtMs(int index) {
        return Long.MAX_VALUE - (urgencies.length == 0 ? 0 : urgencies[index]);
    }

    /// The offset of the next record with the same key, or [#NO_NEXT].
    long nextOfKey(int index) {
        return nextOfKey.length == 0 ? NO_NEXT : nextOfKey[index];
    }

    void setNextOfKey(int index, long offset) {
        nextOfKey[index] = offset;
    }

    boolean has(int index, int flag) {
        return (flags[index] & flag) != 0;
    }

    boolean isReady(int index) {
        return (flags[index] & (AVAILABLE | FIRST_OF_KEY | ENDED)) == (AVAILABLE | FIRST_OF_KEY);
    }

    /// Sets or clears flags. Returns by how much that changes the number of ready records.
    int set(int index, int flag, boolean isSet) {
        boolean wasReady = isReady(index);
        if (flag == REMOVED && !has(index, REMOVED)) removedCount++;
        flags[index] = (byte) (isSet ? flags[index] | flag : flags[index] & ~flag);
        if (wasReady == isReady(index)) return 0;
        isHighestKnown = false;
        int change = wasReady ? -1 : 1;
        readyCount += change;
        return change;
    }

    boolean hasReady() {
        return readyCount > 0;
    }

    /// The highest priority of the ready records; `Integer.MIN_VALUE` if there are none.
    int highestPriority() {
        if (isHighestKnown) return highestPriority;
        highestPriority = Integer.MIN_VALUE;
        for (int index = 0; index < size; index++)
            if (isReady(index)) highestPriority = Math.max(highestPriority, priority(index));
        isHighestKnown = true;
        return highestPriority;
    }

    /// The consecutive records that have not ended, although their time to live is over.
    List<OffsetRange> expired(long wallMs) {
        if (nextExpiryMs > wallMs) return List.of();
        var found = new ArrayList<OffsetRange>();
        nextExpiryMs = Long.MAX_VALUE;
        for (int index = 0; index < size; index++) {
            if (has(index, ENDED)) continue;
            nextExpiryMs = Math.min(nextExpiryMs, expiresAtMs(index));
            if (expiresAtMs(index) > wallMs) continue;
            long offset = offset(index);
            boolean continuesLast = !found.isEmpty() && found.getLast().end() == offset;
            found.add(new OffsetRange(continuesLast ? found.removeLast().first() : offset, offset + 1));
        }
        return found;
    }
}
