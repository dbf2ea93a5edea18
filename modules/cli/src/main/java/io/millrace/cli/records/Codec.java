package io.millrace.cli.records;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Encodes the bytes of a key, value or header as text, and decodes them.
public enum Codec {

    /// The bytes unchanged.
    TEXT {
        @Override
        byte[] encode(byte[] bytes) {
            return bytes;
        }

        @Override
        byte[] decode(byte[] text) {
            return text;
        }
    },

    HEX {
        @Override
        byte[] encode(byte[] bytes) {
            return ascii(HexFormat.of().formatHex(bytes));
        }

        @Override
        byte[] decode(byte[] text) {
            return HexFormat.of().parseHex(new String(text, StandardCharsets.US_ASCII).strip());
        }
    },

    BASE64 {
        @Override
        byte[] encode(byte[] bytes) {
            return Base64.getEncoder().encode(bytes);
        }

        @Override
        byte[] decode(byte[] text) {
            return Base64.getDecoder().decode(new String(text, StandardCharsets.US_ASCII).strip());
        }
    };

    abstract byte[] encode(byte[] bytes);

    /// @throws IllegalArgumentException if `text` is not in this encoding
    abstract byte[] decode(byte[] text);

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /// Decodes UTF-8; null if the bytes are not valid UTF-8.
    public static @Nullable String utf8(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .onUnmappableCharacter(CodingErrorAction.REPORT)
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException _) {
            // Binary data.
            return null;
        }
    }
}
