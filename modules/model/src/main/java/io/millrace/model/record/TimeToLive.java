package io.millrace.model.record;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.model.DurationText;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// For how long a record is delivered to share groups.
///
/// The time begins when the leader gets the record. Mostly its timestamp says when that was. If not, the leader
/// adds the header [#ARRIVED_AT]. A header with an invalid value counts as missing: it must not stop a group.
public final class TimeToLive {
    /// The header with a [DurationText], which replaces the time to live of the topic.
    public static final String EXPIRE_AFTER = "expire-after";

    /// The header with the time of the arrival and the timestamp of the record, in milliseconds since 1970 and
    /// with a slash between them. It does not count in a copy of the record that has another timestamp.
    public static final String ARRIVED_AT = "arrived-at";

    /// A timestamp that is so close to the arrival always stands for it.
    public static final long MIN_TOLERANCE_MS = 100;

    /// So does a timestamp that is off by no more than this part of the time to live.
    private static final int TOLERANCE_DIVISOR = 100;

    private static final long NEVER = Long.MAX_VALUE;
    private static final Pattern ARRIVAL = Pattern.compile("(\\d{1,18})/(.+)");
    /// Longer values are invalid.
    private static final int MAX_VALUE_BYTES = 40;

    private TimeToLive() {}

    /// When a record is not delivered any more; `Long.MAX_VALUE` for never.
    ///
    /// @param ttlMs the time to live of records without one of their own; 0 for no limit, -1 if records do not
    ///              expire, whatever they say
    public static long expiresAtMs(LogRecord record, long ttlMs) {
        long durationMs = durationMs(record, ttlMs);
        if (durationMs == NEVER) return NEVER;
        long arrivalMs = arrivalMs(record);
        return arrivalMs < 0 || arrivalMs > NEVER - durationMs ? NEVER : arrivalMs + durationMs;
    }

    /// Whether a record that arrives now would expire noticeably too early or too late without [#withArrival].
    ///
    /// @param ttlMs as for [#expiresAtMs]
    public static boolean needsArrival(LogRecord record, long ttlMs, long nowMs) {
        long durationMs = durationMs(record, ttlMs);
        if (durationMs == NEVER) return false;
        long toleranceMs = Math.max(MIN_TOLERANCE_MS, durationMs / TOLERANCE_DIVISOR);
        long arrivalMs = arrivalMs(record);
        return arrivalMs < 0 || Math.abs(arrivalMs - nowMs) > toleranceMs;
    }

    /// The same record with the header [#ARRIVED_AT], in place of any that it has.
    public static LogRecord withArrival(LogRecord record, long nowMs) {
        var arrival = new LogRecord.Header(ARRIVED_AT, US_ASCII.encode(nowMs + "/" + record.timestampMs()));
        var headers = record.hasHeader(ARRIVED_AT)
                ? record.changedHeaders(all ->
                        Stream.concat(all.filter(header -> !header.key().equals(ARRIVED_AT)), Stream.of(arrival)))
                : record.headersPlus(List.of(arrival));
        return new LogRecord(record.offset(), record.timestampMs(), record.key(), record.value(), headers);
    }

    private static long durationMs(LogRecord record, long ttlMs) {
        if (ttlMs < 0) return NEVER;
        var own = text(record, EXPIRE_AFTER);
        long ofTopic = ttlMs == 0 ? NEVER : ttlMs;
        return own.isEmpty() ? ofTopic : DurationText.parseHeaderMs(own).orElse(ofTopic);
    }

    /// When the leader got the record, as far as the record says; negative if it has no timestamp.
    public static long arrivalMs(LogRecord record) {
        var text = text(record, ARRIVED_AT);
        if (text.isEmpty()) return record.timestampMs();
        var parts = ARRIVAL.matcher(text);
        boolean isOwn = parts.matches() && parts.group(2).equals(Long.toString(record.timestampMs()));
        return isOwn ? Long.parseLong(parts.group(1)) : record.timestampMs();
    }

    /// The value of the last header with this name; empty if there is none, or it is too long.
    private static String text(LogRecord record, String name) {
        var value = record.lastHeader(name);
        return value == null || value.remaining() > MAX_VALUE_BYTES
                ? ""
                : US_ASCII.decode(value.duplicate()).toString().strip();
    }
}
