package io.millrace.node.container;

import io.millrace.config.HostPort;
import io.millrace.config.ListenerSpec;
import io.millrace.config.ListenerSpec.Protocol;
import io.millrace.config.PeerSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.node.tls.OwnCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// Chooses the listeners of a container. Clients log in over TLS, unless a variable asks for another protocol.
final class ContainerListeners {

    static final String LISTENERS = ServerSettings.LISTENERS.name();

    private static final String ADVERTISED = ServerSettings.ADVERTISED_LISTENERS.name();
    private static final String PROTOCOL_MAP = ServerSettings.PROTOCOL_MAP.name();
    static final String INSECURE = "MILLRACE_INSECURE";
    private static final String BITNAMI_INSECURE = "ALLOW_PLAINTEXT_LISTENER";
    private static final int DEFAULT_PORT = 9092;

    private final Container container;
    private final DraftSettings draft;
    private final List<String> controllerNames;

    ContainerListeners(Container container, DraftSettings draft) {
        this.container = container;
        this.draft = draft;
        var names = ServerSettings.CONTROLLER_LISTENERS.name();
        boolean hasControllerPort = draft.has(PeerSettings.VOTERS.name())
                && draft.text(LISTENERS).contains("CONTROLLER://")
                && !draft.text(ADVERTISED).contains("CONTROLLER://");
        if (hasControllerPort || draft.has(ServerSettings.PROCESS_ROLES.name())) draft.setDefault(names, "CONTROLLER");
        this.controllerNames =
                draft.items(names).stream().map(ContainerListeners::normalize).toList();
    }

    /// Whether the node has run without logins, and no variable is about listeners. Earlier images listened on
    /// loopback by default, and the clients there have no password.
    boolean staysOnLoopback(Path dataDir) throws StartupException {
        return !draft.has(LISTENERS)
                && !draft.has(ADVERTISED)
                && container.flag(insecureVariable()).isEmpty()
                && DataDirSetup.hasIdentity(dataDir)
                && Files.notExists(OwnCertificate.file(dataDir))
                && Files.notExists(dataDir.resolve("ca.pem"));
    }

    /// Sets the listeners and their advertised addresses.
    ///
    /// @param hasOtherNodes whether clients must be able to tell this node from others
    void configure(Path dataDir, boolean hasOtherNodes) throws StartupException {
        // Testcontainers for .NET ends the list with a comma
        if (draft.has(ADVERTISED)) draft.set(ADVERTISED, String.join(",", draft.items(ADVERTISED)));
        if (!draft.has(LISTENERS) && draft.has(ADVERTISED)) listenAsAdvertised();
        if (!draft.has(LISTENERS)) listenByDefault(dataDir, hasOtherNodes);
        if (forClients().isEmpty()
                && draft.text(ServerSettings.PROCESS_ROLES.name()).equals("controller")) {
            // every node needs a listener for clients, and Kafka's controllers have none
            draft.set(LISTENERS, draft.text(LISTENERS) + ",UNUSED://127.0.0.1:0");
            draft.set(PROTOCOL_MAP, "UNUSED:SASL_PLAINTEXT");
        }
        // Kafka takes an empty host for the host name
        if (draft.text(ADVERTISED).contains("://:"))
            draft.set(
                    ADVERTISED,
                    draft.text(ADVERTISED)
                            .replace("://:", "://" + container.hostName().get() + ":"));
        boolean isSecure = forClients().stream().allMatch(listener -> listener.protocol() == Protocol.SASL_SSL);
        if (!isSecure && container.flag(insecureVariable()).orElse(true)) {
            draft.setDefault(ServerSettings.INSECURE_OK.name(), "true");
            // Testcontainers and the services of CI jobs have such listeners, and often no disk
            draft.setDefault(ServerSettings.VOLATILE_DATA_OK.name(), "true");
        }
        restoreListenerNames();
    }

    private String insecureVariable() {
        return container.variable(INSECURE).isPresent() ? INSECURE : BITNAMI_INSECURE;
    }

    private void listenAsAdvertised() throws StartupException {
        var advertised = addresses(ADVERTISED);
        boolean hasDefaultPort = container.isBitnami() && advertised.keySet().equals(Set.of("PLAINTEXT"));
        var listeners = new StringJoiner(",");
        advertised.forEach((name, address) ->
                listeners.add(name + "://0.0.0.0:" + (hasDefaultPort ? DEFAULT_PORT : address.port())));
        draft.set(LISTENERS, listeners.toString(), draft.source(ADVERTISED));
    }

