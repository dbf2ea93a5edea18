package io.millrace.model.record;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations in the headers of records: milliseconds, or a number with one of the units ms, s, m, h and d.
public final class HeaderDuration {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,10})(ms|s|m|h|d)?");

    private HeaderDuration() {}

    /// In milliseconds; empty if `text` is not a duration.
    public static OptionalLong parse(String text) {
        var parts = DURATION.matcher(text);
        return parts.matches() ? OptionalLong.of(Long.parseLong(parts.group(1)) * unitMs(parts)) : OptionalLong.empty();
    }

    private static long unitMs(Matcher parts) {
        return switch (parts.group(2)) {
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            case "d" -> 86_400_000;
            case null, default -> 1;
        };
    }
}
