package io.millrace.node.tls;

import io.millrace.config.ConfigValues;
import io.millrace.config.TlsSettings;
import io.millrace.net.Loop;
import io.millrace.net.TlsEngineFactory;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate, the trusted certificates and the other TLS settings of one listener. Kafka's own classes read
/// them, so they mean the same.
///
/// They are renewed while the node runs: after a change of the settings or of the files, new connections use the
/// new ones. If these are invalid, the old ones stay in use.
public final class ListenerTls implements TlsEngineFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ListenerTls.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    /// What the engines are made from.
    ///
    /// @param texts      the settings that are set
    /// @param fileStates the state of the key store and of the trust store
    private record Source(Map<String, String> texts, List<String> fileStates) {

        static Source read(ConfigValues values, String listener) {
            return new Source(
                    TlsSettings.texts(values, listener),
                    List.of(
                            fileState(TlsSettings.get(values, listener, TlsSettings.KEYSTORE_LOCATION)),
                            fileState(TlsSettings.get(values, listener, TlsSettings.TRUSTSTORE_LOCATION))));
        }

        private static String fileState(String location) {
            if (location.isEmpty()) return "";
            try {
                var file = Path.of(location);
                return Files.getLastModifiedTime(file) + " " + Files.size(file);
            } catch (IOException | InvalidPathException e) {
                return e.toString();
            }
        }

        Map<String, Object> parse() {
            return BrokerSecurityConfigs.CONFIG_DEF.parse(texts);
        }
    }

    private final String listener;

    /// The source that was tried last, valid or not. Guarded by this object.
    private Source lastSource;

    /// Read by the event loops, replaced by [#renew].
    private volatile Loaded loaded;

    /// What the settings and the files contain.
    ///
    /// @param principals makes the name of a user out of the name in a certificate
    private record Loaded(SslFactory engines, SslPrincipalMapper principals) {}

    private ListenerTls(String listener, Source source, Loaded loaded) {
        this.listener = listener;
        this.lastSource = source;
        this.loaded = loaded;
    }

    /// @throws StartupException when the settings or the files are invalid
    public static ListenerTls load(String listener, ConfigValues values) throws StartupException {
        var source = Source.read(values, listener);
        try {
            return new ListenerTls(listener, source, loadSource(source));
        } catch (KafkaException e) {
            throw StartupException.usage("listener %s: %s".formatted(listener, reason(e)), e);
        }
    }

    @Override
    public SSLEngine createEngine(InetSocketAddress remoteAddress) {
        return createEngine(remoteAddress.getAddress().getHostAddress(), remoteAddress.getPort());
    }

    /// As the other method. Any thread.
    SSLEngine createEngine(String remoteHost, int remotePort) {
        return loaded.engines.createSslEngine(remoteHost, remotePort);
    }

    /// Whether every client needs a certificate.
    public boolean requiresCertificate() {
        return createEngine("", 0).getNeedClientAuth();
    }

    /// Who a client is.
    ///
    /// @param certificateName the distinguished name in its certificate; empty if it has none
    /// @throws IllegalArgumentException if no rule of the settings applies to the name
    public KafkaPrincipal principal(String certificateName) {
        if (certificateName.isEmpty()) return KafkaPrincipal.ANONYMOUS;
        try {
            return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, loaded.principals.getName(certificateName));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "%s has no rule for the certificate of '%s'"
                            .formatted(TlsSettings.PRINCIPAL_RULES.name(), certificateName),
                    e);
        }
    }

    /// Calls [#renew] repeatedly.
    ///
    /// @param files  reads the files; not an event loop
    /// @param values the current settings of this node; called on any thread
    void startRenewal(Loop loop, Executor files, Supplier<ConfigValues> values) {
        loop.schedule(CHECK_INTERVAL.toNanos(), () -> renewAndRepeat(loop, files, values));
    }

    private void renewAndRepeat(Loop loop, Executor files, Supplier<ConfigValues> values) {
        files.execute(() -> renew(values.get()));
        loop.schedule(CHECK_INTERVAL.toNanos(), () -> renewAndRepeat(loop, files, values));
    }

    /// Loads the certificates again if the settings or the files have changed. As in Kafka, the new certificate
    /// must be for the same names, unless a setting allows others.
    synchronized void renew(ConfigValues values) {
        var source = Source.read(values, listener);
        if (source.equals(lastSource)) return;
        lastSource = source;
        try {
            loaded = loadChanged(source);
            LOG.info("listener {}: new connections use the changed certificates", listener);
        } catch (KafkaException e) {
            LOG.warn(
                    "listener {}: the changed certificates cannot be used, the old ones stay: {}", listener, reason(e));
        }
    }

    /// Why new connections could not use these settings; empty if they could. Reads the files.
    Optional<String> findProblem(ConfigValues values) {
        try {
            loadChanged(Source.read(values, listener));
            return Optional.empty();
        } catch (KafkaException e) {
            return Optional.of("listener %s: %s".formatted(listener, reason(e)));
        }
    }

    private Loaded loadChanged(Source source) {
        var changed = loadSource(source);
        loaded.engines.validateReconfiguration(source.parse());
        return changed;
    }

    /// @throws KafkaException when the settings or the files are invalid
    private static Loaded loadSource(Source source) {
        try {
            var created = new SslFactory(ConnectionMode.SERVER);
            created.configure(source.parse());
            created.createSslEngine("", 0); // finds unknown protocols and cipher suites
            var rules = source.texts()
                    .getOrDefault(TlsSettings.PRINCIPAL_RULES.name(), TlsSettings.PRINCIPAL_RULES.defaultValue());
            return new Loaded(created, SslPrincipalMapper.fromRules(rules));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /// The messages of an exception and of its causes: the last one says what is wrong, the first one with what.
    private static String reason(Throwable failure) {
        var message = String.valueOf(failure.getMessage());
        var cause = failure.getCause();
        if (cause == null) return message;
        var inner = reason(cause);
        return message.contains(inner) ? message : message + ": " + inner;
    }
}
