package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.command.ExitCode;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands with files as Windows saves them: with a byte-order mark and CR LF.
@Timeout(60)
class UserFilesTest {

    @TempDir
    private Path dir;

    private String save(String name, String text, String encoding) throws IOException {
        var content = UserText.MARK + text.replace("\n", "\r\n");
        return Files.writeString(dir.resolve(name), content, Charset.forName(encoding))
                .toString();
    }

    /// Without its first line, the command would act on the cluster of the environment.
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void theFirstLineOfTheClientSettingsCounts(String encoding) throws Exception {
        var file = save("client.properties", "bootstrap.servers=named:x\n", encoding);
        var run = CliRun.of(
                Map.of("MILLRACE_BOOTSTRAP", "other:x"), new byte[0], "topic", "list", "--command-config", file);
        assertTrue(run.err().contains("'named:x' is not HOST:PORT"), run.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aFileOfArgumentsIsRefusedInsteadOfMisread(String encoding) throws Exception {
        var file = save("arguments", "--bootstrap named:x\n", encoding);
        var error = CliRun.of("topic", "list", "@" + file).exits(ExitCode.USAGE).err();
        assertTrue(error.contains("without a byte-order mark"), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aCopyOfTheClusterKeyHasTheSameAuthority(String encoding) throws Exception {
        save("cluster.key", "millrace-token\nbegun here as node 1\n", encoding);
        var file = dir.resolve("ann.pem");
        CliRun.of("cert", "issue", "ann", "--data", dir.toString(), "--out", file.toString())
                .exits(ExitCode.OK);
        var issued = Files.readString(file);
        assertEquals(
                CertificateAuthority.ofCluster("millrace-token").certificate(),
                CertifiedKey.parse(issued).chain().getLast());
        CliRun.of("cert", "renew", save("ann.pem", issued, encoding), "--data", dir.toString())
                .exits(ExitCode.OK);
    }

    @Test
    void theFilesThatTheClientSettingsNameAreReadAlike() throws Exception {
        var encoding = "UTF-16LE";
        var authority = CertificateAuthority.ofCluster("millrace-token");
        var key = authority.issue(
                CertificateSubject.server("node", List.of("127.0.0.1", "localhost")),
                Instant.now(),
                Duration.ofDays(1));
        var issuerFirst = CertifiedKey.toPem(authority.certificate()) + key.toPem();
        var settings = """
                security.protocol=${file:%s:protocol}
                config.providers=file
                config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                ssl.keystore.type=PEM
                ssl.keystore.location=%s
                """.formatted(
                        save("values.properties", "protocol=SSL\n", encoding),
                        save("ca.pem", CertifiedKey.toPem(authority.certificate()), encoding),
                        save("client.pem", issuerFirst, encoding));
        try (var node = new FakeBrokerWithoutController(tls(key), _ -> true)) {
            var file = save("client.properties", settings, encoding);
            CliRun.of("topic", "list", "--bootstrap", node.address(), "--command-config", file)
                    .exits(ExitCode.OK);
        }
    }

    private static ServerSocketFactory tls(CertifiedKey key) throws Exception {
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(key.toKeyStore("secret"), "secret".toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getServerSocketFactory();
    }
}
