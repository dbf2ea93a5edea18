package io.millrace.cli.cluster;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32;

/// The join token of a cluster: a secret of 32 bytes and its CRC-32, in the format that nodes generate.
public final class JoinToken {

    private static final String PREFIX = "millrace-";
    private static final int SECRET_BYTES = 32;

    private JoinToken() {}

    static String random() {
        var secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return format(secret);
    }

    /// A token, or a secret in hexadecimal digits, as nodes store it; empty if the text is neither.
    public static Optional<String> parse(String text) {
        if (text.matches("[0-9a-fA-F]{64}"))
            return Optional.of(format(HexFormat.of().parseHex(text)));
        if (!text.matches(PREFIX + "[A-Za-z0-9_-]{48}")) return Optional.empty();
        var bytes = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
        return Optional.of(format(Arrays.copyOf(bytes, SECRET_BYTES))).filter(text::equals);
    }

    private static String format(byte[] secret) {
        var checksum = new CRC32();
        checksum.update(secret);
        var token =
                ByteBuffer.allocate(SECRET_BYTES + Integer.BYTES).put(secret).putInt((int) checksum.getValue());
        return PREFIX + Base64.getUrlEncoder().encodeToString(token.array());
    }
}
