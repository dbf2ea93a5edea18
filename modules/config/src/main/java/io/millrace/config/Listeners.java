package io.millrace.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// The listeners of a server and their advertised addresses, from the settings `listeners`,
/// `advertised.listeners`, `listener.security.protocol.map` and `controller.listener.names`.
///
/// @param specs      the listeners to open, at least one
/// @param advertised the advertised address of each listener in `specs`, in the same order
public record Listeners(List<ListenerSpec> specs, List<Advertised> advertised) {

    /// The advertised address of one listener.
    ///
    /// @param listener the listener's name
    /// @param host     empty when not configured: the machine's host name is used then
    /// @param port     0 for the port that the listener is bound to
    public record Advertised(String listener, String host, int port) {}

    /// An invalid setting; `message` does not contain the setting's name.
    public record Problem(String setting, String message) {}

    public Listeners {
        specs = List.copyOf(specs);
        advertised = List.copyOf(advertised);
    }

    /// Whether only this machine can reach the server.
    public boolean isLoopbackOnly() {
        return specs.stream().allMatch(listener -> listener.address().isLoopback());
    }

    /// The listeners that clients on other machines can use without saying who they are.
    public List<ListenerSpec> withoutLogin(ConfigValues values) {
        return specs.stream()
                .filter(listener -> !listener.address().isLoopback())
                .filter(listener -> !listener.protocol().hasLogin())
                .filter(listener ->
                        !listener.protocol().isEncrypted() || !requiresCertificates(listener.name(), values))
                .toList();
    }

    private static boolean requiresCertificates(String listener, ConfigValues values) {
        return TlsSettings.get(values, listener, TlsSettings.CLIENT_AUTH).equals("required");
    }

    /// @throws IllegalArgumentException with all [#problems]
    public static Listeners of(ConfigValues values) {
        var parser = new Parser(values);
        if (!parser.problems.isEmpty())
            throw new IllegalArgumentException(String.join(
                    "; ",
                    parser.problems.stream()
                            .map(problem -> problem.setting + ": " + problem.message)
                            .toList()));
        return new Listeners(parser.specs, parser.advertised);
    }

    /// All configuration errors of the listeners; empty when the listeners are valid.
    public static List<Problem> problems(ConfigValues values) {
        return List.copyOf(new Parser(values).problems);
    }

    /// Whether a server setting has an effect on a listener, if it is about TLS or logins; true for all others.
    public static boolean use(ConfigValues values, String setting) {
        boolean isAboutLogins = SaslSettings.includes(setting);
        if (!isAboutLogins && !TlsSettings.includes(setting)) return true;
        var names = new ArrayList<String>();
        if (!isAboutLogins && TlsSettings.isHttpEncrypted(values)) names.add(TlsSettings.HTTP);
        for (var listener : new Parser(values).specs) {
            var protocol = listener.protocol();
            if (isAboutLogins ? protocol.hasLogin() : protocol.isEncrypted()) names.add(listener.name());
        }
        return names.stream().anyMatch(name -> TlsSettings.appliesTo(setting, name));
    }

    /// The address of the HTTP server, or nothing when it is off.
    ///
    /// @throws IllegalArgumentException when `http.listen` is neither an address nor `off`; the message has no
    ///                                  subject
    public static Optional<HostPort> httpAddress(ConfigValues values) {
        return addressUnlessOff(values.get(ServerSettings.HTTP_LISTEN));
    }

    /// As [#httpAddress], for `monitoring.listen`.
    public static Optional<HostPort> monitoringAddress(ConfigValues values) {
        return addressUnlessOff(values.get(ServerSettings.MONITORING_LISTEN));
    }

    private static Optional<HostPort> addressUnlessOff(String text) {
        return text.equals("off") ? Optional.empty() : Optional.of(HostPort.parse(text));
    }

    /// The address for connections from other nodes: `cluster.listen`, or else the first listener's host with the
    /// next port (0 when the listener's port is 0).
    ///
    /// @throws IllegalArgumentException when `cluster.listen` is not an address; see [HostPort#parse]
    public HostPort clusterAddress(ConfigValues values) {
        var configured = values.get(ServerSettings.CLUSTER_LISTEN);
        if (!configured.isBlank()) return HostPort.parse(configured);
        var first = specs.getFirst().address();
        return new HostPort(first.host(), first.port() == 0 ? 0 : first.port() + 1);
    }

    /// The address that other nodes connect to: `cluster.advertise`, or else that of [#clusterAddress]. If that is
    /// a wildcard address, the host is the advertised host of the first listener. An unknown host is empty, an
    /// unknown port is 0.
    ///
    /// @throws IllegalArgumentException when `cluster.advertise` is not an address; see [HostPort#parse]
    public HostPort advertisedClusterAddress(ConfigValues values) {
        var configured = values.get(ServerSettings.CLUSTER_ADVERTISE);
        if (!configured.isBlank()) return HostPort.parse(configured);
        var address = clusterAddress(values);
        return address.isWildcard() ? new HostPort(advertised.getFirst().host(), address.port()) : address;
    }

