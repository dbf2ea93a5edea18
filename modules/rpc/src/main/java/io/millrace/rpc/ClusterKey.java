package io.millrace.rpc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.Uuid;

/// The secret that all nodes of a cluster share to authenticate each other. Its text form is the join token.
///
/// The token ends with a checksum, so that a copying error can be told from the key of another cluster. Scripts that
/// start a whole cluster choose the key themselves: then 64 hexadecimal digits are enough, as `openssl rand -hex 32`
/// prints them.
public final class ClusterKey {

    /// Length of an HMAC.
    static final int PROOF_BYTES = 32;

    private static final String PREFIX = "millrace-";
    private static final Pattern HEXADECIMAL = Pattern.compile("[0-9a-fA-F]{64}");
    private static final String ALGORITHM = "HmacSHA256";
    private static final int SECRET_BYTES = 32;
    private static final int TOKEN_BYTES = SECRET_BYTES + Integer.BYTES;
    private static final int TOKEN_CHARS = PREFIX.length() + TOKEN_BYTES / 3 * 4;

    private final byte[] secret;

    private ClusterKey(byte[] secret) {
        this.secret = secret;
    }

    /// Generates a new key.
    public static ClusterKey random(SecureRandom random) {
        var secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return new ClusterKey(secret);
    }

    /// Parses a join token, ignoring surrounding white space.
    ///
    /// @throws IllegalArgumentException when it is invalid; the message continues a sentence about the token ("has
    ///                                  12 characters") and never contains it
    public static ClusterKey parse(String token) {
        var text = token.strip();
        if (HEXADECIMAL.matcher(text).matches())
            return new ClusterKey(HexFormat.of().parseHex(text));
        if (!text.startsWith(PREFIX)) {
            throw new IllegalArgumentException("is not a join token: those begin with '" + PREFIX + "'");
        }
        if (text.length() != TOKEN_CHARS) {
            throw new IllegalArgumentException("has " + text.length() + " characters; a join token has " + TOKEN_CHARS);
        }
        var bytes = decode(text.substring(PREFIX.length()));
        var secret = Arrays.copyOf(bytes, SECRET_BYTES);
        if (ByteBuffer.wrap(bytes).getInt(SECRET_BYTES) != checksum(secret)) {
            throw new IllegalArgumentException("was not copied correctly: its checksum does not match");
        }
        return new ClusterKey(secret);
    }

    /// The join token. It is all that a node needs to join the cluster: protect it like a password.
    public String token() {
        var bytes = ByteBuffer.allocate(TOKEN_BYTES).put(secret).putInt(checksum(secret));
        return PREFIX + Base64.getUrlEncoder().encodeToString(bytes.array());
    }

    /// The token in the form that scripts choose: 64 hexadecimal digits, in lower case.
    public String hexadecimalToken() {
        return HexFormat.of().formatHex(secret);
    }

    /// Names this key in the metadata and in messages. It is no secret.
    public Uuid id() {
        var bytes = ByteBuffer.wrap(derive("id"));
        return new Uuid(bytes.getLong(), bytes.getLong());
    }

    /// A key of 32 bytes for another purpose. It reveals nothing about this key, or those for other purposes.
    public byte[] derive(String purpose) {
        return hmac(StandardCharsets.UTF_8.encode("derived key for " + purpose));
    }

    /// The HMAC of `message` with this key.
    byte[] hmac(ByteBuffer message) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret, ALGORITHM));
            mac.update(message);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support " + ALGORITHM, e);
        }
    }

    /// Compares in constant time.
    @Override
    public boolean equals(Object other) {
        return other instanceof ClusterKey key && MessageDigest.isEqual(secret, key.secret);
    }

    @Override
    public int hashCode() {
        return checksum(secret);
    }

    /// Does not contain the secret.
    @Override
    public String toString() {
        return "ClusterKey";
    }

    private static byte[] decode(String text) {
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("has characters that are not allowed in a join token", e);
        }
    }

    private static int checksum(byte[] secret) {
        var crc = new CRC32();
        crc.update(secret);
        return (int) crc.getValue();
    }
}
