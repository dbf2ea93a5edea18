package io.millrace.model;

import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/// Turns a password into the key that SCRAM hashes thousands of times.
public final class ScramPasswords {

    /// The larger of the blocks of SHA-256 and SHA-512.
    private static final int BLOCK_BYTES = 128;

    private ScramPasswords() {}

    /// HMAC replaces a key that is longer than a block by its hash, in each iteration. Doing that once gives the
    /// same result, in a time that hardly depends on the length of the password.
    ///
    /// @param hash of the mechanism
    public static byte[] key(String password, UnaryOperator<byte[]> hash) {
        var bytes = password.getBytes(StandardCharsets.UTF_8);
        return bytes.length > BLOCK_BYTES ? hash.apply(bytes) : bytes;
    }
}
