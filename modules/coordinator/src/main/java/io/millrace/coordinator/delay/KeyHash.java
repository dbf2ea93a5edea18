package io.millrace.coordinator.delay;

import io.millrace.model.Digests;
import java.nio.ByteBuffer;

/// Identifies the key of a record by 128 bits of its SHA-256, so that long keys take no more memory than short
/// ones, and nobody can construct two keys that collide.
record KeyHash(long first, long second) {

    static KeyHash of(ByteBuffer key) {
        var digest = Digests.sha256();
        digest.update(key.duplicate());
        var hash = ByteBuffer.wrap(digest.digest());
        return new KeyHash(hash.getLong(), hash.getLong());
    }

    /// 32 bits of the hash. Different keys can have the same fingerprint.
    int fingerprint() {
        return (int) first;
    }
}
