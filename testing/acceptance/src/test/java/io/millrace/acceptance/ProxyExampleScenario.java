package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.certificate.CertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's example for nginx in front of a node without logins.
@ExtendWith(SharedBroker.class)
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("commands")
class ProxyExampleScenario {

    private static final String HOST = "Host: millrace.example.com";
    private static final String TOPICS = "/api/v1/topics";

    private final int port = Ports.free();

    @TempDir
    private Path directory;

    @Test
    void theExampleServesItsOwnSiteOnly(BrokerProcess broker) throws Exception {
        HttpApi.of(broker).get("topics");
        var certificate = SecureBroker.createServerCertificate(CertificateAuthority.ofCluster("proxy"), directory);
        var manual = Files.readString(Path.of("..", "..", "docs", "reference", "security.md"));
        var example = manual.split("```nginx", -1)[1]
                .split("```", -1)[0]
                .replace("listen 443", "listen 127.0.0.1:" + port)
                .replace("/etc/nginx/millrace.pem", certificate.toString())
                .replace("127.0.0.1:9644", broker.httpUri("/").getAuthority());
        try (var _ = Nginx.start(example, port, directory)) {
            assertEquals("200", status(TOPICS, HOST));
            assertEquals("200", status("/subjects", HOST));
            assertEquals(
                    "200", status(TOPICS, HOST, "Origin: https://millrace.example.com", "Sec-Fetch-Site: same-origin"));
            assertEquals("403", status(TOPICS, HOST, "Origin: https://other.test", "Sec-Fetch-Site: cross-site"));
            assertEquals("421", status(TOPICS, "Host: other.test"));
            assertEquals("404", status("/metrics", HOST));
        }
    }

    private String status(String path, String... headers) {
        var command = new ArrayList<>(List.of(Programs.find("curl", "curl"), "https://127.0.0.1:" + port + path));
        command.addAll(List.of("-sS", "--cacert", "ca.pem", "-o", "body", "-w", "%{http_code}\\n"));
        for (var header : headers) command.addAll(List.of("-H", header));
        try (var curl = ChildProcess.start("curl", directory, command)) {
            return curl.awaitSuccess().lines().getFirst();
        }
    }
}
