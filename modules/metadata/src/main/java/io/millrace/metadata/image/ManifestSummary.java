package io.millrace.metadata.image;

import io.millrace.model.OffsetRange;

/// Points to the manifest that lists a partition's objects, and has what is needed without reading it. Times are
/// on the [StoreClock].
///
/// @param offsets     the offsets that the objects cover, without gap or overlap; not empty
/// @param lastEpoch   the leader epoch of the last offset; -1 if it is unknown
/// @param objectCount the number of objects with records
/// @param bytes       the size of their batches
public record ManifestSummary(
        ObjectRef manifest,
        OffsetRange offsets,
        int lastEpoch,
        long objectCount,
        long bytes,
        Oldest oldest,
        Compaction compaction) {

    /// The first object, which retention deletes next.
    ///
    /// @param appendedMs when its last batch was appended
    public record Oldest(long endOffset, long bytes, long appendedMs) {}

    /// How far the objects are compacted.
    ///
    /// @param end          keys are unique before this offset
    /// @param dirtyBytes   the size of the objects from there on
    /// @param dirtySinceMs when the first of them was appended; [#NEVER] if there are none
    /// @param purgeMs      when the next tombstone or transaction marker expires; [#NEVER] if there are none
    public record Compaction(long end, long dirtyBytes, long dirtySinceMs, long purgeMs) {}

    public static final long NEVER = Long.MAX_VALUE;
}
