package io.millrace.log.compaction;

import io.millrace.model.Digests;
import io.millrace.model.metrics.Reservation;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;

/// Maps each record key to its last offset, for compaction. Uses a fixed amount of memory, however long the
/// keys are. Used by one thread at a time.
///
/// A key is identified by 128 bits of its SHA-256, so that nobody can construct two keys that collide, and the
/// last value of a key is never dropped because of another key. A slot has three longs: two for the hash and
/// one for the offset. Collisions are resolved by double hashing over a prime number of slots.
public final class OffsetMap {

    static final int SLOT_BYTES = 24;

    /// Result of [#lastOffset] for an unknown key.
    static final long NOT_FOUND = -1;

    private static final int SLOT_LONGS = 3;

    /// Leaves room to round the number of slots down to a prime.
    private static final double PRIME_GAP_FACTOR = 1.1;

    /// Compaction goes on with so much while the node is short of memory.
    private static final long MIN_BYTES = 1 << 20;

    private static final long MIN_SLOTS = 11;
    private static final long MAX_SLOTS = (Integer.MAX_VALUE - 8) / SLOT_LONGS;

    private final MessageDigest digest;
    private final ByteBuffer hash;
    private final long[] table;
    private final int slotCount;
    private final int maxKeys;
    private int keyCount;

    /// @param maxBytes   memory for the slots
    /// @param loadFactor the fraction of slots that may be used, between 0 and 1
    /// @param maxNeeded  the largest possible number of keys; no more memory is allocated than they need
    public OffsetMap(long maxBytes, double loadFactor, long maxNeeded) {
        slotCount = primeUpTo(slots(maxBytes, loadFactor, maxNeeded));
        maxKeys = Math.clamp((long) (slotCount * loadFactor), 1, slotCount - 1);
        table = new long[slotCount * SLOT_LONGS];
        digest = Digests.sha256();
        hash = ByteBuffer.allocate(digest.getDigestLength());
    }

    /// The same, charged to `memory`. The map is smaller if so much is not free, and then covers fewer records.
    public static OffsetMap within(Reservation memory, long maxBytes, double loadFactor, long maxNeeded) {
        long wantedBytes = (long) slots(maxBytes, loadFactor, maxNeeded) * SLOT_BYTES;
        return new OffsetMap(memory.growUpTo(wantedBytes, MIN_BYTES), loadFactor, maxNeeded);
    }

    private static int slots(long maxBytes, double loadFactor, long maxNeeded) {
        double enough = (double) maxNeeded / loadFactor * PRIME_GAP_FACTOR + MIN_SLOTS;
        double wanted = Math.min((double) maxBytes / SLOT_BYTES, enough);
        return (int) Math.clamp((long) wanted, MIN_SLOTS, MAX_SLOTS);
    }

    private static int primeUpTo(int number) {
        int candidate = number;
        while (!isPrime(candidate)) candidate--;
        return candidate;
    }

    private static boolean isPrime(int number) {
        for (int divisor = 2; (long) divisor * divisor <= number; divisor++) {
            if (number % divisor == 0) return false;
        }
        return number >= 2;
    }

    /// Sets the last offset of `key`. Offsets must be ascending. The buffer's position is not changed.
    ///
    /// @return false when the map is full; then nothing has changed
    boolean put(ByteBuffer key, long offset) {
        int slot = findSlot(key);
        if (table[slot + 2] == 0) {
            if (keyCount == maxKeys) return false;
            keyCount++;
            table[slot] = hash.getLong(0);
            table[slot + 1] = hash.getLong(Long.BYTES);
        }
        table[slot + 2] = offset + 1;
        return true;
    }

    /// The last offset of `key`, or [#NOT_FOUND].
    long lastOffset(ByteBuffer key) {
        return table[findSlot(key) + 2] - 1;
    }

    /// The array index of the key's slot, or of the free slot for it; there always is one. Leaves the key's
    /// hash in `hash`.
    private int findSlot(ByteBuffer key) {
        digest.update(key.duplicate());
        try {
            digest.digest(hash.array(), 0, hash.capacity());
        } catch (DigestException e) {
            throw new IllegalStateException("the buffer has the digest's length", e);
        }
        long first = hash.getLong(0);
        long second = hash.getLong(Long.BYTES);
        int slot = (int) Math.floorMod(first, (long) slotCount);
        int step = 1 + (int) Math.floorMod(second, (long) slotCount - 1);
        while (true) {
            int at = slot * SLOT_LONGS;
            boolean isSameKey = table[at] == first && table[at + 1] == second;
            if (isSameKey || table[at + 2] == 0) return at;
            slot = (int) (((long) slot + step) % slotCount);
        }
    }

    public int keyCount() {
        return keyCount;
    }

    /// The capacity.
    int maxKeys() {
        return maxKeys;
    }

    long sizeBytes() {
        return (long) table.length * Long.BYTES;
    }
}
