package io.millrace.node.listener;

import io.millrace.broker.CertificateFrameHandler;
import io.millrace.config.ConfigValues;
import io.millrace.config.HostPort;
import io.millrace.config.ListenerSpec;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.Clock;
import io.millrace.model.system.Errno;
import io.millrace.model.system.SetupQueue;
import io.millrace.net.ConnectionRates;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.node.startup.CloseableStack;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.tls.ListenerTls;
import io.millrace.node.tls.OwnCertificate;
import io.millrace.node.token.SavedKeys;
import io.millrace.request.login.PasswordChecks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The listeners for Kafka clients. Their addresses are checked and fixed at the beginning of startup; they open
/// at its end, when the node can respond.
public final class KafkaListeners {

    /// A check takes about 10 ms.
    private static final int MAX_WAITING_LOGINS = 500;

    /// A listener and its address, in which port 0 is replaced by a free port.
    ///
    /// @param tls    null for a listener without TLS, and before [#loadOwnCertificate]
    /// @param logins null for a listener without SASL
    private record ResolvedListener(
            ListenerSpec spec,
            InetSocketAddress address,
            @Nullable ListenerTls tls,
            @Nullable ListenerLogins logins) {}

    private final List<ResolvedListener> listeners;

    private KafkaListeners(List<ResolvedListener> listeners) {
        this.listeners = listeners;
    }

    /// Determines the addresses, checks that they are free, and loads the certificates, except [OwnCertificate].
    ///
    /// @throws StartupException when an address is in use, a host is unknown, or a certificate is invalid
    public static KafkaListeners resolve(NodeConfig config, Clock clock) throws StartupException {
        var listeners = new ArrayList<ResolvedListener>();
        for (var spec : config.listeners().specs()) {
            boolean hasTls = spec.protocol().isEncrypted()
                    && !OwnCertificate.isUsedBy(spec.name(), config.values(), config.dataDir());
            var tls = hasTls ? ListenerTls.load(spec.name(), config.values()) : null;
            var logins = spec.protocol().hasLogin() ? ListenerLogins.read(config.values(), spec.name(), clock) : null;
            if (logins != null) ListenerLogins.checkFiles(logins.settings());
            listeners.add(new ResolvedListener(spec, resolveFree(spec), tls, logins));
        }
        return new KafkaListeners(listeners);
    }

    /// Whether a listener needs the certificate that this node issues to itself.
    public boolean needOwnCertificate() {
        return listeners.stream()
                .anyMatch(listener -> listener.spec().protocol().isEncrypted() && listener.tls() == null);
    }

    /// A copy that uses the certificate which this node has issued to itself.
    public KafkaListeners loadOwnCertificate(NodeConfig config) throws StartupException {
        var loaded = new ArrayList<ResolvedListener>();
        for (var listener : listeners) {
            boolean isMissing = listener.spec().protocol().isEncrypted() && listener.tls() == null;
            var tls = isMissing ? ListenerTls.load(listener.spec().name(), config.values()) : listener.tls();
            loaded.add(new ResolvedListener(listener.spec(), listener.address(), tls, listener.logins()));
        }
        return new KafkaListeners(loaded);
    }

    /// Reads the keys of identity providers, with which tokens are checked, and keeps them up to date.
    ///
    /// @param reader reads them; not an event loop
    public void startKeyRefresh(Path dataDir, Loop loop, Executor reader) throws InterruptedException {
        for (var listener : listeners) {
            var logins = listener.logins();
            if (logins != null && logins.keys() != null)
                logins.keys()
                        .start(SavedKeys.ofListener(dataDir, listener.spec().name()), loop, reader);
        }
    }

