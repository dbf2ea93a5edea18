package io.millrace.tiering.format;

import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.ObjectId;
import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;

/// An object with record batches, as a manifest lists it.
///
/// @param offsets the offsets that it covers. Some may have no record, and its first batch may begin earlier
/// @param isLost  the records were corrupt on all replicas before they could be uploaded
/// @param chunks  in order; if there are none, the store has no such object
public record RemoteObject(ObjectId id, OffsetRange offsets, Times times, boolean isLost, List<Chunk> chunks) {

    /// On the [StoreClock].
    ///
    /// @param firstAppendMs when the first batch was appended, or earlier
    /// @param lastAppendMs  when the last batch was appended, or later
    /// @param purgeMs       when the next tombstone or marker expires; [ManifestSummary#NEVER] for none
    public record Times(long firstAppendMs, long lastAppendMs, long purgeMs) {}

    private static final Times GAP_TIMES = new Times(0, 0, ManifestSummary.NEVER);

    public RemoteObject {
        chunks = List.copyOf(chunks);
    }

    /// Offsets whose records were given up. Readers skip them.
    public static RemoteObject gap(ObjectId id, OffsetRange offsets) {
        return new RemoteObject(id, offsets, GAP_TIMES, false, List.of());
    }

    public boolean isGap() {
        return chunks.isEmpty() && times.equals(GAP_TIMES);
    }

    /// The size of its batches.
    public long recordBytes() {
        return chunks.stream().mapToLong(Chunk::recordBytes).sum();
    }

    public long sizeBytes() {
        return chunks.stream().mapToLong(Chunk::sizeBytes).sum();
    }

    public List<ChunkLocation> locations() {
        var locations = new ArrayList<ChunkLocation>(chunks.size());
        long positionBytes = 0;
        long first = offsets.first();
        for (var chunk : chunks) {
            locations.add(new ChunkLocation(id, positionBytes, first, chunk));
            positionBytes += chunk.sizeBytes();
            first = chunk.endOffset();
        }
        return locations;
    }

    public RemoteObject withTimes(Times newTimes) {
        return new RemoteObject(id, offsets, newTimes, isLost, chunks);
    }
}
