package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.read.StoredMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Which messages a search is for. Texts are found anywhere, in upper or lower case; an empty one matches every
/// message.
///
/// @param text        in the key, the value, or a header
/// @param key         in the key
/// @param headerName  the whole name of a header
/// @param headerValue in the value of that header, or of any if `headerName` is empty
/// @param sinceMs     the first timestamp
/// @param endMs       one past the last timestamp
record MessageFilter(String text, String key, String headerName, String headerValue, long sinceMs, long endMs) {

    MessageFilter {
        text = text.toLowerCase(Locale.ROOT);
        key = key.toLowerCase(Locale.ROOT);
        headerName = headerName.toLowerCase(Locale.ROOT);
        headerValue = headerValue.toLowerCase(Locale.ROOT);
    }

    boolean matches(StoredMessage message) {
        return message.timestamp() >= sinceMs
                && message.timestamp() < endMs
                && contains(message.key(), key)
                && hasHeader(message.headers())
                && hasText(message);
    }

    private boolean hasText(StoredMessage message) {
        if (text.isEmpty() || contains(message.key(), text) || contains(message.value(), text)) return true;
        for (var header : message.headers())
            if (lower(header.key()).contains(text) || contains(bytes(header), text)) return true;
        return false;
    }

    private boolean hasHeader(List<Header> headers) {
        if (headerName.isEmpty() && headerValue.isEmpty()) return true;
        for (var header : headers)
            if ((headerName.isEmpty() || lower(header.key()).equals(headerName))
                    && contains(bytes(header), headerValue)) return true;
        return false;
    }

    private static @Nullable ByteBuffer bytes(Header header) {
        return header.value() == null ? null : ByteBuffer.wrap(header.value());
    }

    private static boolean contains(@Nullable ByteBuffer bytes, String wanted) {
        if (wanted.isEmpty()) return true;
        return bytes != null && lower(new String(Utils.toArray(bytes), UTF_8)).contains(wanted);
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
