package io.millrace.queue.delivery;

import static io.millrace.model.record.HonouredHeaders.PRIORITY;

import io.millrace.coordinator.delivery.RecordTraits;
import io.millrace.model.DurationText;
import io.millrace.model.IgnoredHeader;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.TimeToLive;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What records say about their delivery to share groups. A header with an invalid value counts as missing: it
/// must not stop the group.
final class DeliveryHeaders {

    /// Longer values are no numbers.
    private static final int MAX_VALUE_BYTES = 24;

    /// The node that has delayed a record may have another time.
    private static final long CLOCK_TOLERANCE_MS = 1_000;

    private DeliveryHeaders() {}

    static int priority(LogRecord record) {
        var text = text(record, PRIORITY);
        return HonouredHeaders.isPriority(text) ? Integer.parseInt(text) : 0;
    }

    /// When a record is due that its topic has not delayed; [RecordTraits#DUE] if that is not after `wallMs`.
    static long dueAtMs(LogRecord record, long wallMs) {
        return dueTime(record) instanceof DueTime.At(long timeMs) && timeMs > wallMs ? timeMs : RecordTraits.DUE;
    }

    /// The time to live begins when the record is due.
    static long expiresAtMs(LogRecord record, DeliverySettings settings) {
        long expiresAtMs = TimeToLive.expiresAtMs(record, settings.ttlMs());
        if (!settings.holdsDelayed() || !(dueTime(record) instanceof DueTime.At(long dueMs))) return expiresAtMs;
        return expiresAtMs + Math.clamp(dueMs - TimeToLive.arrivalMs(record), 0, Long.MAX_VALUE - expiresAtMs);
    }

    private static DueTime dueTime(LogRecord record) {
        return DueTime.of(record, 0, TimeToLive.arrivalMs(record));
    }

    /// Adds the headers of a record that have no effect with these settings.
    static void findIgnored(LogRecord record, DeliverySettings settings, long wallMs, Set<IgnoredHeader> ignored) {
        for (var header : record.headers()) {
            switch (header.key()) {
                case PRIORITY -> {
                    if (!settings.order().byPriority()) ignored.add(IgnoredHeader.PRIORITY_OFF);
                    else if (!HonouredHeaders.isPriority(text(record, PRIORITY)))
                        ignored.add(IgnoredHeader.INVALID_PRIORITY);
                }
                case TimeToLive.EXPIRE_AFTER -> {
                    if (settings.ttlMs() < 0) ignored.add(IgnoredHeader.TTL_OFF);
                    else if (DurationText.parseHeaderMs(text(record, header.key()))
                            .isEmpty()) ignored.add(IgnoredHeader.INVALID_TTL);
                }
                case DueTime.AFTER, DueTime.AT, DueTime.CANCEL -> {
                    if (isDelayIgnored(record, settings, wallMs)) ignored.add(IgnoredHeader.NOT_DELAYED);
                }
                default -> {}
            }
        }
    }

    private static boolean isDelayIgnored(LogRecord record, DeliverySettings settings, long wallMs) {
        return switch (dueTime(record)) {
            case DueTime.Now _ -> false;
            case DueTime.At(long timeMs) -> !settings.holdsDelayed() && timeMs > wallMs + CLOCK_TOLERANCE_MS;
            case DueTime.Cancel _, DueTime.Invalid _ -> true;
        };
    }

    /// The value of the last header with this name; empty if there is none, or it is too long for a number.
    private static String text(LogRecord record, String name) {
        var headers = record.headers();
        for (int index = headers.size() - 1; index >= 0; index--) {
            var header = headers.get(index);
            if (!header.key().equals(name)) continue;
            var value = header.value();
            if (value == null || value.remaining() > MAX_VALUE_BYTES) return "";
            return StandardCharsets.US_ASCII
                    .decode(value.duplicate())
                    .toString()
                    .strip();
        }
        return "";
    }

    /// FNV-1a. Keys with the same hash are treated as one, which costs only parallelism.
    static long keyHash(@Nullable ByteBuffer key) {
        if (key == null) return RecordTraits.NO_KEY;
        long hash = 0xcbf29ce484222325L;
        for (int index = key.position(); index < key.limit(); index++)
            hash = (hash ^ (key.get(index) & 0xff)) * 0x100000001b3L;
        return hash == RecordTraits.NO_KEY ? 1 : hash;
    }
}
