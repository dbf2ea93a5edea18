package io.millrace.net;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Encrypts connections whose two ends do not authenticate each other with certificates, see [Connection#encrypt].
///
/// TLS needs a certificate of the server all the same. So each process makes one for itself, which nobody checks.
/// Somebody between the two ends could therefore connect to both of them, but then these are two connections with
/// different keying material ([Connection#keyingMaterial]).
final class AnonymousTls {

    private static final String[] PROTOCOLS = {"TLSv1.3"};

    /// The fastest one of the JDK on processors with AES instructions.
    private static final String[] CIPHER_SUITES = {"TLS_AES_128_GCM_SHA256"};

    /// Created for the first connection, because many nodes have none.
    private static final class Context {

        static final SSLContext INSTANCE = create();

        private static SSLContext create() {
            try {
                var context = SSLContext.getInstance("TLS");
                var key = new OwnKey(CertificateAuthority.selfSigned("anonymous"));
                context.init(new KeyManager[] {key}, new TrustManager[] {new AnyCertificate()}, null);
                return context;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this JDK does not support TLS", e);
            }
        }
    }

    private AnonymousTls() {}

    /// An engine for one connection. The first call takes some time.
    static SSLEngine createEngine(boolean isClient) {
        var engine = Context.INSTANCE.createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setEnabledCipherSuites(CIPHER_SUITES);
        return engine;
    }

    /// Accepts every certificate: who the other end is has to be proved after the handshake.
    private static final class AnyCertificate implements X509TrustManager {

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /// The key of this process. Without a key store, which would take longer to create than the key.
    private static final class OwnKey extends X509ExtendedKeyManager {

        private static final String ALIAS = "own";

        private final CertifiedKey certifiedKey;

        OwnKey(CertifiedKey certifiedKey) {
            this.certifiedKey = certifiedKey;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return keyType.equals(certifiedKey.key().getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return certifiedKey.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return certifiedKey.key();
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return new String[0];
        }
    }
}
