package io.millrace.node.cluster;

import io.millrace.config.ConfigKey;
import io.millrace.config.HostPort;
import io.millrace.config.PeerSettings;
import io.millrace.config.ServerSettings;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddressFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The settings and options of `millrace start`, after the [PeerList] of the settings has had its effect on them.
///
/// @param texts validated settings by name
public record PeerSetup(Map<String, String> texts, JoinOptions options) {

    private static final Logger LOG = LoggerFactory.getLogger(PeerSetup.class);

    /// Earlier releases ignore the list. So it stops no node that has data, `--join` or `--new-cluster`.
    ///
    /// @throws StartupException if a new node cannot form a cluster with the listed nodes
    public static PeerSetup of(Map<String, String> given, JoinOptions options) throws StartupException {
        return of(given, options, LoopbackName.SYSTEM);
    }

    static PeerSetup of(Map<String, String> given, JoinOptions options, LoopbackName names) throws StartupException {
        UnaryOperator<String> settings = name -> given.getOrDefault(name, "");
        var setting = PeerList.setting(settings);
        var unchanged = new PeerSetup(given, options);
        if (settings.apply(setting).isEmpty()) return unchanged;
        var config = NodeConfig.of(given);
        boolean hasData = DataDirSetup.hasIdentity(config.dataDir());
        boolean isForming = !hasData && options.memberAddress().isEmpty() && !options.isNewCluster();
        PeerList peers;
        try {
            peers = PeerList.parse(settings, ownAddresses(config), names);
        } catch (IllegalArgumentException e) {
            if (isForming) throw StartupException.usage(setting + ": " + e.getMessage(), e);
            LOG.warn("{} has no effect: {}", setting, e.getMessage());
            return unchanged;
        }
        if (isForming && options.key().isEmpty() && !peers.hasOthers()) return unchanged;
        if (isSampleFile(peers, config, options)) return unchanged;
        if (isForming && options.key().isEmpty())
            throw StartupException.usage(
                    "%s: %s. For a cluster of its own, add --new-cluster".formatted(setting, PeerList.NEEDS_TOKEN));
        var texts = new HashMap<>(given);
        var self = peers.self();
        if (self != null && (isForming || (hasData && mayMove(config, peers)))) {
            boolean isLoopbackName = names.isIn(peers.addresses(), self, ownAddresses(config));
            listenAt(isLoopbackName ? reachableAddress(self, config, names) : self, config, texts);
            if (isLoopbackName && isForming)
                refuseLoopbackName(NodeConfig.of(texts).clusterListener(), names);
        }
        if (isForming && peers.hasOthers()) texts.putIfAbsent(ServerSettings.AWAIT_SECOND_NODE.name(), "true");
        return new PeerSetup(texts, options.withPeers(peers));
    }

    /// A node also connects to itself. So if it listens at one address, it advertises that address instead of a name
    /// that leads elsewhere on its own machine.
    private static HostPort reachableAddress(HostPort listed, NodeConfig config, LoopbackName names) {
        var listener = controllerListener(config, ServerSettings.LISTENERS).orElse(config.clusterListener());
        return names.isInNetwork(listener) ? new HostPort(listener.host(), listed.port()) : listed;
    }

    private static void refuseLoopbackName(HostPort listener, LoopbackName names) throws StartupException {
        if (names.isNameOfLoopback(listener))
            throw StartupException.of(("no other node could reach this node at %s, because that name is a loopback"
                            + " address on this machine. Listen at the machine's address in the network, with"
                            + " --cluster ADDRESS:%d, or give the name that address in /etc/hosts")
                    .formatted(listener, listener.port()));
    }

    /// The file that comes with Kafka names its own node as `localhost:9093`, also after its listeners are
    /// changed.
    private static boolean isSampleFile(PeerList peers, NodeConfig config, JoinOptions options) {
        if (peers.addresses().size() != 1 || !peers.addresses().getFirst().isLoopback()) return false;
        if (peers.hasOthers() && !config.values().get(PeerSettings.VOTERS).isEmpty()) return false;
        if (config.values().get(ServerSettings.PROCESS_ROLES).equals(List.of("broker"))) return false;
        return controllerListener(config, ServerSettings.LISTENERS).isEmpty()
                || !config.advertisedClusterListener().isLoopback()
                || (options.key().isEmpty() && peers.hasOthers() && !DataDirSetup.hasIdentity(config.dataDir()));
    }

    private static List<HostPort> ownAddresses(NodeConfig config) {
        var own = new ArrayList<HostPort>();
        controllerListener(config, ServerSettings.LISTENERS).ifPresent(own::add);
        controllerListener(config, ServerSettings.ADVERTISED_LISTENERS).ifPresent(own::add);
        if (own.isEmpty() || config.hasClusterListener() || config.hasAdvertisedClusterAddress())
            own.add(config.advertisedClusterListener());
        return own;
    }

    /// A node that has used the default address keeps it, because its peers and their firewalls know that address.
    private static boolean mayMove(NodeConfig config, PeerList peers) {
        var dir = config.dataDir();
        try {
            int id = LogDirectory.identity(dir, new LocalDisk())
                    .map(NodeIdentity::nodeId)
                    .orElse(-1);
            return PeerAddressFile.open(dir.resolve(DataDirSetup.ADDRESS_FILE), id)
                    .addresses()
                    .addressOf(id)
                    .map(last -> last.equals(peers.self()) || (peers.hasOthers() && !isDefault(last, config)))
                    .orElse(peers.hasOthers());
        } catch (IOException e) {
            LOG.debug("the start repairs or reports the files of {}", dir, e);
            return peers.hasOthers();
        }
    }

    private static boolean isDefault(HostPort address, NodeConfig config) {
        var usual = config.advertisedClusterListener();
        return usual.port() == address.port()
                && (usual.host().isEmpty() || usual.host().equals(address.host()));
    }

    /// The configuration of a node that has learnt its listed address after the start.
    static NodeConfig listeningAt(HostPort listed, NodeConfig config) {
        var texts = new HashMap<>(config.layers().startup());
        listenAt(listed, config, texts);
        return NodeConfig.of(texts);
    }

    private static void listenAt(HostPort listed, NodeConfig config, Map<String, String> texts) {
        if (config.hasClusterListener()) return;
        var host =
                config.clusterListener().isWildcard() ? config.clusterListener().host() : listed.host();
        var address = controllerListener(config, ServerSettings.LISTENERS).orElse(new HostPort(host, listed.port()));
        texts.put(ServerSettings.CLUSTER_LISTEN.name(), address.toString());
        if (!listed.isWildcard()) texts.putIfAbsent(ServerSettings.CLUSTER_ADVERTISE.name(), listed.toString());
    }

    private static Optional<HostPort> controllerListener(NodeConfig config, ConfigKey<List<String>> listeners) {
        var names = config.values().get(ServerSettings.CONTROLLER_LISTENERS);
        return config.values().get(listeners).stream()
                .map(item -> item.split("://", 2))
                .filter(parts -> names.stream().anyMatch(parts[0].strip()::equalsIgnoreCase))
                .map(parts -> HostPort.parse(parts[1]))
                .findFirst();
    }
}