    /// Why clients could not log in with these settings; empty if they could. Reads files.
    public Optional<String> findLoginProblem(ConfigValues values) {
        for (var listener : listeners) {
            var logins = listener.logins();
            if (logins == null) continue;
            try {
                ListenerLogins.checkFiles(
                        ListenerLogins.changed(values, listener.spec().name(), logins.settings()));
            } catch (StartupException | IllegalArgumentException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return Optional.empty();
    }

    /// The TLS settings of the listeners that use TLS.
    public List<ListenerTls> tls() {
        return listeners.stream()
                .map(ResolvedListener::tls)
                .filter(Objects::nonNull)
                .toList();
    }

    private static InetSocketAddress resolveFree(ListenerSpec spec) throws StartupException {
        try {
            return resolveFree(spec.address());
        } catch (UnknownHostException e) {
            throw new StartupException(
                    "listener %s: unknown host %s"
                            .formatted(spec.name(), spec.address().host()),
                    e);
        } catch (IOException e) {
            throw bindFailure(spec.address().toString(), e);
        }
    }

    /// Checks that `address` can be bound, and returns its address; port 0 is replaced by a free port.
    ///
    /// @throws UnknownHostException when the host is unknown
    /// @throws IOException          when the address is in use, or does not belong to this machine
    public static InetSocketAddress resolveFree(HostPort address) throws IOException {
        var socketAddress = address.host().isEmpty()
                ? new InetSocketAddress(address.port())
                : new InetSocketAddress(address.host(), address.port());
        if (socketAddress.isUnresolved()) throw new UnknownHostException("unknown host " + address.host());
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(socketAddress);
            return new InetSocketAddress(socketAddress.getAddress(), probe.getLocalPort());
        }
    }

    /// Checks that no other listener has taken an address since [#resolve].
    public void requireFree() throws StartupException {
        for (var listener : listeners) resolveFree(listener.spec());
    }

    /// Opens the listeners. Closing the result closes them.
    ///
    /// @param rates  limits how fast clients may connect
    /// @param values the current settings of this node; called on any thread
    public AutoCloseable open(
            EventLoopGroup loops,
            BrokerRuntime broker,
            ConnectionRates rates,
            Supplier<ConfigValues> values,
            PasswordChecks checks)
            throws StartupException {
        var opened = new CloseableStack();
        for (var listener : listeners) {
            try {
                var handler = frameHandler(listener, broker, values, checks);
                var name = listener.spec().name();
                var address = listener.address();
                opened.push(loops.listenForClients(address, name, handler, listener.tls(), rates));
            } catch (IOException e) {
                opened.close();
                throw bindFailure(format(listener.address()), e);
            }
        }
        return opened;
    }

    /// Finds out who the clients are, in the way of the listener.
    private static FrameHandler frameHandler(
            ResolvedListener listener, BrokerRuntime broker, Supplier<ConfigValues> values, PasswordChecks checks) {
        var logins = listener.logins();
        if (logins != null) {
            var current = new CurrentLogins(listener.spec().name(), logins.settings(), values);
            return broker.saslFrameHandlers().apply(current, checks);
        }
        var tls = listener.tls();
        return tls == null
                ? broker.frameHandler()
                : new CertificateFrameHandler(broker.frameHandler(), tls::principal, tls::isReplaced);
    }

    /// @param isPermitted the value of `http.anonymous.ok`
    public AnonymousHttpClients anonymousHttpClients(boolean isPermitted) {
        var open = listeners.stream()
                .filter(listener -> listener.logins() == null
                        && (listener.tls() == null || !listener.tls().requiresCertificate()))
                .map(listener -> listener.address().getAddress())
                .toList();
        return new AnonymousHttpClients(open, open.size() < listeners.size(), isPermitted);
    }

    /// The logins of the listeners whose users may log in to the HTTP port too. A password must not be enough there
    /// if the listener also asks for a certificate, or serves only this machine while the node serves others.
    ///
    /// @param values the current settings of this node
    public List<CurrentLogins> loginsForHttp(boolean isHttpLocal, Supplier<ConfigValues> values) {
        boolean isAllLocal = isHttpLocal
                && listeners.stream()
                        .allMatch(listener -> listener.address().getAddress().isLoopbackAddress());
        var all = new ArrayList<CurrentLogins>();
        for (var listener : listeners) {
            var logins = listener.logins();
            if (logins == null || (listener.tls() != null && listener.tls().requiresCertificate())) continue;
            if (isAllLocal || !listener.address().getAddress().isLoopbackAddress())
                all.add(new CurrentLogins(listener.spec().name(), logins.settings(), values));
        }
        return all;
    }

    public String firstName() {
        return listeners.getFirst().spec().name();
    }

    /// The endpoints that the cluster advertises to clients for this node.
    ///
    /// @param defaultHost for listeners on all addresses, see `AdvertisedHost`
    public List<Endpoint> advertisedEndpoints(NodeConfig config, String defaultHost) {
        var endpoints = new ArrayList<Endpoint>();
        for (int i = 0; i < listeners.size(); i++) {
            var listener = listeners.get(i);
            var advertised = config.listeners().advertised().get(i);
            var host = advertised.host().isEmpty() ? defaultHost : advertised.host();
            int port = advertised.port() == 0 ? listener.address().getPort() : advertised.port();
            endpoints.add(new Endpoint(
                    advertised.listener(),
                    host,
                    port,
                    listener.spec().protocol().name()));
        }
        return endpoints;
    }

    /// The addresses as HOST:PORT, in the order of the settings.
    public List<String> addresses() {
        return listeners.stream().map(listener -> format(listener.address())).toList();
    }

    /// The first address, as a client on this machine can use it; one without TLS and login if there is any.
    public String localAddress() {
        var first = listeners.stream()
                .filter(listener -> listener.spec().protocol() == ListenerSpec.Protocol.PLAINTEXT)
                .findFirst()
                .orElse(listeners.getFirst())
                .address();
        return first.getAddress().isAnyLocalAddress() ? "127.0.0.1:" + first.getPort() : format(first);
    }

    /// HOST:PORT, with brackets around an IPv6 address.
    public static String format(InetSocketAddress address) {
        var host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    private static StartupException bindFailure(String address, IOException e) {
        if (Errno.isNamedIn(e, Errno.EADDRNOTAVAIL))
            return new StartupException(
                    "cannot listen on %s: this machine has no such address; choose another --listen".formatted(address),
                    e);
        return new StartupException(
                "cannot listen on %s (%s): is another broker running there? Stop it, or choose another --listen"
                        .formatted(address, e.getMessage()),
                e);
    }

    /// Orders the checks of passwords, and gives them half of the cores, so that clients that log in do not delay
    /// others. If too many wait, the oldest have to connect again.
    public static Executor passwordQueue(Executor threads, int cores, Clock clock) {
        return new SetupQueue(threads, Math.max(1, cores / 2), MAX_WAITING_LOGINS, clock::monotonicNs);
    }
}
