package io.millrace.node.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnCertificateTest {

    private static final long START_MS = 1_800_000_000_000L;

    @TempDir
    private Path dir;

    private final ClusterKey key = ClusterKey.random(new SecureRandom());
    private long wallDays;
    private Duration uptime = Duration.ZERO;

    private String issue(ClusterKey key, String host, long afterDays) throws Exception {
        return issue(key, host, "", afterDays);
    }

    private String issue(ClusterKey key, String host, String moreHosts, long afterDays) throws Exception {
        var _ = start(key, host, moreHosts, afterDays);
        return Files.readString(OwnCertificate.file(dir));
    }

    private OwnCertificate start(ClusterKey key, String host, String moreHosts, long afterDays) throws Exception {
        wallDays = afterDays;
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
                return uptime.toNanos();
            }

            @Override
            public long wallMs() {
                return START_MS + Duration.ofDays(wallDays).toMillis();
            }
        };
        return OwnCertificate.issue(NodeConfig.of(settings), key, clock);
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

    @ParameterizedTest
    @ValueSource(ints = {-20_000, -730, -30, 300, 14_600})
    void itStaysValidForClientsAfterAStartWithAWrongClock(int days) throws Exception {
        issue(key, "10.0.0.1", 0);

        issue(key, "10.0.0.1", days);

        assertValidOn(0);
        assertValidOn(360);
    }

    @ParameterizedTest
    @ValueSource(ints = {-20_000, -730, 30, 14_600})
    void aFirstCertificateHealsWhenTheClockIsCorrected(int days) throws Exception {
        var certificate = start(key, "10.0.0.1", "", days);

        wallDays = 0;
        certificate.check();
        assertValidOn(0);

        uptime = Duration.ofHours(12);
        certificate.check();
        assertValidOn(0);
        assertShortEnoughForApple();
    }

    @Test
    void renewalsDoNotAddUp() throws Exception {
        for (int day = 0; day <= 1_000; day += 250) issue(key, "10.0.0.1", day);

        assertShortEnoughForApple();
    }

    private void assertShortEnoughForApple() throws Exception {
        var period = periods().getFirst();
        assertTrue(Duration.between(period.start(), period.end()).toDays() <= 825, period::toString);
    }

    private void assertValidOn(int day) throws Exception {
        var time = Instant.ofEpochMilli(START_MS).plus(Duration.ofDays(day));
        for (var period : periods())
            assertTrue(period.start().isBefore(time) && period.end().isAfter(time), period::toString);
    }

    /// Of the certificate and of its authority.
    private List<ValidityPeriod> periods() throws Exception {
        var chain =
                CertifiedKey.parse(Files.readString(OwnCertificate.file(dir))).chain();
        return chain.stream().map(ValidityPeriod::of).toList();
    }

    @Test
    void aDamagedFileIsReplaced() throws Exception {
        Files.writeString(OwnCertificate.file(dir), "damaged");
        assertEquals(2, CertifiedKey.parse(issue(key, "10.0.0.1", 0)).chain().size());
    }
}
