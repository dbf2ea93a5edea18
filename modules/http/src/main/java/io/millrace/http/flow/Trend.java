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
        double finished = 0;
        while (intervals + 1 < FlowHistory.RECENT_SAMPLES
                && !Double.isNaN(group.backlog().applyAsDouble(intervals + 1))) {
            double out = group.out().applyAsDouble(intervals++);
            if (!Double.isNaN(out)) finished += out;
        }
        if (intervals == 0) return UNKNOWN;
        double outPerSecond = finished / intervals;
        if (backlog <= outPerSecond * USUAL_BACKLOG_SECONDS) return new Trend(Direction.KEEPING_UP, Optional.of(0L));
        long seconds = intervals * FlowHistory.INTERVAL.toSeconds();
        double gainPerSecond = (group.backlog().applyAsDouble(intervals) - backlog) / (double) seconds;
        if (Math.abs(gainPerSecond) <= outPerSecond * NOISE) return withoutEnd(Direction.STEADY);
        if (gainPerSecond < 0) return withoutEnd(Direction.FALLING_BEHIND);
        return new Trend(Direction.CATCHING_UP, Optional.of((long) Math.ceil(backlog / gainPerSecond)));
    }

    private static Trend withoutEnd(Direction direction) {
        return new Trend(direction, Optional.empty());
    }
}
