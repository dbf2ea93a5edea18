package io.millrace.client.deadletter;

import io.millrace.model.record.Varint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// Numbers as a text of limited length: in base 36 with dots between them, such as `1.2s`. If that is too long, as
/// varints that are compressed (Deflate) and then in Base64, after a `~`.
final class NumberText {

    private static final int RADIX = 36;
    private static final String COMPRESSED = "~";

    /// The most bytes before the compression. Longer lists are not compressed, and refused when they are read.
    private static final int MAX_BYTES = 128 << 10;

    /// Of a varint of 63 bits.
    private static final int MAX_VARINT_BYTES = 9;

    private NumberText() {}

    /// @param numbers   not negative
    /// @param maxLength of the text. It is longer only if the numbers do not fit
    static String write(List<Long> numbers, int maxLength) {
        var plain = numbers.stream().map(number -> Long.toString(number, RADIX)).collect(Collectors.joining("."));
        if (plain.length() <= maxLength || numbers.size() > MAX_BYTES / MAX_VARINT_BYTES) return plain;
        var bytes = ByteBuffer.allocate(MAX_BYTES);
        for (long number : numbers) Varint.writeUnsigned(bytes, number);
        var compressed = compress(bytes.flip(), maxLength);
        if (compressed.remaining() == 0) return plain;
        var encoded = Base64.getEncoder().withoutPadding().encode(compressed);
        return COMPRESSED + StandardCharsets.US_ASCII.decode(encoded);
    }

    /// Empty if the result is longer than `maxLength`.
    private static ByteBuffer compress(ByteBuffer bytes, int maxLength) {
        var compressed = new byte[maxLength / 4 * 3 - COMPRESSED.length()];
        try (var deflater = new Deflater(Deflater.BEST_COMPRESSION, true)) {
            deflater.setInput(bytes);
            deflater.finish();
            int length = deflater.deflate(compressed);
            return ByteBuffer.wrap(compressed, 0, deflater.finished() ? length : 0);
        }
    }

    /// Empty for a text that is not from here.
    static List<Long> read(String text) {
        if (text.startsWith(COMPRESSED)) return decompress(text.substring(COMPRESSED.length()));
        var numbers = new ArrayList<Long>();
        if (text.matches("[0-9a-z]{1,12}(\\.[0-9a-z]{1,12})*"))
            for (var number : text.split("\\.", -1)) numbers.add(Long.parseLong(number, RADIX));
        return numbers;
    }

    private static List<Long> decompress(String text) {
        var bytes = new byte[MAX_BYTES];
        try (var inflater = new Inflater(true)) {
            inflater.setInput(Base64.getDecoder().decode(text));
            int length = inflater.inflate(bytes);
            return inflater.finished() ? readVarints(ByteBuffer.wrap(bytes, 0, length)) : List.of();
        } catch (DataFormatException | IllegalArgumentException | BufferUnderflowException _) {
            return List.of();
        }
    }

    private static List<Long> readVarints(ByteBuffer bytes) {
        var numbers = new ArrayList<Long>();
        while (bytes.hasRemaining()) {
            long number = Varint.readUnsigned(bytes);
            if (number < 0) return List.of();
            numbers.add(number);
        }
        return numbers;
    }
}
