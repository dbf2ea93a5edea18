package io.millrace.node.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.model.Clock;
import io.millrace.node.startup.NodeConfig;
import io.millrace.rpc.ClusterKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnCertificateTest {

    private static final long START_MS = 1_800_000_000_000L;

    @TempDir
    private Path dir;

    private final ClusterKey key = ClusterKey.random(new SecureRandom());

    private String issue(ClusterKey key, String host, long afterDays) throws Exception {
        return issue(key, host, "", afterDays);
    }

    private String issue(ClusterKey key, String host, String moreHosts, long afterDays) throws Exception {
        var settings = Map.of(
                "certificate.hosts",
                moreHosts,
                "log.dirs",
                dir.toString(),
                "listeners",
                "SASL_SSL://" + host + ":9092",
                "cluster.listen",
                "127.0.0.1:9093",
                "ssl.keystore.location",
                OwnCertificate.file(dir).toString());
        var clock = new Clock() {
            @Override
            public long monotonicNs() {
                return 0;
            }

            @Override
            public long wallMs() {
                return START_MS + Duration.ofDays(afterDays).toMillis();
            }
        };
        var _ = OwnCertificate.issue(NodeConfig.of(settings), key, clock);
        return Files.readString(OwnCertificate.file(dir));
    }

    @Test
    void itIsIssuedAgainOnlyWhenItIsOfNoUseAnyMore() throws Exception {
        var first = issue(key, "10.0.0.1", 0);
        assertEquals(
                List.of("10.0.0.1", "127.0.0.1", "localhost"),
                CertificateSubject.of(CertifiedKey.parse(first).certificate()).hosts());
        assertEquals(first, issue(key, "10.0.0.1", 200));
        var renewed = issue(key, "10.0.0.1", 300);
        assertNotEquals(first, renewed);
        var withOtherHost = issue(key, "10.0.0.2", 300);
        assertNotEquals(renewed, withOtherHost);
        assertNotEquals(withOtherHost, issue(ClusterKey.random(new SecureRandom()), "10.0.0.2", 300));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(OwnCertificate.file(dir))));
    }

    /// Clients may connect to a load balancer. A certificate with more names than necessary is kept: to find out
    /// names can take long, and a running listener accepts a new certificate only with the same names.
    @Test
    void itHasFurtherNamesAndKeepsThem() throws Exception {
        var first = issue(key, "10.0.0.1", "lb.example.org,10.0.0.9", 0);
        var hosts = List.of("10.0.0.1", "10.0.0.9", "127.0.0.1", "lb.example.org", "localhost");
        assertEquals(
                hosts,
                CertificateSubject.of(CertifiedKey.parse(first).certificate()).hosts());
        assertEquals(first, issue(key, "10.0.0.1", 0));
        var renewed = issue(key, "10.0.0.1", 300);
        assertNotEquals(first, renewed);
        assertEquals(
                hosts,
                CertificateSubject.of(CertifiedKey.parse(renewed).certificate()).hosts());
    }

    @Test
    void oneThatWasIssuedWhileTheClockWasAheadIsReplaced() throws Exception {
        assertNotEquals(issue(key, "10.0.0.1", 400), issue(key, "10.0.0.1", 0));
    }

    @Test
    void aDamagedFileIsReplaced() throws Exception {
        Files.writeString(OwnCertificate.file(dir), "damaged");
        assertEquals(2, CertifiedKey.parse(issue(key, "10.0.0.1", 0)).chain().size());
    }
}
