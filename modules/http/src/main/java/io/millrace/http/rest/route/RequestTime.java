package io.millrace.http.rest.route;

import io.millrace.model.TimeText;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads a time in a request: milliseconds since 1970, or ISO 8601 with a zone.
public final class RequestTime {

    private static final Pattern MILLISECONDS = Pattern.compile("[0-9]{1,18}");

    private RequestTime() {}

    /// A time in milliseconds.
    ///
    /// @param name of the parameter, for the client
    public static long parse(String name, String text) throws Problem {
        return parse(text)
                .orElseThrow(() -> Problem.invalid(
                        "%s=%s is neither milliseconds since 1970 nor a time".formatted(name, text),
                        "for example %s=2026-12-24T18:00:00Z".formatted(name)));
    }

    /// A time in milliseconds; empty if the text is none.
    public static Optional<Long> parse(String text) {
        if (MILLISECONDS.matcher(text).matches()) return Optional.of(Long.parseLong(text));
        try {
            return Optional.of(Math.max(0, Instant.parse(TimeText.toIso(text)).toEpochMilli()));
        } catch (DateTimeParseException | ArithmeticException _) {
            return Optional.empty();
        }
    }
}
