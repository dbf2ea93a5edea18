package io.millrace.coordinator.delivery;

/// The offset of the last known record of each key: a hash table with linear probing. It has no object per entry,
/// because there may be millions.
final class LastOfKeys {
    /// The offset of a key that is not in the table.
    static final long NONE = -1;

    private static final int MIN_CAPACITY = 16;

    /// [RecordTraits#NO_KEY] marks a free slot. The length is a power of two.
    private long[] keys = new long[MIN_CAPACITY];

    private long[] offsets = new long[MIN_CAPACITY];
    private int size;

    /// Returns the previous offset of the key, or [#NONE].
    long put(long key, long offset) {
        int slot = slotOf(key);
        long previous = keys[slot] == key ? offsets[slot] : NONE;
        keys[slot] = key;
        offsets[slot] = offset;
        if (previous == NONE && ++size > keys.length / 4 * 3) resize(2 * keys.length);
        return previous;
    }

    /// @param key must be in the table
    void remove(long key) {
        int free = slotOf(key);
        assert keys[free] == key : "key " + key + " is not in the table";
        int mask = keys.length - 1;
        // later entries move up if a search would no longer get to them
        for (int slot = (free + 1) & mask; keys[slot] != RecordTraits.NO_KEY; slot = (slot + 1) & mask) {
            if (((slot - homeOf(keys[slot])) & mask) < ((slot - free) & mask)) continue;
            keys[free] = keys[slot];
            offsets[free] = offsets[slot];
            free = slot;
        }
        keys[free] = RecordTraits.NO_KEY;
        if (--size < keys.length / 8 && keys.length > MIN_CAPACITY) resize(keys.length / 2);
    }

    long sizeBytes() {
        return 2L * Long.BYTES * keys.length;
    }

    private int slotOf(long key) {
        int slot = homeOf(key);
        while (keys[slot] != key && keys[slot] != RecordTraits.NO_KEY) slot = (slot + 1) & (keys.length - 1);
        return slot;
    }

    /// Fibonacci hashing.
    private int homeOf(long key) {
        return (int) ((key * 0x9e3779b97f4a7c15L) >>> Long.numberOfLeadingZeros(keys.length - 1L));
    }

    private void resize(int capacity) {
        var oldKeys = keys;
        var oldOffsets = offsets;
        keys = new long[capacity];
        offsets = new long[capacity];
        for (int old = 0; old < oldKeys.length; old++) {
            if (oldKeys[old] == RecordTraits.NO_KEY) continue;
            int slot = slotOf(oldKeys[old]);
            keys[slot] = oldKeys[old];
            offsets[slot] = oldOffsets[old];
        }
    }
}
