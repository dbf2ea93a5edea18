package io.millrace.certificate;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;

/// Finds a private key and its chain of certificates in a PEM text, in whatever order it has them.
final class PemReader {

    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS", "DSA");

    private PemReader() {}

    /// See [CertifiedKey#parse(String, String)].
    static CertifiedKey read(String text, String password) {
        var blocks = PemBlock.allIn(text).stream().distinct().toList();
        try {
            var key = privateKey(blocks, password);
            var certificates = certificates(blocks);
            for (var certificate : certificates)
                if (KeyMatch.matches(key, certificate.getPublicKey()))
                    return new CertifiedKey(key, chain(certificate, certificates));
            throw new IllegalArgumentException("has a private key that does not belong to its certificate, "
                    + certificates.getFirst().getSubjectX500Principal().getName());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("is damaged: " + e.getMessage(), e);
        }
    }

    private static PrivateKey privateKey(List<PemBlock> blocks, String password) throws GeneralSecurityException {
        var keys = blocks.stream()
                .filter(block -> block.label().endsWith("PRIVATE KEY"))
                .toList();
        if (keys.isEmpty()) throw new IllegalArgumentException("has no private key");
        if (keys.size() > 1) throw new IllegalArgumentException("has %d private keys; keep one".formatted(keys.size()));
        var block = keys.getFirst();
        var encoded =
                new PKCS8EncodedKeySpec(block.label().equals("PRIVATE KEY") ? block.bytes() : toPkcs8(block, password));
        var failure = new InvalidKeySpecException("its private key is none of " + String.join(", ", KEY_TYPES));
        // only the encoding says which type it is, and the JDK does not tell
        for (var type : KEY_TYPES) {
            try {
                return KeyFactory.getInstance(type).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static byte[] toPkcs8(PemBlock block, String password) {
        boolean isEncrypted = !block.cipher().isEmpty() || block.label().startsWith("ENCRYPTED");
        if (isEncrypted && password.isEmpty())
            throw new IllegalArgumentException("has an encrypted private key; set ssl.key.password");
        try {
            return BouncyCastleLoader.operations().toPkcs8(block.text(), password);
        } catch (IOException e) {
            var message = isEncrypted
                    ? "has a private key that ssl.key.password does not decrypt"
                    : "has a private key that cannot be read (%s); convert it to PKCS #8: openssl pkey -in FILE"
                            .formatted(block.label());
            throw new IllegalArgumentException(message, e);
        }
    }

    private static List<X509Certificate> certificates(List<PemBlock> blocks) throws GeneralSecurityException {
        var factory = CertificateFactory.getInstance("X.509");
        var certificates = new ArrayList<X509Certificate>();
        for (var block : blocks) {
            if (!block.label().endsWith("CERTIFICATE")) continue;
            var certificate = (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes()));
            if (!certificates.contains(certificate)) certificates.add(certificate);
        }
        if (certificates.isEmpty()) throw new IllegalArgumentException("has no certificate for its private key");
        return certificates;
    }

    /// `first` and its issuers, one after the other. Other certificates are left out.
    private static List<X509Certificate> chain(X509Certificate first, List<X509Certificate> certificates) {
        var chain = new ArrayList<>(List.of(first));
        while (true) {
            var issuerName = chain.getLast().getIssuerX500Principal();
            var issuer = certificates.stream()
                    .filter(other -> !chain.contains(other)
                            && other.getSubjectX500Principal().equals(issuerName))
                    .findFirst();
            if (issuer.isEmpty()) return chain;
            chain.add(issuer.get());
        }
    }
}
