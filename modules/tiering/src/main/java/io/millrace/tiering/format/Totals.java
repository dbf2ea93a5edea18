package io.millrace.tiering.format;

import io.millrace.model.OffsetRange;
import java.util.List;

/// What consecutive objects have together.
///
/// @param bytes   the size of their batches
/// @param purgeMs the earliest of their [RemoteObject.Times#purgeMs]
public record Totals(OffsetRange offsets, long objectCount, long bytes, long maxTimestampMs, long purgeMs) {

    /// @param objects not empty
    public static Totals of(List<RemoteObject> objects) {
        return objects.stream().map(Totals::of).reduce(Totals::followedBy).orElseThrow();
    }

    private static Totals of(RemoteObject object) {
        long maxTimestampMs =
                object.chunks().stream().mapToLong(Chunk::maxTimestampMs).max().orElse(-1);
        return new Totals(
                object.offsets(),
                1,
                object.recordBytes(),
                maxTimestampMs,
                object.times().purgeMs());
    }

    /// @throws IllegalArgumentException if there is a gap or an overlap
    public Totals followedBy(Totals next) {
        if (next.offsets.first() != offsets.end())
            throw new IllegalArgumentException(
                    "objects with the offsets %s follow %s".formatted(next.offsets, offsets));
        return new Totals(
                new OffsetRange(offsets.first(), next.offsets.end()),
                objectCount + next.objectCount,
                bytes + next.bytes,
                Math.max(maxTimestampMs, next.maxTimestampMs),
                Math.min(purgeMs, next.purgeMs));
    }
}
