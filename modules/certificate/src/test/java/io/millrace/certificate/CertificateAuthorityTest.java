package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class CertificateAuthorityTest {

    private static final String PASSWORD = "changeit";
    private static final Duration VALIDITY = Duration.ofDays(365);

    private static final CertificateAuthority AUTHORITY = CertificateAuthority.ofCluster("millrace-token");
    /// The `ca.pem` that release 0.2 has written for the same token.
    private static final String RELEASED = """
            -----BEGIN CERTIFICATE-----
            MIIBfzCCASSgAwIBAgIBATAKBggqhkjOPQQDAjAkMSIwIAYDVQQDDBlNaWxscmFj
            ZSBjbHVzdGVyIDBjMTczZDE4MCAXDTI1MDEwMTAwMDAwMFoYDzk5OTkxMjMxMjM1
            OTU5WjAkMSIwIAYDVQQDDBlNaWxscmFjZSBjbHVzdGVyIDBjMTczZDE4MFkwEwYH
            KoZIzj0CAQYIKoZIzj0DAQcDQgAEa4+0ED00Okvlq4ue9ow/6TRxFINya8LynVSo
            dn6pa9KtL6NfgfZ2foNjmWH9N0jpnP4V9DqHB5A6V4sADG3r9KNFMEMwEgYDVR0T
            AQH/BAgwBgEB/wIBADAOBgNVHQ8BAf8EBAMCAgQwHQYDVR0OBBYEFAwXPRgjgEFJ
            iUTjjRodMZpujG6WMAoGCCqGSM49BAMCA0kAMEYCIQCbPHLKAgftYqO8oEDGblAO
            i33gjYN16Z8HpBMerePZGAIhAP2V+ixFJbZy76/eQZzQDJYXcZBmGrhRlGqWCV9M
            DjBz
            -----END CERTIFICATE-----
            """;

    private static final CertificateSubject SERVER =
            CertificateSubject.server("node 1", List.of("127.0.0.1", "::1", "localhost"));

    @Test
    void theAuthorityOfAClusterIsTheSameOnEveryNode() throws Exception {
        var issued = AUTHORITY.issue(SERVER, Instant.now(), VALIDITY).certificate();
        var sameToken = CertificateAuthority.ofCluster("millrace-token\n").certificate();
        issued.verify(sameToken.getPublicKey());
        assertEquals(issued.getIssuerX500Principal(), sameToken.getSubjectX500Principal());
        var otherToken = CertificateAuthority.ofCluster("millrace-other").certificate();
        assertNotEquals(issued.getIssuerX500Principal(), otherToken.getSubjectX500Principal());
        assertThrows(GeneralSecurityException.class, () -> issued.verify(otherToken.getPublicKey()));
    }

    /// Existing clusters would lose their authority if the computation changed.
    @Test
    void theNameOfAnAuthorityDoesNotChangeBetweenReleases() {
        assertEquals(
                "CN=Millrace cluster 0c173d18",
                AUTHORITY.certificate().getSubjectX500Principal().getName());
    }

    /// Firefox refuses a server that sends another certificate than it knows under that issuer and serial number.
    @Test
    void oneSerialNumberNamesOneCertificate() {
        assertEquals(
                AUTHORITY.certificate(),
                CertificateAuthority.ofCluster("millrace-token").certificate());
        assertNotEquals(BigInteger.ONE, AUTHORITY.certificate().getSerialNumber());
        assertTrue(CertificateAuthority.isCurrent(AUTHORITY.certificate()));
    }

    @Test
    void clientsThatTrustTheCertificateOfAnOlderReleaseAcceptNewServers() throws Exception {
        var released = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(RELEASED.getBytes(US_ASCII)));
        assertTrue(AUTHORITY.hasKeyOf(released));
        assertFalse(CertificateAuthority.isCurrent(released));
        var store = AUTHORITY.toTrustStore();
        store.setCertificateEntry("authority", released);
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var chain = AUTHORITY.issue(SERVER, Instant.now(), VALIDITY).chain().toArray(X509Certificate[]::new);
        ((X509TrustManager) trust.getTrustManagers()[0]).checkServerTrusted(chain, "ECDHE_ECDSA");
    }

    @Test
    void aTextIsRefusedIfItIsCutOffOrHasSeveralKeys() {
        var text = AUTHORITY.issue(SERVER, Instant.now(), VALIDITY).toPem();
        var cutOff = assertThrows(
                IllegalArgumentException.class, () -> CertifiedKey.parse(text.substring(0, text.length() - 50)));
        assertEquals("is incomplete: a line with BEGIN has no line with END", cutOff.getMessage());
        var other = AUTHORITY.issue(SERVER, Instant.now(), VALIDITY).toPem();
        var twoKeys = assertThrows(IllegalArgumentException.class, () -> CertifiedKey.parse(text + other));
        assertEquals("has 2 private keys; keep one", twoKeys.getMessage());
    }

    /// The computation has two cases, which random tokens reach equally often.
    @Test
    void everyTokenHasAnAuthority() throws Exception {
        long seed = new Random().nextLong();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int i = 0; i < 8; i++) {
            var certificate =
                    CertificateAuthority.ofCluster("token " + random.nextLong()).certificate();
            certificate.verify(certificate.getPublicKey());
        }
    }

    @Test
    void clientsThatTrustTheAuthorityConnectToTheHostsOfACertificate() throws Exception {
        try (var listener = listen(AUTHORITY.issue(SERVER, Instant.now(), VALIDITY))) {
            assertEquals("TLSv1.3", connect(listener, AUTHORITY));
            var other = CertificateAuthority.ofCluster("millrace-other");
            assertThrows(SSLException.class, () -> connect(listener, other));
        }
        var elsewhere = CertificateSubject.server("node 2", List.of("10.0.0.1", "localhost"));
        try (var listener = listen(AUTHORITY.issue(elsewhere, Instant.now(), VALIDITY))) {
            assertThrows(SSLException.class, () -> connect(listener, AUTHORITY));
        }
    }

    @Test
    void aCertificateIsForServersOrForClients() throws Exception {
        var client = AUTHORITY.issue(CertificateSubject.client("Ada, \"Countess\" #1"), Instant.now(), VALIDITY);
        var chain = new X509Certificate[] {client.certificate()};
        trusting(AUTHORITY).checkClientTrusted(chain, "EC");
        assertThrows(CertificateException.class, () -> trusting(AUTHORITY).checkServerTrusted(chain, "ECDHE_ECDSA"));
        assertEquals(
                new X500Principal("CN=Ada\\, \\\"Countess\\\" #1"),
                client.certificate().getSubjectX500Principal());
    }

    @Test
    void aRenewedCertificateHasTheSameSubjectAndANewPeriod() throws Exception {
        var first = AUTHORITY
                .issue(SERVER, Instant.parse("2026-01-01T00:00:00Z"), VALIDITY)
                .certificate();
        var renewed = AUTHORITY
                .issue(CertificateSubject.of(first), Instant.parse("2049-12-31T00:00:00Z"), VALIDITY)
                .certificate();
        assertEquals(first.getSubjectX500Principal(), renewed.getSubjectX500Principal());
        assertEquals(
                List.copyOf(first.getSubjectAlternativeNames()), List.copyOf(renewed.getSubjectAlternativeNames()));
        assertEquals(Instant.parse("2027-01-01T00:00:00Z"), first.getNotAfter().toInstant());
        assertEquals(
                Instant.parse("2050-12-31T00:00:00Z"), renewed.getNotAfter().toInstant());
        assertTrue(renewed.getSerialNumber().signum() > 0
                && !renewed.getSerialNumber().equals(first.getSerialNumber()));
    }

    @Test
    void theTextOfACertifiedKeyCanBeRead() {
        var issued = AUTHORITY.issue(SERVER, Instant.now(), VALIDITY);
        assertEquals(issued, CertifiedKey.parse("# server\n" + issued.toPem()));
        var onlyCertificate = CertifiedKey.toPem(issued.certificate());
        var error = assertThrows(IllegalArgumentException.class, () -> CertifiedKey.parse(onlyCertificate));
        assertEquals("has no private key", error.getMessage());
    }

    private static SSLServerSocket listen(CertifiedKey server) throws IOException, GeneralSecurityException {
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(server.toKeyStore(PASSWORD), PASSWORD.toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    /// The protocol on which a client that trusts the authority, and checks the host, agrees with the server.
    private static String connect(SSLServerSocket listener, CertificateAuthority authority) throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, new X509TrustManager[] {trusting(authority)}, null);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                var client =
                        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", listener.getLocalPort())) {
            var accepted = threads.submit(() -> {
                try (var server = (SSLSocket) listener.accept()) {
                    return server.getInputStream().read();
                }
            });
            var parameters = client.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            client.setSSLParameters(parameters);
            client.startHandshake();
            client.getOutputStream().write(7);
            assertEquals(7, accepted.get());
            return client.getSession().getProtocol();
        }
    }

    private static X509TrustManager trusting(CertificateAuthority authority) throws GeneralSecurityException {
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authority.toTrustStore());
        return (X509TrustManager) trust.getTrustManagers()[0];
    }
}
