package io.millrace.tiering.cut;

import io.millrace.log.producer.LastDelivery;
import io.millrace.tiering.access.TieringConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// How far a partition had got at the times of recent backups. Tells up to which time a restored log is complete,
/// without relying on the timestamps of producers.
///
/// @param points with ascending offsets
public record OffsetTimeline(List<Point> points) {

    public static final OffsetTimeline EMPTY = new OffsetTimeline(List.of());

    /// Points that wait for an upload are at least this part of their age apart, which limits their number.
    private static final int SPACINGS_PER_AGE = 8;

    /// All that was committed by `wallMs` is before the offset `end`.
    ///
    /// @param delivery the last before `end`; null if none is known
    public record Point(long wallMs, long end, @Nullable LastDelivery delivery) {}

    /// The newest point that a log which ends at `offset` has reached.
    public Optional<Point> reachedBy(long offset) {
        return points.reversed().stream().filter(point -> point.end() <= offset).findFirst();
    }

    /// The newest delivery of all points; null if none is known.
    public @Nullable LastDelivery lastDelivery() {
        return points.isEmpty() ? null : points.getLast().delivery();
    }

    /// Adds a point, and drops points that are close to others.
    ///
    /// @param settledEnd see [Rollback#stableEnd]
    public OffsetTimeline with(long nowMs, CutSample.OfPartition sample, long settledEnd, TieringConfig config) {
        var delivery = sample.delivery();
        long end = Math.max(sample.position().end(), delivery == null ? 0 : delivery.endOffset());
        var all = new ArrayList<>(points);
        all.removeIf(point -> point.end() >= end);
        all.add(new Point(nowMs, end, delivery == null ? lastDelivery() : delivery));
        var kept = new ArrayList<Point>();
        for (int i = 0; i < all.size() - 1; i++) {
            var point = all.get(i);
            long ageMs = Math.abs(nowMs - point.wallMs());
            long gapMs = kept.isEmpty()
                    ? Long.MAX_VALUE
                    : Math.abs(point.wallMs() - kept.getLast().wallMs());
            boolean isSuperseded = all.get(i + 1).end() <= settledEnd;
            boolean isKept = isSuperseded
                    ? ageMs < config.lookback().toMillis()
                            && gapMs >= config.maxLoss().toMillis() / 2
                    : point.end() <= settledEnd
                            || gapMs >= Math.max(config.tick().toMillis() / 2, ageMs / SPACINGS_PER_AGE);
            if (isKept) kept.add(point);
        }
        kept.add(all.getLast());
        return new OffsetTimeline(List.copyOf(kept));
    }
}
