package io.millrace.http.flow;

import java.util.Locale;
import java.util.Optional;

/// Whether the backlog of a group gets better or worse, by its last half minute.
///
/// @param secondsToCatchUp at the present pace; empty if the backlog does not shrink
public record Trend(Direction direction, Optional<Long> secondsToCatchUp) {

    /// Groups commit every few seconds, and are measured every few seconds. So a busy group always has some
    /// backlog.
    private static final int USUAL_BACKLOG_SECONDS = 15;

    /// For the same reason, a change of less than this part of the finished records is no trend.
    private static final double NOISE = 0.05;

    public enum Direction {
        CAUGHT_UP,
        KEEPING_UP,
        CATCHING_UP,
        STEADY,
        FALLING_BEHIND,
        UNKNOWN;

        /// Its name in the REST API.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static final Trend UNKNOWN = withoutEnd(Direction.UNKNOWN);

    public static Trend of(Flow group) {
        double backlog = group.backlog().applyAsDouble(0);
        if (Double.isNaN(backlog)) return UNKNOWN;
        if (backlog == 0) return new Trend(Direction.CAUGHT_UP, Optional.of(0L));
        int intervals = 0;
        double written = 0;
        double finished = 0;
        for (; intervals + 1 < FlowHistory.RECENT_SAMPLES && isMeasured(group, intervals); intervals++) {
            written += group.in().applyAsDouble(intervals);
            finished += group.out().applyAsDouble(intervals);
        }
        if (intervals == 0) return UNKNOWN;
        double outPerSecond = finished / intervals;
        if (backlog <= outPerSecond * USUAL_BACKLOG_SECONDS) return new Trend(Direction.KEEPING_UP, Optional.of(0L));
        long seconds = intervals * FlowHistory.INTERVAL.toSeconds();
        double shrinkPerSecond = (group.backlog().applyAsDouble(intervals) - backlog) / (double) seconds;
        // A backlog also shrinks when records or topics are deleted, which says nothing about the group's pace.
        double gainPerSecond = Math.min(shrinkPerSecond, outPerSecond - written / intervals);
        if (Math.abs(gainPerSecond) <= outPerSecond * NOISE) return withoutEnd(Direction.STEADY);
        if (gainPerSecond < 0) return withoutEnd(Direction.FALLING_BEHIND);
        return new Trend(Direction.CATCHING_UP, Optional.of((long) Math.ceil(backlog / gainPerSecond)));
    }

    /// Whether the interval that ends at this age is known. It is not if the group has changed its coordinator or
    /// its partitions, and then the backlogs before and after it cannot be compared.
    private static boolean isMeasured(Flow group, int age) {
        return !Double.isNaN(group.in().applyAsDouble(age))
                && !Double.isNaN(group.out().applyAsDouble(age))
                && !Double.isNaN(group.backlog().applyAsDouble(age + 1));
    }

    private static Trend withoutEnd(Direction direction) {
        return new Trend(direction, Optional.empty());
    }
}
