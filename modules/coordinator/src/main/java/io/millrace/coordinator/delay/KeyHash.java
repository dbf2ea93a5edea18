package io.millrace.coordinator.delay;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Identifies the key of a record by 128 bits of its SHA-256, so that long keys take no more memory than short
/// ones, and nobody can construct two keys that collide.
record KeyHash(long first, long second) {

    static KeyHash of(ByteBuffer key) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update(key.duplicate());
            var hash = ByteBuffer.wrap(digest.digest());
            return new KeyHash(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no SHA-256", e);
        }
    }
}
