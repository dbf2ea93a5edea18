package io.millrace.cli.cluster;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.zip.CRC32;

/// Generates the join token of a new cluster: a secret of 32 bytes and its CRC-32, in the format that nodes
/// generate.
final class JoinToken {

    private static final String PREFIX = "millrace-";
    private static final int SECRET_BYTES = 32;

    private JoinToken() {}

    static String random() {
        var secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        var checksum = new CRC32();
        checksum.update(secret);
        var token =
                ByteBuffer.allocate(SECRET_BYTES + Integer.BYTES).put(secret).putInt((int) checksum.getValue());
        return PREFIX + Base64.getUrlEncoder().encodeToString(token.array());
    }
}
