package io.millrace.node.tls;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.PemSettings;
import io.millrace.config.ConfigValues;
import io.millrace.config.TlsSettings;
import io.millrace.http.server.ServerTls;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import io.millrace.net.TlsEngineFactory;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate, the trusted certificates and the other TLS settings of one listener. Kafka's own classes read
/// them, so they mean the same; [PemSettings] prepares PEM for them.
///
/// They are renewed while the node runs: after a change of the settings or of the files, new connections use the
/// new ones. If clients could not connect with these, the old ones stay in use.
public final class ListenerTls implements TlsEngineFactory, ServerTls {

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
    }

    private final String listener;

    private final Clock clock;

    /// The source that was tried last, valid or not. This and the next field are guarded by this object.
    private Source lastSource;

    /// What that source contains, if it is not in use because its certificate is not valid at this time.
    private @Nullable Loaded postponed;

    /// Read by the event loops, replaced by [#renew].
    private volatile Loaded loaded;

    /// What the settings and the files contain.
    ///
    /// @param principals makes the name of a user out of the name in a certificate
    /// @param settings   as Kafka's classes have got them
    private record Loaded(
            SslFactory engines,
            SslPrincipalMapper principals,
            Map<String, Object> settings,
            ServerKeys keys,
            ClientTrust clients) {}

    private ListenerTls(String listener, Clock clock, Source source, Loaded loaded) {
        this.listener = listener;
        this.clock = clock;
        this.lastSource = source;
        this.loaded = loaded;
    }

    /// A certificate that is not valid now is only reported: other nodes need the replicas of this one, and the
    /// certificate can be renewed while it runs.
    ///
    /// @throws StartupException when the settings or the files are invalid
    public static ListenerTls load(String listener, ConfigValues values) throws StartupException {
        return load(listener, values, new SystemClock());
    }

    static ListenerTls load(String listener, ConfigValues values, Clock clock) throws StartupException {
        var source = Source.read(values, listener);
        try {
            var loaded = loadSource(source);
            loaded.keys
                    .periodProblem(Instant.ofEpochMilli(clock.wallMs()))
                    .ifPresent(problem -> LOG.error(
                            "listener {}: {}, so clients refuse it; replace it, or correct the clock",
                            listener,
                            problem));
            return new ListenerTls(listener, clock, source, loaded);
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

    @Override
    public boolean trusts(SSLSession session) {
        return loaded.clients.trusts(session, clock.wallMs());
    }

    /// Whether an issuer is the authority of a cluster's token that the trust store no longer has. As in Kafka,
    /// other changes of the trust store end no connection.
    public boolean isReplaced(String issuer) {
        return CertificateAuthority.isOfCluster(issuer) && !loaded.clients.mayTrust(issuer);
    }

    /// The certificates that new connections get.
    ServerKeys keys() {
        return loaded.keys;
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

    /// Calls [#renew] repeatedly. Any thread.
    ///
    /// @param files  reads the files; not an event loop
    /// @param values the current settings of this node; called on any thread
    void startRenewal(Loop loop, Executor files, Supplier<ConfigValues> values) {
        loop.execute(() -> renewAndRepeat(loop, files, values));
    }

    private void renewAndRepeat(Loop loop, Executor files, Supplier<ConfigValues> values) {
        files.execute(() -> renew(values.get()));
        loop.schedule(CHECK_INTERVAL.toNanos(), () -> renewAndRepeat(loop, files, values));
    }

    /// Loads the certificates again if the settings or the files have changed. As in Kafka, the new certificate
    /// must be for the same names, unless a setting allows others.
    ///
    /// A certificate that is not valid yet is used as soon as it is.
    synchronized void renew(ConfigValues values) {
        var source = Source.read(values, listener);
        if (!source.equals(lastSource)) {
            lastSource = source;
            postponed = null;
            try {
                postponed = loadChanged(source);
                periodProblem(postponed).ifPresent(this::logRefusal);
            } catch (KafkaException e) {
                logRefusal(reason(e));
            }
        }
        if (postponed == null || periodProblem(postponed).isPresent()) return;
        loaded = postponed;
        postponed = null;
        LOG.info("listener {}: new connections use the changed certificates", listener);
    }

    private void logRefusal(String reason) {
        LOG.warn("listener {}: the changed certificates cannot be used, the old ones stay: {}", listener, reason);
    }

    /// Why new connections could not use these settings; empty if they could. Reads the files.
    Optional<String> findProblem(ConfigValues values) {
        Optional<String> problem;
        try {
            problem = periodProblem(loadChanged(Source.read(values, listener)));
        } catch (KafkaException e) {
            problem = Optional.of(reason(e));
        }
        return problem.map(reason -> "listener %s: %s".formatted(listener, reason));
    }

    /// A certificate that has expired while in use does not stand in the way of other changes.
    private Optional<String> periodProblem(Loaded changed) {
        if (changed.keys.equals(loaded.keys)) return Optional.empty();
        return changed.keys.periodProblem(Instant.ofEpochMilli(clock.wallMs()));
    }

    private Loaded loadChanged(Source source) {
        var changed = loadSource(source);
        loaded.engines.validateReconfiguration(changed.settings);
        if (loaded.keys.isForServers() && !changed.keys.isForServers())
            throw new ConfigException("the extended key usage of the certificate does not allow servers to use it");
        return changed;
    }

    /// @throws KafkaException when the settings or the files are invalid
    private static Loaded loadSource(Source source) {
        try {
            var texts = PemSettings.normalize(source.texts());
            var settings = BrokerSecurityConfigs.CONFIG_DEF.parse(texts);
            var created = new SslFactory(ConnectionMode.SERVER);
            created.configure(settings);
            created.createSslEngine("", 0); // finds unknown protocols and cipher suites
            var rules =
                    texts.getOrDefault(TlsSettings.PRINCIPAL_RULES.name(), TlsSettings.PRINCIPAL_RULES.defaultValue());
            var store = created.sslEngineFactory().keystore();
            var keys = store == null ? ServerKeys.NONE : ServerKeys.of(store, keyPassword(texts));
            var clients = new ClientTrust(
                    created.sslEngineFactory().truststore(),
                    String.valueOf(settings.get(SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG)));
            return new Loaded(created, SslPrincipalMapper.fromRules(rules), settings, keys, clients);
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /// Null for PEM, whose key was compared with its certificate when it was read.
    private static @Nullable String keyPassword(Map<String, String> texts) {
        var password =
                texts.getOrDefault(TlsSettings.KEY_PASSWORD.name(), texts.get(TlsSettings.KEYSTORE_PASSWORD.name()));
        return password == null ? null : password.trim();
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
