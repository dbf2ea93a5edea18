package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecordCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Optional;

/// Keeps the latest applied entries of the metadata log for the nodes that fetch them, up to a maximum size.
/// A node that is further behind gets the whole image.
///
/// Invariant: contains every applied entry with an index above `baseIndex`, up to `end`.
final class RecentEntries {

    private static final long MIN_BYTES = 1 << 20;
    private static final long MAX_BYTES = 16 << 20;

    /// Enough for three changes of a partition.
    private static final long BYTES_PER_PARTITION = 128;

    /// What an entry takes in memory besides its records.
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    /// @param index   in the log
    /// @param records an encoded list
    record Entry(long index, ByteBuffer records) {

        int sizeBytes() {
            return ENTRY_OVERHEAD_BYTES + records.remaining();
        }
    }

    /// The encoded records between an earlier image and the one at `index`.
    record Since(long index, ByteBuffer records) {}

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long baseIndex;
    private long end;
    private long sizeBytes;

    /// How much is kept in a cluster of this size.
    static long maxBytes(ClusterImage image) {
        return Math.min(
                MAX_BYTES,
                MIN_BYTES + BYTES_PER_PARTITION * image.partitionCounts().all());
    }

    /// Appends an applied entry.
    void add(Entry entry, long maxBytes) {
        entries.add(entry);
        end = entry.index();
        sizeBytes += entry.sizeBytes();
        while (sizeBytes > maxBytes) {
            var oldest = entries.remove();
            sizeBytes -= oldest.sizeBytes();
            baseIndex = oldest.index();
        }
    }

    /// There are no further applied entries up to `index`.
    void advance(long index) {
        end = Math.max(end, index);
    }

    /// Starts over, after a whole image has replaced the previous one.
    void reset(long index) {
        entries.clear();
        sizeBytes = 0;
        baseIndex = index;
        end = index;
    }

    /// The index up to which all applied entries are known.
    long end() {
        return end;
    }

    /// The records after the image at `index`; empty when they are not available any more.
    Optional<Since> after(long index) {
        if (index < baseIndex || index > end) return Optional.empty();
        var since = new ArrayList<ByteBuffer>();
        for (var entry : entries.reversed()) {
            if (entry.index() <= index) break;
            since.add(entry.records());
        }
        return Optional.of(new Since(end, ByteBuffer.wrap(MetadataRecordCodec.concat(since.reversed()))));
    }
}
