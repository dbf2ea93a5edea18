package io.millrace.coordinator.delay;

import java.util.Arrays;
import java.util.TreeMap;

/// The [fingerprints][KeyHash#fingerprint] of the waiting keys in the parts that a [CancellationSweep] has read,
/// so that the next sweep can skip parts. It is a cache: a part for which there is no memory is read each time.
final class KeyFingerprints {

    /// The heap for a part, without its fingerprints.
    static final int CHUNK_BYTES = 100;

    /// @param end where the part ended when it was read
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Keys(long end, int[] fingerprints) {

        long bytes() {
            return CHUNK_BYTES + (long) Integer.BYTES * fingerprints.length;
        }
    }

    private final DueRecordMemory memory;

    /// By the first offset of the part.
    private final TreeMap<Long, Keys> chunks = new TreeMap<>();

    KeyFingerprints(DueRecordMemory memory) {
        this.memory = memory;
    }

    /// False only if none of these keys waits in the part.
    ///
    /// @param wanted sorted fingerprints
    boolean mayContainAny(LogChunk chunk, int[] wanted) {
        var keys = chunks.get(chunk.first);
        if (keys == null || keys.end() != chunk.end) return true;
        for (int fingerprint : keys.fingerprints()) if (Arrays.binarySearch(wanted, fingerprint) >= 0) return true;
        return false;
    }

    /// Notes all keys that wait in a part before `end`.
    void put(LogChunk chunk, long end, int[] fingerprints) {
        remove(chunk.first, chunk.end);
        var keys = new Keys(end, fingerprints);
        if (memory.tryUseForKeys(keys.bytes())) chunks.put(chunk.first, keys);
    }

    /// Forgets the parts that begin in this range.
    void remove(long first, long end) {
        var removed = chunks.subMap(first, end).values();
        for (var keys : removed) memory.releaseKeys(keys.bytes());
        removed.clear();
    }
}
