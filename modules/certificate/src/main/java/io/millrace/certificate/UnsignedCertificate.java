package io.millrace.certificate;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// What a certificate says: the part that its issuer signs (RFC 5280, section 4.1).
///
/// @param issuer     the name of the authority
/// @param subject    whom the certificate is for
/// @param key        the public key of the subject
/// @param serial     positive, and unique among the certificates of the issuer
/// @param start      from when it is valid
/// @param end        until when it is valid
/// @param extensions each from [#extension]
record UnsignedCertificate(
        X500Principal issuer,
        X500Principal subject,
        PublicKey key,
        BigInteger serial,
        Instant start,
        Instant end,
        List<byte[]> extensions) {

    private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.objectIdentifier("1.2.840.10045.4.3.2"));
    private static final BigInteger VERSION_3 = BigInteger.TWO;

    /// @param id       the object identifier of the extension
    /// @param critical whether a reader that does not know the extension has to refuse the certificate
    static byte[] extension(String id, boolean critical, byte[] value) {
        return critical
                ? Der.sequence(Der.objectIdentifier(id), Der.bool(true), Der.octetString(value))
                : Der.sequence(Der.objectIdentifier(id), Der.octetString(value));
    }

    /// @param issuerKey the private key of the issuer, on the curve P-256
    X509Certificate sign(PrivateKey issuerKey) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKey);
        signature.update(content());
        return withSignature(signature.sign());
    }

    /// The bytes to sign.
    byte[] content() {
        return Der.sequence(
                Der.explicit(0, Der.integer(VERSION_3)),
                Der.integer(serial),
                ECDSA_WITH_SHA256,
                issuer.getEncoded(),
                Der.sequence(Der.time(start), Der.time(end)),
                subject.getEncoded(),
                key.getEncoded(),
                Der.explicit(3, Der.sequence(extensions.toArray(byte[][]::new))));
    }

    /// @param signature of the [#content], with ECDSA and SHA-256
    X509Certificate withSignature(byte[] signature) throws GeneralSecurityException {
        var certificate = Der.sequence(content(), ECDSA_WITH_SHA256, Der.bitString(0, signature));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }
}