    private void listenByDefault(Path dataDir, boolean hasOtherNodes) throws StartupException {
        var variable = insecureVariable();
        boolean isInsecure = container.flag(variable).orElse(false);
        var protocol = isInsecure ? Protocol.PLAINTEXT : Protocol.SASL_SSL;
        var host = hasOtherNodes || container.isBitnami() ? "" : "localhost";
        if (isInsecure
                && protocol(protocol.name())
                        .filter(mapped -> mapped != protocol)
                        .isPresent())
            throw draft.refusal(PROTOCOL_MAP, "contradicts %s; set KAFKA_LISTENERS".formatted(variable));
        draft.ignore(PROTOCOL_MAP, "no variable defines listeners");
        draft.set(LISTENERS, protocol + "://0.0.0.0:" + DEFAULT_PORT, isInsecure ? variable : draft.source(LISTENERS));
        draft.set(ADVERTISED, "%s://%s:%d".formatted(protocol, host, DEFAULT_PORT));
        if (!isInsecure)
            draft.warn(
                    "clients log in over TLS: `docker cp CONTAINER:%s/admin.properties .` copies the administrator's settings. For a node without logins, set %s=true"
                            .formatted(dataDir, INSECURE));
        else if (variable.equals(INSECURE)) draft.setDefault(ServerSettings.HTTP_LISTEN.name(), "0.0.0.0:9644");
    }

    /// In `KAFKA_LISTENER_NAME_SASL_HOST_...`, the underscore of the listener `SASL_HOST` has become a dot.
    private void restoreListenerNames() throws StartupException {
        var longestFirst = addresses(LISTENERS).keySet().stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        for (var listener : longestFirst) {
            var prefix = prefixOf(listener);
            for (var name : draft.names()) {
                if (!name.startsWith(prefix.replaceAll("[_-]", "."))) continue;
                var restored = prefix + name.substring(prefix.length());
                // with the listeners A and A_SSL, `listener.name.a.ssl.client.auth` belongs to A
                if (SettingRegistry.findForServer(restored) instanceof SettingRegistry.Known)
                    draft.rename(name, restored);
            }
        }
    }

    /// The listeners for clients, without those whose protocol is unknown: the validation reports them.
    List<ListenerSpec> forClients() throws StartupException {
        var listeners = new ArrayList<ListenerSpec>();
        addresses(LISTENERS).forEach((name, address) -> {
            if (!controllerNames.contains(name))
                protocol(name).ifPresent(protocol -> listeners.add(new ListenerSpec(name, protocol, address)));
        });
        return listeners;
    }

    /// The port of Kafka's controller listener.
    Optional<Integer> controllerPort() throws StartupException {
        var addresses = addresses(LISTENERS);
        addresses.keySet().retainAll(controllerNames);
        return addresses.values().stream().map(HostPort::port).findFirst();
    }

    /// Whether a setting is for Kafka's controller listener only.
    boolean isForController(String setting) {
        return controllerNames.stream().anyMatch(name -> setting.startsWith(prefixOf(name)));
    }

    /// The host at which Kafka's other brokers would reach this broker.
    String interBrokerHost() throws StartupException {
        var name = normalize(draft.take("inter.broker.listener.name"));
        var address = addresses(ADVERTISED).get(name.isEmpty() ? "PLAINTEXT" : name);
        return address == null || address.isLoopback() ? container.hostName().get() : address.host();
    }

    /// What the names of the settings for one listener begin with.
    static String prefixOf(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    private Optional<Protocol> protocol(String listener) {
        var name = draft.items(PROTOCOL_MAP).stream()
                .map(item -> item.split(":", 2))
                .filter(parts -> parts.length == 2 && normalize(parts[0]).equals(listener))
                .map(parts -> normalize(parts[1]))
                .findFirst()
                .orElse(listener);
        return Stream.of(Protocol.values())
                .filter(protocol -> protocol.name().equals(name))
                .findFirst();
    }

    private Map<String, HostPort> addresses(String setting) throws StartupException {
        var addresses = new LinkedHashMap<String, HostPort>();
        for (var item : draft.items(setting)) {
            var parts = item.split("://", 2);
            if (parts.length != 2) throw draft.refusal(setting, "'%s' must be NAME://HOST:PORT".formatted(item));
            addresses.put(normalize(parts[0]), draft.parseAddress(setting, parts[1]));
        }
        return addresses;
    }

    private static String normalize(String name) {
        return name.strip().toUpperCase(Locale.ROOT);
    }
}
