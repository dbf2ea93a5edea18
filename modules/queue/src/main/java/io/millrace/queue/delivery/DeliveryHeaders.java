package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.RecordTraits;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What records say about their delivery to share groups. A header with an invalid value counts as missing: it
/// must not stop the group.
final class DeliveryHeaders {

    /// A whole number: records with a higher one are delivered first. 0 without the header.
    static final String PRIORITY = "priority";

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,9}");

    /// Longer values are no numbers.
    private static final int MAX_VALUE_BYTES = 24;

    private DeliveryHeaders() {}

    static int priority(LogRecord record) {
        var text = text(record, PRIORITY);
        return !text.isEmpty() && NUMBER.matcher(text).matches() ? Integer.parseInt(text) : 0;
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
