package io.millrace.node.container;

import io.millrace.config.HostPort;
import io.millrace.config.ServerSettings;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.cluster.PeerList;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
import java.util.List;
import java.util.Optional;

/// Reads the [PeerList] and the token of a container, and chooses its address for other nodes.
final class ContainerPeers {

    private static final String ROLES = ServerSettings.PROCESS_ROLES.name();
    private static final String NODE_ID = ServerSettings.NODE_ID.name();
    private static final String BROKER_ID = ServerSettings.BROKER_ID.name();
    private static final String TOKEN = "MILLRACE_TOKEN";
    private static final int DEFAULT_PORT = 9093;

    private static final String HOW_TO_JOIN =
            "give all brokers KAFKA_CONTROLLER_QUORUM_VOTERS=ID@HOST:9099,... with the"
                    + " id and the host name of each broker, and the same " + TOKEN + "; see docs/start/containers.md";

    private final Container container;
    private final DraftSettings draft;
    private final ContainerListeners listeners;
    private final String idSetting;
    private final String votersSetting;
    private final PeerList peers;

    ContainerPeers(Container container, DraftSettings draft, ContainerListeners listeners) throws StartupException {
        this.container = container;
        this.draft = draft;
        this.listeners = listeners;
        this.idSetting = draft.has(NODE_ID) ? NODE_ID : BROKER_ID;
        this.votersSetting = PeerList.setting(draft::text);
        var own = listeners.controllerPort().map(port -> new HostPort("", port));
        try {
            this.peers = PeerList.parse(draft::text, own.stream().toList());
        } catch (IllegalArgumentException e) {
            throw StartupException.usage(draft.source(votersSetting) + ": " + e.getMessage(), e);
        }
    }

    /// Sets the address for other nodes.
    JoinOptions configure() throws StartupException {
        if (peers.addresses().isEmpty()) requireOnlyBroker();
        listenForNodes();
        var key = key();
        if (hasOtherNodes() && key.isEmpty()) throw draft.refusal(votersSetting, PeerList.NEEDS_TOKEN);
        draft.take(votersSetting);
        // the only voter learns from the token that there are other brokers
        if (peers.addresses().isEmpty() || key.isEmpty()) return new JoinOptions(Optional.empty(), key, true);
        for (var name : List.of(NODE_ID, BROKER_ID))
            draft.ignore(name, "the cluster numbers its nodes in the order in which they join");

        draft.setDefault(ServerSettings.AWAIT_SECOND_NODE.name(), "true");
        return new JoinOptions(Optional.empty(), key, false).withPeers(peers);
    }

    /// Whether the variables show that the cluster has more nodes than this node.
    boolean hasOtherNodes() {
        return peers.hasOthers()
                || (!peers.addresses().isEmpty() && draft.text(ROLES).equals("controller"));
    }

    /// The key of the cluster, if the user has chosen it.
    Optional<ClusterKey> key() throws StartupException {
        try {
            return container.variable(TOKEN).map(ClusterKey::parse);
        } catch (IllegalArgumentException e) {
            throw StartupException.usage(TOKEN + " " + e.getMessage(), e);
        }
    }

    /// Brokers that met in ZooKeeper do not name each other, so there are only signs of other brokers.
    private void requireOnlyBroker() throws StartupException {
        var reason = "suggests several brokers, but each would be a cluster of its own: " + HOW_TO_JOIN;
        if (List.of("broker", "controller").contains(draft.text(ROLES))) throw draft.refusal(ROLES, reason);
        if (!draft.has("zookeeper.connect")) return;
        for (var name : List.of(idSetting, "default.replication.factor", "offsets.topic.replication.factor"))
            if (!List.of("", "-1", "0", "1").contains(draft.text(name)))
                throw draft.refusal(name, reason + ". If this is the only broker, remove the variable");
        draft.warn("without ZooKeeper, this node is a cluster of its own. If there are more brokers, " + HOW_TO_JOIN);
    }

    private void listenForNodes() throws StartupException {
        var taken = listeners.forClients().stream()
                .map(listener -> listener.address().port())
                .toList();
        var self = Optional.ofNullable(peers.self());
        int free = DEFAULT_PORT;
        while (taken.contains(free)) free++;
        int port = listeners.controllerPort().or(() -> self.map(HostPort::port)).orElse(free);
        if (port != 0 && taken.contains(port))
            throw draft.refusal(votersSetting, "port %d is for clients; choose another port".formatted(port));
        if (draft.has(ServerSettings.CLUSTER_LISTEN.name())) return;
        draft.set(ServerSettings.CLUSTER_LISTEN.name(), "0.0.0.0:" + port);
        if (peers.addresses().isEmpty()) return;
        var advertised = self.isPresent() ? self.get() : new HostPort(listeners.interBrokerHost(), port);
        if (!advertised.isWildcard()) draft.setDefault(ServerSettings.CLUSTER_ADVERTISE.name(), advertised.toString());
    }
}
