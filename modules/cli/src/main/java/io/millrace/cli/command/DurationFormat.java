package io.millrace.cli.command;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats durations: `500ms`, `10s`, `1h30m`, `2d`. A number without a unit is in seconds.
public final class DurationFormat {

    private static final Pattern UNIT_PATTERN = Pattern.compile("(\\d{1,9})(ms|s|m|h|d|w)");
    private static final Pattern DURATION_PATTERN = Pattern.compile("(?:\\d{1,9}(?:ms|s|m|h|d|w))+");
    private static final Pattern SECONDS_PATTERN = Pattern.compile("\\d{1,9}");
    private static final Duration MAX_TIMEOUT = Duration.ofDays(24);

    private DurationFormat() {}

    public static boolean isDuration(String text) {
        return DURATION_PATTERN.matcher(text).matches();
    }

    /// @throws IllegalArgumentException if `text` is not a duration
    public static Duration parse(String text) {
        if (SECONDS_PATTERN.matcher(text).matches()) return Duration.ofSeconds(Long.parseLong(text));
        if (!isDuration(text)) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 500ms, 10s, 2m or 1h30m");
        }
        var sum = Duration.ZERO;
        Matcher part = UNIT_PATTERN.matcher(text);
        while (part.find()) sum = sum.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
        return sum;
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

    /// Formats a duration for a message: `15 s`, `0.5 s`.
    public static String formatSeconds(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis / 1000.0 + " s";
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

    private static Duration parseTimeout(String text) {
        var duration = parse(text);
        if (duration.isZero() || duration.compareTo(MAX_TIMEOUT) > 0)
            throw new IllegalArgumentException("'" + text + "' is not between 1ms and 24d");
        return duration;
    }

    /// Converts a timeout on the command line: above zero, and at most 24 days since Kafka clients take an `int`
    /// of milliseconds.
    public static final class Converter extends OptionConverter<Duration> {
        public Converter() {
            super(DurationFormat::parseTimeout);
        }
    }
}
