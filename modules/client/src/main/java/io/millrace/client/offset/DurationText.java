package io.millrace.client.offset;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads durations with units: `500ms`, `10s`, `1h30m`, `2d`, `1w`.
public final class DurationText {

    private static final Pattern UNIT_PATTERN = Pattern.compile("(\\d{1,9})(ms|s|m|h|d|w)");
    private static final Pattern DURATION_PATTERN = Pattern.compile("(?:\\d{1,9}(?:ms|s|m|h|d|w))+");

    private DurationText() {}

    /// Empty if the text is not a duration.
    public static Optional<Duration> parse(String text) {
        if (!DURATION_PATTERN.matcher(text).matches()) return Optional.empty();
        var sum = Duration.ZERO;
        var part = UNIT_PATTERN.matcher(text);
        while (part.find()) sum = sum.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
        return Optional.of(sum);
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
}
