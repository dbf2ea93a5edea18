package io.millrace.cli.command;

import io.millrace.model.DurationText;
import io.millrace.model.Unit;
import java.time.Duration;
import java.util.function.ToLongBiFunction;

/// Parses and formats durations: `500ms`, `10s`, `1h30m`, `2d`. A number without a unit is in seconds.
public final class DurationFormat {

    private static final Duration MAX_TIMEOUT = Duration.ofDays(24);

    private DurationFormat() {}

    /// @throws IllegalArgumentException if `text` is not a duration
    public static Duration parse(String text) {
        return Duration.ofMillis(parseMs(text, (typed, bare) -> bare.parseMillis(typed)));
    }

    /// The same in milliseconds, with a parser that takes fewer or more values.
    ///
    /// @param parser gets the unit of a number without one, and fails as [Unit#parse] does
    public static long parseMs(String text, ToLongBiFunction<String, Unit> parser) {
        try {
            return parser.applyAsLong(text, Unit.SECONDS);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'%s' %s".formatted(text, e.getMessage()), e);
        }
    }

    /// Formats a duration for a message: `15 s`, `0.5 s`.
    public static String formatSeconds(Duration duration) {
        long millis = duration.toMillis();
        return millis % 1000 == 0 ? millis / 1000 + " s" : millis / 1000.0 + " s";
    }

    /// Formats a duration for a table, in its two largest units: `2d4h`, `1h30m`, `12s`; below a second in
    /// milliseconds.
    public static String formatShort(long millis) {
        return DurationText.formatShort(millis);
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
