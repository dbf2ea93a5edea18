package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.link.SourceConfig;
import io.millrace.rpc.ClusterKey;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Optional;
import java.util.TreeMap;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.Uuid;

/// Encrypts the credentials of links for the metadata, with AES-GCM. Each link has its own key, which is derived
/// from the cluster key. Any thread.
///
/// A sealed text is the Base64 form of a version byte, the nonce and the ciphertext.
public final class LinkSecrets {

    private static final byte VERSION = 1;
    private static final int NONCE_BYTES = 16;
    private static final int HEADER_BYTES = 1 + NONCE_BYTES;
    private static final int TAG_BYTES = 16;

    private final ClusterKey key;

    public LinkSecrets(ClusterKey key) {
        this.key = key;
    }

    /// Encrypts the settings. [SourceConfig#NONE] becomes the empty text.
    ///
    /// @param nonce random, and never used again
    public String seal(SourceConfig config, Uuid linkId, Uuid nonce) {
        if (config.values().isEmpty()) return "";
        var plain = encode(config);
        var sealed = ByteBuffer.allocate(HEADER_BYTES + plain.length + TAG_BYTES)
                .put(VERSION)
                .putLong(nonce.getMostSignificantBits())
                .putLong(nonce.getLeastSignificantBits());
        try {
            sealed.put(cipher(Cipher.ENCRYPT_MODE, linkId, sealed.array()).doFinal(plain));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot encrypt with AES-GCM", e);
        }
        return Base64.getEncoder().encodeToString(sealed.array());
    }

    /// Decrypts the settings. Empty if they were sealed with another cluster key or for another link, or are damaged.
    public Optional<SourceConfig> open(String sealed, Uuid linkId) {
        if (sealed.isEmpty()) return Optional.of(SourceConfig.NONE);
        try {
            var bytes = Base64.getDecoder().decode(sealed);
            if (bytes.length < HEADER_BYTES + TAG_BYTES || bytes[0] != VERSION) return Optional.empty();
            var plain = cipher(Cipher.DECRYPT_MODE, linkId, bytes)
                    .doFinal(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
            return Optional.of(decode(ByteBuffer.wrap(plain)));
        } catch (AEADBadTagException | IllegalArgumentException _) {
            return Optional.empty(); // the JDK has no other way to say that the key or the Base64 is wrong
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot decrypt with AES-GCM", e);
        }
    }

    private Cipher cipher(int mode, Uuid linkId, byte[] header) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        var parameters = new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 1, NONCE_BYTES);
        cipher.init(mode, new SecretKeySpec(key.derive("link " + linkId), "AES"), parameters);
        return cipher;
    }

    private static byte[] encode(SourceConfig config) {
        var out = new ByteArrayOutputStream();
        config.values().forEach((name, value) -> {
            writeText(name, out);
            writeText(value, out);
        });
        return out.toByteArray();
    }

    private static void writeText(String text, ByteArrayOutputStream out) {
        var bytes = text.getBytes(UTF_8);
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        out.writeBytes(bytes);
    }

    private static SourceConfig decode(ByteBuffer in) {
        var values = new TreeMap<String, String>();
        while (in.hasRemaining()) values.put(readText(in), readText(in));
        return new SourceConfig(values);
    }

    private static String readText(ByteBuffer in) {
        var bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
