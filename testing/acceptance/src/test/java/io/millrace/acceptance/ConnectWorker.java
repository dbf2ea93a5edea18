package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A worker of Kafka Connect in distributed mode, in a process of its own.
final class ConnectWorker implements AutoCloseable {

    static final String GROUP = "connect";

    private final String url = "http://127.0.0.1:" + Ports.free();
    private final ChildProcess process;

    ConnectWorker(ClientAccess cluster, Path directory) throws IOException {
        var settings = new ArrayList<>(List.of(
                "bootstrap.servers=" + cluster.bootstrap(),
                "group.id=" + GROUP,
                "listeners=" + url,
                "plugin.discovery=service_load",
                "offset.storage.partitions=2",
                "status.storage.partitions=2",
                "task.shutdown.graceful.timeout.ms=30000"));
        for (var part : List.of("key", "value"))
            settings.add(part + ".converter=org.apache.kafka.connect.storage.StringConverter");
        for (var store : List.of("config", "offset", "status"))
            settings.addAll(
                    List.of(store + ".storage.topic=connect-" + store, store + ".storage.replication.factor=1"));
        for (var client : List.of("", "producer.", "consumer.", "admin."))
            for (var line : cluster.securityLines()) settings.add(client + line);
        var file = Files.write(Files.createTempFile(directory, "worker", ".properties"), settings);
        process = ChildProcess.start(
                "connect",
                directory,
                List.of(
                        JavaHome.java(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dorg.slf4j.simpleLogger.logFile=System.out",
                        "-cp",
                        Programs.jars("kafka-connect") + "/*",
                        "org.apache.kafka.connect.cli.ConnectDistributed",
                        file.toString()));
    }

    /// Creates a connector that writes the lines of a file to a topic.
    void createFileSource(Path file, String topic) throws IOException, InterruptedException {
        awaitLog("Finished starting connectors and tasks");
        awaitLog("Kafka Connect started");
        var connector = Map.of("connector.class", "FileStreamSource", "file", file.toString(), "topic", topic);
        var request = HttpRequest.newBuilder(URI.create(url + "/connectors/file/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(Json.toJson(connector)))
                .build();
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertEquals(201, response.statusCode(), response.body());
        }
        awaitTask();
    }

    void awaitTask() {
        awaitLog("Source task finished initialization and start");
    }

    /// Waits until the worker has read its topics, and asks to join its group.
    void awaitJoining() {
        awaitLog("joining group");
    }

    boolean hasJoined() {
        return hasLogged("Successfully joined group");
    }

    /// Lets the worker store the positions of its tasks, and leave its group.
    void stop() {
        process.terminate();
        process.awaitExit(Await.DEFAULT_TIMEOUT);
    }

    private void awaitLog(String text) {
        process.awaitLines(text, _ -> hasLogged(text));
    }

    private boolean hasLogged(String text) {
        return process.lines().stream().anyMatch(line -> line.contains(text));
    }

    @Override
    public void close() {
        process.close();
    }
}
