package io.millrace.node.http;

import io.millrace.config.HostPort;
import io.millrace.config.Listeners;
import io.millrace.config.ServerSettings;
import io.millrace.config.TelemetrySettings;
import io.millrace.config.TlsSettings;
import io.millrace.http.MonitoringServer;
import io.millrace.http.OtlpExporter;
import io.millrace.http.PrometheusMetrics;
import io.millrace.http.rest.RestApi;
import io.millrace.http.schemas.SchemaApi;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.model.system.Interruptions;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.StartupProgress;
import io.millrace.node.tls.ListenerTls;
import io.millrace.node.tls.OwnCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Starts the [MonitoringServer] on a thread of its own, in parallel to the rest of the startup, which does not
/// depend on it.
public final class MonitoringServerStartup implements AutoCloseable {

    /// The server, once it is open; empty if HTTP is turned off.
    private final CompletableFuture<Optional<MonitoringServer>> serverFuture;

    /// Null without TLS.
    private final @Nullable ListenerTls tls;

    private MonitoringServerStartup(
            CompletableFuture<Optional<MonitoringServer>> serverFuture, @Nullable ListenerTls tls) {
        this.serverFuture = serverFuture;
        this.tls = tls;
    }

    /// Starts to open the server.
    ///
    /// @throws StartupException when the certificates are invalid, or when the address is in use, as far as that
    ///     is known immediately
    public static MonitoringServerStartup open(NodeConfig config, PrometheusMetrics metrics, StartupProgress progress)
            throws StartupException {
        var address = config.httpListener();
        if (address.isEmpty())
            return new MonitoringServerStartup(CompletableFuture.completedFuture(Optional.empty()), null);
        checkFree(address.get());
        var tls = TlsSettings.isHttpEncrypted(config.values())
                ? ListenerTls.load(TlsSettings.HTTP, config.values())
                : null;
        var server = CompletableFuture.supplyAsync(
                () -> Optional.of(open(address.get(), tls, metrics, tokenOf(config), progress)),
                task -> Thread.ofPlatform().name("monitoring-startup").daemon().start(task));
        return new MonitoringServerStartup(server, tls);
    }

    /// Whether the server can only be opened after the node has issued its certificate.
    public static boolean needsOwnCertificate(NodeConfig config) {
        return TlsSettings.isHttpEncrypted(config.values())
                && OwnCertificate.isUsedBy(TlsSettings.HTTP, config.values(), config.dataDir());
    }

    /// Opens the server of `monitoring.listen`; empty if it is off.
    public static Optional<MonitoringServer> openWithoutApis(
            NodeConfig config, PrometheusMetrics metrics, StartupProgress progress) throws StartupException {
        var address = Listeners.monitoringAddress(config.values());
        if (address.isEmpty()) return Optional.empty();
        try {
            return Optional.of(MonitoringServer.openWithoutApis(
                    address.get().host(), address.get().port(), metrics, tokenOf(config), progress));
        } catch (IOException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    /// Starts to send the metrics to a collector; empty if the settings name none.
    public static Optional<OtlpExporter> startExport(NodeConfig config, PrometheusMetrics metrics, String clusterId)
            throws StartupException {
        if (config.values().get(TelemetrySettings.OTLP_ENDPOINT).isEmpty()) return Optional.empty();
        try {
            return Optional.of(OtlpExporter.start(config.values(), metrics, clusterId, config.nodeId()));
        } catch (IllegalArgumentException e) {
            throw new StartupException("cannot send metrics to the collector: " + e.getMessage(), e);
        }
    }

    /// The TLS settings of the server; empty without TLS.
    public Optional<ListenerTls> tls() {
        return Optional.ofNullable(tls);
    }

    /// See [MonitoringServer#watch].
    public void watch(Interruptions interruptions) {
        var _ = serverFuture.thenAccept(server -> server.ifPresent(open -> open.watch(interruptions)));
    }

    /// Serves the REST API, as soon as the server is open.
    public void serve(RestApi api) {
        var _ = serverFuture.thenAccept(server -> server.ifPresent(open -> open.serve(api)));
    }

    /// Serves the console's login, as soon as the server is open.
    public void serve(SingleSignOn login) {
        var _ = serverFuture.thenAccept(server -> server.ifPresent(open -> open.serve(login)));
    }

    /// Serves the schema registry, as soon as the server is open.
    public void serve(SchemaApi api) {
        var _ = serverFuture.thenAccept(server -> server.ifPresent(open -> open.serve(api)));
    }

    private static String tokenOf(NodeConfig config) {
        return config.values().get(ServerSettings.MONITORING_TOKEN).strip();
    }

    private static void checkFree(HostPort address) throws StartupException {
        try {
            KafkaListeners.resolveFree(address);
        } catch (IOException e) {
            throw new StartupException(
                    "cannot serve HTTP on %s (%s): is another program listening there? Choose another --http, or 'off'"
                            .formatted(address, e.getMessage()),
                    e);
        }
    }

    private static MonitoringServer open(
            HostPort address,
            @Nullable ListenerTls tls,
            PrometheusMetrics metrics,
            String token,
            StartupProgress progress) {
        try {
            return MonitoringServer.open(address.host(), address.port(), tls, metrics, token, progress);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /// Waits until the server is open. Returns its URL; empty if HTTP is turned off.
    public String url() throws StartupException, InterruptedException {
        try {
            return serverFuture
                    .get()
                    .map(server -> (tls == null ? "http://" : "https://") + KafkaListeners.format(server.address()))
                    .orElse("");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UncheckedIOException io) {
                throw new StartupException(String.valueOf(io.getMessage()), io);
            }
            throw new IllegalStateException("the monitoring server could not be started", e);
        }
    }

    /// Waits until the server is open, and closes it. Does nothing if it could not be opened: [#url] reports that.
    @Override
    public void close() {
        serverFuture.exceptionally(_ -> Optional.empty()).join().ifPresent(MonitoringServer::close);
    }
}
