package io.millrace.http.rest.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;

/// Reads bytes as text piece by piece. A string of them would take up to five times their size.
final class Utf8Text {

    private static final int PIECE_CHARS = 4 << 10;

    private Utf8Text() {}

    /// Bytes that are not UTF-8 are read as the replacement character.
    static Reader reader(ByteBuffer bytes) {
        return new InputStreamReader(new ByteBufferInputStream(bytes.duplicate()), UTF_8);
    }

    /// Whether the bytes are UTF-8.
    static boolean isValid(ByteBuffer bytes) {
        var decoder = UTF_8.newDecoder();
        var rest = bytes.duplicate();
        var piece = CharBuffer.allocate(Math.clamp(rest.remaining(), 2, PIECE_CHARS));
        while (true) {
            var result = decoder.decode(rest, piece.clear(), true);
            if (!result.isOverflow()) return result.isUnderflow();
        }
    }
}
