package io.millrace.cli.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertifiedKey;
import io.millrace.cli.FakeBrokerWithoutController;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client whose settings lack what the listener needs fails at once, and not after its timeout.
class ListenerCheckTest {

    /// What a broker does with clients that have not logged in.
    private static final Set<ApiKeys> ONLY_VERSIONS = Set.of(ApiKeys.API_VERSIONS);

    @TempDir
    private Path dir;

    private static ServerSocketFactory tls(CertifiedKey certificate) throws Exception {
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(certificate.toKeyStore("secret"), "secret".toCharArray());
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getServerSocketFactory();
    }

    /// Returns the error message and its hint.
    ///
    /// @param settings the lines of the client's file, as `name=value`
    private static String refusal(FakeBrokerWithoutController node, String... settings) {
        var properties = new HashMap<String, Object>(Map.of("bootstrap.servers", node.address()));
        for (var setting : settings) properties.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        var file = settings.length == 0 ? null : Path.of("client.properties");
        var check =
                new ListenerCheck(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()), file, 60_000);
        var refusal = assertThrows(CommandException.class, () -> check.requireAccess(properties));
        assertEquals(ExitCode.UNREACHABLE, refusal.exitCode());
        return refusal.getMessage() + "\n" + refusal.hint();
    }

    @Test
    void aListenerMayNeedTls() throws Exception {
        try (var node = new FakeBrokerWithoutController(tls(CertificateAuthority.selfSigned("test")), _ -> true)) {
            var forgotten = refusal(node);
            assertTrue(forgotten.contains("uses TLS, and --command-config is missing"), forgotten);
            var incomplete = refusal(node, "security.protocol=SASL_PLAINTEXT");
            assertTrue(incomplete.contains("client.properties lacks that"), incomplete);
            assertTrue(incomplete.contains("security.protocol=SASL_SSL"), incomplete);
        }
    }

    @Test
    void aListenerMayNeedALogin() throws Exception {
        try (var node = new FakeBrokerWithoutController(ServerSocketFactory.getDefault(), ONLY_VERSIONS::contains)) {
            var forgotten = refusal(node);
            assertTrue(forgotten.contains("needs a login, and --command-config is missing"), forgotten);
        }
        var certificate = CertificateAuthority.selfSigned("test");
        Files.writeString(dir.resolve("ca.pem"), CertifiedKey.toPem(certificate.certificate()));
        try (var node = new FakeBrokerWithoutController(tls(certificate), ONLY_VERSIONS::contains)) {
            var incomplete = refusal(
                    node,
                    "security.protocol=SSL",
                    "ssl.truststore.type=PEM",
                    "ssl.truststore.location=" + dir.resolve("ca.pem"),
                    "ssl.endpoint.identification.algorithm=");

            assertTrue(incomplete.contains("needs a login, and"), incomplete);
            assertTrue(incomplete.contains("security.protocol=SASL_SSL"), incomplete);
        }
    }

    /// New users type their first command in the directory where they started the node.
    @Test
    void theSettingsOfTheAdministratorAreFound() throws Exception {
        assertEquals(Optional.empty(), ListenerCheck.administratorSettings(dir));
        Files.createDirectory(dir.resolve("data"));
        var file = Files.writeString(dir.resolve("data/admin.properties"), "");
        assertEquals(Optional.of(file), ListenerCheck.administratorSettings(dir));
    }
}