    /// Parses the settings in one pass and collects all errors.
    private static final class Parser {

        private static final String INSECURE = "--insecure (insecure.ok=true)";

        /// For the HTTP port alone: the listeners for Kafka clients keep their logins.
        private static final String HTTP_INSECURE = "--set http.insecure.ok=true";

        private final List<ListenerSpec> specs = new ArrayList<>();
        private final List<Advertised> advertised = new ArrayList<>();
        private final List<Problem> problems = new ArrayList<>();
        private final Map<String, ListenerSpec.Protocol> protocols;
        private final List<String> controllerListeners;

        Parser(ConfigValues values) {
            protocols = readProtocols(values.get(ServerSettings.PROTOCOL_MAP));
            controllerListeners = values.get(ServerSettings.CONTROLLER_LISTENERS).stream()
                    .map(name -> name.toUpperCase(Locale.ROOT))
                    .toList();
            readListeners(values.get(ServerSettings.LISTENERS));
            readAdvertised(values.get(ServerSettings.ADVERTISED_LISTENERS));
            specs.forEach(listener -> requireCertificate(listener, values));
            if (!values.get(ServerSettings.INSECURE_OK)) specs.forEach(listener -> rejectExposed(listener, values));
            readHttp(values);
            readMonitoring(values);
            if (problems.isEmpty()) readCluster(values);
        }

        private Map<String, ListenerSpec.Protocol> readProtocols(String items) {
            var map = new HashMap<String, ListenerSpec.Protocol>();
            for (var item : items.isBlank() ? List.<String>of() : List.of(items.split(",", -1))) {
                int colon = item.indexOf(':');
                var name = colon < 0 ? "" : item.substring(0, colon).trim().toUpperCase(Locale.ROOT);
                var protocol = item.substring(colon + 1).trim().toUpperCase(Locale.ROOT);
                try {
                    if (name.isEmpty()) throw new IllegalArgumentException("no name");
                    var previous = map.put(name, ListenerSpec.Protocol.valueOf(protocol));
                    if (previous != null) addProblem(ServerSettings.PROTOCOL_MAP, "names listener " + name + " twice");
                } catch (IllegalArgumentException _) {
                    addProblem(
                            ServerSettings.PROTOCOL_MAP,
                            "'%s' must be NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"
                                    .formatted(item));
                }
            }
            return map;
        }

        private void readListeners(List<String> items) {
            var names = new HashSet<String>();
            var namesByAddress = new HashMap<HostPort, String>();
            for (var item : items) {
                var parsed = parseListener(ServerSettings.LISTENERS, item);
                if (parsed.isEmpty()) continue;
                var name = parsed.get().name;
                var address = parsed.get().address;
                if (!names.add(name)) {
                    addProblem(ServerSettings.LISTENERS, "names listener " + name + " twice");
                } else if (!controllerListeners.contains(name)) {
                    var other = address.port() == 0 ? null : namesByAddress.put(address, name);
                    if (other != null)
                        addProblem(
                                ServerSettings.LISTENERS,
                                "listeners %s and %s have the same address %s".formatted(other, name, address));
                    addListener(name, address);
                }
            }
            if (specs.isEmpty() && problems.isEmpty())
                addProblem(ServerSettings.LISTENERS, "has no listener for clients; write NAME://HOST:PORT");
        }

        private void addListener(String name, HostPort address) {
            var protocol = protocols.get(name);
            if (protocol == null) {
                addProblem(
                        ServerSettings.LISTENERS,
                        "listener %s is not in listener.security.protocol.map; add %s:PLAINTEXT there"
                                .formatted(name, name));
                return;
            }
            specs.add(new ListenerSpec(name, protocol, address));
        }

        private void readAdvertised(List<String> items) {
            var addresses = new HashMap<String, HostPort>();
            for (var item : items) {
                var parsed = parseListener(ServerSettings.ADVERTISED_LISTENERS, item);
                if (parsed.isEmpty()) continue;
                var name = parsed.get().name;
                var at = parsed.get().address;
                if (controllerListeners.contains(name)) continue;
                if (specs.stream().noneMatch(listener -> listener.name().equals(name)))
                    addProblem(ServerSettings.ADVERTISED_LISTENERS, "names " + name + ", which is not in listeners");
                else if (at.isWildcard())
                    addProblem(
                            ServerSettings.ADVERTISED_LISTENERS,
                            "'%s' has no host that clients could connect to".formatted(item));
                else if (addresses.put(name, at) != null)
                    addProblem(ServerSettings.ADVERTISED_LISTENERS, "names listener " + name + " twice");
            }
            for (var listener : specs) {
                var at = addresses.getOrDefault(listener.name(), listener.address());
                advertised.add(new Advertised(listener.name(), at.isWildcard() ? "" : at.host(), at.port()));
            }
        }

