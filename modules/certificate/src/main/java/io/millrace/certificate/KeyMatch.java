package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;

/// Finds out whether a private and a public key are a pair. TLS libraries do not, until a handshake fails.
public final class KeyMatch {

    private static final byte[] PROBE = "do these keys belong together".getBytes(US_ASCII);

    private KeyMatch() {}

    /// Whether `publicKey` verifies what `key` signs.
    ///
    /// @throws GeneralSecurityException if the JDK cannot sign with `key`
    public static boolean matches(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey rsa)
            return publicKey instanceof RSAKey other && rsa.getModulus().equals(other.getModulus());
        var signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        signature.update(PROBE);
        var signed = signature.sign();
        try {
            signature.initVerify(publicKey);
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException _) {
            return false; // it has another type or size
        }
    }
}
