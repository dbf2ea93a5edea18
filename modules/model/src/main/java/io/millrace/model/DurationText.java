package io.millrace.model;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/// The durations in options and in the headers of records: `500ms`, `10s`, `1h30m`, `2d`, `1w`.
public final class DurationText {

    private static final Pattern PART = Pattern.compile("\\G(\\d{1,10})(ms|s|m|h|d|w)");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,10}");

    /// Longer durations are invalid, so that adding a duration to a time cannot overflow.
    private static final Duration MAX = Duration.ofMillis(Long.MAX_VALUE / 2);

    private DurationText() {}

    /// Empty if the text is not a duration.
    public static Optional<Duration> parse(String text) {
        var sum = Duration.ZERO;
        for (var part = PART.matcher(text); part.find(); ) {
            sum = sum.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
            if (sum.compareTo(MAX) > 0) break;
            if (part.end() == text.length()) return Optional.of(sum);
        }
        return Optional.empty();
    }

    /// As [#parse], in milliseconds. In a header, a number without a unit is in milliseconds too.
    public static Optional<Long> parseHeaderMs(String text) {
        return NUMBER.matcher(text).matches()
                ? Optional.of(Long.parseLong(text))
                : parse(text).map(Duration::toMillis);
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            case "w" -> Duration.ofDays(7);
            default -> throw new IllegalArgumentException("unknown unit of time: " + name);
        };
    }

    /// Formats a duration for a table, in its two largest units: `2d4h`, `1h30m`, `12s`; below a second in
    /// milliseconds.
    public static String formatShort(long millis) {
        if (millis < 1_000) return millis + "ms";
        long seconds = millis / 1_000;
        long minutes = seconds / 60;
        long hours = minutes / 60;
        if (minutes == 0) return seconds + "s";
        if (hours == 0) return joinUnits(minutes, "m", seconds % 60, "s");
        if (hours < 24) return joinUnits(hours, "h", minutes % 60, "m");
        return joinUnits(hours / 24, "d", hours % 24, "h");
    }

    private static String joinUnits(long large, String largeUnit, long small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : small + smallUnit);
    }
}
