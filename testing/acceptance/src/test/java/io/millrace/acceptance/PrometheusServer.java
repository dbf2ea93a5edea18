package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A Prometheus on the loopback address that scrapes nodes and evaluates alert rules.
final class PrometheusServer implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory = TempDirectories.createTemporary("prometheus");
    private final String address = "127.0.0.1:" + Ports.free();
    private final ChildProcess process;

    PrometheusServer(Path rules, BrokerProcess... nodes) throws IOException {
        var targets = Stream.of(nodes)
                .map(node -> "'" + node.httpUri("/").getAuthority() + "'")
                .toList();
        Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 2s, evaluation_interval: 2s}
                rule_files: ['%s']
                scrape_configs: [{job_name: millrace, static_configs: [{targets: %s}]}]
                """.formatted(rules.toAbsolutePath(), targets));
        process = ChildProcess.start(
                "prometheus",
                directory,
                List.of(
                        Programs.find("prometheus", "prometheus"),
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + address));
    }

    /// The labels of the series that a query returns.
    List<String> query(String expression) {
        return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8)).findValues("metric").stream()
                .map(JsonNode::toString)
                .toList();
    }

    /// Waits until every rule has been evaluated again, which must succeed.
    void awaitEvaluation() {
        var before = get("rules").findValuesAsText("lastEvaluation");
        Await.until(
                "an evaluation of the rules",
                () -> Collections.disjoint(before, get("rules").findValuesAsText("lastEvaluation")));
        assertEquals(Set.of("ok"), Set.copyOf(get("rules").findValuesAsText("health")), process::transcript);
    }

    private JsonNode get(String path) {
        process.awaitLines("its start", _ -> process.errorLines().toString().contains("Server is ready"));
        try (var in =
                URI.create("http://" + address + "/api/v1/" + path).toURL().openStream()) {
            return JSON.readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(process.transcript(), e);
        }
    }

    @Override
    public void close() {
        process.close();
        TempDirectories.delete(directory);
    }
}
