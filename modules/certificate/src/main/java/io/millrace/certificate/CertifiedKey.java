package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A private key, and the certificate that says whose it is.
///
/// Its PEM text has the key first and then the certificates. Kafka reads that with `ssl.keystore.type=PEM`, and
/// librdkafka with the same file as `ssl.key.location` and `ssl.certificate.location`.
///
/// @param key   the private key, an elliptic curve key
/// @param chain the certificate of the key, followed by those of its issuers
public record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {

    private static final Pattern PEM_KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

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
        return pem("PRIVATE KEY", key.getEncoded())
                + chain.stream().map(CertifiedKey::toPem).collect(Collectors.joining());
    }

    /// A certificate as text, which is no secret.
    public static String toPem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalArgumentException("a certificate that cannot be encoded", e);
        }
    }

    /// Reads the text of [#toPem].
    ///
    /// @throws IllegalArgumentException when it is none; the message continues a sentence about the text ("has no
    ///                                  private key") and does not contain it
    public static CertifiedKey parse(String pem) {
        var matcher = PEM_KEY.matcher(pem);
        if (!matcher.find()) throw new IllegalArgumentException("has no private key");
        try {
            var encodedKey = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(matcher.group(1)));
            var certificates = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(
                            pem.substring(matcher.end()).getBytes(US_ASCII)));
            if (certificates.isEmpty()) throw new IllegalArgumentException("has no certificate after its private key");
            return new CertifiedKey(
                    KeyFactory.getInstance("EC").generatePrivate(encodedKey),
                    certificates.stream().map(X509Certificate.class::cast).toList());
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("is damaged: " + e.getMessage(), e);
        }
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

    private static String pem(String type, byte[] content) {
        return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted(type, BASE64.encodeToString(content));
    }
}
