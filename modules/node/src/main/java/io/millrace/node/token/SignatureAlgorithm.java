package io.millrace.node.token;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import java.util.stream.Stream;

/// The algorithms with which tokens may be signed (RFC 7518): those with public keys only. A token without a
/// signature, or with one that needs a shared secret, is never accepted.
enum SignatureAlgorithm {
    RS256("SHA256withRSA", 0),
    RS384("SHA384withRSA", 0),
    RS512("SHA512withRSA", 0),
    ES256("SHA256withECDSAinP1363Format", 256),
    ES384("SHA384withECDSAinP1363Format", 384),
    ES512("SHA512withECDSAinP1363Format", 521);

    private static final int MIN_RSA_BITS = 2048;

    private final String javaName;

    /// The size of the elliptic curve; 0 for RSA.
    private final int curveBits;

    SignatureAlgorithm(String javaName, int curveBits) {
        this.javaName = javaName;
        this.curveBits = curveBits;
    }

    static Optional<SignatureAlgorithm> find(String name) {
        return Stream.of(values())
                .filter(algorithm -> algorithm.name().equals(name))
                .findFirst();
    }

    /// Whether the key is one of this algorithm. Keys decide that, not tokens.
    boolean fits(PublicKey key) {
        return switch (key) {
            case RSAPublicKey rsa -> curveBits == 0 && rsa.getModulus().bitLength() >= MIN_RSA_BITS;
            case ECPublicKey ec -> ec.getParams().getCurve().getField().getFieldSize() == curveBits;
            default -> false;
        };
    }

    boolean verifies(PublicKey key, byte[] content, byte[] signature) {
        try {
            var verification = Signature.getInstance(javaName);
            verification.initVerify(key);
            verification.update(content);
            return verification.verify(signature);
        } catch (GeneralSecurityException _) {
            return false; // the signature is malformed
        }
    }
}
