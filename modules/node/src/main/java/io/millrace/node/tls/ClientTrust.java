package io.millrace.node.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the certificates of clients after their handshake, against one trust store. Any thread may use it.
final class ClientTrust {

    private static final Logger LOG = LoggerFactory.getLogger(ClientTrust.class);

    /// Under this name, a session has its latest [Acceptance].
    private static final String ACCEPTANCE = ClientTrust.class.getName();

    /// A successful check. It holds until the trust store is replaced, or a certificate of the client expires.
    private record Acceptance(ClientTrust by, long untilMs) {}

    private final X509TrustManager manager;

    /// @param store null for the trust store of the JDK
    ClientTrust(@Nullable KeyStore store, String algorithm) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(algorithm);
        factory.init(store);
        manager = (X509TrustManager) factory.getTrustManagers()[0];
    }

    /// Whether the certificate of the client is valid. True if it has none.
    boolean trusts(SSLSession session, long nowMs) {
        if (session.getValue(ACCEPTANCE) instanceof Acceptance(var by, long untilMs)
                && by.equals(this)
                && nowMs <= untilMs) return true;
        var chain = chainOf(session);
        if (chain.length == 0) return true;
        try {
            manager.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
        } catch (CertificateException e) {
            LOG.debug("the certificate of {} is no longer valid", chain[0].getSubjectX500Principal(), e);
            return false;
        }
        session.putValue(ACCEPTANCE, new Acceptance(this, nextExpiryMs(chain, nowMs)));
        return true;
    }

    /// Whether the trust store has the certificate of this issuer, or one that it has issued.
    boolean mayTrust(String issuer) {
        return Arrays.stream(manager.getAcceptedIssuers())
                .anyMatch(trusted -> trusted.getIssuerX500Principal().getName().equals(issuer));
    }

    private static X509Certificate[] chainOf(SSLSession session) {
        try {
            var chain = session.getPeerCertificates();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException _) {
            return new X509Certificate[0]; // the JDK has no other way to say that there is no certificate
        }
    }

    /// An accepted chain can have expired certificates: those of the trust store, and those that were not needed.
    private static long nextExpiryMs(X509Certificate[] chain, long nowMs) {
        return Arrays.stream(chain)
                .mapToLong(certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
                .filter(expiryMs -> expiryMs >= nowMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
