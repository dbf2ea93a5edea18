package io.millrace.model.record;

/// Each cluster assigns producer ids from a range of its own. A mirror has the producer state of its source, and
/// would drop the batches of a local producer with the same id as duplicates.
///
/// Kafka and older releases count from 0, in the *shared* range.
public final class ProducerIdRanges {

    private static final long RANGE_SIZE = 1L << 36;

    /// All ids stay below 2^53, so that programs which read them from JSON lose no digits.
    private static final int OWN_RANGES = (1 << 17) - 1;

    private ProducerIdRanges() {}

    /// The first id in the range of a cluster. It follows from the cluster id, which is random.
    public static long firstId(String clusterId) {
        return RANGE_SIZE * (1 + Math.floorMod(clusterId.hashCode(), OWN_RANGES));
    }

    /// The id so far behind the [#firstId] of a cluster. That may be in a following range, whose cluster used this id
    /// years earlier, if at all.
    public static long idAt(String clusterId, long distance) {
        return Math.min(firstId(clusterId) + distance, RANGE_SIZE * OWN_RANGES);
    }

    /// Moves a shared id into the range of a cluster. It is added, so a gap that was skipped is skipped there too.
    public static long inOwnRange(String clusterId, long producerId) {
        return isShared(producerId) ? firstId(clusterId) + producerId : producerId;
    }

    public static boolean isShared(long producerId) {
        return producerId < RANGE_SIZE;
    }
}
