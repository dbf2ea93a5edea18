package io.millrace.http;

import io.millrace.config.ConfigValues;
import io.millrace.config.TelemetrySettings;
import io.millrace.model.metrics.Metrics;
import io.millrace.wire.BuildInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the metrics of a node and its clients to an OpenTelemetry collector, with OTLP over HTTP, on a thread of
/// its own.
///
/// Sums are cumulative, so nothing is queued or repeated: the next request makes up for a request that has failed.
public final class OtlpExporter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PrometheusMetrics metrics;
    private final Map<String, String> resource;
    private final URI endpoint;
    private final HttpRequest.Builder request;
    private final Duration interval;
    private final Metrics.Counter failures;
    private final long startNs = wallNs();
    private final Thread thread = Thread.ofPlatform().name("otlp").daemon().unstarted(this::run);

    private OtlpExporter(ConfigValues settings, PrometheusMetrics metrics, Map<String, String> resource) {
        this.metrics = metrics;
        this.resource = resource;
        var named = URI.create(settings.get(TelemetrySettings.OTLP_ENDPOINT));
        endpoint = named.getPath().length() > 1 ? named : named.resolve("/v1/metrics");
        request = HttpRequest.newBuilder(endpoint)
                .header("Content-Type", "application/x-protobuf")
                .header("Content-Encoding", "gzip");
        for (var header : settings.get(TelemetrySettings.OTLP_HEADERS).split(",", -1)) {
            if (header.isBlank()) continue;
            // checked here, because the message of the JDK would quote the secret
            if (!header.matches(" *[\\w-]+ *=[ -~]+"))
                throw new IllegalArgumentException(
                        TelemetrySettings.OTLP_HEADERS.name() + " must be NAME=VALUE, separated by commas");
            var parts = header.split("=", 2);
            request.header(parts[0].trim(), parts[1].trim());
        }
        interval = settings.get(TelemetrySettings.OTLP_INTERVAL);
        failures = metrics.counter("millrace_otlp_failures_total", "Exports that the collector has not accepted.");
    }

    /// @param settings they name a collector
    /// @throws IllegalArgumentException if the address or a header is invalid
    public static OtlpExporter start(ConfigValues settings, PrometheusMetrics metrics, String clusterId, int nodeId) {
        var exporter = new OtlpExporter(
                settings,
                metrics,
                Map.of(
                        "service.name",
                        "millrace",
                        "service.namespace",
                        clusterId,
                        "service.instance.id",
                        Integer.toString(nodeId),
                        "service.version",
                        BuildInfo.CURRENT.version()));
        exporter.thread.start();
        return exporter;
    }

    private void run() {
        try {
            Thread.sleep(interval); // the client is created afterwards, so that the node starts as fast as ever
            var client =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            try {
                exportRepeatedly(client);
            } finally {
                client.shutdownNow();
            }
        } catch (InterruptedException _) {
            LOG.debug("the export of metrics ends");
        }
    }

    private void exportRepeatedly(HttpClient client) throws InterruptedException {
        boolean wasFailing = false;
        while (true) {
            var problem = export(client);
            if (problem.isPresent()) {
                failures.add(1);
                if (!wasFailing)
                    LOG.warn(
                            "cannot send metrics to {}: {}; check that the collector takes OTLP over HTTP there",
                            endpoint,
                            problem.get());
            } else if (wasFailing) {
                LOG.info("metrics are sent to {} again", endpoint);
            }
            wasFailing = problem.isPresent();
            Thread.sleep(interval);
        }
    }

    /// Returns why the export has failed.
    private Optional<String> export(HttpClient client) throws InterruptedException {
        try {
            var post = request.copy()
                    .POST(HttpRequest.BodyPublishers.ofByteArray(body()))
                    .build();
            var response = client.sendAsync(post, HttpResponse.BodyHandlers.discarding());
            try {
                int status =
                        response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).statusCode();
                return status / 100 == 2 ? Optional.empty() : Optional.of("status " + status);
            } finally {
                response.cancel(true);
            }
        } catch (ExecutionException e) {
            return Optional.of(String.valueOf(e.getCause()));
        } catch (IOException | TimeoutException | RuntimeException e) {
            return Optional.of(e.toString());
        }
    }

    private byte[] body() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(new OtlpEncoder(startNs, wallNs()).encode(metrics.scrape(), resource));
        }
        return bytes.toByteArray();
    }

    private static long wallNs() {
        return TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
    }

    /// Does not wait for the collector.
    @Override
    public void close() {
        thread.interrupt();
    }
}
