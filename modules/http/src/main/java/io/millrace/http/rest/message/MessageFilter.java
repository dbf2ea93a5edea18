package io.millrace.http.rest.message;

import io.millrace.client.ClientException;
import io.millrace.client.read.StoredMessage;
import io.millrace.json.FieldFilter;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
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
/// @param field       in the value; null for any value
record MessageFilter(
        String text,
        String key,
        String headerName,
        String headerValue,
        long sinceMs,
        long endMs,
        @Nullable FieldFilter field) {

    /// Longer text is searched piece by piece, so that it is not copied.
    static final int PIECE_CHARS = 64 << 10;

    MessageFilter {
        text = text.toLowerCase(Locale.ROOT);
        key = key.toLowerCase(Locale.ROOT);
        headerName = headerName.toLowerCase(Locale.ROOT);
        headerValue = headerValue.toLowerCase(Locale.ROOT);
    }

    /// The indexes of the messages that match, as they are stored or as they are shown.
    BitSet select(String topic, List<StoredMessage> messages, MessageDecoding decoding)
            throws ClientException, InterruptedException {
        boolean readsContent = !text.isEmpty() || !key.isEmpty() || field != null;
        var decoded = readsContent ? decoding.decode(topic, messages) : null;
        var selected = new BitSet();
        for (int i = 0; i < messages.size(); i++)
            selected.set(
                    i,
                    decoded == null
                            ? matches(messages.get(i), "", "")
                            : matches(
                                    messages.get(i),
                                    decoded.keys().get(i).orElse(""),
                                    decoded.values().get(i).orElse("")));
        return selected;
    }

    /// The decoded key and value are empty if they are shown as they are stored.
    boolean matches(StoredMessage message, String decodedKey, String decodedValue) {
        return message.timestamp() >= sinceMs
                && message.timestamp() < endMs
                && (contains(message.key(), key) || contains(decodedKey, key))
                && hasHeader(message.headers())
                && (hasText(message) || contains(decodedKey, text) || contains(decodedValue, text))
                && hasField(message.value(), decodedValue);
    }

    private boolean hasField(@Nullable ByteBuffer value, String decoded) {
        if (field == null) return true;
        if (value == null) return false;
        if (!decoded.isEmpty()) return field.matches(decoded);
        return value.remaining() > PIECE_CHARS ? field.matches(value) : field.matches(Utils.utf8(value));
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
        if (bytes == null) return false;
        return bytes.remaining() > PIECE_CHARS
                ? contains(Utf8Text.reader(bytes), wanted)
                : contains(Utils.utf8(bytes), wanted);
    }

    private static boolean contains(String text, String wanted) {
        return text.length() > PIECE_CHARS
                ? contains(new StringReader(text), wanted)
                : lower(text).contains(wanted);
    }

    private static boolean contains(Reader text, String wanted) {
        var piece = new char[PIECE_CHARS];
        var window = new StringBuilder();
        try {
            for (int length = text.read(piece); length >= 0; length = text.read(piece)) {
                if (lower(window.append(piece, 0, length).toString()).contains(wanted)) return true;
                // a match may begin in this piece and end in the next
                window.delete(0, Math.max(0, window.length() - wanted.length()));
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
