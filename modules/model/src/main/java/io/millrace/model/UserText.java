package io.millrace.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Decodes the text files that people bring, however their editor or shell has saved them.
///
/// | Bytes | Read as |
/// |---|---|
/// | UTF-16 or UTF-32, with or without a byte-order mark | that encoding |
/// | valid UTF-8 | UTF-8 |
/// | others without a zero | ISO 8859-1, in which Kafka reads its files |
///
/// The text has no byte-order marks at the beginning of lines, and its lines end with `\n`.
public final class UserText {

    /// The byte-order mark, in any encoding.
    public static final String MARK = "\uFEFF";

    /// UTF-32 comes first, because its little-endian mark begins like that of UTF-16.
    private static final List<Charset> WIDE_ENCODINGS = List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE);

    private static final char ESCAPE = 0x1b;

    private UserText() {}

    /// Decodes a whole file.
    ///
    /// @throws IOException if the bytes are not text
    public static String decode(byte[] bytes) throws IOException {
        var wide = wideEncoding(bytes).or(() -> markedEncoding(bytes));
        var text = wide.isPresent() ? decodeWide(bytes, wide.get()) : decodeNarrow(bytes);
        if (text.indexOf(0) >= 0) throw new IOException("it is not text");
        // files that were joined with cat have a mark each
        var lines = text.replace("\r\n", "\n").replace('\r', '\n').replace("\n" + MARK, "\n");
        return lines.startsWith(MARK) ? lines.substring(1) : lines;
    }

    /// The encoding of a text that begins with these bytes, if that is UTF-16 or UTF-32. Without a mark, half of
    /// the characters must be ASCII, as they are in settings, keys and schemas.
    public static Optional<Charset> wideEncoding(byte[] head) {
        for (var encoding : WIDE_ENCODINGS) {
            var mark = MARK.getBytes(encoding);
            boolean hasMark = startsWith(head, mark);
            if (!hasMark && !hasZero(head)) continue;
            var text = new String(head, 0, head.length - head.length % mark.length, encoding);
            long ascii = text.chars().filter(c -> c < 0x80).count();
            boolean isLikely = hasMark ? ascii > 0 : ascii > 1 && 2 * ascii >= text.length();
            if (isLikely && text.chars().noneMatch(UserText::isBinary)) return Optional.of(encoding);
        }
        return Optional.empty();
    }

    /// Whether a character, or a byte from 0 to 255, is a control character that text does not have.
    public static boolean isBinary(int character) {
        return character < ' ' && character != ESCAPE && "\t\n\f\r".indexOf(character) < 0;
    }

    private static String decodeWide(byte[] bytes, Charset encoding) throws IOException {
        try {
            return encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IOException(
                    "it begins as %s, but does not go on like that; save it as UTF-8".formatted(encoding), e);
        }
    }

    /// A password without a letter of ASCII has nothing but the mark to show its encoding.
    private static Optional<Charset> markedEncoding(byte[] bytes) {
        return WIDE_ENCODINGS.stream()
                .filter(encoding -> startsWith(bytes, MARK.getBytes(encoding)))
                .findFirst();
    }

    private static String decodeNarrow(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            return new String(bytes, ISO_8859_1).replace(new String(MARK.getBytes(UTF_8), ISO_8859_1), MARK);
        }
    }

    private static boolean hasZero(byte[] bytes) {
        for (byte each : bytes) if (each == 0) return true;
        return false;
    }

    private static boolean startsWith(byte[] bytes, byte[] prefix) {
        return Arrays.equals(bytes, 0, Math.min(bytes.length, prefix.length), prefix, 0, prefix.length);
    }
}
