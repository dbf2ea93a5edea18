package io.millrace.certificate;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/// A private key, and the certificate that says whose it is.
///
/// Its PEM text has the key first and then the certificates. Kafka reads that with `ssl.keystore.type=PEM`, and
/// librdkafka with the same file as `ssl.key.location` and `ssl.certificate.location`.
///
/// @param key   the private key
/// @param chain the certificate of the key, followed by those of its issuers
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {

    public CertifiedKey {
        if (chain.isEmpty()) throw new IllegalArgumentException("a key without a certificate");
        chain = List.copyOf(chain);
    }

    /// The certificate of the key.
    public X509Certificate certificate() {
        return chain.getFirst();
    }

    /// The text that [#parse] reads. It is a secret.
    public String toPem() {
        return keyPem() + chainPem();
    }

    String keyPem() {
        return PemBlock.of("PRIVATE KEY", key.getEncoded()).text();
    }

    String chainPem() {
        return chain.stream().map(CertifiedKey::toPem).collect(Collectors.joining());
    }

    /// A certificate as text, which is no secret.
    public static String toPem(X509Certificate certificate) {
        try {
            return PemBlock.of("CERTIFICATE", certificate.getEncoded()).text();
        } catch (CertificateException e) {
            throw new IllegalArgumentException("a certificate that cannot be encoded", e);
        }
    }

    /// Reads a text whose key is not encrypted, such as that of [#toPem].
    public static CertifiedKey parse(String pem) {
        return parse(pem, "");
    }

    /// Reads a private key in PKCS #8, PKCS #1 or SEC 1, its certificate, and those of its issuers, in any order.
    ///
    /// @param password of the key; ignored if that is not encrypted
    /// @throws IllegalArgumentException when one of them is missing, or the key is not that of a certificate; the
    ///                                  message continues a sentence about the text ("has no private key") and does
    ///                                  not contain it
    public static CertifiedKey parse(String pem, String password) {
        return PemReader.read(pem, password);
    }

    /// A key store in memory with this key as its only entry, protected by `password`.
    public KeyStore toKeyStore(String password) {
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("key", key, password.toCharArray(), chain.toArray(X509Certificate[]::new));
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK cannot create a key store", e);
        }
    }
}
