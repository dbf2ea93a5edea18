package io.millrace.rpc;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.Uuid;

/// Encrypts secrets that are stored, with AES-GCM and a key that is derived from the cluster key. Any thread.
///
/// A sealed text is the Base64 form of a version byte, the nonce and the ciphertext.
public final class SealedText {

    private static final byte VERSION = 1;
    private static final int NONCE_BYTES = 16;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    private static final int TAG_BYTES = 16;

    private SealedText() {}

    /// Encrypts a secret.
    ///
    /// @param purpose says whose secret it is; each purpose has its own key
    /// @param nonce   random, and never used again
    public static String seal(ClusterKey key, String purpose, byte[] plain, Uuid nonce) {
        var sealed = ByteBuffer.allocate(HEADER_BYTES + plain.length + TAG_BYTES)
                .put(VERSION)
                .putLong(nonce.getMostSignificantBits())
                .putLong(nonce.getLeastSignificantBits());
        try {
            sealed.put(cipher(Cipher.ENCRYPT_MODE, key.derive(purpose), sealed.array())
                    .doFinal(plain));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot encrypt with AES-GCM", e);
        }
        return Base64.getEncoder().encodeToString(sealed.array());
    }

    /// Decrypts a secret. Empty if it was sealed with another key or for another purpose, or is damaged.
    public static Optional<byte[]> open(ClusterKey key, String purpose, String sealed) {
        try {
            var bytes = Base64.getDecoder().decode(sealed);
            if (bytes.length < HEADER_BYTES + TAG_BYTES || bytes[0] != VERSION) return Optional.empty();
            return Optional.of(cipher(Cipher.DECRYPT_MODE, key.derive(purpose), bytes)
                    .doFinal(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES));
        } catch (AEADBadTagException | IllegalArgumentException _) {
            return Optional.empty(); // the JDK has no other way to say that the key or the Base64 is wrong
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot decrypt with AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, byte[] key, byte[] header) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        var parameters = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 1, NONCE_BYTES);
        cipher.init(mode, new SecretKeySpec(key, "AES"), parameters);
        return cipher;
    }
}