        private void requireCertificate(ListenerSpec listener, ConfigValues values) {
            if (!listener.protocol().isEncrypted()) return;
            boolean hasKey = !TlsSettings.get(values, listener.name(), TlsSettings.KEYSTORE_LOCATION)
                            .isEmpty()
                    || !TlsSettings.get(values, listener.name(), TlsSettings.KEYSTORE_KEY)
                            .isEmpty();
            if (!hasKey)
                addProblem(
                        ServerSettings.LISTENERS,
                        ("listener %s needs a certificate; set ssl.keystore.location and ssl.keystore.type; the node "
                                        + "issues the file itself if it is server.pem in the data directory")
                                .formatted(listener.name()));
        }

        private void rejectExposed(ListenerSpec listener, ConfigValues values) {
            if (listener.address().isLoopback()) return;
            if (!listener.protocol().isEncrypted())
                addProblem(ServerSettings.LISTENERS, exposedMessage(listener.toString(), INSECURE));
            if (listener.protocol() == ListenerSpec.Protocol.SSL && !requiresCertificates(listener.name(), values))
                addProblem(
                        ServerSettings.LISTENERS,
                        openMessage(
                                listener.toString(),
                                "let clients log in with SASL_SSL, require certificates of them with "
                                        + "ssl.client.auth=required",
                                INSECURE));
        }

        private void readHttp(ConfigValues values) {
            try {
                var address = httpAddress(values);
                boolean mayBeOpen =
                        values.get(ServerSettings.INSECURE_OK) || values.get(ServerSettings.HTTP_INSECURE_OK);
                if (address.isEmpty() || address.get().isLoopback() || mayBeOpen) return;
                var text = address.get().toString();
                if (!TlsSettings.isHttpEncrypted(values))
                    addProblem(ServerSettings.HTTP_LISTEN, exposedMessage(text, HTTP_INSECURE));
                else if (!requiresCertificates(TlsSettings.HTTP, values))
                    addProblem(
                            ServerSettings.HTTP_LISTEN,
                            openMessage(
                                    "https://" + text,
                                    "require client certificates with listener.name.http.ssl.client.auth=required",
                                    HTTP_INSECURE));
            } catch (IllegalArgumentException e) {
                addProblem(
                        ServerSettings.HTTP_LISTEN,
                        "'%s' %s".formatted(values.get(ServerSettings.HTTP_LISTEN), e.getMessage()));
            }
        }

        private void readMonitoring(ConfigValues values) {
            try {
                var _ = monitoringAddress(values);
            } catch (IllegalArgumentException e) {
                var key = ServerSettings.MONITORING_LISTEN;
                addProblem(key, "'%s' %s".formatted(values.get(key), e.getMessage()));
            }
        }

        private void readCluster(ConfigValues values) {
            var listeners = new Listeners(specs, advertised);
            var key = ServerSettings.CLUSTER_ADVERTISE;
            try {
                listeners.advertisedClusterAddress(values);
                key = ServerSettings.CLUSTER_LISTEN;
                var _ = listeners.clusterAddress(values);
            } catch (IllegalArgumentException e) {
                addProblem(key, "'%s' %s".formatted(values.get(key), e.getMessage()));
            }
        }

        /// @param permission the option that allows it
        private static String openMessage(String address, String remedy, String permission) {
            return "%s can be used from other machines by anyone; %s, or allow it with %s"
                    .formatted(address, remedy, permission);
        }

        private static String exposedMessage(String address, String permission) {
            return ("%s can be reached from other machines without encryption or access control; allow it with %s, or "
                            + "listen on 127.0.0.1")
                    .formatted(address, permission);
        }

        private record NamedAddress(String name, HostPort address) {}

        private Optional<NamedAddress> parseListener(ConfigKey<?> key, String item) {
            int separator = item.indexOf("://");
            var name = separator < 0 ? "" : item.substring(0, separator).trim().toUpperCase(Locale.ROOT);
            if (!name.matches("[A-Z0-9_.\\-]{1,255}")) {
                addProblem(key, "'%s' must be NAME://HOST:PORT, say PLAINTEXT://127.0.0.1:9092".formatted(item));
                return Optional.empty();
            }
            try {
                return Optional.of(new NamedAddress(name, HostPort.parse(item.substring(separator + "://".length()))));
            } catch (IllegalArgumentException e) {
                addProblem(key, "'%s' %s".formatted(item, e.getMessage()));
                return Optional.empty();
            }
        }

        private void addProblem(ConfigKey<?> key, String message) {
            problems.add(new Problem(key.name(), message));
        }
    }
}
