package io.millrace.model;

import java.util.Locale;
import java.util.regex.Pattern;

/// The unit in which a setting or a field counts. It converts what people type, such as `7d` or `1GiB`, to the
/// plain number that is sent and stored.
public enum Unit {
    MILLISECONDS,
    SECONDS,
    MINUTES,
    HOURS,
    BYTES,
    BYTES_PER_SECOND;

    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,18}");
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final Pattern FRACTION = Pattern.compile("\\d*[.,]\\d+ ?(ms|[smhdw])?");
    private static final Pattern FRACTION_OF_BYTE = Pattern.compile("\\d*\\.\\d+ ?[bB]?");

    /// The number of this unit that `text` stands for. A number without a unit stays as it is.
    ///
    /// @throws IllegalArgumentException with a message that continues a sentence about the text: "is too large"
    public long parse(String text) {
        var trimmed = text.strip();
        if (NUMBER.matcher(trimmed).matches()) return Long.parseLong(trimmed);
        return switch (this) {
            case MILLISECONDS, SECONDS, MINUTES, HOURS -> {
                long millis = parseMillis(trimmed);
                if (millis % millis() != 0) throw new IllegalArgumentException("is not a whole number of " + this);
                yield millis / millis();
            }
            case BYTES -> parseSize(trimmed);
            case BYTES_PER_SECOND -> parseSize(trimmed.replaceFirst("/s$", ""));
        };
    }

    /// The milliseconds that `text` stands for, never negative. A number without a unit is in this unit of time.
    ///
    /// @throws IllegalArgumentException as [#parse]
    public long parseMillis(String text) {
        if (!DIGITS.matcher(text).matches())
            return DurationText.parse(text)
                    .orElseThrow(() -> new IllegalArgumentException(whyNoTime(text)))
                    .toMillis();
        try {
            return Math.multiplyExact(Long.parseLong(text), millis());
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException("is too large", e);
        }
    }

    private long millis() {
        return switch (this) {
            case MILLISECONDS -> 1;
            case SECONDS -> 1_000;
            case MINUTES -> 60_000;
            case HOURS -> 3_600_000;
            case BYTES, BYTES_PER_SECOND -> throw new IllegalStateException(this + " are no time");
        };
    }

    private String whyNoTime(String text) {
        if (text.matches("\\d+M")) return "is ambiguous; write m for minutes, and months as days, such as 30d";
        if (FRACTION.matcher(text).matches()) return "has a fraction; use a smaller unit, as in 1h30m or 1500ms";
        var withSmallNumbers = DIGITS.matcher(text).replaceAll("1");
        if (DurationText.parse(withSmallNumbers).isPresent()) return "is too large";
        if (text.startsWith("-") && NUMBER.matcher(text).matches()) return "is negative";
        var examples = "a time such as 30s, 15m, 12h or 7d";
        if (ByteSizeText.parse(text).isPresent() && !text.matches("\\d+ m")) return "is a size, not " + examples;
        return "must be a whole number of %s, or %s".formatted(this, examples);
    }

    private long parseSize(String text) {
        if (text.matches("[\\d.]+ ?m"))
            throw new IllegalArgumentException("is ambiguous, because m also means minutes; write MiB for a size");
        if (FRACTION_OF_BYTE.matcher(text).matches())
            throw new IllegalArgumentException("is not a whole number of bytes; add a unit, as in 1.5GiB");
        long bytes = ByteSizeText.parse(text).orElseThrow(() -> new IllegalArgumentException(whyNoSize(text)));
        if (bytes == Long.MAX_VALUE) throw new IllegalArgumentException("is too large");
        return bytes;
    }

    private String whyNoSize(String text) {
        if (ByteSizeText.parse(DIGITS.matcher(text).replaceFirst("1")).isPresent()) return "is too large";
        var examples = "a size such as 512KiB, 100MiB or 1.5GiB";
        if (DurationText.parse(text).isPresent()) return "is a time, not " + examples;
        return "must be a whole number of %s, or %s".formatted(this, examples);
    }

    /// As in a message: `bytes per second`.
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
