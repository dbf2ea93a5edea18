package io.millrace.node.tls;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.certificate.CertificateSubject;
import io.millrace.certificate.CertifiedKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.config.TlsSettings;
import io.millrace.disk.EditableFile;
import io.millrace.disk.local.LocalDisk;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate of a node whose settings have no other: the authority of the cluster issues it. It is the file
/// `server.pem` in the data directory, to which the settings of the listeners refer (`StartOptions`).
///
/// The node renews it in time. The listeners notice that the file has changed ([ListenerTls]).
public final class OwnCertificate {

    private static final Logger LOG = LoggerFactory.getLogger(OwnCertificate.class);

    private static final String FILE_NAME = "server.pem";
    private static final String COMMON_NAME = "millrace";
    private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration FILE_CHECK_INTERVAL = Duration.ofHours(12);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final Path file;

    /// What the certificate must be for. It may have more hosts.
    private final Set<String> hosts;

    /// Whether a listener is on all addresses, so that clients may also use the names of this machine.
    private final boolean isOnAllAddresses;

    private final Clock clock;

    /// The first issues the certificate. This and the next fields are guarded by this object: the main thread and
    /// the threads that renew the certificate share them.
    private List<CertificateAuthority> authorities;

    /// Of the file; null after a failed renewal.
    private @Nullable ValidityPeriod period;

    private long lastAttemptNs;

    private OwnCertificate(NodeConfig config, CertificateAuthority authority, Clock clock) throws StartupException {
        this.file = file(config.dataDir());
        this.authorities = List.of(authority);
        this.isOnAllAddresses = config.listeners().specs().stream()
                .anyMatch(listener -> listener.address().isWildcard());
        this.hosts = hosts(config, isOnAllAddresses);
        this.clock = clock;
    }

    public static Path file(Path dataDir) {
        return dataDir.toAbsolutePath().normalize().resolve(FILE_NAME);
    }

    /// Whether the settings of a listener refer to this certificate.
    public static boolean isUsedBy(String listener, ConfigValues values, Path dataDir) {
        return TlsSettings.get(values, listener, TlsSettings.KEYSTORE_LOCATION)
                .equals(file(dataDir).toString());
    }

    /// Issues the certificate, unless the directory has one that is still good.
    ///
    /// @param key the key of the cluster, from which its authority follows
    public static OwnCertificate issue(NodeConfig config, ClusterKey key, Clock clock) throws StartupException {
        var certificate = new OwnCertificate(config, CertificateAuthority.ofCluster(key.token()), clock);
        try {
            certificate.renew(false);
            return certificate;
        } catch (IOException e) {
            throw DataDirSetup.startupException(config.dataDir(), e);
        } catch (IllegalArgumentException e) {
            throw StartupException.usage(
                    "there can be no certificate for %s: %s; correct certificate.hosts or the listeners"
                            .formatted(String.join(", ", certificate.hosts), e.getMessage()),
                    e);
        }
    }

    /// Issues the certificate anew for changed authorities.
    ///
    /// @param changed the first issues the certificate. The file also has the others, because it may be the trust
    ///                store for the certificates of clients
    public synchronized void setAuthorities(List<CertificateAuthority> changed) throws IOException {
        authorities = changed;
        renew(false);
    }

    /// Renews the certificate whenever that is necessary, while the node runs.
    ///
    /// @param files writes the file; not an event loop
    public void startRenewal(Loop loop, Executor files) {
        loop.execute(() -> scheduleRenewal(loop, files));
    }

    private void scheduleRenewal(Loop loop, Executor files) {
        loop.schedule(CLOCK_CHECK_INTERVAL.toNanos(), () -> {
            files.execute(this::check);
            scheduleRenewal(loop, files);
        });
    }

    /// Renews the certificate if that is due, as after a correction of the clock.
    synchronized void check() {
        long elapsedNs = clock.monotonicNs() - lastAttemptNs;
        boolean isRegular = elapsedNs >= FILE_CHECK_INTERVAL.toNanos();
        boolean isDue = period == null
                ? elapsedNs >= RETRY_DELAY.toNanos()
                : !period.next(Instant.ofEpochMilli(clock.wallMs()), false).equals(period);
        try {
            if (isRegular || isDue) renew(isRegular);
        } catch (IOException e) {
            period = null;
            LOG.error("the certificate {} cannot be renewed; this is tried again", file, e);
        }
    }

