package io.millrace.certificate;

import java.io.IOException;
import java.math.BigInteger;
import java.security.spec.ECPoint;

/// What the JDK cannot do with keys. It is public only because another class loader has its implementation.
public interface KeyOperations {

    /// The public key of a private key on the curve P-256.
    ECPoint publicPoint(BigInteger privateKey);

    /// A signature of ECDSA with P-256 and SHA-256 that is the same each time (RFC 6979), in DER.
    byte[] signRepeatably(BigInteger privateKey, byte[] content);

    /// Converts the PEM of a key that is in PKCS #1 or SEC 1, or encrypted, to PKCS #8 without encryption.
    ///
    /// @throws IOException if it is none of these, or the password is wrong
    byte[] toPkcs8(String pem, String password) throws IOException;
}
