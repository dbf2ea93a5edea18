package io.millrace.net;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// A new certificate for 127.0.0.1, which server and clients trust.
final class TestCertificate {

    private static final String PASSWORD = "changeit";

    private final SSLContext context;

    private TestCertificate(SSLContext context) {
        this.context = context;
    }

    static TestCertificate create() throws GeneralSecurityException {
        var authority = CertificateAuthority.ofCluster("a test");
        var store = authority
                .issue(CertificateSubject.server("localhost", List.of("127.0.0.1")), Instant.now(), Duration.ofDays(1))
                .toKeyStore(PASSWORD);
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authority.toTrustStore());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return new TestCertificate(context);
    }

    /// A server engine for TLS 1.2 and 1.3.
    SSLEngine serverEngine(InetSocketAddress remoteAddress) {
        var engine = context.createSSLEngine(remoteAddress.getHostString(), remoteAddress.getPort());
        engine.setUseClientMode(false);
        return engine;
    }

    /// A client of the protocol version, over a connected socket. The handshake begins with the first access.
    TestServer.Peer client(Socket socket, String protocol) throws IOException {
        var address = (InetSocketAddress) socket.getRemoteSocketAddress();
        var tls = (SSLSocket)
                context.getSocketFactory().createSocket(socket, address.getHostString(), address.getPort(), true);
        tls.setEnabledProtocols(new String[] {protocol});
        return new TestServer.Peer(tls);
    }
}
