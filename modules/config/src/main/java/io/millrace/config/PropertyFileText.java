package io.millrace.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Decodes the content of property files.
public final class PropertyFileText {

    /// The maximum size of a property file.
    public static final int MAX_BYTES = 1 << 20;

    private PropertyFileText() {}

    /// Text in UTF-8; if it is not valid, in ISO 8859-1, in which Kafka reads its files. Nothing if it is no text.
    public static Optional<String> decode(byte[] bytes) {
        for (byte each : bytes) if (each == 0) return Optional.empty();
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException _) {
            return Optional.of(new String(bytes, StandardCharsets.ISO_8859_1));
        }
    }
}
