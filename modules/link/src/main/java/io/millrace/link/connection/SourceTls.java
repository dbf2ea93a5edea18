package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.certificate.CertifiedKey;
import io.millrace.net.TlsClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// The TLS settings of a link. Keys and certificates are decoded for the first connection, since that is slow.
final class SourceTls {

    static final String TRUSTED = "ssl.truststore.certificates";
    private static final String KEY = "ssl.keystore.key";
    private static final String CHAIN = "ssl.keystore.certificate.chain";
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /// The key store exists only in memory, but needs a password.
    private static final String STORE_PASSWORD = "link";

    /// Empty for the authorities that the JDK trusts.
    private final String trusted;

    /// Empty without a client certificate.
    private final String keyAndChain;

    private final String keyPassword;
    private final boolean checksHostName;
    private final List<String> protocols;
    private final List<String> cipherSuites;

    /// Guarded by `this`, which only background threads lock.
    private @Nullable SSLContext context;

    SourceTls(SourceSettings settings) {
        refuseFile(settings, "ssl.truststore", TRUSTED);
        refuseFile(settings, "ssl.keystore", KEY + " and " + CHAIN);
        trusted = pem(settings, TRUSTED, "CERTIFICATE");
        var key = pem(settings, KEY, "PRIVATE KEY");
        var chain = pem(settings, CHAIN, "CERTIFICATE");
        if (key.isEmpty() != chain.isEmpty())
            throw new IllegalArgumentException("a client certificate needs both %s and %s".formatted(KEY, CHAIN));
        keyAndChain = (key + "\n" + chain).strip();
        keyPassword = settings.text("ssl.key.password");
        checksHostName = !settings.oneOf("ssl.endpoint.identification.algorithm", List.of("https", ""))
                .isEmpty();
        var newest = settings.oneOf("ssl.protocol", List.of("TLS", "TLSv1.3", "TLSv1.2"));
        var enabled = settings.list("ssl.enabled.protocols");
        protocols = PROTOCOLS.stream()
                .skip(newest.equals("TLSv1.2") ? 1 : 0)
                .filter(one -> enabled.isEmpty() || enabled.contains(one))
                .toList();
        if (protocols.isEmpty())
            throw new IllegalArgumentException("ssl.enabled.protocols and ssl.protocol must allow TLSv1.2 or TLSv1.3");
        cipherSuites = settings.list("ssl.cipher.suites");
    }

    /// Not for event loops.
    synchronized TlsClient client(String host) throws IOException, GeneralSecurityException {
        if (context == null) {
            var created = SSLContext.getInstance("TLS");
            created.init(keyManagers(), trustManagers(), null);
            context = created;
        }
        return new TlsClient(context, host, checksHostName, protocols, cipherSuites);
    }

    private KeyManager[] keyManagers() throws GeneralSecurityException {
        if (keyAndChain.isEmpty()) return new KeyManager[0];
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        try {
            factory.init(
                    CertifiedKey.parse(keyAndChain, keyPassword).toKeyStore(STORE_PASSWORD),
                    STORE_PASSWORD.toCharArray());
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("%s with %s %s".formatted(KEY, CHAIN, e.getMessage()), e);
        }
        return factory.getKeyManagers();
    }

    private TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted.isEmpty() ? null : trustStore());
        return factory.getTrustManagers();
    }

    private KeyStore trustStore() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        // A properties file joins the lines of a value, and the JDK needs the markers on lines of their own.
        var lines = trusted.replaceAll("\\s?(-----(BEGIN|END) CERTIFICATE-----)\\s?", "\n$1\n")
                .strip();
        try {
            for (var certificate : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(lines.getBytes(UTF_8))))
                store.setCertificateEntry("trusted-" + store.size(), certificate);
        } catch (CertificateException e) {
            throw new CertificateException(TRUSTED + " is damaged: " + e.getMessage(), e);
        }
        return store;
    }

    private static void refuseFile(SourceSettings settings, String store, String instead) {
        if (!settings.text(store + ".location").isEmpty())
            throw new IllegalArgumentException(
                    "%s.location names a file, which the nodes do not read; put its PEM text into %s"
                            .formatted(store, instead));
        settings.oneOf(store + ".type", List.of("PEM"));
    }

    private static String pem(SourceSettings settings, String name, String label) {
        var text = settings.text(name);
        if (text.isEmpty() || text.contains(label + "-----")) return text;
        throw new IllegalArgumentException("%s is no PEM text: it lacks -----BEGIN %s-----".formatted(name, label));
    }
}