    private synchronized void renew(boolean isClockTrusted) throws IOException {
        lastAttemptNs = clock.monotonicNs();
        var now = Instant.ofEpochMilli(clock.wallMs());
        var existing = existing();
        var next = existing.map(key -> ValidityPeriod.of(key.certificate()).next(now, isClockTrusted))
                .orElse(ValidityPeriod.from(now));
        period = next;
        var alsoTrusted = CertificateAuthority.toPem(authorities.subList(1, authorities.size()));
        if (existing.isPresent()
                && isUsable(existing.get(), next)
                && Files.readString(file).contains(alsoTrusted)) return;
        // a listener that is open accepts a new certificate only if it has the same names
        var subject =
                existing.map(key -> CertificateSubject.of(key.certificate())).orElseGet(this::newSubject);
        EditableFile.replace(
                new LocalDisk(),
                file,
                authorities.getFirst().issue(subject, next.start(), next.end()).toPem() + alsoTrusted);
        LOG.info("issued the certificate {} for {}", file, String.join(", ", subject.hosts()));
    }

    /// A certificate of an older release comes with a certificate of the authority that browsers may refuse.
    private synchronized boolean isUsable(CertifiedKey key, ValidityPeriod wanted) {
        return ValidityPeriod.of(key.certificate()).equals(wanted)
                && authorities.getFirst().hasKeyOf(key.chain().getLast())
                && CertificateAuthority.isCurrent(key.chain().getLast());
    }

    /// The content of the file, if a cluster has issued it and it is for all hosts.
    private Optional<CertifiedKey> existing() throws IOException {
        if (!Files.exists(file)) return Optional.empty();
        // a certificate that is invalid in another way is issued anew
        EditableFile.at(new LocalDisk(), file, _ -> true).repair();
        try {
            return Optional.of(CertifiedKey.parse(Files.readString(file)))
                    .filter(key -> CertificateAuthority.isOfCluster(
                            key.certificate().getIssuerX500Principal().getName()))
                    .filter(key ->
                            CertificateSubject.of(key.certificate()).hosts().containsAll(hosts));
        } catch (IllegalArgumentException e) {
            LOG.warn("{} {}; it is replaced", file, e.getMessage());
            return Optional.empty();
        }
    }

    /// Looks up the names of this machine, which takes several seconds if no name server responds.
    private CertificateSubject newSubject() {
        var all = new TreeSet<>(hosts);
        if (isOnAllAddresses) all.addAll(namesOfThisMachine());
        return CertificateSubject.server(COMMON_NAME, List.copyOf(all));
    }

    /// The names and addresses in the settings, and for a listener on all addresses those of this machine that are
    /// known without a name server.
    private static Set<String> hosts(NodeConfig config, boolean isOnAllAddresses) throws StartupException {
        var hosts = new TreeSet<>(List.of("localhost", "127.0.0.1"));
        for (var listener : config.listeners().specs())
            if (!listener.address().isWildcard())
                hosts.add(canonical(listener.address().host()));
        for (var advertised : config.listeners().advertised())
            if (!advertised.host().isEmpty()) hosts.add(canonical(advertised.host()));
        for (var host : config.values().get(ServerSettings.CERTIFICATE_HOSTS)) hosts.add(canonical(host));
        if (isOnAllAddresses) hosts.addAll(addressesOfThisMachine());
        return hosts;
    }

    /// An address in the form in which a certificate has it; host names as they are.
    private static String canonical(String host) {
        try {
            return InetAddress.ofLiteral(host).getHostAddress();
        } catch (IllegalArgumentException _) {
            return host;
        }
    }

    private static Set<String> addressesOfThisMachine() throws StartupException {
        var hosts = new TreeSet<String>();
        try {
            for (var network : NetworkInterface.networkInterfaces().toList())
                network.inetAddresses()
                        .filter(address -> !address.isLinkLocalAddress())
                        .forEach(address -> hosts.add(withoutScope(address)));
        } catch (SocketException e) {
            throw new StartupException(
                    "the addresses of this machine are unknown (%s): name one with --listen HOST:PORT"
                            .formatted(e.getMessage()),
                    e);
        }
        return hosts;
    }

    private static Set<String> namesOfThisMachine() {
        var hosts = new TreeSet<String>();
        try {
            hosts.add(InetAddress.getLocalHost().getHostName());
            hosts.add(InetAddress.getLocalHost().getCanonicalHostName());
        } catch (UnknownHostException e) {
            LOG.warn("this machine has no host name, so its certificate has only its addresses: {}", e.getMessage());
        }
        return hosts;
    }

    /// The address of an IPv6 interface ends with the name of the interface, as in `fd00::1%eth0`.
    private static String withoutScope(InetAddress address) {
        var text = address.getHostAddress();
        return address instanceof Inet6Address ? text.replaceFirst("%.*", "") : text;
    }
}
