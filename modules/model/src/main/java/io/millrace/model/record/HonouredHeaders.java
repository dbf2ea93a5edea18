package io.millrace.model.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.DurationText;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Which delivery headers have an effect in a topic. Millrace's own producers refuse by it what the cluster would
/// silently ignore. For Kafka's clients, nodes accept any header.
///
/// Other programs use a header such as `priority` for their own purposes. So its value is checked only where it
/// has an effect.
///
/// @param delays     whether the topic delays records
/// @param expiry     whether it has a time to live
/// @param priorities whether its queue has priorities
public record HonouredHeaders(boolean delays, boolean expiry, boolean priorities) {

    public static final HonouredHeaders NONE = new HonouredHeaders(false, false, false);

    /// A whole number: records with a higher one are delivered first. 0 without the header.
    public static final String PRIORITY = "priority";

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,9}");
    private static final Set<String> NAMES =
            Set.of(DueTime.AFTER, DueTime.AT, DueTime.CANCEL, TimeToLive.EXPIRE_AFTER, PRIORITY);

    /// A share group takes longer values for invalid.
    private static final int MAX_VALUE_BYTES = 24;

    /// Why a record is refused.
    public sealed interface Refusal {

        /// It asks for a delay or a cancellation, but the topic has no delays.
        record NoDelays() implements Refusal {}

        /// @param reason says which header has which value
        record Invalid(String reason) implements Refusal {}
    }

    /// Whether a header can be the reason for a [#refusal].
    public static boolean isChecked(String header) {
        return NAMES.contains(header);
    }

    /// Empty if the record would be delivered as its headers ask. A due time that has passed needs no delay, so
    /// delivered records can be copied to any topic. A topic with delays checks the headers for them itself.
    public Optional<Refusal> refusal(LogRecord record, long nowMs) {
        boolean needsDelays = switch (DueTime.of(record, 0, nowMs)) {
            case DueTime.Now _ -> false;
            case DueTime.At(long timeMs) -> timeMs > nowMs;
            case DueTime.Cancel _, DueTime.Invalid _ -> true;
        };
        if (needsDelays && !delays) return Optional.of(new Refusal.NoDelays());
        if (expiry && record.hasHeader(TimeToLive.EXPIRE_AFTER)) {
            var text = text(record.lastHeader(TimeToLive.EXPIRE_AFTER));
            if (DurationText.parseHeaderMs(text).isEmpty())
                return invalid(TimeToLive.EXPIRE_AFTER, text, "a duration such as 30s or 2h");
        }
        if (priorities && record.hasHeader(PRIORITY)) {
            var text = text(record.lastHeader(PRIORITY));
            if (!isPriority(text)) return invalid(PRIORITY, text, "a whole number with up to nine digits");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> invalid(String header, String value, String expected) {
        return Optional.of(new Refusal.Invalid("the header %s is '%s', not %s".formatted(header, value, expected)));
    }

    /// A value that is too long ends with dots, which make it invalid.
    private static String text(@Nullable ByteBuffer value) {
        if (value == null) return "";
        return value.remaining() > MAX_VALUE_BYTES
                ? UTF_8.decode(value.slice(value.position(), MAX_VALUE_BYTES)) + "..."
                : UTF_8.decode(value.duplicate()).toString().strip();
    }

    /// For the field in the metadata of a topic.
    public byte toBits() {
        return (byte) ((delays ? 1 : 0) | (expiry ? 2 : 0) | (priorities ? 4 : 0));
    }

    /// Reads [#toBits].
    public static HonouredHeaders ofBits(byte bits) {
        return new HonouredHeaders((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
    }

    /// Whether the text of a header is a valid [#PRIORITY].
    public static boolean isPriority(String text) {
        return NUMBER.matcher(text).matches();
    }
}
