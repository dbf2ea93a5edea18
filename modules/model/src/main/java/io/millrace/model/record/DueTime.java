package io.millrace.model.record;

import io.millrace.model.DurationText;
import io.millrace.model.TimeText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// When consumers get a record of a topic with `delivery.delay=on`. The producer says it in a header; of several
/// headers with the same name, the last one counts.
public sealed interface DueTime {

    /// The header with a [DurationText], which begins when the broker gets the record.
    String AFTER = "deliver-after";

    /// The header with a time: milliseconds since 1970, or ISO 8601 such as `2027-01-31T18:00:00Z`.
    String AT = "deliver-at";

    /// The header of a record that cancels earlier ones with the same key: those that are not due yet are not
    /// delivered, and neither is the record itself. The value of the header has no meaning.
    String CANCEL = "deliver-cancel";

    /// The header that says where a cancellation applies: [#WHOLE_TOPIC], [#BY_KEY] or [#OWN_PARTITION].
    String CANCEL_SCOPE = "deliver-cancel-scope";

    String WHOLE_TOPIC = "topic";
    String BY_KEY = "key";
    String OWN_PARTITION = "partition";

    /// A record may wait for so long.
    Duration MAX_DELAY = Duration.ofDays(3650);

    /// At once: the record has no delay, whenever it arrives.
    record Now() implements DueTime {}

    /// @param timeMs in milliseconds since 1970; may have passed. If the producer repeats a request, the time
    ///               passes in between.
    record At(long timeMs) implements DueTime {}

    /// Never: the record [cancels][#CANCEL] others.
    record Cancel() implements DueTime {}

    /// @param reason for the producer
    record Invalid(String reason) implements DueTime {}

    /// Reads the headers of a record.
    ///
    /// @param defaultDelayMs for records without a header
    static DueTime of(LogRecord record, long defaultDelayMs, long nowMs) {
        String after = null;
        String at = null;
        for (var header : record.headers()) {
            switch (header.key()) {
                case CANCEL -> {
                    if (!List.of("", WHOLE_TOPIC, BY_KEY, OWN_PARTITION).contains(cancelScope(record)))
                        return new Invalid("the header %s is '%s', not topic, key or partition"
                                .formatted(CANCEL_SCOPE, cancelScope(record)));
                    return record.key() == null
                            ? new Invalid("a record with the header " + CANCEL + " needs a key")
                            : new Cancel();
                }
                case AFTER -> after = text(header.value());
                case AT -> at = text(header.value());
                default -> {}
            }
        }
        if (after != null && at != null) return new Invalid("it has both headers, " + AFTER + " and " + AT);
        if (at != null) {
            var unit = wrongUnit(at, nowMs);
            if (unit != null)
                return new Invalid(
                        ("the header %s is '%s', which looks like %s since 1970: write milliseconds, or a time such as"
                                        + " 2027-01-31T18:00:00Z")
                                .formatted(AT, at, unit));
            var timeMs = parseTime(at);
            return timeMs == null
                    ? new Invalid("the header %s is '%s', not a time such as 2027-01-31T18:00:00Z".formatted(AT, at))
                    : at(timeMs, nowMs);
        }
        long delayMs = after == null
                ? defaultDelayMs
                : DurationText.parseHeaderMs(after).orElse(-1L);
        if (delayMs < 0)
            return new Invalid("the header %s is '%s', not a duration such as 30m".formatted(AFTER, after));
        return delayMs == 0 ? new Now() : at(nowMs + delayMs, nowMs);
    }

    /// The value of [#CANCEL_SCOPE]; empty without that header.
    static String cancelScope(LogRecord record) {
        return text(record.lastHeader(CANCEL_SCOPE));
    }

    /// Whether a record [cancels][#CANCEL] others, if its topic has delays.
    static boolean isCancellation(LogRecord record) {
        return record.key() != null && record.hasHeader(CANCEL);
    }

    private static DueTime at(long timeMs, long nowMs) {
        return timeMs - nowMs > MAX_DELAY.toMillis()
                ? new Invalid("it would wait for more than %d days".formatted(MAX_DELAY.toDays()))
                : new At(timeMs);
    }

    private static String text(@Nullable ByteBuffer value) {
        return value == null
                ? ""
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString().strip();
    }

    /// The unit in which a number would be a time of these decades, unless that is milliseconds; else null.
    private static @Nullable String wrongUnit(String text, long nowMs) {
        boolean isNumber = !text.isEmpty() && text.chars().allMatch(c -> (c >= '0' && c <= '9') || c == '.');
        if (!isNumber || text.equals(".") || text.indexOf('.') != text.lastIndexOf('.')) return null;
        double ratio = Double.parseDouble(text) / nowMs;
        if (isNearOne(ratio * 1e3)) return "seconds";
        if (isNearOne(ratio / 1e3)) return "microseconds";
        return isNearOne(ratio / 1e6) ? "nanoseconds" : null;
    }

    private static boolean isNearOne(double ratio) {
        return ratio > 0.5 && ratio < 5;
    }

    /// Null if `text` is not a time.
    private static @Nullable Long parseTime(String text) {
        boolean isNumber = !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
        if (isNumber) return text.length() > 15 ? null : Long.parseLong(text);
        try {
            return OffsetDateTime.parse(TimeText.toIso(text)).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException _) {
            return null; // the caller says what is wrong
        }
    }

    /// The value of [#AT] for a time.
    static String format(long timeMs) {
        return Instant.ofEpochMilli(timeMs).toString();
    }
}
