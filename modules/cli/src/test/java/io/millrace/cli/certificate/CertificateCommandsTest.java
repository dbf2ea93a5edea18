package io.millrace.cli.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.CliRun;
import io.millrace.cli.command.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateCommandsTest {

    private static final String TOKEN = "millrace-token-of-a-test-that-nobody-can-guess";

    @TempDir
    private Path dir;

    @Test
    void aCertificateIsIssuedAndRenewedForTheSameNames() throws Exception {
        Files.writeString(dir.resolve("cluster.key"), TOKEN + "\nbegun here as node 1\n");
        var file = dir.resolve("web.pem");
        var options = new String[] {"--data", dir.toString(), "--out", file.toString(), "--host", "example.org"};
        run(ExitCode.OK, List.of("cert", "issue", "web"), options);
        var issued = CertifiedKey.parse(Files.readString(file));
        assertEquals(
                CertificateSubject.server("web", List.of("example.org")), CertificateSubject.of(issued.certificate()));
        issued.certificate()
                .verify(CertificateAuthority.ofCluster(TOKEN).certificate().getPublicKey());

        var again = run(ExitCode.FAILED, List.of("cert", "issue", "web"), options);
        assertTrue(again.err().contains("millrace cert renew"), again.err());
        run(ExitCode.OK, List.of("cert", "renew", file.toString()), "--data", dir.toString());
        var renewed = CertifiedKey.parse(Files.readString(file));
        assertNotEquals(issued.certificate(), renewed.certificate());
        assertEquals(CertificateSubject.of(issued.certificate()), CertificateSubject.of(renewed.certificate()));
    }

    /// Clients that trust the other issuer would refuse the new certificate.
    @Test
    void onlyCertificatesOfTheClusterAreRenewed() throws Exception {
        Files.writeString(dir.resolve("cluster.key"), TOKEN + "\nbegun here as node 1\n");
        var file = dir.resolve("web.pem");
        var other = CertificateAuthority.ofCluster("another " + TOKEN)
                .issue(CertificateSubject.server("web", List.of("example.org")), Instant.now(), Duration.ofDays(9))
                .toPem();
        Files.writeString(file, other);
        var refused = run(ExitCode.FAILED, List.of("cert", "renew", file.toString()), "--data", dir.toString());
        assertTrue(refused.err().contains("--data DIR"), refused.err());
        assertEquals(other, Files.readString(file));
    }

    @Test
    void aRenewedFileCanBeReadByTheSameUsers() throws Exception {
        Files.writeString(dir.resolve("cluster.key"), TOKEN + "\nbegun here as node 1\n");
        var file = dir.resolve("web.pem");
        run(ExitCode.OK, List.of("cert", "issue", "web"), "--data", dir.toString(), "--out", file.toString());
        var permissions = PosixFilePermissions.fromString("rw-r-----");
        Files.setPosixFilePermissions(file, permissions);
        run(ExitCode.OK, List.of("cert", "renew", file.toString()), "--data", dir.toString());
        assertEquals(permissions, Files.getPosixFilePermissions(file));
    }

    @Test
    void aDirectoryWithoutANodeIsAnError() {
        run(ExitCode.NOT_FOUND, List.of("cert", "issue", "web"), "--data", dir.toString());
    }

    private static CliRun run(int exitCode, List<String> command, String... options) {
        var words = new ArrayList<>(command);
        words.addAll(List.of(options));
        return CliRun.of(words.toArray(String[]::new)).exits(exitCode);
    }
}
