package io.millrace.node.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.config.ConfigValues;
import io.millrace.model.Clock;
import io.millrace.model.UserText;
import io.millrace.node.startup.StartupException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Keys and certificates with which no client could connect.
class KeyRenewalTest {

    private static final String PASSWORD = "changeit";
    private static final Instant START = Instant.parse("2030-01-10T00:00:00Z");
    private static final CertificateAuthority AUTHORITY = CertificateAuthority.ofCluster("a test");

    @TempDir
    private Path dir;

    private final CertifiedKey first = issue(0);
    private Instant now = START;
    private int files;

    private final Clock clock = new Clock() {
        @Override
        public long monotonicNs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return now.toEpochMilli();
        }
    };

    /// Valid from the day before until two days after.
    private static CertifiedKey issue(int day) {
        var subject = CertificateSubject.server("node", List.of("localhost"));
        return AUTHORITY.issue(subject, START.plus(Duration.ofDays(day)), Duration.ofDays(2));
    }

    private Map<String, String> save(String type, CertifiedKey key) throws Exception {
        var file = dir.resolve("store-" + files++);
        var settings = new HashMap<>(Map.of("ssl.keystore.type", type, "ssl.keystore.location", file.toString()));
        if (type.equals("PEM")) {
            Files.writeString(file, key.toPem());
            return settings;
        }
        var store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("node", key.key(), PASSWORD.toCharArray(), key.chain().toArray(X509Certificate[]::new));
        try (var out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        settings.put("ssl.keystore.password", PASSWORD);
        return settings;
    }

    private ListenerTls load(Map<String, String> settings) throws StartupException {
        return ListenerTls.load("SSL", ConfigValues.of(settings), clock);
    }

    private static void assertUses(CertifiedKey key, ListenerTls tls) {
        assertEquals(List.of(key.chain()), tls.keys().chains());
    }

    private void assertRefused(String type, CertifiedKey key, String reason) throws Exception {
        var settings = save(type, key);
        var tls = load(save(type, first));
        var problem = tls.findProblem(ConfigValues.of(settings)).orElse("");
        assertTrue(problem.contains(reason), problem);
        tls.renew(ConfigValues.of(settings));
        assertUses(first, tls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEM", "PKCS12", "JKS"})
    void theKeyMustBelongToTheCertificate(String type) throws Exception {
        var mixed = new CertifiedKey(first.key(), issue(0).chain());
        var reason = "does not belong to its certificate";
        var settings = save(type, mixed);
        var atStart = String.valueOf(
                assertThrows(StartupException.class, () -> load(settings)).getMessage());
        assertTrue(atStart.contains(reason), atStart);
        assertRefused(type, mixed, reason);
    }

    @ParameterizedTest
    @CsvSource({
        "PEM, -3, CN=node has expired at 2030-01-09T00:00:00Z",
        "JKS, -3, CN=node has expired",
        "PEM, 2, CN=node is not valid before 2030-01-11T00:00:00Z"
    })
    void theCertificateMustBeValidNow(String type, int day, String reason) throws Exception {
        assertRefused(type, issue(day), reason);
    }

    @Test
    void aNodeStartsWithAnExpiredCertificateAndRenewsIt() throws Exception {
        var tls = load(save("PEM", issue(-3)));
        tls.renew(ConfigValues.of(save("PEM", first)));
        assertUses(first, tls);
    }

    @Test
    void aCertificateIsUsedAsSoonAsItIsValid() throws Exception {
        var tls = load(save("PEM", first));
        var next = issue(2);
        var values = ConfigValues.of(save("PEM", next));
        tls.renew(values);
        assertUses(first, tls);
        now = START.plus(Duration.ofDays(1));
        tls.renew(values);
        assertUses(next, tls);
    }

    @Test
    void anExpiredCertificateInUseDoesNotPreventOtherChanges() throws Exception {
        var settings = save("PEM", first);
        var tls = load(settings);
        now = START.plus(Duration.ofDays(3));
        settings.put("ssl.enabled.protocols", "TLSv1.3");
        assertEquals(Optional.empty(), tls.findProblem(ConfigValues.of(settings)));
    }

    @Test
    void anotherNameNeedsPermission() throws Exception {
        var other = AUTHORITY.issue(CertificateSubject.server("other", List.of("other")), START, Duration.ofDays(2));
        for (boolean isAllowed : List.of(false, true)) {
            var permissions = Map.of("ssl.allow.san.changes", "true", "ssl.allow.dn.changes", "" + isAllowed);
            var before = save("PEM", first);
            before.putAll(permissions);
            var tls = load(before);
            var after = ConfigValues.of(save("PEM", other)).overriddenBy(permissions);
            assertEquals(isAllowed, tls.findProblem(after).isEmpty());
        }
    }

    @Test
    void aClientCertificateDoesNotReplaceThatOfTheServer() throws Exception {
        var settings = save("PEM", AUTHORITY.issue(CertificateSubject.client("node"), START, Duration.ofDays(2)));
        settings.put("ssl.allow.san.changes", "true");
        var lenient = save("PEM", first);
        lenient.put("ssl.allow.san.changes", "true");
        var problem = load(lenient).findProblem(ConfigValues.of(settings)).orElse("");
        assertTrue(problem.contains("does not allow servers"), problem);
    }

    @Test
    void aKeyStoreMustHaveAKey() throws Exception {
        var settings = save("PKCS12", first);
        try (var out = Files.newOutputStream(Path.of(String.valueOf(settings.get("ssl.keystore.location"))))) {
            AUTHORITY.toTrustStore().store(out, PASSWORD.toCharArray());
        }
        var message = String.valueOf(
                assertThrows(StartupException.class, () -> load(settings)).getMessage());
        assertTrue(message.contains("the key store has no private key"), message);
    }

    @Test
    void aFileMayHaveAnyOrderAndEncoding() throws Exception {
        var settings = save("PEM", first);
        var text = UserText.MARK
                + CertifiedKey.toPem(AUTHORITY.certificate())
                + first.toPem().replace("\n", "\r\n");
        Files.writeString(Path.of(String.valueOf(settings.get("ssl.keystore.location"))), text, UTF_16LE);
        assertUses(first, load(settings));
    }
}
