package io.millrace.metadata.image;

import org.jspecify.annotations.Nullable;

/// The part of a partition that is in the object store. Its size does not grow with the number of objects.
///
/// @param version     counts the changes of `objects`
/// @param startOffset records before it are deleted, in both tiers; never goes back
/// @param objects     null if the store has no records of the partition
public record RemoteLog(
        long version, long startOffset, @Nullable ManifestSummary objects) {

    /// Of a partition that was never tiered.
    public static final RemoteLog NONE = new RemoteLog(0, 0, null);

    /// Where the next upload continues. Local records before this offset may be deleted.
    public long endOffset() {
        return objects == null
                ? startOffset
                : Math.max(startOffset, objects.offsets().end());
    }

    /// Whether the store has records that are not deleted.
    public boolean hasRecords() {
        return endOffset() > startOffset;
    }

    /// The size of the batches in the store.
    public long bytes() {
        return objects == null ? 0 : objects.bytes();
    }

    /// Local records before this offset must not be read: the store has them compacted.
    public long firstLocalOffset() {
        return objects == null
                ? startOffset
                : Math.max(startOffset, objects.compaction().end());
    }
}
